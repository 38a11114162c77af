#include "goakt/actor/inspection/virtual_time.h"

#include "goakt/actor/internal/completion.h"
#include "tests/unit/actor/scripted.h"
#include "tests/unit/start_ask.h"

#include <doctest/doctest.h>

#include <stdexcept>

namespace virtual_time_test {

using namespace goakt;
using namespace goakt::testing;
using namespace std::chrono_literals;

TEST_CASE("run_until advances the clock from timer to timer, and not beyond the limit") {
  Stage stage;
  const Pid actor = stage.spawn("a");
  static_cast<void>(stage.journal.read());
  const TimePoint start = stage.system.clock->now();
  for (const int hours : {3, 1, 2})
    REQUIRE(
        stage.system->schedule_once(actor, Note{std::to_string(hours)}, std::chrono::hours(hours)));

  CHECK(run_until(
      *stage.system, [&] { return stage.journal.size() == 2; }, 24h));
  CHECK(stage.journal.read() == "1 2");
  CHECK(stage.system.clock->now() - start == 2h);

  CHECK(!run_until(
      *stage.system, [] { return false; }, 59min));
  CHECK(stage.journal.size() == 0);
  CHECK(stage.system.clock->now() - start == 2h + 59min);
  // What is due at the limit still happens.
  CHECK(!run_until(
      *stage.system, [] { return false; }, 1min));
  CHECK(stage.journal.read() == "3");
  CHECK(stage.system.clock->now() - start == 3h);
}

TEST_CASE("the condition of run_until may throw") {
  Stage stage;
  CHECK_THROWS_AS(run_until(
                      *stage.system, []() -> bool { throw std::runtime_error("no"); }, 1s),
                  std::runtime_error);
}

TEST_CASE("asks of a seeded system run it, and time out on its clock") {
  Stage stage;
  const Pid actor = stage.spawn("a");
  const TimePoint start = stage.system.clock->now();
  REQUIRE(actor.ask<Answer>(Question{}, 1min));
  CHECK(stage.system.clock->now() == start);

  auto pending = start_ask(actor, Message::of(Question{}), 1min);
  CHECK(!pending->is_done());
  internal::System& runtime = internal::System::of(*stage.system);
  CHECK(internal::await_completion(runtime, *pending, 1h));
  CHECK(stage.system.clock->now() == start);

  // A stashed message has no answer.
  const Pid stashing = stage.spawn("b", {.stashing = true});
  const Do stash{[](ReceiveContext& ctx) { ctx.stash(); }};
  const auto none = stashing.ask(stash, 1min);
  REQUIRE(!none);
  CHECK(none.error().is(ErrorCode::request_timeout));
  CHECK(stage.system.clock->now() - start == 1min);
  auto later = start_ask(stashing, Message::of(Do(stash)), 1min);
  REQUIRE(!later->is_done());
  stage.system.clock->advance(20s);
  CHECK(!internal::await_completion(runtime, *later, 1h));
  CHECK(stage.system.clock->now() - start == 2min);
}

TEST_CASE("every failure of an actor is observed, whatever its supervisor does") {
  std::vector<std::string> seen;
  SystemOptions options;
  options.on_failure = [&](const Pid& actor, const Error& error) {
    seen.push_back(std::string(actor.name()) + ": " + std::string(error.type_name()));
  };
  Stage stage(std::move(options));
  const auto spawn = [&](const char* name, Directive directive) {
    const auto supervisor = std::make_shared<Supervisor>();
    supervisor->any_error(directive);
    return stage.spawn(name, {.supervisor = supervisor});
  };
  stage.after(spawn("a", Directive::resume), fails("test.One"));
  stage.after(spawn("b", Directive::restart), fails("test.Two"));
  stage.after(spawn("c", Directive::stop), throws("three"));
  const Pid last = spawn_scripted(
      *stage.system, "d", {&stage.journal, {}, [] { return Status(fail("test.End", "end")); }});
  CHECK(!last.stop_blocking());
  CHECK(seen == std::vector<std::string>{"a: test.One", "b: test.Two", "c: errors.PanicError",
                                         "d: test.End"});
}

}  // namespace virtual_time_test
