#include "goakt/remote/wire/fields.h"
#include "goakt/testkit/cluster/test_cluster.h"

#include <doctest/doctest.h>
#include <google/protobuf/wrappers.pb.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

namespace testkit_cluster_test {

using namespace std::chrono_literals;
using goakt::ErrorCode;
using goakt::GrainOf;
using goakt::Pid;
using goakt::Result;
using goakt::TestCluster;
using goakt::TestFailure;
using goakt::TestKit;
using Number = google::protobuf::Int64Value;
using Text = google::protobuf::StringValue;

Number number(std::int64_t value) {
  return goakt::make<Number>([&](Number& made) { made.set_value(value); });
}

Text text(const std::string& value) {
  return goakt::make<Text>([&](Text& made) { made.set_value(value); });
}

struct Unregistered {};

// Replies with its own address.
class Echo final : public goakt::Actor {
  Text where(const Text& m, goakt::ReceiveContext& ctx) {
    if (m.value() == "throw") throw std::runtime_error("thrown");
    return text(ctx.self().path());
  }

  int local(const Unregistered&) { return 1; }

 public:
  static constexpr auto handles = goakt::handlers(&Echo::where, &Echo::local);
};

// Counts the seats that are booked.
class Seats final : public goakt::Durable<Number> {
  Number book(const Number& seats) {
    if (seats.value() != 0) change().set_value(state().value() + seats.value());
    return state();
  }

 public:
  static constexpr std::string_view kind = "seats";
  static constexpr auto handles = goakt::handlers(&Seats::book);
};

const GrainOf<Seats> kConcert("concert");

struct Order {
  std::string id;
};

struct Elect {};

class Agency final : public goakt::Actor {
  // The planted bug: without a key, an attempt whose reply was lost is applied again.
  goakt::Task<Result<Number>> order(const Order& m, goakt::ReceiveContext& ctx) {
    const std::string key = uses_keys_ ? m.id : "";
    for (;;) {
      auto booking = goakt::with_key(key, number(1));
      auto booked = co_await ctx.ask(kConcert, std::move(booking), 2s);
      if (booked) co_return booked;
      co_await ctx.sleep(1s);
    }
  }

  goakt::Task<Result<Pid>> elect(const Elect&, goakt::ReceiveContext& ctx) {
    const goakt::SpawnOnOptions options{.singleton = goakt::Singleton()};
    co_return co_await ctx.spawn_on("chief", "echo", options);
  }

  const bool uses_keys_;

 public:
  explicit Agency(bool uses_keys) : uses_keys_(uses_keys) {}

  static constexpr auto handles = goakt::handlers(&Agency::order, &Agency::elect);
};

void box_office(goakt::Plugin& plugin) {
  plugin.actor<Echo>("echo");
  plugin.grain<Seats>();
}

Pid spawn_echo(TestCluster& cluster, std::size_t node) {
  return cluster.node(0).spawn_on("echo", "echo", {.node = cluster.address(node)});
}

std::string echo_path(const TestCluster& cluster, std::size_t node) {
  return "goakt://test@" + cluster.address(node) + "/echo";
}

std::string ask_echo(TestKit& node) {
  return node.ask<Text>("echo", text("where")).value();
}

// Returns the text of the TestFailure, or an empty text.
template <class Test>
std::string failure_of(const Test& test) {
  try {
    test();
  } catch (const TestFailure& failure) {
    return failure.what();
  }
  return {};
}

TEST_CASE("messages between the nodes of a test cluster are serialized") {
  TestCluster cluster(1, {}, box_office);
  const Pid echo = spawn_echo(cluster, 2);
  CHECK(cluster.node_of("echo") == 2);
  CHECK(cluster.node(0).ask<Text>(echo, text("where")).value() == echo_path(cluster, 2));
  CHECK(ask_echo(cluster.node(1)) == echo_path(cluster, 2));
  CHECK(cluster.node(0).ask_error(echo, Unregistered{}).is(ErrorCode::invalid_message));
  CHECK(cluster.node(2).ask<int>("echo", Unregistered{}) == 1);
}

TEST_CASE("a failure on any node of a test cluster fails the test unless it is expected") {
  TestCluster cluster(1, {}, box_office);
  cluster.node(0).ask_error(spawn_echo(cluster, 1), text("throw"));
  cluster.advance(1s);
  cluster.node(0).tell(spawn_echo(cluster, 2), text("throw"));
  CHECK(failure_of([&] { cluster.advance(1s); }).starts_with("actor \"echo\" has failed"));
}

TEST_CASE("a crash of the node of a durable grain loses no acknowledged change") {
  goakt::with_seeds(10, {}, box_office, [](TestCluster& cluster) {
    INFO("seed ", cluster.seed());
    cluster.node(1).ask(kConcert, number(0));
    REQUIRE(cluster.node_of(kConcert) == 1);
    std::vector<goakt::TestAsk<Number>> asks;
    for (int i = 0; i < 8; ++i) {
      asks.push_back(cluster.node(0).begin_ask(kConcert, number(1)));
      cluster.advance(1ms);
    }
    const std::size_t acknowledged = 1 + cluster.random().below(asks.size());
    std::int64_t booked = 0;
    for (std::size_t i = 0; i < acknowledged; ++i) booked = std::max(booked, asks[i].get().value());
    cluster.crash(1);
    cluster.advance(15s);
    const std::int64_t kept = cluster.node(2).ask(kConcert, number(0)).value();
    CHECK(kept >= booked);
    CHECK(kept <= 8);
  });
}

TEST_CASE("tells from another node fill a mailbox as fast as it is emptied") {
  constexpr int kTells = 1'000;
  int handled = 0;
  TestCluster cluster(2, {}, box_office);
  const auto count = [&handled](goakt::ReceiveContext& ctx) {
    const Number* const next = ctx.message<Number>();
    if (next != nullptr && next->value() == handled) ++handled;
    return goakt::Status();
  };
  REQUIRE(cluster.node(1).system().spawn_function("narrow", count,
                                                  {.mailbox = goakt::Mailbox::bounded(1)}));
  for (int i = 0; i < kTells; ++i) cluster.node(0).tell("narrow", number(i));
  // An attempt in each tick of the timers would take a second.
  cluster.advance(300ms);
  CHECK(handled == kTells);
}

TEST_CASE("the watch of a grain whose kind no member has ends without a timeout") {
  TestCluster cluster(1, {}, box_office);
  goakt::TestProbe probe = cluster.node(0).probe();
  const goakt::GrainId unknown("unknown/a");
  probe.watch(unknown);
  probe.expect_terminated(unknown, 1s);
}

TEST_CASE("the watcher of a grain on another node learns of a deactivation and of a crash") {
  goakt::with_seeds(4, {}, box_office, [](TestCluster& cluster) {
    INFO("seed ", cluster.seed());
    const auto ends = std::make_shared<int>(0);
    const auto watch = [ends](goakt::ReceiveContext& ctx) {
      if (const auto* ended = ctx.message<goakt::Terminated>()) {
        *ends += ended->actor == kConcert;
      } else {
        ctx.watch(kConcert);
        if (ctx.message<Elect>() != nullptr) ctx.tell(kConcert, goakt::PoisonPill());
      }
      return goakt::Status();
    };
    const Pid watcher = *cluster.node(0).system().spawn_function("watcher", watch);
    cluster.node(1).ask(kConcert, number(0));
    cluster.node(0).tell(watcher, Elect());
    cluster.advance(2s);
    CHECK(*ends == 1);
    CHECK_FALSE(cluster.node_of(kConcert));

    // The watcher's node still has the former address.
    cluster.node(2).ask(kConcert, number(0));
    REQUIRE(cluster.node_of(kConcert) == 2);
    cluster.node(0).tell(watcher, Unregistered());
    cluster.advance(6s);
    CHECK(*ends == 1);
    cluster.crash(2);
    cluster.run_until([&] { return *ends == 2; });
  });
}

TEST_CASE("nothing of a crashed node reaches the database") {
  TestCluster cluster(1, {.nodes = 1}, box_office);
  cluster.node(0).ask(kConcert, number(1));
  auto lost = cluster.node(0).begin_ask(kConcert, number(1));
  cluster.node(0).run();
  cluster.crash(0);
  lost.error();
  CHECK(failure_of([&] { cluster.node(0); }).starts_with("node 0 is down"));
  cluster.restart(0);
  CHECK(cluster.node(0).ask(kConcert, number(0)).value() == 1);
}

TEST_CASE("the actors and singletons of a crashed node start on other nodes") {
  goakt::with_seeds(5, {}, box_office, [](TestCluster& cluster) {
    INFO("seed ", cluster.seed());
    spawn_echo(cluster, 0);
    std::vector<goakt::TestAsk<Pid>> elections;
    for (std::size_t i = 0; i < cluster.size(); ++i) {
      TestKit& node = cluster.node(i);
      const auto agency = node.spawn<Agency>("agency-" + std::to_string(i), {}, false);
      elections.push_back(node.begin_ask(agency, Elect{}));
    }
    for (auto& election : elections) CHECK(election.get().name() == "chief");
    CHECK(cluster.node_of("chief") == 0);
    CHECK(ask_echo(cluster.node(2)) == echo_path(cluster, 0));

    cluster.crash(0);
    cluster.run_until([&] { return cluster.node_of("echo") && cluster.node_of("chief"); });
    CHECK(cluster.node_of("chief") == 1);
    const std::string relocated = echo_path(cluster, *cluster.node_of("echo"));
    CHECK(ask_echo(cluster.node(2)) == relocated);
    cluster.restart(0);
    CHECK(ask_echo(cluster.node(0)) == relocated);
  });
}

TEST_CASE("a test cluster publishes the start of a relocation, as goaktd does") {
  TestCluster cluster(1, {}, box_office);
  spawn_echo(cluster, 2);
  const auto events = cluster.node(0).system().subscribe(
      {.filter = goakt::only_events<goakt::RelocationStarted>()});
  REQUIRE(events);
  cluster.crash(2);
  cluster.run_until([&] { return cluster.node_of("echo").has_value(); });
  CHECK((*events)->next().has_value());
}

struct Tick {};

// Tells the actor "log" the next number every few milliseconds.
class Ticker final : public goakt::Actor {
  void begin(const goakt::PostStart&, goakt::ReceiveContext& ctx) {
    ctx.schedule(Tick{}, 5ms, "tick");
  }

  void tick(const Tick&, goakt::ReceiveContext& ctx) { ctx.tell("log", number(++last_)); }

  std::int64_t last_ = 0;

 public:
  static constexpr auto handles = goakt::handlers(&Ticker::begin, &Ticker::tick);
};

class NumberLog final : public goakt::Actor {
  void add(const Number& m) { numbers_.push_back(m.value()); }

  std::vector<std::int64_t>& numbers_;

 public:
  explicit NumberLog(std::vector<std::int64_t>* numbers) : numbers_(*numbers) {}

  static constexpr auto handles = goakt::handlers(&NumberLog::add);
};

TEST_CASE("tells by name keep their order when their actor is relocated to the sender's node") {
  std::vector<std::int64_t> numbers;
  TestCluster cluster(1, {.nodes = 2},
                      [&](goakt::Plugin& plugin) { plugin.actor<NumberLog>("log", {}, &numbers); });
  cluster.node(0).spawn_on("log", "log", {.node = cluster.address(1)});
  cluster.crash(1);
  cluster.advance(9s);
  cluster.node(0).spawn<Ticker>("ticker");
  cluster.run_until([&] { return cluster.node_of("log").has_value(); });
  cluster.advance(4s);
  CHECK(numbers.size() > 100);
  CHECK(std::ranges::is_sorted(numbers));
}

TEST_CASE("a partition separates nodes, which keep their actors, until it is healed") {
  TestCluster cluster(1, {}, box_office);
  spawn_echo(cluster, 0);
  ask_echo(cluster.node(1));
  cluster.partition({0}, {1, 2});
  cluster.node(1).ask_error("echo", text("where"), 1s);
  cluster.advance(30s);
  CHECK(cluster.node_of("echo") == 0);
  cluster.heal();
  cluster.advance(1s);
  CHECK(ask_echo(cluster.node(1)) == echo_path(cluster, 0));
}

TEST_CASE("an isolated node loses its actors and grains to the others") {
  TestCluster cluster(1, {}, box_office);
  spawn_echo(cluster, 0);
  cluster.node(0).ask(kConcert, number(1));
  cluster.isolate(0);
  cluster.run_until([&] { return cluster.node_of("echo").value_or(0) != 0; });
  CHECK(cluster.node(1).ask(kConcert, number(1)).value() == 2);
  cluster.heal();
  cluster.advance(15s);
  CHECK(cluster.node(0).system().num_actors() == 0);
  CHECK(ask_echo(cluster.node(0)) == echo_path(cluster, *cluster.node_of("echo")));
  CHECK(cluster.node(0).ask(kConcert, number(1)).value() == 3);
}

TEST_CASE("a node without its database hands its grains over with their tells, until it is back") {
  goakt::with_seeds(3, {}, box_office, [](TestCluster& cluster) {
    INFO("seed ", cluster.seed());
    const GrainOf<Seats> opera("opera"), ballet("ballet");
    cluster.node(0).ask(kConcert, number(1));
    cluster.disconnect_database(0);
    cluster.advance(7s);
    cluster.node(1).tell(kConcert, number(10));
    cluster.node(0).ask(opera, number(1));
    CHECK(cluster.node_of(opera) != 0);
    cluster.run_until([&] { return cluster.node_of(kConcert).value_or(0) != 0; });
    cluster.advance(1s);
    for (std::size_t node = 0; node < cluster.size(); ++node)
      CHECK(cluster.node(node).ask(kConcert, number(0)).value() == 11);
    cluster.heal();
    cluster.advance(2s);
    cluster.node(0).ask(ballet, number(1));
    CHECK(cluster.node_of(ballet) == 0);
  });
}

TEST_CASE("no grain moves while the database is down for all, even if nodes notice it in turn") {
  TestCluster cluster(1, {}, box_office);
  cluster.node(0).ask(kConcert, number(1));
  for (std::size_t node = 0; node < cluster.size(); ++node) {
    cluster.disconnect_database(node);
    cluster.advance(1s);
  }
  cluster.node(1).tell(kConcert, number(1));
  for (int second = 0; second < 40; ++second) {
    if (second == 30) cluster.heal();
    cluster.advance(1s);
    REQUIRE(cluster.node_of(kConcert) == 0);
  }
  CHECK(cluster.node(2).ask(kConcert, number(0)).value() == 2);
}

TEST_CASE("a test cluster can end while a node is isolated") {
  TestCluster cluster(1, {}, box_office);
  cluster.node(0).ask(kConcert, number(1));
  cluster.isolate(0);
  cluster.node(0).tell(kConcert, number(1));
  cluster.finish();
}

class Listener final : public goakt::Actor {
  void begin(const goakt::PostStart&, goakt::ReceiveContext& ctx) { ctx.subscribe("news"); }

  void hear(const Text& m, goakt::ReceiveContext& ctx) { ctx.tell("probe", m); }

 public:
  static constexpr auto handles = goakt::handlers(&Listener::begin, &Listener::hear);
};

TEST_CASE("published messages and probes reach across the nodes of a test cluster") {
  TestCluster cluster(1, {}, {});
  goakt::TestProbe probe = cluster.node(2).probe("probe");
  cluster.node(1).spawn<Listener>("listener");
  cluster.advance(1ms);
  REQUIRE(cluster.node(0).system().publish("news", text("sold out")));
  probe.expect(text("sold out"));
}

struct ShopSettings {
  int limit = 0;
};

struct Stock final : goakt::Extension {
  int items = 0;
};

struct Quote {
  int items = 0;
  static constexpr auto fields = goakt::wire::describe(goakt::wire::field("items", &Quote::items));
};

class Shop final : public goakt::Actor {
  Quote quote(const Quote& m, goakt::ReceiveContext& ctx) {
    return {std::min(m.items, ctx.extension<Stock>().items)};
  }

 public:
  static constexpr auto handles = goakt::handlers(&Shop::quote);
};

TEST_CASE(
    "each start of a node has the settings, extensions, serializers and hooks of the plugin") {
  std::string calls;
  const auto shop = [&](goakt::Plugin& plugin) {
    const auto settings = plugin.settings<ShopSettings>("shop", {{"limit", &ShopSettings::limit}});
    plugin.extension([settings] {
      auto stock = std::make_shared<Stock>();
      stock->items = settings->limit;
      return stock;
    });
    plugin.message<Quote>("shop.Quote");
    plugin.actor<Shop>("shop");
    const auto note = [&calls, settings](const char* what) {
      return [&calls, settings, what](goakt::ActorSystem&) {
        calls += what + std::to_string(settings->limit);
        return goakt::Status();
      };
    };
    plugin.on_start(note(" start"));
    plugin.on_stop(note(" stop"));
    plugin.after_stop(note(" end"));
  };
  TestCluster cluster(1,
                      {.nodes = 2,
                       .settings = {{"shop.limit", "5"}},
                       .node_settings = {{1, {{"shop.limit", "7"}, {"cluster.roles", "sales"}}}}},
                      shop);
  cluster.crash(1);
  cluster.restart(1);
  const Pid till = cluster.node(0).spawn_on("till", "shop", {.actor = {.role = "sales"}});
  CHECK(cluster.node(0).ask<Quote>(till, Quote{10}).items == 7);
  cluster.finish();
  CHECK(calls == " start5 start7 start7 stop5 stop7 end5 end7");
  CHECK(failure_of([&] {
          TestCluster(1, {.settings = {{"shop.limit", "many"}}}, shop);
        }).starts_with("node 0 has not started"));
}

// The second version of Seats, whose state is a text.
class SeatPlan final : public goakt::Durable<Text> {
  Number book(const Number& seats) {
    change().set_value(state().value() + std::string(static_cast<std::size_t>(seats.value()), 'x'));
    return number(std::ssize(state().value()));
  }

 public:
  static constexpr std::string_view kind = "seats";
  static constexpr auto handles = goakt::handlers(&SeatPlan::book);

  Result<Text> upgrade(std::string_view, std::string_view bytes) override {
    Number old;
    CHECK(old.ParseFromString(std::string(bytes)));
    return text(std::string(static_cast<std::size_t>(old.value()), 'x'));
  }
};

TEST_CASE("the nodes of a test cluster are replaced by another version without a failed call") {
  std::string stops;
  const auto first = [&](goakt::Plugin& plugin) {
    plugin.grain<Seats>();
    plugin.after_stop([&](goakt::ActorSystem&) {
      stops += "1";
      return goakt::Status();
    });
  };
  const goakt::TestVersion second{"2", [](goakt::Plugin& plugin) {
                                    plugin.grain<SeatPlan>();
                                    plugin.actor<Echo>("echo");
                                  }};
  TestCluster cluster(1, {.nodes = 2, .settings = {{"cluster.app-version", "1"}}}, first);
  cluster.node(0).ask(kConcert, number(2));
  cluster.node(1).ask(kConcert, number(1));
  auto in_flight = cluster.node(1).begin_ask(kConcert, number(1));
  cluster.replace(0, second);
  CHECK(in_flight.get().value() == 4);
  cluster.node(1).spawn_on("echo", "echo");
  CHECK(cluster.node_of("echo") == 0);

  cluster.stop(1);
  CHECK_FALSE(cluster.is_up(1));
  CHECK(cluster.node(0).ask(kConcert, number(1)).value() == 5);
  cluster.replace(1, second);
  cluster.crash(0);
  cluster.restart(0);
  CHECK(cluster.node(0).ask(kConcert, number(1)).value() == 6);
  CHECK(stops == "11");
}

// Books one seat while the node of the grain crashes. Returns when each step has ended.
std::vector<goakt::TimePoint> book_during_crash(TestCluster& cluster, bool uses_keys) {
  TestKit& front = cluster.node(0);
  cluster.node(1).ask(kConcert, number(0));
  front.ask(kConcert, number(0));
  auto order = front.begin_ask(front.spawn<Agency>("agency", {}, uses_keys), Order{"o-1"}, 1min);
  std::vector trace{front.clock().now()};
  cluster.advance(1us * cluster.random().below(8'000));
  cluster.crash(1);
  order.get();
  trace.push_back(front.clock().now());
  cluster.advance(15s);  // The order may have ended before the crash.
  const std::int64_t booked = front.ask(kConcert, number(0)).value();
  if (booked != 1) cluster.fail(std::to_string(booked) + " seats are booked");
  trace.push_back(front.clock().now());
  return trace;
}

TEST_CASE("the seed determines the run of a test cluster") {
  const auto trace_of = [](std::uint64_t seed) {
    TestCluster cluster(seed, {}, box_office);
    return book_during_crash(cluster, true);
  };
  CHECK(trace_of(7) == trace_of(7));
  CHECK(trace_of(7) != trace_of(8));
}

TEST_CASE("a sweep finds a retry without an idempotency key, and its seed repeats the failure") {
  constexpr std::uint64_t kSeeds = 30;
  std::uint64_t seed = 0;
  const std::string found = failure_of([&] {
    goakt::with_seeds(kSeeds, {}, box_office, [&](TestCluster& cluster) {
      seed = cluster.seed();
      book_during_crash(cluster, false);
    });
  });
  REQUIRE(found.starts_with("2 seats are booked"));
  CHECK(found.ends_with("seed " + std::to_string(seed)));
  CHECK(found == failure_of([&] {
          TestCluster cluster(seed, {}, box_office);
          book_during_crash(cluster, false);
        }));
  goakt::with_seeds(kSeeds, {}, box_office,
                    [](TestCluster& cluster) { book_during_crash(cluster, true); });
}

TEST_CASE("a test cluster recovers from random faults, in the same way for the same seed") {
  const auto run = [](TestCluster& cluster) {
    goakt::Rng& random = cluster.random();
    cluster.node(0).spawn_on("echo", "echo");
    for (int round = 0; round < 20; ++round) {
      for (std::size_t i = 0; i < cluster.size(); ++i) {
        if (!cluster.is_up(i)) continue;
        TestKit& node = cluster.node(i);
        node.tell(kConcert, number(1));
        node.begin_ask("echo", text("where"));
        node.begin_ask(kConcert, number(1));
      }
      cluster.advance(1ms * random.below(random.chance(0.5) ? 10 : 15'000));
      const std::size_t victim = random.below(cluster.size());
      if (!cluster.is_up(victim)) {
        cluster.heal();
        cluster.restart(victim);
      } else if (random.chance(0.4)) {
        cluster.crash(victim);
      } else if (random.chance(0.5)) {
        cluster.isolate(victim);
      } else {
        cluster.partition({victim}, {random.below(cluster.size())});
      }
    }
    cluster.heal();
    for (std::size_t i = 0; i < cluster.size(); ++i)
      if (!cluster.is_up(i)) cluster.restart(i);
    cluster.advance(1min);
    const std::string echo = ask_echo(cluster.node(1));
    const std::int64_t booked = cluster.node(2).ask(kConcert, number(0)).value();
    return std::tuple(echo, booked, cluster.node(0).clock().now());
  };
  goakt::with_seeds(3, {}, box_office, [&](TestCluster& cluster) {
    INFO("seed ", cluster.seed());
    const auto first = run(cluster);
    TestCluster again(cluster.seed(), {}, box_office);
    CHECK(run(again) == first);
  });
}

TEST_CASE("actor_exists, respawn and kill find an actor on another node") {
  TestCluster cluster(1, {}, box_office);
  spawn_echo(cluster, 1);
  goakt::ActorSystem& system = cluster.node(2).system();
  CHECK(system.actor_exists("echo"));
  const Result<Pid> restarted = system.respawn("echo");
  REQUIRE(restarted);
  CHECK(restarted->path() == echo_path(cluster, 1));
  REQUIRE(system.kill("echo"));
  CHECK(!cluster.node_of("echo"));
  cluster.advance(1s);
  CHECK(!system.actor_exists("echo"));
  CHECK(system.kill("echo").error().is(ErrorCode::actor_not_found));
}

}  // namespace testkit_cluster_test
