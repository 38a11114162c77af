#include "goakt/actor/inspection/inspect.h"
#include "tests/unit/actor/seeded_system.h"
#include "tests/unit/start_ask.h"

#include <optional>
#include <vector>

namespace deadline_test {

using namespace goakt;
using namespace goakt::testing;
using namespace std::chrono_literals;

namespace {

struct Look {};

struct Watch {};

struct Ask {
  Pid to;
};

using Left = std::vector<std::optional<Duration>>;

// Records the time left until the deadline of each ask.
class Target final : public Actor {
  void note(const ReceiveContext& ctx) {
    const auto deadline = ctx.deadline();
    left_.push_back(deadline ? std::optional(*deadline - clock_.now()) : std::nullopt);
  }

  void look(const Look&, ReceiveContext& ctx) { note(ctx); }

  Task<void> watch(const Watch&, ReceiveContext& ctx) {
    note(ctx);
    static_cast<void>(co_await ctx.sleep(500ms));
    note(ctx);
    static_cast<void>(co_await ctx.sleep(2s));
    note(ctx);
  }

  const Clock& clock_;
  Left& left_;

 public:
  Target(const Clock& clock, Left& left) : clock_(clock), left_(left) {}

  static constexpr auto handles = handlers(&Target::look, &Target::watch);
};

class Asker final : public Actor {
  Task<void> ask(const Ask& m, ReceiveContext& ctx) {
    static_cast<void>(co_await ctx.ask<Message, Watch>(m.to, 2s));
  }

  void request(const Look&, ReceiveContext& ctx) {
    ctx.request(target_, Look{}, {.timeout = 7s});
    ctx.request(target_, Look{});
  }

  Pid target_;

 public:
  explicit Asker(Pid target) : target_(target) {}

  static constexpr auto handles = handlers(&Asker::ask, &Asker::request);
};

struct Scene {
  Scene() {
    target = *system->spawn<Target>("target", {}, std::cref(*system.clock), std::ref(left));
    system.run();
  }

  Left left;
  SeededSystem system;
  Pid target;
};

}  // namespace

TEST_CASE("a tell has no deadline") {
  Scene s;
  REQUIRE(s.target.tell(Look{}));
  s.system.run();
  CHECK(s.left == Left{std::nullopt});
}

TEST_CASE("a handler sees the deadline of an ask from outside the system") {
  Scene s;
  CHECK(!s.target.ask(Look{}, 3s));
  CHECK(!s.target.ask(Look{}, Duration::max()));  // no overflow
  auto pending = start_ask(s.target, Message::of(Look{}), 1h);
  REQUIRE(!pending->is_done());
  s.system.run();
  REQUIRE(s.left.size() == 3);
  CHECK(s.left[0] == 3s);
  CHECK(s.left[1] > 1'000h);
  CHECK(s.left[2].has_value());  // by the real clock, as the timeout itself
}

TEST_CASE("a coroutine's deadline comes nearer, and has passed after its timeout") {
  Scene s;
  auto asker = s.system->spawn<Asker>("asker", {}, s.target);
  REQUIRE(asker->tell(Ask{s.target}));
  s.system.run();
  s.system.advance(500ms);
  s.system.advance(2s);
  CHECK(s.left == Left{2s, 1500ms, 0s});
}

TEST_CASE("a request has the deadline of its timeout, and none without one") {
  Scene s;
  auto asker = s.system->spawn<Asker>(
      "asker", {.reentrancy = Reentrancy{ReentrancyMode::allow_all}}, s.target);
  REQUIRE(asker->tell(Look{}));
  s.system.run();
  CHECK(s.left == Left{7s, std::nullopt});
}

TEST_CASE("a thread that runs the target of its ask waits no longer than others") {
  // The message is forwarded within the inline turn: its second handler sees the same deadline.
  TimePoint first;
  TimePoint second;
  auto system = threaded_system({.workers = 1});
  auto last = system->spawn_function("last", [&](ReceiveContext& ctx) {
    second = ctx.deadline().value_or(TimePoint());
    ctx.response(Look{});  // the asking thread continues: do not use its data after this
    return Status();
  });
  auto target = system->spawn_function("target", [&, to = Pid(*last)](ReceiveContext& ctx) {
    first = ctx.deadline().value_or(TimePoint());
    ctx.forward(to);
    return Status();
  });
  const TimePoint before = SystemClock::instance().now();
  REQUIRE(target->ask(Look{}, 1min));
  const TimePoint after = SystemClock::instance().now();
  CHECK(first == second);
  CHECK(first >= before + 1min);
  CHECK(first <= after + 1min);
}

TEST_CASE("an ask that has timed out in the mailbox is dropped and counted, without a warning") {
  Scene s;
  REQUIRE(s.target.tell(Watch{}));
  CHECK(!s.target.ask(Look{}, 100ms));
  auto patient = start_ask(s.target, Message::of(Look{}), 1h);
  s.system.advance(500ms);
  s.system.advance(2s);
  CHECK(s.left.size() == 4);  // three of Watch, and the patient ask
  CHECK(s.target.processed_count() == 2);
  CHECK(expired_asks(*s.system) == 1);
  CHECK(s.system.seen<ActorWarning>().empty());
}

TEST_CASE("an ask that has timed out in the stash is dropped, unless it had its reply") {
  for (const bool replies : {false, true}) {
    CAPTURE(replies);
    int handled = 0;
    bool is_open = false;
    SeededSystem system;
    const auto actor =
        system->spawn_function("actor",
                               [&](ReceiveContext& ctx) {
                                 if (ctx.message<Watch>() != nullptr) {
                                   is_open = true;
                                   ctx.unstash_all();
                                 } else if (ctx.message<Look>() != nullptr && is_open) {
                                   ++handled;
                                 } else if (ctx.message<Look>() != nullptr) {
                                   if (replies) ctx.response(Look{});
                                   ctx.stash();
                                 }
                                 return Status();
                               },
                               {.stashing = true});
    REQUIRE(actor);
    CHECK(actor->ask(Look{}, 1s).has_value() == replies);
    REQUIRE(actor->tell(Watch{}));
    system.run();
    CHECK(handled == (replies ? 1 : 0));
    CHECK(expired_asks(*system) == (replies ? 0u : 1u));
  }
}

TEST_CASE("a message that is forwarded after its reply is still handled") {
  Scene s;
  const auto front = s.system->spawn_function("front", [&](ReceiveContext& ctx) {
    if (!ctx.is_ask()) return Status();
    ctx.response(Look{});
    ctx.forward(s.target);
    return Status();
  });
  REQUIRE(front->ask(Look{}, 1s));
  s.system.run();
  CHECK(s.left == Left{std::nullopt});
}

class SlowFront final : public Actor {
  Task<void> look(const Look&, ReceiveContext& ctx) {
    static_cast<void>(co_await ctx.sleep(2s));
    ctx.forward(next_);
  }

  const Pid next_;

 public:
  explicit SlowFront(Pid next) : next_(next) {}

  static constexpr auto handles = handlers(&SlowFront::look);
};

TEST_CASE("an ask that times out during the handler that forwards it is dropped") {
  Scene s;
  const auto front = s.system->spawn<SlowFront>("front", {}, s.target);
  REQUIRE(front);
  CHECK_FALSE(front->ask(Look{}, 1s));
  s.system.advance(2s);
  CHECK(s.left.empty());
  CHECK(expired_asks(*s.system) == 1);
}

}  // namespace deadline_test
