#include "goakt/actor/grain.h"
#include "goakt/actor/messages.h"
#include "goakt/base/limits.h"
#include "seeded_system.h"

#include <doctest/doctest.h>

#include <array>
#include <chrono>
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace backlog_test {

using namespace goakt;
using namespace goakt::testing;
using namespace std::chrono_literals;

// With its envelope, it takes 16 KiB, so that 64 of them are one percent of the memory.
struct Load {
  std::array<char, std::size_t{16} * 1024 - sizeof(Envelope)> bytes{};
};

constexpr int kPerPercent = 64;

struct Hold {};

struct Collect {};

struct Release {};

struct Push {
  Pid to;
};

// Counts loads. It handles nothing for a minute after Hold, and stashes from Collect to Release.
class Sink : public Actor {
  Ack take(const Load&, ReceiveContext& ctx) {
    if (is_collecting_)
      ctx.stash();
    else
      ++*taken_;
    return {};
  }

  Task<> hold(const Hold&, ReceiveContext& ctx) { static_cast<void>(co_await ctx.sleep(1min)); }

  void collect(const Collect&) { is_collecting_ = true; }

  void release(const Release&, ReceiveContext& ctx) {
    is_collecting_ = false;
    ctx.unstash_all();
  }

  Task<> push(const Push& m, ReceiveContext& ctx) {
    const Load load;
    const Status sent = co_await ctx.tell_when_room(m.to, load);
    if (sent) ++*taken_;
  }

  int* taken_;
  bool is_collecting_ = false;

 public:
  explicit Sink(int* taken) : taken_(taken) {}

  static constexpr std::string_view kind = "sink";
  static constexpr auto handles =
      handlers(&Sink::take, &Sink::hold, &Sink::collect, &Sink::release, &Sink::push);
};

struct Stage {
  explicit Stage(int refuse_percent = 90) : system(options_with(refuse_percent)) {
    REQUIRE(system->register_grain<Sink>({}, &taken));
  }

  SystemOptions options_with(int refuse_percent) {
    SystemOptions options;
    options.memory.limit = std::size_t{100} << 20;
    options.memory.refuse_percent = refuse_percent;
    options.memory_usage_percent = [this] { return usage; };
    return options;
  }

  Pid spawn(std::string_view name, int* counter, SpawnOptions options = {}) {
    const auto spawned = system->spawn<Sink>(name, std::move(options), counter);
    REQUIRE(spawned);
    return *spawned;
  }

  Pid spawn_slow(SpawnOptions options = {}) {
    const Pid slow = spawn("slow", &taken, std::move(options));
    REQUIRE(slow.tell(Hold()));
    system.run();
    return slow;
  }

  void use_memory(int percent) {
    usage = percent;
    system.advance(1s);
  }

  // Returns how many of the tells are accepted.
  template <class To>
  int flood(const To& to, int count) {
    int accepted = 0;
    for (int i = 0; i < count; ++i) {
      const Status sent = system->tell(to, Load());
      if (sent)
        ++accepted;
      else
        REQUIRE(sent.error().is(ErrorCode::mailbox_full));
    }
    return accepted;
  }

  int usage = 0;
  int taken = 0;
  SeededSystem system;
};

TEST_CASE("a mailbox may take as much memory as is free, once half of the limit is in use") {
  Stage stage;
  const Pid slow = stage.spawn_slow();
  stage.use_memory(49);
  CHECK(stage.flood(slow, 45 * kPerPercent) == 45 * kPerPercent);

  // The first refusal can be late by as many messages as a thread sends without a check.
  stage.use_memory(50);
  const auto refusals = times_reached(Limit::backlog_memory);
  const int late = stage.flood(slow, 200);
  CHECK(late <= 8);
  CHECK(times_reached(Limit::backlog_memory) > refusals);
  CHECK(stage.flood(slow, 200) == 0);

  int others = 0;
  const Pid other = stage.spawn("other", &others);
  CHECK(stage.flood(other, 41 * kPerPercent) == 40 * kPerPercent + 1);

  stage.system.advance(1min);
  CHECK(stage.taken == 45 * kPerPercent + late);
  CHECK(stage.flood(slow, 200) == 200);
}

TEST_CASE("while memory is exhausted, only short mailboxes take messages") {
  Stage stage;
  const Pid slow = stage.spawn_slow();
  stage.use_memory(90);
  CHECK(stage.flood(slow, 100) == 5);

  SUBCASE("an ask fails at once") {
    const auto reply = slow.ask(Load(), 1s);
    CHECK((!reply && reply.error().is(ErrorCode::mailbox_full)));
  }
  SUBCASE("a publication becomes a dead letter for that subscriber alone") {
    int received = 0;
    const auto subscriber = [&](ReceiveContext& ctx) -> Status {
      if (ctx.message<Hold>() != nullptr) ctx.subscribe("loads");
      if (ctx.message<Load>() != nullptr) ++received;
      return {};
    };
    const auto first = stage.system->spawn_function("first", subscriber);
    const auto second = stage.system->spawn_function("second", subscriber);
    REQUIRE((first && second && first->tell(Hold()) && second->tell(Hold())));
    stage.system.run();
    CHECK(stage.flood(*first, 100) == 5);
    REQUIRE(stage.system->publish("loads", Load()));
    stage.system.run();
    CHECK(received == 5 + 1);
    const std::vector<std::string> letters = stage.system.dead_letters();
    REQUIRE(letters.size() == 1);
    CHECK(letters[0].ends_with("-> first: mailbox is full"));
  }
  SUBCASE("control messages pass") {
    REQUIRE(slow.tell(PoisonPill()));
    stage.system.run();
    CHECK_FALSE(slow.is_running());
  }
  SUBCASE("tell_when_room waits") {
    int pushed = 0;
    REQUIRE(stage.spawn("pusher", &pushed).tell(Push{slow}));
    stage.system.advance(1s);
    stage.system.advance(1s);
    CHECK(pushed == 0);
    stage.use_memory(60);
    CHECK(pushed == 1);
    CHECK(stage.system.dead_letters().empty());
  }
  SUBCASE("a tell from another node waits") {
    const RemoteAccess access(*stage.system);
    Message message = Message::make<Load>();
    bool is_woken = false;
    Reservation place;
    REQUIRE_FALSE(access.tell_if_room(slow, message, {}, place));
    place.request([&is_woken] { is_woken = true; });
    CHECK_FALSE(is_woken);
    stage.use_memory(60);
    CHECK(is_woken);
    CHECK(access.tell_if_room(slow, message, {}, place));
    CHECK(slow.mailbox_depth() == 6);
  }
}

TEST_CASE("the backlog of a grain is limited before and after its activation") {
  Stage stage;
  const GrainOf<Sink> grain("a");
  stage.use_memory(89);
  CHECK(stage.flood(grain, 200) == kPerPercent + 1);
  stage.system.run();
  CHECK(stage.taken == kPerPercent + 1);
  CHECK(stage.flood(grain, 200) == kPerPercent + 1);
}

TEST_CASE("a stash that takes too much memory rejects messages, and can still be emptied") {
  Stage stage;
  const Pid sink = stage.spawn("sink", &stage.taken, {.stashing = true});
  REQUIRE(sink.tell(Collect()));
  stage.use_memory(90);
  for (int i = 0; i < 20; ++i) {
    REQUIRE(sink.tell(Load()));
    stage.system.run();
  }
  CHECK(stage.system.dead_letters().size() == 15);
  // The handler has run, so the caller must not take the error for a refusal.
  const auto reply = sink.ask(Load(), 1s);
  REQUIRE_FALSE(reply);
  CHECK(reply.error().is(ErrorCode::handler_interrupted));
  CHECK(reply.error().message() == "mailbox is full");
  REQUIRE(sink.tell(Release()));
  stage.system.run();
  CHECK(stage.taken == 5);
}

TEST_CASE("the memory limits no bounded mailbox") {
  Stage stage;
  const Pid slow = stage.spawn_slow({.mailbox = Mailbox::bounded(128, Overflow::fail)});
  stage.use_memory(90);
  CHECK(stage.flood(slow, 200) == 128);
}

TEST_CASE("without a percentage for refusals, the memory limits no mailbox") {
  Stage stage(0);
  const Pid slow = stage.spawn_slow();
  stage.use_memory(90);
  CHECK(stage.flood(slow, 200) == 200);
}

}  // namespace backlog_test
