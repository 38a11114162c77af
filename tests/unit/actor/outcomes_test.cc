#include "goakt/actor/inspection/outcomes.h"

#include "goakt/actor/grain.h"
#include "goakt/actor/messages.h"
#include "goakt/actor/supervisor.h"
#include "tests/unit/actor/scripted.h"

#include <doctest/doctest.h>

#include <memory>
#include <stdexcept>

namespace outcomes_test {

using namespace goakt;
using namespace goakt::testing;
using namespace std::chrono_literals;

namespace {

struct Succeed {};

struct Refuse {};

struct Throw {};

struct Hang {};

class Moody final : public Actor {
  void succeed(const Succeed&) {}

  Status refuse(const Refuse&) { return fail("test.Refused", "not today"); }

  void explode(const Throw&) { throw std::runtime_error("on purpose"); }

  Task<> hang(const Hang&, ReceiveContext& ctx) { static_cast<void>(co_await ctx.sleep(1min)); }

 public:
  static constexpr std::string_view kind = "moody";
  static constexpr auto handles =
      handlers(&Moody::succeed, &Moody::refuse, &Moody::explode, &Moody::hang);
};

SpawnOptions supervised(Directive directive) {
  auto supervisor = std::make_shared<Supervisor>();
  supervisor->any_error(directive);
  SpawnOptions options;
  options.supervisor = std::move(supervisor);
  return options;
}

struct OneKind {
  Pid spawn(std::string_view name, Directive directive) {
    const auto pid = system->spawn<Moody>(name, supervised(directive));
    REQUIRE(pid);
    return *pid;
  }

  template <class M>
  void send(const Pid& to, M message) {
    REQUIRE(to.tell(std::move(message)));
    system.run();
  }

  KindOutcomes outcomes() const {
    const Outcomes all = count_outcomes(*system);
    REQUIRE(all.size() == 1);
    return all.front();
  }

  SeededSystem system;
};

}  // namespace

TEST_CASE_FIXTURE(OneKind, "outcomes outlast their actors, and a refusal is no failure") {
  const Pid stopped = spawn("stopped", Directive::stop);
  send(stopped, Succeed{});
  send(stopped, Refuse{});
  send(stopped, Throw{});
  send(spawn("resumed", Directive::resume), Throw{});
  send(spawn("restarted", Directive::restart), Throw{});

  const KindOutcomes kind = outcomes();
  CHECK(kind.counts == OutcomeCounts{.handled = 5, .failed_messages = 3, .restarts = 1});
  CHECK(kind.actors == 2);
  CHECK(kind.last_error.find("on purpose") != std::string::npos);
  CHECK(kind.sources.size() == 3);
  system.advance(KindOutcomes::kRecent);
  CHECK(outcomes().sources.empty());
}

TEST_CASE_FIXTURE(OneKind, "outcomes have one source for all failures of an end user") {
  for (const char* const name : {"a", "b", "c"})
    send(spawn(name, Directive::resume), with_caller(Caller::user("mallory"), Throw{}));
  CHECK(outcomes().counts.failed_messages == 3);
  CHECK(outcomes().sources.size() == 1);
}

TEST_CASE_FIXTURE(OneKind, "outcomes count a start that has failed once, whatever its retries") {
  Script broken;
  broken.pre_start = []() -> Status { return fail("test.Broken", "no start"); };
  CHECK(!system->spawn<Scripted>("broken", {}, broken));
  CHECK(outcomes().counts == OutcomeCounts{.failed_starts = 1});
  CHECK(outcomes().last_error.find("no start") != std::string::npos);
}

TEST_CASE_FIXTURE(OneKind, "outcomes do not take the activation of a grain for a success") {
  REQUIRE(system->register_grain<Moody>());
  REQUIRE(system->tell(GrainId("moody", "a"), ActivateGrain()));
  system.run();
  CHECK(outcomes().type == KindType::grain);
  CHECK(outcomes().counts == OutcomeCounts());
}

TEST_CASE_FIXTURE(OneKind, "outcomes show a handler that hangs, and what waits behind it") {
  const Pid actor = spawn("slow", Directive::stop);
  send(actor, Hang{});
  send(actor, Succeed{});
  CHECK(outcomes().hanging == 0);
  system.advance(KindOutcomes::kHangingAfter);
  CHECK(outcomes().hanging == 1);
  CHECK(outcomes().waiting == 1);
  CHECK(outcomes().counts.handled == 0);
  system.advance(1min);
  CHECK(outcomes().hanging == 0);
  CHECK(outcomes().counts.handled == 2);
}

TEST_CASE_FIXTURE(OneKind, "outcomes show an actor that stays suspended") {
  send(spawn("left", Directive::escalate), Throw{});
  system.advance(1s);
  CHECK(outcomes().suspended == 1);
}

TEST_CASE_FIXTURE(OneKind, "outcomes show a restart loop only while no message succeeds") {
  const Pid actor = spawn("loop", Directive::restart);
  for (unsigned i = 0; i < 2 * RestartLoop::kRestarts; ++i) {
    send(actor, Throw{});
    CHECK(restart_loops(*system).empty());
    send(actor, Succeed{});
  }
  for (unsigned i = 0; i < RestartLoop::kRestarts; ++i) send(actor, Throw{});
  const std::vector<RestartLoop> loops = restart_loops(*system);
  REQUIRE(loops.size() == 1);
  CHECK(loops.front().actor == "loop");
  send(actor, Succeed{});
  CHECK(restart_loops(*system).empty());
}

}  // namespace outcomes_test
