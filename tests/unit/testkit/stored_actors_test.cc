// Spawned actors that outlast all nodes of a simulated cluster.

#include "goakt/actor/lookup.h"
#include "goakt/actor/ports/prepared_spawn.h"
#include "goakt/actor/ports/probation.h"
#include "goakt/cluster/placement/io/relocation_service.h"
#include "goakt/node/cluster_services.h"
#include "goakt/testkit/cluster/process.h"
#include "goakt/testkit/cluster/test_cluster.h"

#include <doctest/doctest.h>
#include <google/protobuf/wrappers.pb.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace testkit_stored_actors_test {

using namespace std::chrono_literals;
using goakt::Pid;
using goakt::TestCluster;
using Number = google::protobuf::Int64Value;

// What all nodes share.
struct World {
  // The snapshot of the actor with this path cannot be read.
  std::string unreadable;
  int saves = 0;
};

// The one that is named "site" spawns the child "own".
class Counter : public goakt::Actor {
 public:
  explicit Counter(World* world) : world_(world) {}

  void begin(const goakt::PostStart&, goakt::ReceiveContext& ctx) {
    if (ctx.self().name() == "site") CHECK(ctx.spawn<Counter>("own", {}, world_));
  }

  Number add(const Number& m) {
    count_ += m.value();
    Number sum;
    sum.set_value(count_);
    return sum;
  }

  goakt::Status pre_start(goakt::Context& ctx) override {
    path_ = goakt::text_form(ctx.self().path());
    return {};
  }

  std::optional<std::string> save_snapshot() const override {
    ++world_->saves;
    return std::to_string(count_) + " " + path_;
  }

  goakt::Status restore_snapshot(std::string_view snapshot) override {
    if (snapshot.substr(snapshot.find(' ') + 1) == world_->unreadable)
      return goakt::fail("counter.Unreadable", "unknown format");
    count_ = std::stoll(std::string(snapshot));
    return {};
  }

  static constexpr auto handles = goakt::handlers(&Counter::begin, &Counter::add);

 private:
  World* world_;
  std::string path_;
  std::int64_t count_ = 0;
};

class Meter final : public Counter {
 public:
  using Counter::Counter;

  static constexpr auto checkpoint_interval = 2s;
};

goakt::TestPlugin counters(World& world, bool has_hook = false) {
  return [&world, has_hook](goakt::Plugin& plugin) {
    plugin.actor<Counter>("counter", {}, &world);
    plugin.actor<Meter>("meter", {}, &world);
    if (!has_hook) return;
    plugin.on_start([&world](goakt::ActorSystem& system) -> goakt::Status {
      GOAKT_CHECK(system.spawn<Counter>("site", {}, &world));
      return {};
    });
  };
}

Pid spawn(TestCluster& cluster, std::size_t node, const std::string& name,
          const std::string& kind = "counter") {
  return cluster.node(node).spawn_on(name, kind, {.node = cluster.address(node)});
}

void spawn_from_outside(World& world, const Pid& parent, const std::string& name) {
  goakt::PreparedSpawn child{goakt::internal::spec_of<Counter>({}, &world), {}};
  REQUIRE(goakt::spawn_child_from_outside(parent, name, std::move(child)));
}

// Waits until the actor runs, and returns its count after the addition.
std::int64_t add(TestCluster& cluster, const std::string& path, std::int64_t value = 0) {
  const std::string top = path.substr(0, path.find('/'));
  cluster.run_until([&] { return cluster.node_of(top).has_value(); }, 2min);
  cluster.advance(100ms);
  Number number;
  number.set_value(value);
  return cluster.node(cluster.node_of(top).value()).ask<Number>(path, number).value();
}

void restart_all(TestCluster& cluster, bool crashes = false) {
  for (std::size_t node = 0; node < cluster.size(); ++node) {
    if (crashes)
      cluster.crash(node);
    else
      cluster.stop(node);
  }
  for (std::size_t node = 0; node < cluster.size(); ++node) cluster.restart(node);
}

std::string reason_for_waiting(TestCluster& cluster) {
  const auto status =
      goakt::testkit::ClusterAccess::process(cluster, 0).services().relocator()->status(1);
  return status.examples.empty() ? "" : status.examples[0].reason;
}

TEST_CASE("stored actors: a tree and a singleton outlast all nodes, and use their snapshots once") {
  World world;
  goakt::with_seeds(5, {.nodes = 3}, counters(world), [&](TestCluster& cluster) {
    spawn_from_outside(world, spawn(cluster, 0, "site"), "extra");
    cluster.node(1).spawn_on("boss", "counter", {.singleton = goakt::Singleton()});
    std::int64_t value = 0;
    for (const char* path : {"site", "site/own", "site/extra", "boss"}) add(cluster, path, ++value);
    restart_all(cluster);
    value = 0;
    for (const char* path : {"site", "site/own", "site/extra", "boss"})
      CHECK(add(cluster, path) == ++value);
    restart_all(cluster, /*crashes=*/true);
    for (const char* path : {"site", "site/own", "site/extra", "boss"})
      CHECK(add(cluster, path) == 0);
  });
}

TEST_CASE("stored actors: a child from outside survives a failover unless it has been stopped") {
  World world;
  TestCluster cluster(1, {.nodes = 2}, counters(world));
  const Pid site = spawn(cluster, 1, "site");
  spawn_from_outside(world, site, "kept");
  spawn_from_outside(world, site, "gone");
  cluster.advance(1s);
  REQUIRE(site.child("gone")->stop_blocking());
  cluster.advance(1s);
  cluster.crash(1);
  CHECK(add(cluster, "site/kept", 1) == 1);
  CHECK_FALSE(goakt::find_actor(cluster.node(0).system(), "site/gone", goakt::NameMatch::exact));
}

TEST_CASE("stored actors: a checkpoint survives a crash, and an idle actor takes none") {
  World world;
  TestCluster cluster(1, {.nodes = 2}, counters(world));
  spawn(cluster, 0, "site", "meter");
  add(cluster, "site", 3);
  add(cluster, "site/own", 4);
  cluster.advance(2500ms);
  const int saves = world.saves;
  cluster.advance(1min);
  CHECK(world.saves == saves);
  for (int crash = 0; crash < 2; ++crash) {
    restart_all(cluster, /*crashes=*/true);
    CHECK(add(cluster, "site") == 3);
    CHECK(add(cluster, "site/own") == 4);
  }
}

// The meter "m" has counted to 1 on node 0, and moves to node 1, which is on probation.
void move_to_probation(TestCluster& cluster) {
  spawn(cluster, 0, "m", "meter");
  add(cluster, "m", 1);
  goakt::set_probation(cluster.node(1).system(), 1, /*is_rejected=*/false);
  cluster.drain(0);
  cluster.uncordon(0);
}

TEST_CASE("stored actors: on probation, a row keeps its previous snapshot for five minutes") {
  World world;
  TestCluster cluster(1, {.nodes = 2}, counters(world));
  move_to_probation(cluster);
  CHECK(add(cluster, "m", 10) == 11);
  std::int64_t expected = 1;
  cluster.advance(4min + 50s);
  SUBCASE("before their end") {}
  SUBCASE("after their end") {
    cluster.advance(20s);
    expected = 11;
  }
  restart_all(cluster, /*crashes=*/true);
  CHECK(add(cluster, "m") == expected);
}

TEST_CASE("stored actors: an older incarnation does not overwrite the checkpoint of a newer one") {
  World world;
  goakt::with_seeds(5, {.nodes = 2}, counters(world), [](TestCluster& cluster) {
    spawn(cluster, 1, "m", "meter");
    add(cluster, "m", 1);
    cluster.advance(3s);
    // Its next checkpoint waits for the database.
    cluster.disconnect_database(1);
    add(cluster, "m", 10);
    cluster.advance(3s);
    cluster.isolate(1);
    cluster.run_until([&] { return cluster.node_of("m") == 0U; }, 2min);
    CHECK(add(cluster, "m", 100) == 101);
    cluster.advance(3s);
    cluster.heal();
    cluster.advance(30s);
    restart_all(cluster, /*crashes=*/true);
    CHECK(add(cluster, "m") == 101);
  });
}

TEST_CASE("stored actors: spawns and failovers go on without the database") {
  World world;
  TestCluster cluster(1, {.nodes = 2}, counters(world));
  cluster.advance(1s);
  cluster.disconnect_database(0);
  cluster.disconnect_database(1);
  const goakt::TimePoint began = cluster.node(0).clock().now();
  spawn(cluster, 1, "late");
  CHECK(cluster.node(0).clock().now() - began < 1s);
  cluster.crash(1);
  CHECK(add(cluster, "late", 5) == 5);
  cluster.heal();
  cluster.restart(1);
  cluster.advance(30s);
  restart_all(cluster);
  CHECK(add(cluster, "late") == 5);
}

TEST_CASE("stored actors: children from outside follow a failover when the database is back") {
  World world;
  TestCluster cluster(1, {.nodes = 2}, counters(world));
  spawn_from_outside(world, spawn(cluster, 1, "a"), "extra");
  cluster.advance(1s);
  cluster.disconnect_database(0);
  cluster.crash(1);
  CHECK(add(cluster, "a", 5) == 5);
  cluster.heal();
  cluster.advance(30s);
  CHECK(add(cluster, "a/extra", 6) == 6);
  cluster.restart(1);
  restart_all(cluster);
  CHECK(add(cluster, "a/extra") == 6);
}

TEST_CASE("stored actors: a start hook does not replace a snapshot that it cannot get") {
  for (const bool is_database_down : {true, false}) {
    INFO(is_database_down);
    World world;
    // The node starts although its hook cannot spawn the actor.
    TestCluster cluster(1, {.nodes = 1}, [&world](goakt::Plugin& plugin) {
      counters(world)(plugin);
      plugin.on_start([&world](goakt::ActorSystem& system) {
        for (int attempt = 0; attempt < 2; ++attempt)
          static_cast<void>(system.spawn<Counter>("site", {}, &world));
        return goakt::Status();
      });
    });
    add(cluster, "site", 7);
    cluster.stop(0);
    if (is_database_down) cluster.disconnect_database(0);
    if (!is_database_down) world.unreadable = "site";
    cluster.restart(0);
    cluster.advance(30s);
    CHECK_FALSE(cluster.node_of("site"));
    cluster.heal();
    world.unreadable.clear();
    CHECK(add(cluster, "site") == 7);
  }
}

TEST_CASE("stored actors: a start hook takes the place of one, with its snapshots") {
  World world;
  TestCluster cluster(1, {.nodes = 1}, counters(world, /*has_hook=*/true));
  add(cluster, "site", 7);
  add(cluster, "site/own", 8);
  restart_all(cluster);
  CHECK(add(cluster, "site") == 7);
  CHECK(add(cluster, "site/own") == 8);
}

TEST_CASE("stored actors: a snapshot that cannot be read is kept, and its tree waits") {
  for (const char* unreadable : {"site", "site/own"}) {
    INFO(unreadable);
    World world;
    TestCluster cluster(1, {.nodes = 1}, counters(world));
    spawn(cluster, 0, "site");
    add(cluster, "site", 7);
    add(cluster, "site/own", 8);
    world.unreadable = unreadable;
    restart_all(cluster);
    cluster.advance(30s);
    CHECK(reason_for_waiting(cluster).find("unknown format") != std::string::npos);
    restart_all(cluster);
    cluster.advance(5s);
    world.unreadable.clear();
    cluster.advance(30s);
    CHECK(add(cluster, "site") == 7);
    CHECK(add(cluster, "site/own") == 8);
  }
}

TEST_CASE("stored actors: one whose kind no member has waits with its state") {
  World world;
  TestCluster cluster(1, {.nodes = 1}, counters(world));
  spawn(cluster, 0, "a");
  add(cluster, "a", 7);
  cluster.replace(0, {"2", [](goakt::Plugin&) {}});
  cluster.advance(30s);
  CHECK(reason_for_waiting(cluster).find("counter") != std::string::npos);
  cluster.replace(0, {"3", counters(world)});
  CHECK(add(cluster, "a") == 7);
}

}  // namespace testkit_stored_actors_test
