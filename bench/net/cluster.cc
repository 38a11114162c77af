// Actors by name and grains in a cluster of three nodes, which share a process. Their names are in
// the distributed map, or in an etcd of their own, which writes every spawn to its disk before it
// is confirmed.

#include "bench/counts/counters.h"
#include "bench/local/support.h"
#include "bench/net/cluster_node.h"
#include "bench/net/free_port.h"
#include "bench/net/name_store.h"
#include "goakt/actor/system.h"
#include "goakt/cluster/dmap/io/map_service.h"
#include "goakt/node/node.h"

#include <algorithm>

namespace goakt::bench {

namespace {

constexpr std::uint64_t kSpawns = 5'000;
constexpr std::uint64_t kSpawnsOfOneCaller = 1'000;
constexpr std::uint64_t kLookups = 10'000;
constexpr std::uint64_t kTells = 100'000;
constexpr unsigned kCallers = 64;
constexpr std::size_t kNodes = 3;

// Returns true if the node owns partitions and none is moving, or if there is no map.
bool has_its_partitions(const operations::LocalNode& node) {
  const dmap::MapService* map = node.cluster()->registry.map;
  if (map == nullptr) return true;
  const auto partitions = map->status().partitions;
  return std::ranges::all_of(partitions, [](const auto& one) { return one.owners.size() == 1; }) &&
         std::ranges::any_of(
             partitions, [&](const auto& one) { return one.owners.front() == node.id().text(); });
}

class Cluster {
 public:
  // `store`: the value of cluster.store.
  explicit Cluster(const std::string& store) : store_(store) {
    const std::uint16_t seed = free_port();
    for (std::size_t i = 0; i < kNodes; ++i)
      nodes_.push_back(start_member(i == 0 ? seed : free_port(), seed, {}, store_.flags()));
    // While a partition moves, each operation also involves its previous owner.
    const auto start = Clock::now();
    while (!std::ranges::all_of(nodes_, has_its_partitions, &node::Node::local)) {
      if (seconds_since(start) > 60) give_up(Error(ErrorCode::internal, "partitions keep moving"));
      std::this_thread::sleep_for(std::chrono::milliseconds(20));
    }
    // The members then still compare their copies. GoAkt's benchmark waits equally long.
    std::this_thread::sleep_until(start + std::chrono::milliseconds(2'500));
  }

  ~Cluster() {
    for (const auto& node : nodes_) static_cast<void>(node->stop());
  }

  Cluster(const Cluster&) = delete;
  Cluster& operator=(const Cluster&) = delete;

  ActorSystem& operator[](std::size_t index) { return nodes_[index]->system(); }

 private:
  const NameStore store_;
  std::vector<std::unique_ptr<node::Node>> nodes_;
};

class Idle final : public Actor {
 public:
  static constexpr auto handles = handlers();
};

class Sink final : public Actor {
 public:
  explicit Sink(Counter counter) : counter_(counter) {}

  void take(const Empty&) { counter_.count(); }

  static constexpr auto handles = handlers(&Sink::take);

 private:
  Counter counter_;
};

// Calls start() for the names PREFIX-0, PREFIX-1, ... from several threads at once.
template <class Start>
void start_each(const std::string& prefix, std::uint64_t count, unsigned callers, Start start) {
  std::atomic<std::uint64_t> next{0};
  on_threads(callers, [&](unsigned) {
    for (std::uint64_t i; (i = next.fetch_add(1)) < count;)
      must(start(prefix + "-" + std::to_string(i)));
  });
}

// Reports how many names per second start() handles, for many callers and for one.
template <class Start>
void report_starts(Run& run, std::string_view unit, Start start) {
  int pass = 0;
  const auto by = [&](unsigned callers) {
    return [&, callers](std::uint64_t count) {
      start_each("actor-" + std::to_string(pass++), count, callers, start);
    };
  };
  run.report_rate("", unit, kSpawns, by(kCallers));
  run.report_rate("one", unit, kSpawnsOfOneCaller, by(1));
}

auto spawn_idle(ActorSystem& system) {
  return [&system](const std::string& name) { return system.spawn<Idle>(name); };
}

// Returns a function that activates a grain on the first node.
auto activate_idle(Cluster& cluster) {
  for (std::size_t i = 0; i < kNodes; ++i) must(cluster[i].register_grain<Idle>("idle", {}));
  return [&cluster](const std::string& name) {
    return cluster[0].ask(GrainId("idle", name), ActivateGrain(), std::chrono::seconds(30));
  };
}

void measure_spawns(Run& run, const std::string& store) {
  Cluster cluster(store);
  report_starts(run, "actors/s", spawn_idle(cluster[0]));
  int pass = 0;
  run.report_rate("all", "actors/s", kSpawns, [&](std::uint64_t count) {
    std::vector<std::string> names;
    for (std::uint64_t i = 0; i < count; ++i)
      names.push_back("together-" + std::to_string(pass) + "-" + std::to_string(i));
    ++pass;
    for (auto& spawned : spawn_all<Idle>(cluster[0], names)) must(std::move(spawned));
  });
}

void measure_lookups(Run& run, const std::string& store) {
  Cluster cluster(store);
  const std::uint64_t actors = run.count(kSpawns);
  start_each("actor", actors, kCallers, spawn_idle(cluster[0]));
  std::vector<std::string> names;
  for (std::uint64_t i = 0; i < actors; ++i) names.push_back("actor-" + std::to_string(i));
  const auto look_up = [&](std::uint64_t count) {
    for (std::uint64_t i = 0; i < count; ++i) must(cluster[1].actor_of(names[i % actors]));
  };
  const auto start = Clock::now();
  look_up(actors);
  const double first = static_cast<double>(actors) / seconds_since(start);
  run.report_rate("", "op/s", kLookups, look_up);
  run.report("first", first, "op/s");
}

// Spawns the sink as its child.
class SinkParent final : public Actor {
 public:
  explicit SinkParent(Counter counter) : counter_(counter) {}

  Empty adopt(const Empty&, ReceiveContext& ctx) {
    must(ctx.spawn<Sink>("sink", {}, counter_));
    return {};
  }

  static constexpr auto handles = handlers(&SinkParent::adopt);

 private:
  Counter counter_;
};

// `path` is "sink" or "site/sink".
void measure_tells(Run& run, const std::string& store, std::string_view path = "sink") {
  Cluster cluster(store);
  std::uint64_t expected = 0;
  Finish finish;
  must(cluster[0].spawn<Sink>("sink", {}, Counter(&expected, &finish)));
  if (path != "sink") {
    must(cluster[0].spawn<SinkParent>("site", {}, Counter(&expected, &finish)));
    must(cluster[0].ask("site", Empty(), std::chrono::seconds(30)));
  }
  run.report_rate("", "msg/s", kTells, [&](std::uint64_t count) {
    expected = count;
    finish.expect(1);
    for (std::uint64_t i = 0; i < count; ++i) {
      for (;;) {
        const Status told = cluster[1].tell(path, [](Empty&) {});
        if (told) break;
        if (!told.error().is(ErrorCode::remote_send_backpressure)) give_up(told.error());
        std::this_thread::sleep_for(std::chrono::microseconds(50));
      }
    }
    finish.wait();
  });
}

// Returns a pass that calls act() for new names. Each such pass yields the same sequence of names.
template <class Act>
auto with_new_names(const std::string& prefix, unsigned callers, Act act) {
  return [=, pass = 0](std::uint64_t count) mutable {
    start_each(prefix + std::to_string(pass++), count, callers, act);
  };
}

void count_cluster_calls(Run& run) {
  constexpr std::uint64_t kBatch = 100;
  Counters counters(run);
  Cluster cluster("map");
  const auto spawn = spawn_idle(cluster[0]);
  const auto activate = activate_idle(cluster);
  const auto look_up = [&](const std::string& name) { return cluster[1].actor_of(name); };
  counters.report("spawn-one", kBatch, with_new_names("one", 1, spawn));
  counters.report("lookup-first", kBatch, with_new_names("one", 1, look_up));
  counters.report("lookup", kBatch,
                  [&](std::uint64_t count) { start_each("one0", count, 1, look_up); });
  counters.report("activate-one", kBatch, with_new_names("one", 1, activate));
  counters.report("spawn-64", run.count(1'000), with_new_names("many", kCallers, spawn));
  counters.report("activate-64", run.count(1'000), with_new_names("many", kCallers, activate));
}

}  // namespace

GOAKT_BENCHMARK("counts-cluster", "what spawns, activations and lookups cost with the map") {
  count_cluster_calls(run);
}

GOAKT_BENCHMARK("cluster-spawn", "64 threads spawn actors whose names are unique in a cluster") {
  measure_spawns(run, "map");
}

GOAKT_BENCHMARK("cluster-spawn-etcd", "the same with the names in etcd") {
  measure_spawns(run, "etcd");
}

GOAKT_BENCHMARK("grain-activate", "64 threads activate grains on their node of a cluster") {
  Cluster cluster("map");
  report_starts(run, "grains/s", activate_idle(cluster));
}

GOAKT_BENCHMARK("cluster-lookup", "one thread looks up actors of another node by their names") {
  measure_lookups(run, "map");
}

GOAKT_BENCHMARK("cluster-lookup-etcd", "the same with the names in etcd") {
  measure_lookups(run, "etcd");
}

GOAKT_BENCHMARK("cluster-tell", "one thread tells an actor of another node by its name") {
  measure_tells(run, "map");
}

GOAKT_BENCHMARK("cluster-tell-child", "the same for a child, by its path") {
  measure_tells(run, "map", "site/sink");
}

GOAKT_BENCHMARK("cluster-tell-etcd", "cluster-tell with the names in etcd") {
  measure_tells(run, "etcd");
}

}  // namespace goakt::bench
