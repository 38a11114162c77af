#include "goakt/actor/ports/directory.h"
#include "seeded_system.h"

#include <doctest/doctest.h>

#include <algorithm>

namespace scheduler_test {

using namespace goakt;
using namespace goakt::testing;
using namespace std::chrono_literals;

namespace {

struct Tick {
  std::string text;
};

struct Pinned {  // cannot be copied
  std::unique_ptr<int> value;
};

// Records "text" for each Tick, or "text<sender" if it has a sender.
class Sink final : public Actor {
  void tick(const Tick& m, ReceiveContext& ctx) {
    journal_->write(m.text + (ctx.sender() ? "<" + std::string(ctx.sender().name()) : ""));
  }

  void pinned(const Pinned& m) { journal_->write(std::to_string(*m.value)); }

  Journal* journal_;

 public:
  explicit Sink(Journal* journal) : journal_(journal) {}

  static constexpr auto handles = handlers(&Sink::tick, &Sink::pinned);
};

struct Fixture {
  Journal journal;
  SeededSystem system;
  Pid sink;

  Fixture() {
    auto spawned = system->spawn<Sink>("sink", {.long_lived = true}, &journal);
    REQUIRE(spawned);
    sink = *spawned;
    system.run();
  }

  // Returns what arrives within that time, in steps of a tenth of a second.
  std::string after(Duration time) {
    for (; time > Duration::zero(); time -= 100ms) system.advance(std::min<Duration>(time, 100ms));
    return journal.read();
  }
};

std::vector<std::string> references(const SeededSystem& system) {
  std::vector<std::string> found;
  for (const auto& schedule : system->list_schedules()) found.push_back(schedule.reference);
  return found;
}

}  // namespace

TEST_CASE("a message scheduled once is delivered once, after its delay") {
  Fixture f;
  const auto reference = f.system->schedule_once(f.sink, Tick{"a"}, 500ms);
  REQUIRE(reference);
  CHECK(reference->size() == 36);
  CHECK(f.after(499ms) == "");
  CHECK(f.after(1ms) == "a");
  CHECK(f.after(10s) == "");
  // A one-time message need not be copied.
  REQUIRE(f.system->schedule_once(f.sink, Pinned{std::make_unique<int>(7)}, 0ms));
  CHECK(f.after(1ms) == "7");
}

TEST_CASE("an interval fires first after one interval, then at a fixed rate") {
  Fixture f;
  REQUIRE(f.system->schedule(f.sink, Tick{"a"}, 300ms));
  CHECK(f.after(299ms) == "");
  CHECK(f.after(1ms) == "a");
  CHECK(f.after(900ms) == "a a a");
  // The rate stays the same if the machine was suspended: missed ticks are sent, and the next one
  // is in time.
  f.system.advance(3100ms);
  CHECK(f.journal.read() == "a a a a a a a a a a");
  CHECK(f.after(199ms) == "");
  CHECK(f.after(1ms) == "a");
  CHECK(f.system->schedule(f.sink, Tick{"a"}, 0ms).error().code() ==
        ErrorCode::invalid_timer_interval);
  CHECK(f.system->schedule(f.sink, Pinned{std::make_unique<int>(7)}, 1s).error().code() ==
        ErrorCode::invalid_message);
}

TEST_CASE("ticks missed for more than a day are not made up for") {
  Fixture f;
  REQUIRE(f.system->schedule(f.sink, Tick{"a"}, 1h));
  f.system.advance(100h);
  CHECK(f.journal.size() <= 26);
  CHECK(f.journal.size() >= 24);
  f.journal.read();
  f.system.advance(1h);
  CHECK(f.journal.read() == "a");
}

TEST_CASE("a cron expression fires at its times, of the wall clock") {
  Fixture f;
  // 2023-11-14 22:13:20 UTC.
  REQUIRE(f.system->schedule_cron(f.sink, Tick{"a"}, "*/30 * * * * *", {.zone = Zone::utc}));
  CHECK(f.after(9900ms) == "");
  CHECK(f.after(100ms) == "a");
  CHECK(f.after(60s) == "a a");
  CHECK(f.system->schedule_cron(f.sink, Tick{"b"}, "* * * *").error().message() ==
        "parse cron expression: invalid expression length");
  CHECK(f.system->schedule_cron(f.sink, Tick{"b"}, "0 0 0 1 1 * 2001", {.zone = Zone::utc})
            .error()
            .code() == ErrorCode::trigger_expired);
  REQUIRE(f.system->schedule_cron(f.sink, Tick{"b"}, "@hourly", {.zone = Zone::utc}));
  CHECK(f.system->list_schedules().size() == 2);
}

TEST_CASE("a cron schedule follows a wall clock that is set, within a minute") {
  Fixture f;
  REQUIRE(f.system->schedule_cron(f.sink, Tick{"a"}, "0 0 0 * * *", {.zone = Zone::utc}));
  f.after(10s);
  const auto midnight =
      std::chrono::ceil<std::chrono::days>(f.system.clock->wall()) + std::chrono::seconds(1);
  f.system.clock->set_wall(midnight);
  CHECK(f.after(1min) == "a");
  // If the clock is set back, the same midnight does not come twice.
  f.system.clock->set_wall(midnight - 30s);
  CHECK(f.after(2min) == "");
}

TEST_CASE("a cron schedule continues at once when the clock is set back by a day") {
  Fixture f;
  f.system.clock->set_wall(f.system.clock->wall() + 24h);
  REQUIRE(f.system->schedule_cron(f.sink, Tick{"a"}, "0 * * * * *", {.zone = Zone::utc}));
  CHECK(f.after(3min) == "a a a");
  f.system.clock->set_wall(f.system.clock->wall() - 24h);
  CHECK(f.after(3min) == "a a a");
  // Also if it has never run.
  REQUIRE(f.system->cancel_schedule(f.system->list_schedules()[0].reference));
  f.system.clock->set_wall(f.system.clock->wall() + 24h);
  REQUIRE(f.system->schedule_cron(f.sink, Tick{"b"}, "0 0 * * * *", {.zone = Zone::utc}));
  f.system.clock->set_wall(f.system.clock->wall() - 24h);
  CHECK(f.after(2h) == "b b");
}

TEST_CASE("a daily job runs once a day although the clock is corrected") {
  Fixture f;
  REQUIRE(f.system->schedule_cron(f.sink, Tick{"a"}, "0 0 23 * * *", {.zone = Zone::utc}));
  CHECK(f.after(1h) == "a");  // it is 23:13
  for (const std::chrono::minutes step : {-30min, 20min, -60min}) {
    f.system.clock->set_wall(f.system.clock->wall() + step);
    CHECK(f.after(2min) == "");
  }
  CHECK(f.after(23h) == "");
  CHECK(f.after(2h) == "a");
}

TEST_CASE("times that the wall clock jumps over cause one run") {
  Fixture f;
  REQUIRE(f.system->schedule_cron(f.sink, Tick{"a"}, "0 * * * * *", {.zone = Zone::utc}));
  CHECK(f.after(1min) == "a");
  f.system.clock->set_wall(f.system.clock->wall() + 12h);
  CHECK(f.after(3min) == "a a a");
  f.system.clock->set_wall(f.system.clock->wall() + 12h + 30s);  // between two times
  CHECK(f.after(1min) == "a");
  CHECK(f.after(2min) == "a a");
}

TEST_CASE("references name schedules: one each, none empty") {
  Fixture f;
  CHECK(f.system->schedule_once(f.sink, Tick{"a"}, 1s, {.reference = "r"}) == "r");
  const auto again = f.system->schedule(f.sink, Tick{"b"}, 1s, {.reference = "r"});
  CHECK(again.error().message() == "illegal state: job already exists");
  CHECK(again.error().hint() == "there is a schedule with the reference \"r\": cancel it first");
  const auto empty = f.system->schedule_once(f.sink, Tick{"b"}, 1s, {.reference = ""});
  CHECK(empty.error().message() == "illegal argument: empty key name is not allowed");
  for (const Status& status : {f.system->cancel_schedule("x"), f.system->pause_schedule("x"),
                               f.system->resume_schedule("x")})
    CHECK(status.error().message() == "scheduled reference not found");
  CHECK(f.system->cancel_schedule("r"));
  CHECK(f.after(2s) == "");
  // The reference can be used again.
  REQUIRE(f.system->schedule_once(f.sink, Tick{"c"}, 1s, {.reference = "r"}));
  CHECK(f.after(1s) == "c");
  CHECK_FALSE(f.system->cancel_schedule("r"));
}

TEST_CASE("an interval that was paused begins anew when it is resumed") {
  Fixture f;
  REQUIRE(f.system->schedule(f.sink, Tick{"a"}, 1s, {.reference = "r"}));
  CHECK(f.after(1900ms) == "a");
  REQUIRE(f.system->pause_schedule("r"));
  CHECK(f.system->pause_schedule("r").error().message() == "illegal state: job is suspended");
  CHECK(f.after(10s) == "");
  REQUIRE(f.system->resume_schedule("r"));
  CHECK(f.system->resume_schedule("r").error().message() == "illegal state: job is active");
  CHECK(f.after(900ms) == "");
  CHECK(f.after(100ms) == "a");
  CHECK(f.after(2s) == "a a");
}

TEST_CASE("a one-time schedule that was paused keeps its remaining delay") {
  Fixture f;
  REQUIRE(f.system->schedule_once(f.sink, Tick{"a"}, 1s, {.reference = "r"}));
  CHECK(f.after(600ms) == "");
  REQUIRE(f.system->pause_schedule("r"));
  CHECK(f.after(10s) == "");
  REQUIRE(f.system->resume_schedule("r"));
  CHECK(f.after(300ms) == "");
  CHECK(f.after(100ms) == "a");
  CHECK(f.system->list_schedules().empty());
}

TEST_CASE("the list shows what will still fire") {
  Fixture f;
  REQUIRE(f.system->schedule_once(f.sink, Tick{"a"}, 1s, {.reference = "a"}));
  REQUIRE(f.system->schedule(f.sink, Tick{"b"}, 400ms, {.reference = "b"}));
  REQUIRE(f.system->schedule_cron(f.sink, Tick{"c"}, "0  0 0 1 1 *", {.reference = "c"}));
  REQUIRE(f.system->pause_schedule("a"));
  auto list = f.system->list_schedules();
  REQUIRE(list.size() == 3);
  CHECK(list[0].reference == "a");
  CHECK(list[0].target == "goakt://test@127.0.0.1:0/sink");
  CHECK(list[0].kind == ScheduleInfo::Kind::once);
  CHECK(list[0].paused);
  CHECK(list[0].due_in == 1s);
  CHECK(list[1].kind == ScheduleInfo::Kind::interval);
  CHECK(list[1].interval == 400ms);
  CHECK(list[2].kind == ScheduleInfo::Kind::cron);
  CHECK(list[2].cron == "0 0 0 1 1 *");
  REQUIRE(f.system->resume_schedule("a"));
  f.after(1s);
  CHECK(references(f.system) == std::vector<std::string>{"b", "c"});
}

TEST_CASE("schedules end with their target, and survive its restart") {
  Fixture f;
  auto other = f.system->spawn<Sink>("other", {}, &f.journal);
  REQUIRE(other);
  REQUIRE(f.system->schedule(*other, Tick{"o"}, 1s, {.reference = "o1"}));
  REQUIRE(f.system->schedule_once(*other, Tick{"o"}, 1h, {.reference = "o2"}));
  REQUIRE(f.system->schedule(f.sink, Tick{"s"}, 1s, {.reference = "s"}));
  REQUIRE(other->restart_blocking());
  CHECK(references(f.system) == std::vector<std::string>{"o1", "o2", "s"});
  REQUIRE(other->stop_blocking());
  CHECK(references(f.system) == std::vector<std::string>{"s"});
  CHECK(f.after(1s) == "s");
  CHECK(f.system->schedule_once(*other, Tick{"o"}, 1s).error().code() == ErrorCode::dead);
  CHECK(f.system->schedule_once(Pid(), Tick{"o"}, 1s).error().code() == ErrorCode::undefined_actor);
  CHECK(f.system->schedule_once(f.system->no_sender(), Tick{"o"}, 1s).error().code() ==
        ErrorCode::undefined_actor);
  CHECK(references(f.system) == std::vector<std::string>{"s"});
}

TEST_CASE("nothing can be scheduled before the start or after the stop") {
  Fixture f;
  auto idle = ActorSystem::create("idle");
  REQUIRE(idle);
  CHECK((*idle)->schedule_once(f.sink, Tick{"a"}, 1s).error().message() ==
        "scheduler has not started");
  CHECK((*idle)->cancel_schedule("x").error().code() == ErrorCode::scheduler_not_started);
  REQUIRE(f.system->schedule(f.sink, Tick{"a"}, 1s));
  REQUIRE(f.system->stop());
  CHECK(f.system->list_schedules().empty());
  CHECK(f.system->schedule(f.sink, Tick{"a"}, 1s).error().code() ==
        ErrorCode::scheduler_not_started);
}

TEST_CASE("a scheduled message is sent in the name of the given sender") {
  Fixture f;
  auto sender = f.system->spawn<Sink>("sender", {}, &f.journal);
  REQUIRE(sender);
  REQUIRE(f.system->schedule_once(f.sink, Tick{"a"}, 1s, {.sender = *sender}));
  REQUIRE(f.system->schedule_once(f.sink, Tick{"b"}, 2s));
  CHECK(f.after(2s) == "a<sender b");
}

TEST_CASE("schedules fire on the machine's clock while threads come and go with others") {
  Journal journal;
  auto system = threaded_system();
  auto sink = system->spawn<Sink>("sink", {}, &journal);
  REQUIRE(sink);
  REQUIRE(system->schedule(*sink, Tick{"a"}, 2ms, {.reference = "r"}));
  std::vector<std::thread> threads;
  for (int t = 0; t < 3; ++t)
    threads.emplace_back([&] {
      for (int i = 0; i < 500; ++i) {
        const auto reference = system->schedule_once(*sink, Tick{"b"}, 1h);
        if (!reference || !system->cancel_schedule(*reference)) journal.write("lost");
      }
    });
  for (auto& thread : threads) thread.join();
  CHECK(eventually([&] { return journal.size() >= 5; }));
  CHECK(system->list_schedules().size() == 1);
  CHECK(journal.read().find("lost") == std::string::npos);
}

namespace {

// Lets this node send every second message of a shared schedule.
class Sharing final : public Directory {
 public:
  void claim(const Pid&, std::function<void(Status)> done) override { done({}); }

  void release(std::string_view) override {}

  void resolve(std::string_view, std::function<void(Result<Pid>)> done) override {
    done(fail(ErrorCode::actor_not_found));
  }

  Result<Pid> handle_of(std::string_view) override { return fail(ErrorCode::actor_not_found); }

  void forget_node(std::string_view) override {}

  void claim_run(Run run, std::function<void(bool)> done) override {
    runs.push_back(std::move(run));
    done(runs.size() % 2 == 0);
  }

  std::vector<Run> runs;
};

}  // namespace

TEST_CASE("nodes share the cron schedules that have a reference") {
  const auto directory = std::make_shared<Sharing>();
  Journal journal;
  SeededSystem system({}, {.directory = directory});
  const auto sink = system->spawn<Sink>("sink", {}, &journal);
  REQUIRE(sink);
  REQUIRE(system->schedule_cron(*sink, Tick{"shared"}, "*/10 * * * * *", {.reference = "r"}));
  REQUIRE(system->schedule_cron(*sink, Tick{"own"}, "*/20 * * * * *"));
  for (int i = 0; i < 40; ++i) system.advance(1s);
  REQUIRE(directory->runs.size() == 4);
  const auto& [reference, time, interval] = directory->runs[1];
  CHECK(reference == "r");
  CHECK(time - directory->runs[0].time == 10s);
  CHECK(interval == 10s);
  const std::string received = journal.read();
  CHECK(std::count(received.begin(), received.end(), 's') == 2);  // of "shared"
  CHECK(std::count(received.begin(), received.end(), 'w') == 2);  // of "own"
}

}  // namespace scheduler_test
