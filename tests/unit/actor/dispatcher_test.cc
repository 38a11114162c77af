#include "goakt/actor/inspection/inspect.h"
#include "tests/unit/actor/scripted.h"

#include <algorithm>
#include <atomic>
#include <ctime>
#include <thread>

namespace dispatcher_test {

using namespace goakt;
using namespace goakt::testing;
using namespace std::chrono_literals;

namespace {

struct Turn {};

struct Numbered {
  std::uint32_t sender;
  std::uint32_t number;
};

// Sends messages to itself for ever.
class Busy final : public Actor {
  void turn(const Turn&, ReceiveContext& ctx) {
    turns.fetch_add(1, std::memory_order_relaxed);
    if (!stop_.load(std::memory_order_relaxed)) ctx.tell(ctx.self(), Turn{});
  }

  const std::atomic<bool>& stop_;

 public:
  explicit Busy(const std::atomic<bool>& stop) : stop_(stop) {}

  static inline std::atomic<std::uint64_t> turns{0};
  static constexpr auto handles = handlers(&Busy::turn);
};

// Checks that its turns do not overlap, and that each sender's numbers arrive in order. Its members
// are not atomic, so that ThreadSanitizer checks whether turns on different workers are ordered.
class Strict final : public Actor {
  void number(const Numbered& m) {
    if (inside_.fetch_add(1) != 0) ++*errors_;
    if (next_[m.sender] != m.number) ++*errors_;
    next_[m.sender] = m.number + 1;
    inside_.fetch_sub(1);
  }

  std::atomic<int> inside_{0};
  std::uint32_t next_[8] = {};
  std::atomic<int>* errors_;

 public:
  explicit Strict(std::atomic<int>* errors) : errors_(errors) {}

  static constexpr auto handles = handlers(&Strict::number);
};

double cpu_seconds() {
  timespec ts;
  clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &ts);
  return static_cast<double>(ts.tv_sec) + static_cast<double>(ts.tv_nsec) * 1e-9;
}

// Blocks a worker in a handler.
struct Gate {
  std::atomic<int> inside{0};
  std::atomic<bool> open{false};

  Do hold() {
    return Do{[this](ReceiveContext&) {
      ++inside;
      while (!open) std::this_thread::sleep_for(1ms);
    }};
  }
};

}  // namespace

TEST_CASE("one actor never runs on two workers, and each sender's order is kept") {
  std::atomic<int> errors{0};
  auto system = threaded_system({.workers = 3});
  auto strict = system->spawn<Strict>("strict", {}, &errors);
  constexpr std::uint32_t kEach = 20'000;
  std::vector<std::thread> threads;
  for (std::uint32_t sender = 0; sender < 2; ++sender)
    threads.emplace_back([&, sender] {
      for (std::uint32_t i = 0; i < kEach; ++i) CHECK(strict->tell(Numbered{sender, i}));
    });
  // Two senders are actors, which also move between workers.
  for (std::uint32_t sender = 2; sender < 4; ++sender) {
    const Pid pid = spawn_scripted(*system, "s" + std::to_string(sender), {});
    auto sent = std::make_shared<std::uint32_t>(0);
    for (int burst = 0; burst < 100; ++burst)
      CHECK(pid.tell(Do{[=, to = Pid(*strict)](ReceiveContext& ctx) {
        for (std::uint32_t i = 0; i < kEach / 100; ++i) ctx.tell(to, Numbered{sender, (*sent)++});
      }}));
  }
  for (auto& thread : threads) thread.join();
  CHECK(eventually([&] { return strict->processed_count() == 4 * kEach; }));
  CHECK(errors == 0);
}

TEST_CASE("a turn ends after its quantum of messages") {
  Stage stage({.throughput_budget = 4});
  const Pid pid = stage.spawn("a");
  stage.journal.read();
  for (int i = 0; i < 10; ++i) CHECK(pid.tell(Note{"n"}));
  CHECK(!stage.system->run_until_idle(1));
  CHECK(stage.journal.read() == "n n n n");
  CHECK(!stage.system->run_until_idle(1));
  CHECK(stage.journal.read() == "n n n n");
  stage.system.run();
  CHECK(stage.journal.read() == "n n");
}

TEST_CASE("a turn ends when it has used its time, and an actor without further messages is idle") {
  Stage stage;
  const Pid pid = stage.spawn("a");
  stage.journal.read();
  for (int i = 0; i < 4; ++i)
    CHECK(pid.tell(Do{[&](ReceiveContext&) {
      stage.system.clock->advance(internal::kTurnSlice / 2);
      stage.journal.write("n");
    }}));
  CHECK(!stage.system->run_until_idle(1));
  CHECK(stage.journal.read() == "n n");
  CHECK(!stage.system->run_until_idle(1));
  CHECK(stage.journal.read() == "n n");
  CHECK(internal::PidAccess::cell(pid)->inbox.seems_idle());
}

// Only time can end the turn of the slow actor, which never runs out of messages or budget.
TEST_CASE("an actor with slow handlers gives its thread to another one") {
  SpawnOptions options;
  SUBCASE("on the workers") {}
  SUBCASE("on another dispatcher") {
    options.dispatcher = "single";
  }
  std::atomic<bool> has_begun{false};
  std::atomic<bool> has_other_run{false};
  Do again;
  again.run = [&](ReceiveContext& ctx) {
    has_begun = true;
    std::this_thread::sleep_for(1ms);
    if (!has_other_run) ctx.tell(ctx.self(), again);
  };
  SystemOptions one_thread{.throughput_budget = 1'000'000, .workers = 1};
  one_thread.dispatchers = {{"single", 1}};
  auto system = threaded_system(std::move(one_thread));
  const Pid slow = spawn_scripted(*system, "slow", {}, options);
  const Pid other = spawn_scripted(*system, "other", {}, options);
  CHECK(slow.tell(again));
  CHECK(eventually([&] { return has_begun.load(); }));
  CHECK(other.tell(Do{[&](ReceiveContext&) { has_other_run = true; }}));
  CHECK(eventually([&] { return has_other_run.load(); }));
  has_other_run = true;
}

TEST_CASE("control messages come before user messages, also in the middle of a turn") {
  Stage stage;
  const Pid target = stage.spawn("target");
  const Pid watcher = stage.spawn("watcher");
  stage.after(watcher, Do{[=](ReceiveContext& ctx) { ctx.watch(target); }});
  stage.journal.read();
  CHECK(target.stop_blocking());  // queues a Terminated
  CHECK(watcher.tell(Note{"one"}));
  stage.system.run();
  CHECK(stage.journal.read() == "post:target gone:target@watcher one");
  CHECK(watcher.tell(Note{"one"}));
  CHECK(watcher.tell(Do{[](ReceiveContext& ctx) { ctx.shutdown(); }}));
  CHECK(stage.after(watcher, Note{"two"}) == "one post:watcher");
}

TEST_CASE("as many busy actors as workers do not starve the others") {
  std::atomic<bool> stop{false};
  auto system = threaded_system({.workers = 2});
  for (const char* name : {"busy-1", "busy-2"}) {
    auto busy = system->spawn<Busy>(name, {}, std::ref(stop));
    CHECK(busy->tell(Turn{}));
  }
  CHECK(eventually([] { return Busy::turns > 1000; }));
  for (int i = 0; i < 50; ++i) {
    const Pid pid = spawn_scripted(*system, "a" + std::to_string(i), {});
    auto answer = pid.ask<Answer>(Question{}, 20s);
    CHECK(answer);
  }
  stop = true;
}

TEST_CASE("an actor that another thread wakes waits for one round of long turns") {
  constexpr int kBacklog = 5000;
  std::atomic<int> handled{0};
  std::atomic<bool> is_slow{true};
  auto system = threaded_system({.workers = 1});
  const Pid newcomer = spawn_scripted(*system, "newcomer", {});
  const Pid busy = spawn_scripted(*system, "busy", {});
  const Do work{[&](ReceiveContext&) {
    ++handled;
    if (is_slow) std::this_thread::sleep_for(5ms);
  }};
  // The actor fills its own mailbox, so that nothing is left in the lane of this thread.
  CHECK(busy.tell(Do{[&](ReceiveContext& ctx) {
    for (int i = 0; i < kBacklog; ++i) ctx.tell(ctx.self(), Do(work));
  }}));
  REQUIRE(eventually([&] { return handled > 0; }));

  std::atomic<int> handled_before{0};
  CHECK(newcomer.tell(Do{[&](ReceiveContext&) { handled_before = handled.load(); }}));
  const int handled_at_send = handled;
  CHECK(eventually([&] { return handled_before > 0; }));
  // A turn has 32 messages. A worker with short turns looks outside after 61 of them.
  CHECK(handled_before - handled_at_send < 20 * 32);
  is_slow = false;
  CHECK(system->stop());
}

TEST_CASE("blocking actors have threads of their own") {
  Gate gate;
  auto system = threaded_system({.workers = 1});
  std::vector<Pid> blocked;
  for (int i = 0; i < 4; ++i) {
    blocked.push_back(spawn_scripted(*system, "b" + std::to_string(i), {},
                                     {.dispatcher = DispatcherKind::blocking}));
    CHECK(blocked.back().tell(gate.hold()));
  }
  CHECK(eventually([&] { return gate.inside == 4; }));
  const Pid normal = spawn_scripted(*system, "normal", {});
  CHECK(normal.ask<Answer>(Question{}, 20s));
  gate.open = true;
  for (const Pid& pid : blocked) CHECK(pid.ask<Answer>(Question{}, 20s));
}

TEST_CASE("a named dispatcher that is exhausted delays no actor of another pool") {
  Gate gate;
  auto system = threaded_system({.workers = 1,
                                 .blocking_threads = 1,
                                 .dispatchers = {{"mail", 1}, {"reports", 2}},
                                 .stall_timeout = 1ms});
  const auto pool = [&](std::string_view name) {
    const auto pools = inspect_dispatcher(*system).pools;
    return *std::ranges::find(pools, name, &ThreadPoolStats::name);
  };
  CHECK(pool("reports").threads == 0);
  const Pid one = spawn_scripted(*system, "one", {}, {.dispatcher = "reports"});
  const Pid two = spawn_scripted(*system, "two", {}, {.dispatcher = "reports"});
  const Pid queued = spawn_scripted(*system, "queued", {}, {.dispatcher = "reports"});
  CHECK(one.tell(gate.hold()));
  // The tasks of an actor run on its dispatcher, too.
  CHECK(two.tell(Do{[&](ReceiveContext& ctx) {
    ctx.pipe_to(ctx.self(), [&] {
      ++gate.inside;
      while (!gate.open) std::this_thread::sleep_for(1ms);
      return Note{"done"};
    });
  }}));
  CHECK(eventually([&] { return gate.inside == 2; }));
  CHECK(queued.tell(Note{"waits"}));
  CHECK(eventually([&] { return pool("reports").is_saturated; }));
  CHECK(pool("reports").threads == 2);
  for (const std::string dispatcher : {"mail", "blocking", ""})
    CHECK(spawn_scripted(*system, "on" + dispatcher, {}, {.dispatcher = dispatcher})
              .ask<Answer>(Question{}, 20s));
  gate.open = true;
  CHECK(queued.ask<Answer>(Question{}, 20s));
}

TEST_CASE("unknown and invalid dispatchers are refused") {
  auto system = threaded_system({.workers = 1});
  const auto ignore = [](ReceiveContext&) { return Status(); };
  for (const char* name : {"ghost", "delivery"})
    CHECK_FALSE(system->spawn_function("a", ignore, {.dispatcher = name}));
  CHECK_FALSE(ActorSystem::create("s", {.dispatchers = {{"blocking", 1}}}));
  CHECK_FALSE(ActorSystem::create("s", {.dispatchers = {{"no name", 1}}}));
  CHECK_FALSE(ActorSystem::create("s", {.dispatchers = {{"empty", 0}}}));
}

TEST_CASE("with all workers blocked, system actors still run") {
  Gate gate;
  Journal journal;
  auto system = threaded_system({.workers = 2});
  for (const char* name : {"one", "two"})
    CHECK(spawn_scripted(*system, name, {}).tell(gate.hold()));
  CHECK(eventually([&] { return gate.inside == 2; }));
  // Supervision at top level is the user guardian's, the runtime's own. The victim runs elsewhere.
  const Pid victim = spawn_scripted(*system, "victim", {&journal, {}, {}, true},
                                    {.dispatcher = DispatcherKind::blocking});
  CHECK(victim.tell(throws("boom")));
  CHECK(eventually([&] { return journal.size() == 1; }));
  CHECK(journal.read() == "post:victim");
  gate.open = true;
}

TEST_CASE("actors queued behind a handler that does not return run on other workers") {
  Gate gate;
  auto system = threaded_system({.workers = 2});
  const Pid one = spawn_scripted(*system, "one", {});
  const Pid two = spawn_scripted(*system, "two", {});
  // Sent in the turn that blocks afterwards: the actor waits in that worker's LIFO slot.
  CHECK(one.tell(Do{[&](ReceiveContext& ctx) {
    ctx.tell(two, Note{"go"});
    gate.hold().run(ctx);
  }}));
  CHECK(eventually([&] { return two.processed_count() == 1; }));
  CHECK(gate.inside == 1);
  gate.open = true;
}

TEST_CASE("an idle system uses no processor time") {
  auto system = threaded_system({.workers = 2});
  const Pid pid = spawn_scripted(*system, "a", {});
  for (int i = 0; i < 100; ++i) CHECK(pid.ask<Answer>(Question{}, 20s));
  // One of several idle periods must be quiet. Other programs may disturb some of them.
  double least = 1;
  for (int i = 0; i < 10 && least > 0.01; ++i) {
    const double before = cpu_seconds();
    std::this_thread::sleep_for(300ms);
    least = std::min(least, cpu_seconds() - before);
  }
  CHECK(least <= 0.01);
}

TEST_CASE("a turn that takes too long is reported with actor and message type") {
  Gate gate;
  auto system = threaded_system({.workers = 2, .stall_warning = 60ms});
  auto events = *system->subscribe();
  const Pid pid = spawn_scripted(*system, "slow", {});
  CHECK(pid.tell(gate.hold()));
  // A turn that is preempted for long is a stall as well, so count those of this message only.
  std::optional<ActorWarning> warning;
  int reports = 0;
  const auto look = [&] {
    for (const Event& event : events->drain()) {
      const auto* found = std::get_if<ActorWarning>(&event);
      if (found == nullptr || found->reason.find("testing::Do") == std::string::npos) continue;
      warning = *found;
      ++reports;
    }
    return warning.has_value();
  };
  CHECK(eventually(look));
  CHECK(internal::System::of(*system).watchdog.stalls() >= 1);
  REQUIRE(warning);
  CHECK(warning->actor_path == pid.path());
  CHECK(warning->reason.find("stalled: at goakt::testing::Do for ") == 0);
  gate.open = true;
  CHECK(pid.ask<Answer>(Question{}, 20s));
  look();
  CHECK(reports == 1);
}

TEST_CASE("a worker is stalled by one long handler, and not by a long turn of short ones") {
  Gate gate;
  std::atomic<int> handled{0};
  std::atomic<bool> was_stalled{false};
  auto system = threaded_system({.throughput_budget = 100, .workers = 1, .stall_timeout = 500ms});
  const Pid pid = spawn_scripted(*system, "slow", {});
  for (int i = 0; i < 80; ++i)
    CHECK(pid.tell(Do{[&](ReceiveContext& ctx) {
      std::this_thread::sleep_for(10ms);
      if (are_all_workers_stalled(ctx.system())) was_stalled = true;
      ++handled;
    }}));
  CHECK(pid.tell(gate.hold()));
  CHECK(eventually([&] { return handled == 80 && are_all_workers_stalled(*system); }));
  CHECK_FALSE(was_stalled);
  const std::vector<SlowHandler> slow = slow_handlers(*system);
  gate.open = true;
  REQUIRE(slow.size() == 1);
  CHECK(slow[0].actor == "slow");
  CHECK(slow[0].message == "goakt::testing::Do");
  CHECK(eventually([&] { return !are_all_workers_stalled(*system); }));
}

// For ThreadSanitizer: the worker never sleeps, so only the start of the turn orders the spawn
// before the report.
TEST_CASE("a stall of an actor that has just been spawned is reported") {
  Gate before_spawn;
  Gate stall;
  auto system = threaded_system({.workers = 1, .stall_warning = 60ms});
  auto events = *system->subscribe();
  const auto is_reported = [&](std::string_view name) {
    return eventually([&] {
      return std::ranges::any_of(events->drain(), [&](const Event& event) {
        const auto* warning = std::get_if<ActorWarning>(&event);
        return warning != nullptr && warning->actor_path.ends_with(name);
      });
    });
  };
  CHECK(spawn_scripted(*system, "first", {}).tell(Do{[&](ReceiveContext& ctx) {
    while (!before_spawn.open) std::this_thread::sleep_for(1ms);
    ctx.tell(spawn_scripted(*system, "second", {}), stall.hold());
  }}));
  CHECK(is_reported("first"));
  before_spawn.open = true;
  CHECK(is_reported("second"));
  stall.open = true;
}

TEST_CASE("a seed gives one order of turns, other seeds give others") {
  const auto order = [](std::uint64_t seed) {
    Stage stage({.seed = seed});
    std::vector<Pid> pids;
    for (int i = 0; i < 8; ++i)
      pids.push_back(
          spawn_scripted(*stage.system, "a" + std::to_string(i), {&stage.journal, {}, {}}));
    stage.system.run();
    stage.journal.read();
    for (int round = 0; round < 3; ++round)
      for (const Pid& pid : pids)
        CHECK(pid.tell(
            Do{[&](ReceiveContext& ctx) { stage.journal.write(std::string(ctx.self().name())); }}));
    stage.system.run();
    return stage.journal.read();
  };
  CHECK(order(1) == order(1));
  int different = 0;
  for (std::uint64_t seed = 2; seed < 10; ++seed) different += order(seed) != order(1);
  CHECK(different >= 7);
}

}  // namespace dispatcher_test
