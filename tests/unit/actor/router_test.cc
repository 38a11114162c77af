#include "goakt/actor/router.h"

#include "goakt/testkit/testkit.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <stdexcept>
#include <string>
#include <vector>

namespace router_test {

using namespace goakt;
using namespace std::chrono_literals;

struct Job {
  std::string key = {};
};

struct Crash {};

struct Tick {};

struct MoveOnly {
  std::unique_ptr<int> value;
};

struct Done {
  int routee;
};

// What the routees do, and what they have seen. It must outlive the kit.
struct Script {
  std::map<int, Duration> delays;  // of each job, by the number of the routee
  std::set<int> rejecting;
  std::set<int> unable_to_start;
  bool has_timer = false;

  std::vector<int> begun;  // the routee of each job
  int finished = 0;
  Pid sender;
  std::string trace;
  std::string idempotency_key;
};

class Worker final : public Actor {
  void start(const PostStart&, ReceiveContext& ctx) {
    if (script_.has_timer) ctx.schedule(Tick{}, 100ms, "tick");
  }

  Task<Result<Done>> work(const Job&, ReceiveContext& ctx) {
    script_.begun.push_back(number_);
    script_.sender = ctx.sender();
    if (const ContextRef context = ctx.context()) {
      script_.trace = context->values.at("trace");
      script_.idempotency_key = context->idempotency_key;
    }
    const Duration delay = script_.delays[number_];
    if (delay > 0s) {
      Status woken = co_await ctx.sleep(delay);
      if (!woken) co_return unexpected(std::move(woken).error());
    }
    if (script_.rejecting.contains(number_)) co_return fail("test.Rejected", "rejected");
    ++script_.finished;
    co_return Done{number_};
  }

  void crash(const Crash&) { throw std::runtime_error("crash"); }

  void tick(const Tick&) {}

  int unwrap(const MoveOnly& m) { return *m.value; }

  Script& script_;
  int number_ = 0;

 public:
  explicit Worker(Script& script) : script_(script) {}

  static constexpr auto handles =
      handlers(&Worker::start, &Worker::work, &Worker::crash, &Worker::tick, &Worker::unwrap);

  Status pre_start(Context& ctx) override {
    number_ = std::stoi(std::string(ctx.actor_name().substr(sizeof "poolRoutee" - 1)));
    if (script_.unable_to_start.contains(number_)) return fail("test.NoStart", "cannot start");
    return {};
  }
};

using Numbers = std::vector<int>;
using Names = std::vector<std::string>;

struct Pool {
  explicit Pool(RouterOptions options, std::uint64_t seed = 1) : kit(seed) {
    router = kit.spawn<Router<Worker>>("pool", {}, std::move(options), std::ref(script));
  }

  int ask(std::string key = {}) { return kit.ask<Done>(router, Job{std::move(key)}).routee; }

  Numbers ask_times(int count) {
    Numbers routees;
    while (count-- > 0) routees.push_back(ask());
    return routees;
  }

  std::vector<Pid> routees() { return kit.ask<Routees>(router, GetRoutees{}).pids; }

  Names adjust(int delta) {
    Names names;
    const Routees reply = kit.ask<Routees>(router, AdjustRouterPoolSize{delta});
    for (const Pid& pid : reply.pids) names.emplace_back(pid.name());
    return names;
  }

  void crash(const Pid& routee) {
    kit.tell(routee, Crash{});
    static_cast<void>(kit.expect_failure(routee));
  }

  // The routee of each of many keys.
  Numbers owners() {
    Numbers routees;
    for (int i = 0; i < 600; ++i) routees.push_back(ask("key-" + std::to_string(i)));
    return routees;
  }

  Script script;
  TestKit kit;
  Pid router;
};

routing::ConsistentHash by_key() {
  return {[](const ReceiveContext& ctx) {
    const Job* job = ctx.message<Job>();
    return job != nullptr ? job->key : std::string();
  }};
}

std::vector<routing::Strategy> all_strategies() {
  return {routing::RoundRobin{},      routing::Random{},
          routing::FanOut{},          by_key(),
          routing::ScatterGather{5s}, routing::TailChopping{5s, 1s}};
}

SpawnOptions on_failure(Directive directive) {
  auto supervisor = std::make_shared<Supervisor>();
  supervisor->any_error(directive);
  return {.supervisor = supervisor};
}

TEST_CASE("round robin takes the routees in order") {
  Pool pool({.size = 3});
  CHECK(pool.ask_times(7) == Numbers{0, 1, 2, 0, 1, 2, 0});
}

TEST_CASE("random uses all routees, in an order that follows the seed") {
  const auto draw = [](std::uint64_t seed) {
    return Pool({.size = 3, .strategy = routing::Random{}}, seed).ask_times(90);
  };
  const Numbers drawn = draw(1);
  for (int routee = 0; routee < 3; ++routee) CHECK(std::ranges::count(drawn, routee) > 15);
  CHECK(drawn == draw(1));
  CHECK(drawn != draw(2));
}

TEST_CASE("fan-out reaches all routees, and the first running one answers") {
  Pool pool({.size = 3, .strategy = routing::FanOut{}});
  CHECK(pool.ask() == 0);
  pool.crash(pool.routees()[0]);
  CHECK(pool.ask() == 1);
  pool.kit.advance(1s);
  std::ranges::sort(pool.script.begun);
  CHECK(pool.script.begun == Numbers{0, 0, 1, 1, 2, 2});
}

TEST_CASE("consistent hash is balanced, and a resize moves only the keys of one routee") {
  Pool pool({.size = 4, .strategy = by_key()});
  const Numbers before = pool.owners();
  for (int routee = 0; routee < 4; ++routee) CHECK(std::ranges::count(before, routee) > 110);

  pool.adjust(1);
  const Numbers after = pool.owners();
  CHECK(std::ranges::equal(after, before, [](int now, int was) { return now == was || now == 4; }));
  CHECK(std::ranges::count(after, 4) > 85);
  CHECK(std::ranges::count(after, 4) < 155);

  pool.adjust(-1);
  CHECK(pool.owners() == before);
}

TEST_CASE("a key stays with a routee that restarts, and leaves one that stops") {
  Pool pool({.size = 3, .strategy = by_key()});
  const int owner = pool.ask("a");
  const Pid routee = pool.routees()[static_cast<std::size_t>(owner)];
  pool.crash(routee);
  CHECK(pool.ask("a") == owner);
  REQUIRE(routee.stop_blocking());
  CHECK(pool.ask("a") != owner);
}

TEST_CASE("messages without a key are spread over the routees") {
  const Numbers routees = Pool({.size = 3, .strategy = by_key()}).ask_times(40);
  CHECK(std::set(routees.begin(), routees.end()).size() == 3);
}

TEST_CASE("scatter-gather answers with the first successful reply and does not block") {
  Pool pool({.size = 3, .strategy = routing::ScatterGather{5s}});
  pool.script.rejecting = {0};
  pool.script.delays = {{1, 2s}, {2, 1s}};
  auto reply = pool.kit.begin_ask<Done>(pool.router, Job{});
  CHECK(pool.routees().size() == 3);
  CHECK(!reply.is_done());
  CHECK(reply.get().routee == 2);
  CHECK(pool.script.begun.size() == 3);
  pool.kit.advance(10s);
  CHECK(pool.kit.dead_letters().empty());
}

TEST_CASE("tail chopping asks one more routee after each interval, until a reply") {
  Pool pool({.size = 4, .strategy = routing::TailChopping{.within = 9s, .interval = 1s}});
  pool.script.delays = {{0, 1500ms}, {1, 1500ms}, {2, 1500ms}, {3, 1500ms}};
  auto reply = pool.kit.begin_ask<Done>(pool.router, Job{});
  pool.kit.advance(900ms);
  CHECK(pool.script.begun.size() == 1);
  CHECK(pool.routees().size() == 4);
  const int winner = reply.get().routee;
  pool.kit.advance(10s);
  REQUIRE(pool.script.begun.size() == 2);
  CHECK(pool.script.begun[0] == winner);
  CHECK(pool.script.begun[1] != winner);
}

TEST_CASE("tail chopping asks no further routee when the asker has given up") {
  Pool pool({.size = 2, .strategy = routing::TailChopping{.within = 9s, .interval = 1s}});
  pool.script.delays = {{0, 5s}, {1, 5s}};
  CHECK(pool.kit.ask_error(pool.router, Job{}, 500ms).is(ErrorCode::request_timeout));
  pool.kit.advance(10s);
  CHECK(pool.script.begun.size() == 1);
}

TEST_CASE("scatter-gather and tail chopping report their outcome to askers and senders") {
  for (const routing::Strategy& strategy :
       std::vector<routing::Strategy>{routing::ScatterGather{3s}, routing::TailChopping{3s, 2s}}) {
    CAPTURE(strategy.index());
    Pool pool({.size = 3, .strategy = strategy});
    TestProbe sender = pool.kit.probe();
    const TimePoint start = pool.kit.clock().now();

    pool.script.rejecting = {0, 1};
    sender.tell(pool.router, Job{});
    CHECK(sender.expect<Done>()->routee == 2);
    sender.expect_none();

    pool.script.rejecting = {0, 1, 2};
    CHECK(pool.kit.ask_error(pool.router, Job{}).type_name() == "test.Rejected");
    pool.kit.tell(pool.router, Job{});  // Nobody can be notified.
    pool.kit.run();
    CHECK(pool.kit.clock().now() == start);

    pool.script.delays = {{0, 1h}, {1, 1h}, {2, 1h}};
    CHECK(pool.kit.ask_error(pool.router, Job{}).is(ErrorCode::request_timeout));
    CHECK(pool.kit.clock().now() - start < 4s);
    sender.tell(pool.router, Job{"late"});
    const auto failure = sender.expect<StatusFailure>();
    CHECK(failure->error.is(ErrorCode::request_timeout));
    CHECK(failure->message.as<Job>()->key == "late");
  }
}

TEST_CASE("routees do not become reentrant with their router") {
  Pool pool({.size = 1, .strategy = routing::ScatterGather{5s}});
  pool.script.delays = {{0, 1s}};
  pool.kit.tell(pool.router, Job{});
  pool.kit.tell(pool.router, Job{});
  pool.kit.run();
  CHECK(pool.script.begun.size() == 1);
}

TEST_CASE("routees see the context, the idempotency key and the sender") {
  for (const routing::Strategy& strategy : all_strategies()) {
    CAPTURE(strategy.index());
    Pool pool({.size = 2, .strategy = strategy});
    TestProbe sender = pool.kit.probe();
    sender.tell(pool.router, Message::of(Job{})
                                 .with_context(make_context({{"trace", "t1"}}))
                                 .with_idempotency_key("k1"));
    pool.kit.run();
    const bool router_asks = std::holds_alternative<routing::ScatterGather>(strategy) ||
                             std::holds_alternative<routing::TailChopping>(strategy);
    CHECK(pool.script.sender == (router_asks ? pool.router : sender.pid()));
    CHECK(pool.script.trace == "t1");
    CHECK(pool.script.idempotency_key == "k1");
  }
}

TEST_CASE("a move-only message is routed to one routee, and rejected for several") {
  Pool single({.size = 2});
  CHECK(single.kit.ask<int>(single.router, MoveOnly{std::make_unique<int>(7)}) == 7);
  for (const routing::Strategy& strategy :
       std::vector<routing::Strategy>{routing::FanOut{}, routing::ScatterGather{1s}}) {
    Pool pool({.size = 2, .strategy = strategy});
    CHECK(pool.kit.ask_error(pool.router, MoveOnly{}).is(ErrorCode::invalid_message));
    CHECK(pool.router.failure_count() == 0);
  }
}

TEST_CASE("a full mailbox of a routee fails the ask, not the router") {
  Pool pool({.size = 1, .routee = {.mailbox = Mailbox::bounded(1)}});
  pool.script.delays = {{0, 1s}};
  for (int i = 0; i < 2; ++i) {
    pool.kit.tell(pool.router, Job{});
    pool.kit.run();
  }
  CHECK(pool.kit.ask_error(pool.router, Job{}).is(ErrorCode::mailbox_full));
  CHECK(pool.router.is_running());
}

TEST_CASE("a resize never reuses a name and keeps one routee") {
  Pool pool({.size = 2});
  CHECK(pool.adjust(0) == Names{"poolRoutee0", "poolRoutee1"});
  CHECK(pool.adjust(-5) == Names{"poolRoutee0"});
  CHECK(pool.adjust(2) == Names{"poolRoutee0", "poolRoutee2", "poolRoutee3"});
  pool.kit.advance(1h);
  CHECK(pool.router.children_count() == 3);
  CHECK(pool.ask_times(4) == Numbers{0, 2, 3, 0});
}

TEST_CASE("a removed routee finishes its mailbox and its last coroutine before it stops") {
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    Pool pool({.size = 2}, seed);
    pool.script.delays = {{1, 20s}};
    const Pid removed = pool.routees()[1];
    pool.kit.advance(std::chrono::seconds(seed % 2 * 5));  // with and without an idle time before
    for (int i = 0; i < 8; ++i) pool.kit.tell(pool.router, Job{});
    pool.adjust(-1);
    CHECK(pool.ask_times(2) == Numbers{0, 0});
    pool.kit.run_until([&] { return pool.router.children_count() == 1; }, 85s);
    CHECK(!removed.is_running());
    CHECK(pool.script.finished == 10);
    CHECK(pool.kit.dead_letters().empty());
  }
}

TEST_CASE("a removed routee stops although it has a periodic timer") {
  Pool pool({.size = 2});
  pool.script.has_timer = true;
  pool.adjust(-1);
  pool.kit.run_until([&] { return pool.router.children_count() == 1; }, 10min);
}

TEST_CASE("by default, a failed routee is skipped until it has restarted") {
  Pool pool({.size = 2});
  const std::vector<Pid> routees = pool.routees();
  pool.crash(routees[0]);
  CHECK(pool.ask_times(2) == Numbers{1, 1});
  pool.kit.advance(1min);
  CHECK(pool.ask_times(2) == Numbers{0, 1});

  pool.crash(routees[0]);
  pool.crash(routees[1]);
  CHECK(pool.ask() == 0);  // The message waits for the restart.
}

TEST_CASE("a routee that resumes stays in turn") {
  Pool pool({.size = 2, .routee = on_failure(Directive::resume)});
  pool.crash(pool.routees()[0]);
  CHECK(pool.ask_times(2) == Numbers{0, 1});
}

TEST_CASE("a suspended routee is skipped until it is reinstated") {
  Pool pool({.size = 2,
             .routee = {.supervisor = std::make_shared<Supervisor>(
                            Supervisor().any_error(Directive::restart).retry(1, 1h))}});
  const Pid routee = pool.routees()[0];
  pool.crash(routee);
  pool.crash(routee);
  pool.kit.advance(1min);
  CHECK(pool.ask_times(2) == Numbers{1, 1});
  REQUIRE(routee.reinstate());
  pool.kit.run();
  CHECK(pool.ask() == 0);
}

TEST_CASE("a stopped routee gets no further messages, and the router stops after the last one") {
  for (const routing::Strategy& strategy : all_strategies()) {
    CAPTURE(strategy.index());
    Pool pool({.size = 2, .strategy = strategy, .routee = on_failure(Directive::stop)});
    TestProbe watcher = pool.kit.probe();
    watcher.watch(pool.router);
    const std::vector<Pid> routees = pool.routees();
    pool.crash(routees[0]);
    pool.kit.run();
    CHECK(pool.ask_times(4) == Numbers{1, 1, 1, 1});
    CHECK(pool.routees().size() == 1);
    CHECK(pool.kit.dead_letters().empty());
    pool.crash(routees[1]);
    watcher.expect_terminated(pool.router);
  }
}

TEST_CASE("a router without routees rejects messages until its removed routees have finished") {
  Pool pool({.size = 2, .strategy = routing::FanOut{}});
  pool.script.delays = {{1, 5s}};
  pool.ask();
  pool.adjust(-1);
  REQUIRE(pool.routees()[0].stop_blocking());
  CHECK(pool.kit.ask_error(pool.router, Job{}).is(ErrorCode::unhandled));
  pool.kit.run_until([&] { return !pool.router.is_running(); });
  CHECK(pool.script.finished == 2);
}

TEST_CASE("a routee that escalates fails the router") {
  Pool pool({.size = 2, .routee = on_failure(Directive::escalate)});
  pool.crash(pool.routees()[1]);
  CHECK(pool.kit.expect_failure(pool.router).message().find("poolRoutee1") != std::string::npos);
  pool.kit.run();
  CHECK(!pool.router.parent());
}

TEST_CASE("a routee that cannot start fails the router at its start, and later only the resize") {
  Pool growing({.size = 1});
  growing.script.unable_to_start = {2};
  CHECK(growing.kit.ask_error(growing.router, AdjustRouterPoolSize{3}).is(ErrorCode::init_failure));
  CHECK(growing.routees().size() == 2);

  Pool starting({.size = 2});
  starting.script.unable_to_start = {1};
  CHECK(starting.kit.expect_failure(starting.router).is(ErrorCode::init_failure));
}

TEST_CASE("a restart of the router cancels its races and spawns the initial pool") {
  Pool pool({.size = 2, .strategy = routing::TailChopping{5s, 1s}});
  pool.adjust(1);
  pool.script.delays = {{0, 1h}, {1, 1h}, {2, 1h}};
  auto reply = pool.kit.begin_ask(pool.router, Job{});
  pool.kit.run();
  REQUIRE(pool.router.restart());
  CHECK(reply.error().is(ErrorCode::request_canceled));
  pool.script.delays.clear();
  CHECK(pool.adjust(0) == Names{"poolRoutee0", "poolRoutee1"});
  CHECK(pool.ask() < 2);
}

class Greeter final : public Actor {
  std::string greet(const Job&) const { return text_; }

  std::string text_;

 public:
  explicit Greeter(std::string_view text) : text_(text) {}

  static constexpr auto handles = handlers(&Greeter::greet);
};

TEST_CASE("a router keeps the text of a view among the arguments of its routees") {
  TestKit kit;
  std::string text = "hello";
  const Pid router =
      kit.spawn<Router<Greeter>>("pool", {}, RouterOptions{.size = 1}, std::string_view(text));
  text[0] = 'j';
  CHECK(kit.ask<std::string>(router, Job{}) == "hello");
}

TEST_CASE("invalid options fail the spawn") {
  TestKit kit;
  const auto fails_with = [&](ErrorCode code, int size, routing::Strategy strategy) {
    const auto router =
        kit.system().spawn<Router<Greeter>>("pool", {}, RouterOptions{size, strategy}, "hello");
    return !router && router.error().is(code);
  };
  CHECK(fails_with(ErrorCode::invalid_router_pool_size, 0, routing::RoundRobin{}));
  CHECK(fails_with(ErrorCode::invalid_router_pool_size, -1, routing::RoundRobin{}));
  CHECK(fails_with(ErrorCode::consistent_hash_router_misconfigured, 1, routing::ConsistentHash{}));
  CHECK(fails_with(ErrorCode::scatter_gather_router_misconfigured, 1, routing::ScatterGather{}));
  CHECK(
      fails_with(ErrorCode::tail_chopping_router_misconfigured, 1, routing::TailChopping{1s, 0s}));
  CHECK(
      fails_with(ErrorCode::tail_chopping_router_misconfigured, 1, routing::TailChopping{0s, 1s}));
}

}  // namespace router_test
