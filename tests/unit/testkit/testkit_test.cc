#include "goakt/testkit/testkit.h"

#include <doctest/doctest.h>

#include <chrono>
#include <csignal>
#include <cstdlib>
#include <set>
#include <stdexcept>
#include <string>
#include <sys/wait.h>
#include <unistd.h>
#include <utility>

namespace testkit_test {

using namespace std::chrono_literals;
using goakt::Pid;
using goakt::ReceiveContext;
using goakt::Received;
using goakt::TestFailure;
using goakt::TestKit;
using goakt::TestProbe;

struct Ping {
  int number = 0;
  bool operator==(const Ping&) const = default;

  friend std::ostream& operator<<(std::ostream& out, const Ping& ping) {
    return out << ping.number;
  }
};

struct Pong {
  int number = 0;
};

struct Start {};

struct Crash {
  std::string reason;
};

// Sends each Ping on to another actor, and replies to Start with its reply.
class Relay final : public goakt::Actor {
  void ping(const Ping& m, ReceiveContext& ctx) { ctx.tell(to_, m); }

  goakt::Task<goakt::Result<Pong>> start(const Start&, ReceiveContext& ctx) {
    co_return co_await ctx.ask<Pong, Start>(to_, 2s);
  }

  void crash(const Crash& m) { throw std::runtime_error(m.reason); }

  Pid to_;

 public:
  explicit Relay(Pid to) : to_(to) {}

  static constexpr auto handles = goakt::handlers(&Relay::ping, &Relay::start, &Relay::crash);
};

// Returns the text of the TestFailure that the function throws.
template <class F>
std::string failure_of(F&& function) {
  try {
    function();
  } catch (const TestFailure& failure) {
    return failure.what();
  }
  return "no failure";
}

bool has(const std::string& text, std::string_view part) {
  if (text.find(part) != std::string::npos) return true;
  MESSAGE("missing in: " << text);
  return false;
}

TEST_CASE("a probe gets messages in their order and returns them") {
  TestKit kit;
  TestProbe probe = kit.probe("target");
  const auto relay = kit.spawn<Relay>("relay", {}, probe.pid());
  for (int i = 1; i <= 4; ++i) kit.tell(relay, Ping{i});
  const Received<Ping> first = probe.expect<Ping>();
  CHECK(first->number == 1);
  CHECK(first.sender() == relay);
  CHECK(!first.is_ask());
  probe.expect(Ping{2});
  probe.expect<Ping>([](const Ping& m) { return m.number == 3; });
  probe.expect<Ping>();
  probe.expect_none();
}

TEST_CASE("a failed expectation tells what was expected and what came instead") {
  TestKit kit(7);
  TestProbe probe = kit.probe("target");
  probe.tell(probe.pid(), Ping{1});
  const std::string other_value = failure_of([&] { probe.expect(Ping{2}); });
  CHECK(has(other_value, "\"target\" expected testkit_test::Ping {2}, got testkit_test::Ping {1}"));
  CHECK(has(other_value, "testkit_test.cc:"));
  CHECK(has(other_value, "seed 7"));

  probe.tell(probe.pid(), Pong{});
  CHECK(has(failure_of([&] { probe.expect<Ping>(); }),
            "expected testkit_test::Ping, got testkit_test::Pong from \"target\""));
  CHECK(has(failure_of([&] { probe.expect<Ping>(1500ms); }), "got nothing within 1500 ms"));
  probe.tell(probe.pid(), Ping{3});
  CHECK(
      has(failure_of([&] { probe.expect_none(); }), "expected no message, got testkit_test::Ping"));
  probe.expect<Ping>();  // the message is still there
}

TEST_CASE("fish_for drops the messages before the one it looks for") {
  TestKit kit;
  TestProbe probe = kit.probe();
  for (int i = 0; i < 5; ++i) probe.tell(probe.pid(), Ping{i});
  CHECK(probe.fish_for<Ping>([](const Ping& m) { return m.number == 3; })->number == 3);
  probe.expect(Ping{4});
  CHECK(has(failure_of([&] { probe.fish_for<Ping>([](const Ping&) { return true; }, 1s); }),
            "got nothing within 1 s"));
}

TEST_CASE("a probe expects messages in any order") {
  goakt::with_seeds(10, [](TestKit& kit) {
    TestProbe probe = kit.probe("target");
    kit.tell(kit.spawn<Relay>("a", {}, probe.pid()), Ping{1});
    kit.tell(kit.spawn<Relay>("b", {}, probe.pid()), Ping{2});
    kit.tell(probe.pid(), std::string("three"));
    probe.expect_in_any_order({Ping{2}, std::string("three"), Ping{1}});
  });
  TestKit kit;
  TestProbe probe = kit.probe("target");
  for (int i = 1; i <= 3; ++i) kit.tell(probe.pid(), Ping{i});
  CHECK(has(failure_of([&] {
              probe.expect_in_any_order({Ping{4}, Ping{1}, Ping{5}});
            }),
            "\"target\" expected testkit_test::Ping {4} or testkit_test::Ping {5}, got"));
  probe.expect(Ping{3});
  CHECK(has(failure_of([&] { probe.expect_in_any_order({Ping{4}}, 1s); }), "nothing within 1 s"));
}

TEST_CASE("a probe handles messages with functions of the test") {
  TestKit kit;
  TestProbe probe = kit.probe();
  const auto relay = kit.spawn<Relay>("relay", {}, probe.pid());
  int pings = 0;
  probe.handle([&](const Ping& m) { pings += m.number; });
  probe.handle([](const Start&) { return Pong{1}; });
  kit.tell(relay, Ping{5});
  CHECK(kit.ask(relay, Start{}).number == 1);
  probe.expect_none();
  CHECK(pings == 5);

  probe.handle([](const Start&) -> goakt::Result<Pong> { return goakt::fail("test.No", "no"); });
  CHECK(kit.ask_error(relay, Start{}).type_name() == "test.No");
  const auto before = kit.clock().now();
  probe.handle([](const Start&, ReceiveContext& ctx) -> goakt::Task<Pong> {
    const auto slept = co_await ctx.sleep(1s);
    co_return Pong{slept ? 2 : 0};
  });
  CHECK(kit.ask(relay, Start{}).number == 2);
  CHECK(kit.clock().now() - before == 1s);
}

TEST_CASE("the test takes the part of an actor that is asked") {
  TestKit kit;
  TestProbe probe = kit.probe();
  const auto relay = kit.spawn<Relay>("relay", {}, probe.pid());

  auto answered = kit.begin_ask(relay, Start{});
  CHECK(!answered.is_done());
  Received<Start> asked = probe.expect<Start>();
  CHECK(asked.is_ask());
  CHECK(asked.sender() == relay);
  asked.reply(Pong{42});
  CHECK(answered.get().number == 42);
  CHECK(has(failure_of([&] { asked.reply(Pong{}); }), "no reply to testkit_test::Start"));

  auto rejected = kit.begin_ask(relay, Start{});
  probe.expect<Start>().reject(goakt::Error::user("test.No", "not now"));
  CHECK(rejected.error().type_name() == "test.No");

  auto ignored = kit.begin_ask(relay, Start{});
  static_cast<void>(probe.expect<Start>());  // destroyed without a reply
  CHECK(ignored.error().is(goakt::ErrorCode::no_reply));
}

TEST_CASE("waiting takes no real time, and timeouts are those of the fake clock") {
  TestKit kit;
  TestProbe probe = kit.probe();
  const auto relay = kit.spawn<Relay>("relay", {}, probe.pid());
  const auto before = kit.clock().now();

  // The relay's own timeout is two seconds.
  auto pending = kit.begin_ask(relay, Start{}, 1h);
  const Received<Start> never_answered = probe.expect<Start>();
  CHECK(kit.clock().now() == before);
  CHECK(pending.error().is(goakt::ErrorCode::request_timeout));
  CHECK(kit.clock().now() - before == 2s);

  // An ask of the test itself, which nothing else ends.
  const goakt::Error late = kit.ask_error(probe.pid(), Ping{}, 3h);
  CHECK(late.is(goakt::ErrorCode::request_timeout));
  CHECK(kit.clock().now() - before == 3h + 2s);
}

TEST_CASE("an ask returns the reply or explains why there is none") {
  TestKit kit;
  TestProbe probe = kit.probe("target");
  const auto relay = kit.spawn<Relay>("relay", {}, probe.pid());
  CHECK(has(failure_of([&] { kit.ask(relay, Ping{1}); }),
            "expected a reply to testkit_test::Ping from \"relay\", got the error: "));
  CHECK(kit.ask_error(relay, Ping{2}).is(goakt::ErrorCode::no_reply));

  auto wrong = kit.begin_ask<Ping>(probe.pid(), Start{});
  probe.expect(Ping{1});
  probe.expect(Ping{2});
  probe.expect<Start>().reply(Pong{});
  CHECK(has(failure_of([&] { wrong.get(); }), "got testkit_test::Pong"));
}

TEST_CASE("a probe is notified when an actor that it watches stops") {
  TestKit kit;
  TestProbe probe = kit.probe();
  const goakt::SpawnOptions idle{.passivation = goakt::Passivation::time_based(5min)};
  const auto relay = kit.spawn<Relay>("relay", idle, probe.pid());
  const auto other = kit.spawn<Relay>("other", {}, probe.pid());
  probe.watch(relay);
  probe.expect_none(4min);
  probe.expect_terminated(relay, 2min);

  probe.watch(relay);  // it has stopped already
  probe.expect_terminated(relay);

  probe.watch(other);
  REQUIRE(other.stop());
  CHECK(has(failure_of([&] { probe.expect_terminated(relay); }),
            "expected Terminated of \"relay\", got Terminated of \"other\""));
}

TEST_CASE("an unexpected failure of an actor fails the test") {
  TestKit kit;
  TestProbe probe = kit.probe();
  const auto relay = kit.spawn<Relay>("relay", {}, probe.pid());
  kit.tell(relay, Crash{"on purpose"});
  const std::string text = failure_of([&] { probe.expect<Ping>(); });
  CHECK(has(text, "actor \"relay\" has failed: "));
  CHECK(has(text, "on purpose"));
  CHECK(has(text, "Relay handling testkit_test::Crash"));

  // Even if the supervisor lets the actor continue.
  const auto resumes = std::make_shared<goakt::Supervisor>();
  resumes->any_error(goakt::Directive::resume);
  const auto resumed = kit.spawn<Relay>("resumed", {.supervisor = resumes}, probe.pid());
  kit.tell(resumed, Crash{"again"});
  CHECK(has(failure_of([&] { kit.run(); }), "actor \"resumed\" has failed"));
}

TEST_CASE("a test can expect or allow failures") {
  TestKit kit;
  const auto restarts = std::make_shared<goakt::Supervisor>();
  restarts->any_error(goakt::Directive::restart);
  const auto relay = kit.spawn<Relay>("relay", {.supervisor = restarts}, Pid());
  const auto other = kit.spawn<Relay>("other", {.supervisor = restarts}, Pid());

  kit.tell(relay, Crash{"one"});
  CHECK(has(kit.expect_failure(relay).message(), "one"));
  kit.run();
  CHECK(relay.restart_count() == 1);
  CHECK(has(kit.ask_error(relay, Crash{"two"}).message(), "two"));
  CHECK(has(failure_of([&] { kit.expect_failure(relay, 1s); }), "it has not failed within 1 s"));

  kit.tell(other, Crash{"three"});
  CHECK(has(failure_of([&] { kit.expect_failure(relay); }), "actor \"other\" has failed"));

  kit.allow_failures();
  kit.tell(other, Crash{"four"});
  kit.run();
  CHECK(other.failure_count() == 2);
}

TEST_CASE("dead letters are visible, and explain a failed expectation") {
  TestKit kit;
  TestProbe probe = kit.probe("target");
  const auto relay = kit.spawn<Relay>("relay", {}, probe.pid());
  kit.tell(static_cast<const Pid&>(relay), Pong{5});  // the relay does not handle it
  CHECK(has(failure_of([&] { probe.expect<Pong>(); }),
            "dead letter: testkit_test::Pong to \"relay\": unhandled"));
  const goakt::DeadLetter letter = kit.expect_dead_letter<Pong>();
  CHECK(letter.message->as<Pong>()->number == 5);
  CHECK(has(failure_of([&] { kit.expect_dead_letter<Pong>(1s); }), "got none within 1 s"));

  REQUIRE(probe.pid().stop_blocking());
  kit.tell(relay, Ping{});
  kit.run();
  CHECK(kit.dead_letters().size() == 1);
  CHECK(kit.dead_letters().empty());
}

TEST_CASE("actors that send messages in a circle do not hang the test") {
  TestKit kit;
  const auto looped = kit.system().spawn_function("looped", [](ReceiveContext& ctx) {
    if (ctx.message<Ping>() != nullptr) ctx.tell(ctx.self(), Ping{});
    return goakt::Status();
  });
  REQUIRE(looped);
  kit.tell(*looped, Ping{});
  CHECK(has(failure_of([&] { kit.run(); }), "handled by \"looped\""));
  REQUIRE(looped->stop_blocking());
}

// Two relays send to one probe, so the order depends on the seed.
std::string race(TestKit& kit) {
  TestProbe probe = kit.probe();
  const auto a = kit.spawn<Relay>("a", {}, probe.pid());
  const auto b = kit.spawn<Relay>("b", {}, probe.pid());
  std::string order;
  for (int round = 0; round < 5; ++round) {
    kit.tell(a, Ping{1});
    kit.tell(b, Ping{2});
    order += std::to_string(probe.expect<Ping>()->number);
    order += std::to_string(probe.expect<Ping>()->number);
  }
  return order;
}

TEST_CASE("each seed gives one order of events, and several seeds give several") {
  std::set<std::string> orders;
  goakt::with_seeds(20, [&](TestKit& kit) {
    const std::string order = race(kit);
    orders.insert(order);
    TestKit again(kit.seed());
    CHECK(race(again) == order);
  });
  CHECK(orders.size() > 5);
}

TEST_CASE("actors that are idle for equally long are passivated in an order of the seed") {
  const auto order = [](std::uint64_t seed) {
    TestKit kit(seed);
    TestProbe probe = kit.probe();
    for (int i = 0; i < 20; ++i)
      probe.watch(kit.spawn<Relay>("relay-" + std::to_string(i),
                                   {.passivation = goakt::Passivation::time_based(1min)}, Pid()));
    std::string names;
    for (int i = 0; i < 20; ++i) names += probe.expect<goakt::Terminated>(2min)->path + "\n";
    return names;
  };
  for (std::uint64_t seed = 1; seed <= 10; ++seed) CHECK(order(seed) == order(seed));
}

TEST_CASE("with_seeds names the seed that fails, and repeats it on request") {
  const auto fails_with_3 = [](TestKit& kit) {
    if (kit.seed() == 3) kit.fail("three");
  };
  CHECK(has(failure_of([&] { goakt::with_seeds(5, fails_with_3); }), "seed 3"));
  REQUIRE(setenv("GOAKT_TEST_SEED", "17", 1) == 0);
  std::vector<std::uint64_t> seeds;
  goakt::with_seeds(5, [&](TestKit& kit) { seeds.push_back(kit.seed()); });
  REQUIRE(setenv("GOAKT_TEST_SEED", "many", 1) == 0);
  CHECK(has(failure_of([&] { goakt::with_seeds(5, fails_with_3); }), "many is not a number"));
  REQUIRE(unsetenv("GOAKT_TEST_SEED") == 0);
  CHECK(seeds == std::vector<std::uint64_t>{17});
}

struct BadEnd final : goakt::Actor {
  goakt::Status post_stop(goakt::Context&) override {
    return goakt::fail("test.End", "still open");
  }

  void ping(const Ping&) {}

  static constexpr auto handles = goakt::handlers(&BadEnd::ping);
};

TEST_CASE("finish reports failures at the end") {
  TestKit kit;
  kit.spawn<BadEnd>("bad");
  CHECK(has(failure_of([&] { kit.finish(); }), "actor \"bad\" has failed: post_stop: still open"));
}

TEST_CASE("a failure that nothing has reported ends the process") {
  const pid_t child = fork();
  REQUIRE(child >= 0);
  if (child == 0) {
    signal(SIGABRT, SIG_DFL);  // without the report of the test framework
    {
      TestKit kit;
      kit.spawn<BadEnd>("bad");
    }
    _exit(0);
  }
  int status = 0;
  REQUIRE(waitpid(child, &status, 0) == child);
  CHECK(WIFSIGNALED(status));
  CHECK(WTERMSIG(status) == SIGABRT);
}

}  // namespace testkit_test
