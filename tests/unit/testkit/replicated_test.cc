#include "goakt/cluster/crdt/inspection.h"
#include "goakt/data.h"
#include "goakt/testkit/cluster/test_cluster.h"

#include <doctest/doctest.h>

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace testkit_replicated_test {

using namespace goakt;
using namespace std::chrono_literals;
using Hits = crdt::Replicated<crdt::Counter>;
using Seen = std::vector<std::optional<std::int64_t>>;

Hits hits_of(TestKit& kit, std::string_view key = "hits") {
  return {kit.system(), key};
}

Status hit(const Hits& hits) {
  return hits.update([](crdt::Counter& counter) { counter.increment(); });
}

struct Subscribe {};

struct Unsubscribe {};

struct Follow {};

struct Nap {
  Duration time;
};

struct Sync {
  std::string key;
  crdt::Level level;
};

class User final : public Actor {
 public:
  explicit User(Seen* seen = nullptr) : seen_(seen) {}

 private:
  Status subscribe(const Subscribe&, ReceiveContext& ctx) {
    return Hits(ctx.system(), "hits").subscribe(ctx);
  }

  Status unsubscribe(const Unsubscribe&, ReceiveContext& ctx) {
    Hits(ctx.system(), "hits").unsubscribe(ctx);
    return {};
  }

  void changed(const crdt::Changed<crdt::Counter>& change, ReceiveContext&) {
    CHECK(change.key == "hits");
    note(change.value);
  }

  Task<> follow(const Follow&, ReceiveContext& ctx) {
    auto changes = Hits(ctx.system(), "hits").changes();
    while (const auto* value = co_await changes.next(ctx)) note(*value);
  }

  Task<> nap(const Nap& order, ReceiveContext& ctx) {
    static_cast<void>(co_await ctx.sleep(order.time));
  }

  Task<Status> sync(const Sync& order, ReceiveContext& ctx) {
    const Hits hits(ctx.system(), order.key);
    co_return co_await hits.sync(ctx, order.level, 2s);
  }

  void note(const std::optional<crdt::Counter>& value) {
    seen_->push_back(value ? std::optional(value->value()) : std::nullopt);
  }

  Seen* const seen_;

 public:
  static constexpr auto handles = handlers(&User::subscribe, &User::unsubscribe, &User::changed,
                                           &User::follow, &User::nap, &User::sync);
};

TestClusterOptions with_settings(TestClusterOptions::Settings settings) {
  return {.settings = std::move(settings)};
}

void await_hits(TestCluster& cluster, std::size_t node, std::int64_t count, Duration within) {
  const Hits hits = hits_of(cluster.node(node));
  cluster.run_until([&] { return hits.get().value() == count; }, within);
}

TEST_CASE("replicated data works without a cluster") {
  TestKit kit;
  const Hits hits = hits_of(kit);
  CHECK(crdt::list_keys(kit.system()).empty());
  REQUIRE(hit(hits));
  const crdt::Counter snapshot = hits.get();
  REQUIRE(hit(hits_of(kit)));
  CHECK(snapshot.value() == 1);
  CHECK(hits.get().value() == 2);
  kit.ask(kit.spawn<User>("user"), Sync{"hits", crdt::Level::all});

  const crdt::Replicated<crdt::Flag> flag(kit.system(), "hits");
  CHECK(flag.update([](crdt::Flag& it) { it.enable(); }).error().is(ErrorCode::invalid_argument));
  CHECK_FALSE(flag.get().value());
  CHECK(hits.get().value() == 2);
}

TEST_CASE("a subscriber and a stream get each change and the deletion once") {
  Seen told;
  Seen streamed;
  TestKit kit;
  const Hits hits = hits_of(kit);
  const auto subscriber = kit.spawn<User>("subscriber", {}, &told);
  REQUIRE(hit(hits));
  kit.ask(subscriber, Subscribe{});
  kit.ask(subscriber, Subscribe{});
  kit.tell(kit.spawn<User>("reader", {}, &streamed), Follow{});
  kit.advance(1ms);
  REQUIRE(hit(hits));
  kit.advance(1ms);
  REQUIRE(hits.update([](crdt::Counter&) {}));
  kit.advance(1ms);
  REQUIRE(hits.erase());
  kit.advance(5s);
  CHECK(told == Seen{1, 2, std::nullopt});
  CHECK(streamed == told);
}

TEST_CASE("a busy subscriber skips values, and a subscription ends") {
  Seen told;
  TestKit kit;
  const Hits hits = hits_of(kit);
  const auto subscriber = kit.spawn<User>("subscriber", {}, &told);
  kit.ask(subscriber, Subscribe{});
  kit.tell(subscriber, Nap{5500ms});
  for (int i = 0; i < 100; ++i) {
    kit.advance(50ms);
    REQUIRE(hit(hits));
  }
  kit.advance(1s);
  CHECK(told == Seen{1, 100});

  SUBCASE("with unsubscribe") {
    kit.ask(subscriber, Unsubscribe{});
  }
  SUBCASE("with its actor") {
    REQUIRE(kit.system().kill("subscriber"));
  }
  kit.advance(1ms);
  REQUIRE(hit(hits));
  kit.advance(5s);
  CHECK(told == Seen{1, 100});
  CHECK(kit.system().dead_letters_count() == 0);
}

TEST_CASE("a sync with all fails in time if a member hangs, while other keys are served") {
  TestCluster cluster(1, {}, {});
  TestKit& kit = cluster.node(0);
  const auto user = kit.spawn<User>("user");
  const auto other = kit.spawn<User>("other");
  REQUIRE(hit(hits_of(kit)));
  kit.ask(user, Sync{"hits", crdt::Level::all});
  CHECK(hits_of(cluster.node(2)).get().value() == 1);

  cluster.partition({0}, {2});
  const TimePoint begun = kit.clock().now();
  auto hanging = kit.begin_ask(user, Sync{"hits", crdt::Level::all});
  REQUIRE(hit(hits_of(kit, "misses")));
  kit.ask(other, Sync{"misses", crdt::Level::majority});
  CHECK(hits_of(cluster.node(1), "misses").get().value() == 1);
  CHECK_FALSE(hanging.is_done());
  CHECK(hanging.error().message().find("2 of 3 members") != std::string::npos);
  CHECK(kit.clock().now() - begun < 2500ms);
  cluster.heal();
}

TEST_CASE("a member without a replicator is not counted and gets nothing") {
  TestCluster cluster(2, {.node_settings = {{2, {{"replication.enabled", "false"}}}}}, {});
  TestKit& kit = cluster.node(0);
  REQUIRE(hit(hits_of(kit)));
  kit.ask(kit.spawn<User>("user"), Sync{"hits", crdt::Level::all});
  cluster.advance(61s);
  CHECK(crdt::replication_status(kit.system()).peers == 1);
  TestKit& apart = cluster.node(2);
  CHECK(crdt::list_keys(apart.system()).empty());
  CHECK(apart.ask_error(apart.spawn<User>("apart"), Sync{"hits", crdt::Level::all})
            .is(ErrorCode::cluster_disabled));
}

TEST_CASE("nodes without keys send one digest in each interval, and show no topic") {
  TestCluster cluster(3, {}, {});
  cluster.advance(1s);
  ActorSystem& system = cluster.node(0).system();
  const std::uint64_t before = crdt::replication_status(system).sent;
  cluster.advance(90s);
  CHECK(crdt::replication_status(system).sent - before == 3);
  CHECK(system.topics().empty());
}

TEST_CASE("updates after a restart are not lost, and lost messages are no dead letters") {
  with_seeds(5, with_settings({{"replication.anti-entropy-interval", "1h"}}), {},
             [](TestCluster& cluster) {
               REQUIRE(hit(hits_of(cluster.node(2))));
               await_hits(cluster, 0, 1, 1s);
               await_hits(cluster, 1, 1, 1s);
               cluster.crash(2);
               REQUIRE(hit(hits_of(cluster.node(0))));
               cluster.advance(10s);
               cluster.restart(2);
               REQUIRE(hit(hits_of(cluster.node(2))));
               for (std::size_t node = 0; node < 3; ++node) await_hits(cluster, node, 3, 5s);
               CHECK(cluster.node(0).system().dead_letters_count() == 0);
             });
}

TEST_CASE("a deletion reaches a member that was away, and expires") {
  TestCluster cluster(4,
                      with_settings({{"replication.anti-entropy-interval", "1s"},
                                     {"replication.tombstone-ttl", "1m"}}),
                      {});
  const Hits away = hits_of(cluster.node(2));
  REQUIRE(hit(away));
  await_hits(cluster, 0, 1, 1s);
  cluster.partition({0, 1}, {2});
  cluster.advance(10s);
  REQUIRE(hits_of(cluster.node(0)).erase());
  cluster.advance(1s);
  cluster.heal();
  await_hits(cluster, 2, 0, 20s);
  CHECK(hit(away).error().is(ErrorCode::data_deleted));
  cluster.advance(70s);
  REQUIRE(hit(away));
  await_hits(cluster, 0, 1, 1s);
}

TEST_CASE("a key with two types is reported, and other keys still converge") {
  TestCluster cluster(5, {.nodes = 2}, {});
  const crdt::Replicated<crdt::Flag> flag(cluster.node(1).system(), "clash");
  REQUIRE(flag.update([](crdt::Flag& it) { it.enable(); }));
  REQUIRE(hit(hits_of(cluster.node(0), "clash")));
  REQUIRE(hit(hits_of(cluster.node(0))));
  await_hits(cluster, 1, 1, 1s);
  ActorSystem& system = cluster.node(1).system();
  cluster.run_until([&] { return crdt::replication_status(system).refused != 0; });
  CHECK(crdt::replication_status(system).problem.find("clash") != std::string::npos);
  CHECK(flag.get().value());
}

}  // namespace testkit_replicated_test
