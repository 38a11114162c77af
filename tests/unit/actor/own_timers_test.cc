#include "tests/unit/actor/scripted.h"

namespace own_timers_test {

using namespace goakt;
using namespace goakt::testing;
using namespace std::chrono_literals;

namespace {

struct Pinned {  // cannot be copied
  std::unique_ptr<int> value;
};

// Sets a timer when it starts, and fails on demand.
class Shop final : public Actor {
 public:
  explicit Shop(Journal* journal) : journal_(journal) {}

 private:
  void started(const PostStart&, ReceiveContext& ctx) { ctx.schedule(Note{"tick"}, 1s, "tick"); }

  void note(const Note& m) { journal_->write(m.text); }

  void act(const Do& m, ReceiveContext& ctx) { m.run(ctx); }

  Journal* const journal_;

 public:
  static constexpr auto handles = handlers(&Shop::started, &Shop::note, &Shop::act);
};

// Sets a timer for a time that a restart keeps.
class Order final : public Actor {
 public:
  Order(Journal* journal, TimePoint due) : journal_(journal), due_(due) {}

 private:
  void started(const PostStart&, ReceiveContext& ctx) {
    ctx.schedule_once(Note{"due"}, due_ - ctx.clock().now(), "payment");
  }

  void note(const Note& m) { journal_->write(m.text); }

  Journal* const journal_;
  const TimePoint due_;

 public:
  static constexpr auto handles = handlers(&Order::started, &Order::note);
};

std::shared_ptr<Supervisor> restarts() {
  auto supervisor = std::make_shared<Supervisor>();
  supervisor->any_error(Directive::restart);
  return supervisor;
}

template <class F>
void act(Stage& stage, const Pid& pid, F function) {
  REQUIRE(pid.tell(Do{function}));
  stage.system.run();
}

}  // namespace

TEST_CASE("an actor's timers send it messages, once, at an interval or at cron times") {
  Stage stage;
  const Pid pid = stage.spawn("a");
  stage.journal.read();
  act(stage, pid, [](ReceiveContext& ctx) {
    ctx.schedule_once(Note{"once"}, 1500ms, "once");
    ctx.schedule(Note{"second"}, 1s, "seconds");
    // The fake clock starts at 22:13:20.
    CHECK(ctx.schedule_cron(Note{"minute"}, "0 * * * * *", "minutes", Zone::utc));
    CHECK(!ctx.schedule_cron(Note{"x"}, "nonsense", "x"));
  });
  stage.system.advance(1s);
  CHECK(stage.journal.read() == "second");
  stage.system.advance(500ms);
  CHECK(stage.journal.read() == "once");
  stage.system.advance(500ms);
  CHECK(stage.journal.read() == "second");
  act(stage, pid, [](ReceiveContext& ctx) {
    ctx.cancel_schedule("seconds");
    ctx.cancel_schedule("unknown");
  });
  stage.system.advance(37s);
  CHECK(stage.journal.read() == "");
  stage.system.advance(1s);
  CHECK(stage.journal.read() == "minute");
  CHECK(stage.system->list_schedules().empty());
}

TEST_CASE("a timer replaces the one with the same reference") {
  Stage stage;
  const Pid a = stage.spawn("a");
  const Pid b = stage.spawn("b");
  stage.journal.read();
  const auto set = [](std::string text, Duration delay) {
    return [=](ReceiveContext& ctx) { ctx.schedule_once(Note{text}, delay, "payment"); };
  };
  act(stage, a, set("first", 1s));
  act(stage, a, set("second", 2s));
  act(stage, b, set("other", 1s));  // each actor has its own references
  stage.system.advance(10s);
  CHECK(stage.journal.read() == "other second");
}

TEST_CASE("a cancelled timer has no effect although its message is in the mailbox") {
  Stage stage;
  const Pid pid = stage.spawn("a");
  stage.journal.read();
  act(stage, pid, [](ReceiveContext& ctx) {
    ctx.schedule_once(Note{"too late"}, 1s, "payment");
    ctx.schedule_once(Note{"replaced"}, 1s, "other");
  });
  // The payment arrives before the timeout, but is handled after it has fired.
  CHECK(pid.tell(Do{[](ReceiveContext& ctx) {
    ctx.cancel_schedule("payment");
    ctx.schedule_once(Note{"new"}, 1s, "other");
  }}));
  stage.system.clock->advance(1s);
  internal::System::of(*stage.system).timers.fire_due();
  stage.system.run();
  CHECK(stage.journal.read() == "");
  stage.system.advance(1s);
  CHECK(stage.journal.read() == "new");
}

TEST_CASE("a restart cancels the timers; a schedule of PostStart never runs twice") {
  Stage stage;
  auto pid = stage.system->spawn<Shop>("shop", {.supervisor = restarts()}, &stage.journal);
  REQUIRE(pid);
  stage.system.run();
  for (int i = 0; i < 3; ++i) {
    act(stage, *pid,
        [](ReceiveContext& ctx) { ctx.schedule_once(Note{"of a former life"}, 5s, "payment"); });
    if (i == 1)
      CHECK(pid->restart_blocking());
    else
      CHECK(static_cast<const Pid&>(*pid).tell(throws("boom")));
    stage.system.run();
  }
  CHECK(pid->restart_count() == 3);
  for (int i = 0; i < 10; ++i) {
    stage.system.advance(1s);
    CHECK(stage.journal.read() == "tick");
  }
  CHECK(pid->stop_blocking());
  stage.system.advance(10s);
  CHECK(stage.system->dead_letters_count() == 0);
}

TEST_CASE("a deadline in the constructor arguments survives a restart and is met once") {
  Stage stage;
  const TimePoint due = stage.system.clock->now() + 10min;
  auto pid = stage.system->spawn<Order>("order", {}, &stage.journal, due);
  REQUIRE(pid);
  stage.system.advance(9min);
  CHECK(pid->restart_blocking());
  stage.system.advance(59s);
  CHECK(stage.journal.read().empty());
  stage.system.advance(1s);
  CHECK(stage.journal.read() == "due");
  stage.system.advance(1h);
  CHECK(stage.journal.read().empty());
  CHECK(pid->restart_blocking());  // after the deadline: the message comes at once
  stage.system.run();
  stage.system.advance(1ms);
  CHECK(stage.journal.read() == "due");
}

TEST_CASE("a kept object keeps its timers") {
  Stage stage;
  auto pid = stage.system->spawn<Shop>("shop", {.supervisor = restarts(), .keep_on_restart = true},
                                       &stage.journal);
  REQUIRE(pid);
  stage.system.run();
  CHECK(static_cast<const Pid&>(*pid).tell(throws("boom")));
  stage.system.advance(1s);
  CHECK(stage.journal.read() == "tick");
}

TEST_CASE("repeated messages do not pile up while the actor cannot handle them") {
  Stage stage;
  auto pid = stage.system->spawn<Shop>("shop", {}, &stage.journal);
  REQUIRE(pid);
  stage.system.run();
  act(stage, *pid, [](ReceiveContext& ctx) { ctx.err(Error::user("test.Unknown", "x")); });
  CHECK(pid->is_suspended());
  for (int i = 0; i < 20; ++i) stage.system.advance(550ms);
  CHECK(pid->reinstate());
  stage.system.run();
  CHECK(stage.journal.read() == "tick");
  stage.system.advance(1s);  // in the old rhythm
  CHECK(stage.journal.read() == "tick");
}

TEST_CASE("timers work with every kind of mailbox") {
  const auto last = [](const Envelope& a, const Envelope& b) {
    const auto late = [](const Envelope& e) {
      return e.as<Note>() != nullptr && e.as<Note>()->text == "late";
    };
    return !late(a) && late(b);
  };
  for (const auto& mailbox :
       {Mailbox::bounded(1, Overflow::fail), Mailbox::bounded(2, Overflow::drop_old),
        Mailbox::unbounded_fair(), Mailbox::unbounded_priority(last)}) {
    Stage stage;
    const Pid pid = stage.spawn("a", {.mailbox = mailbox});
    stage.journal.read();
    act(stage, pid, [](ReceiveContext& ctx) { ctx.schedule_once(Note{"late"}, 1s, "t"); });
    CHECK(pid.tell(Note{"full"}));
    stage.system.advance(1s);
    CHECK(stage.journal.read() == "full late");
    CHECK(pid.mailbox_depth() == 0);
    CHECK(pid.tell(Note{"again"}));
    stage.system.run();
    CHECK(stage.journal.read() == "again");
  }
}

TEST_CASE("timers that make no sense fail the actor") {
  Stage stage;
  const Pid pid = stage.spawn("a");
  act(stage, pid, [](ReceiveContext& ctx) { ctx.schedule(Note{"x"}, 0s, "x"); });
  CHECK(stage.system.seen<ActorSuspended>().back().reason ==
        "timer interval must be greater than zero");
  CHECK(pid.reinstate());
  stage.system.run();
  act(stage, pid, [](ReceiveContext& ctx) {
    ctx.schedule_once(Pinned{std::make_unique<int>(1)}, 1s, "once");  // need not be copied
    ctx.schedule(Pinned{std::make_unique<int>(1)}, 1s, "repeated");
  });
  CHECK(pid.is_suspended());
}

}  // namespace own_timers_test
