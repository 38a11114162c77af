// What a change of the members costs, with the real map, registries and relocator on virtual time.
// GOAKT_TEST_GRAINS=100000 runs the first test with that many grains, and prints its figures.

#include "goakt/base/host_port.h"
#include "goakt/cluster/names/registry.h"
#include "goakt/cluster/placement/io/placement_service.h"
#include "goakt/cluster/placement/io/relocator.h"
#include "goakt/cluster/store/io/map_store.h"
#include "goakt/cluster/store/keys.h"
#include "goakt/cluster/timing.h"
#include "goakt/remote/wire/grain_message.h"
#include "tests/unit/cluster/dmap/map_cluster.h"

#include <doctest/doctest.h>

#include <chrono>
#include <cstddef>
#include <cstdlib>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace member_changes_test {

using namespace goakt;
using namespace goakt::cluster;
using namespace std::chrono_literals;

namespace {

constexpr std::size_t kPartitions = 11;

std::string address_of(int number) {
  return "10.0.0." + std::to_string(number) + ":3320";
}

std::string key_of(int grain) {
  return "grains::cart/" + std::to_string(grain);
}

// What has happened in the time after a change.
struct Cost {
  std::size_t traffic = 0;
  // The keys and values of the copies that members have got, and of the records that were removed.
  std::size_t moved = 0;
  std::size_t removed = 0;
};

// The nodes 1 to 3, which share the grains. The first one is the coordinator.
class Deployment final : private wire::RpcClient {
 public:
  explicit Deployment(int grains) {
    for (int number = 1; number <= 3; ++number) join(number);
    run_for(3s);
    RelocatorOptions options;
    options.view = [this] { return ClusterView(members_); };
    options.rules = [] { return std::make_shared<const PlacementRules>(); };
    options.trusts_gossip = true;
    options.activate_grain = [](const GrainId&, const auto& done) { done(Status()); };
    wire::RpcClient& peers = *this;
    relocator_ =
        std::make_unique<Relocator>(std::make_shared<ReconcileLoop>(map_.clock(), executor()),
                                    store(), peers, placement_, std::move(options));
    int claimed = 0;
    for (int grain = 0; grain < grains; ++grain) {
      nodes_.at(1 + grain % 3)
          .registry->serve([&](const Status& done) { claimed += done ? 1 : 0; }, &Claims::claim,
                           record_of(grain));
      settle();
    }
    REQUIRE(claimed == grains);
    run_for(2s);
    reads = 0;
  }

  ~Deployment() override {
    relocator_.reset();
    for (auto& [number, node] : nodes_) node.registry->close();
  }

  static ActorRecord record_of(int grain) {
    const HostPort node = *parse_host_port(address_of(1 + grain % 3));
    const GrainId id("cart", std::to_string(grain));
    return {.address =
                wire::grain_address(id, "shop", node.host, node.port).with_incarnation(Uuid(1, 1)),
            .kind = "cart"};
  }

  void join(int number) {
    const std::string address = address_of(number);
    map_.add(address);
    const WallTime birthdate = map_.clock().wall();
    members_.push_back({.id = MemberId(address),
                        .birthdate = birthdate,
                        .is_self = number == 1,
                        .status = {.remoting = NodeAddress(address)}});
    const auto send = [this, address](std::string request, Duration,
                                      goakt::Callback<dmap::Reply> done) {
      if (request.find("dm.get") != request.npos && request.find(kGrainPrefix) != request.npos)
        ++reads;
      map_.send(address, std::move(request), std::move(done));
    };
    Node& node = nodes_[number];
    node.store = std::make_unique<MapStore>(send, MapStoreOptions{.partitions = kPartitions});
    RegistryOptions options{.node = NodeAddress(address), .birthdate = birthdate, .ttl = 20s};
    options.members = [this] { return present(); };
    options.trusts_gossip = true;
    options.admit = [](const std::string&, Version, bool, const goakt::Callback<void>& done) {
      done({});
    };
    node.registry =
        Registry::create(*node.store, map_.clock(), executor(), executor(), std::move(options));
    node.registry->start([](const Status& started) { CHECK(started.has_value()); });
    running_.insert(number);
    if (relocator_) relocator_->wake();
  }

  void crash(int number) {
    nodes_.at(number).registry->close();
    map_.remove(address_of(number));
    running_.erase(number);
    members_.at(static_cast<std::size_t>(number - 1)).standing = Standing::gone;
    relocator_->wake();
  }

  // As in a rolling update, after the drain.
  void leave(int number) {
    nodes_.at(number).registry->stop([](const Status& stopped) { CHECK(stopped.has_value()); });
    run_for(1s);
    bool has_left = false;
    map_.member(address_of(number)).leave(10s, [&] { has_left = true; });
    while (!has_left) run_for(50ms);
    crash(number);
  }

  Cost cost_of(const std::function<void()>& change) {
    const std::vector<std::size_t> sizes = partition_sizes();
    const auto former = copies();
    const std::size_t traffic = map_.traffic;
    change();
    run_for(kUnsettledTime + 5s);
    Cost cost{map_.traffic - traffic};
    for (const auto& copy : copies())
      if (!former.contains(copy)) cost.moved += sizes[copy.second];
    const std::vector<std::size_t> remaining = partition_sizes();
    for (std::size_t i = 0; i < kPartitions; ++i) cost.removed += sizes[i] - remaining[i];
    return cost;
  }

  std::vector<StoreEntry> records() {
    std::vector<StoreEntry> entries;
    store().list(std::string(kGrainPrefix), [&](Result<std::vector<StoreEntry>> listed) {
      REQUIRE(listed);
      entries = *std::move(listed);
    });
    settle();
    return entries;
  }

  // Changes the map behind the back of the nodes.
  dmap::Reply request(const dmap::Arguments& arguments) {
    return map_.request(address_of(1), arguments);
  }

  void run_for(Duration how_long) {
    for (const TimePoint end = map_.clock().now() + how_long; map_.clock().now() < end;) {
      map_.advance(50ms);
      settle();
    }
  }

  // How often the nodes have read the record of a grain.
  int reads = 0;

 private:
  struct Node {
    std::unique_ptr<MapStore> store;
    std::shared_ptr<Registry> registry;
  };

  void begin(const HostPort&, std::shared_ptr<wire::AnyCall> open, Duration) override {
    open->finish(fail(ErrorCode::unreachable));
  }

  Store& store() { return *nodes_.at(1).store; }

  Executor executor() {
    return [this](Duration delay, std::function<void()> task) {
      tasks_.emplace(map_.clock().now() + delay, std::move(task));
    };
  }

  // Runs all that is due now.
  void settle() {
    map_.run();
    while (!tasks_.empty() && tasks_.begin()->first <= map_.clock().now()) {
      tasks_.extract(tasks_.begin()).mapped()();
      map_.run();
    }
  }

  std::vector<NodeAddress> present() const {
    std::vector<NodeAddress> nodes;
    for (const int number : running_) nodes.emplace_back(address_of(number));
    return nodes;
  }

  std::vector<std::size_t> partition_sizes() {
    std::vector<std::size_t> sizes(kPartitions);
    for (const StoreEntry& entry : records())
      sizes[partition_of_key(kPartitions, entry.key)] += entry.key.size() + entry.value.size();
    return sizes;
  }

  // Returns which node has which partition. Each of these must have three equal copies.
  std::set<std::pair<int, std::size_t>> copies() {
    std::set<std::pair<int, std::size_t>> found;
    std::vector<std::set<std::size_t>> sizes(kPartitions);
    for (const int number : running_) {
      const dmap::MapStatus status = map_.member(address_of(number)).status();
      for (std::size_t i = 0; i < kPartitions; ++i) {
        const dmap::PartitionStatus& partition = status.partitions.at(i);
        if (partition.primary_entries + partition.backup_entries == 0) continue;
        found.emplace(number, i);
        sizes[i].insert(partition.primary_entries + partition.backup_entries);
      }
    }
    CHECK(found.size() == 3 * kPartitions);
    for (const auto& of_partition : sizes) CHECK(of_partition.size() == 1);
    return found;
  }

  std::multimap<TimePoint, std::function<void()>> tasks_;
  dmap::test::MapCluster map_{
      {.partitions = kPartitions, .replicas = 3, .group_of = &group_of_record}};
  std::vector<cluster::Member> members_;
  std::map<int, Node> nodes_;
  std::set<int> running_;
  PlacementService placement_{nullptr};
  std::unique_ptr<Relocator> relocator_;
};

// A node joins and leaves. Another one joins, and then one with a third of the grains crashes.
std::map<std::string, Cost> costs_with(int grains) {
  Deployment cluster(grains);
  std::map<std::string, Cost> costs;
  costs["join"] = cluster.cost_of([&] { cluster.join(4); });
  costs["leave"] = cluster.cost_of([&] { cluster.leave(4); });
  costs["second join"] = cluster.cost_of([&] { cluster.join(5); });
  CHECK(std::ssize(cluster.records()) == grains);
  costs["crash"] = cluster.cost_of([&] { cluster.crash(3); });
  CHECK(std::ssize(cluster.records()) == grains - grains / 3);
  CHECK(cluster.reads == 0);
  return costs;
}

}  // namespace

TEST_CASE("the traffic of a join, a leave and a crash follows from the records that move") {
  const char* const wanted = std::getenv("GOAKT_TEST_GRAINS");
  const int grains = wanted != nullptr ? std::atoi(wanted) : 1'500;
  // Routing tables, renewals and checksums cost the same with any number of grains.
  const auto fixed = costs_with(150);
  for (const auto& item : costs_with(grains)) {
    const std::string& change = item.first;
    const Cost& cost = item.second;
    const Cost& base = fixed.at(change);
    CAPTURE(change);
    if (wanted != nullptr)
      MESSAGE("traffic ", cost.traffic, ", moved ", cost.moved, ", removed ", cost.removed);
    CHECK(cost.moved > base.moved);
    // The record of a failed node is listed once, and is then removed from three copies.
    const std::size_t budget =
        (cost.moved - base.moved) * 3 / 2 + (cost.removed - base.removed) * 3;
    CHECK(cost.traffic <= base.traffic + budget);
  }
}

TEST_CASE("a node finds a lost record by reading only those of its partition") {
  constexpr int kGrains = 600;
  Deployment cluster(kGrains);
  cluster.run_for(kUnsettledTime);
  cluster.request({"dm.del", kMapName, key_of(7)});
  cluster.run_for(2 * kAuditInterval);
  CHECK(cluster.records().size() == kGrains);
  CHECK(cluster.reads < kGrains / 3 / 4);
  cluster.reads = 0;
  cluster.run_for(2 * kAuditInterval);
  CHECK(cluster.reads == 0);
}

TEST_CASE("a node removes a record of its session that has no grain") {
  constexpr int kGrains = 150;
  Deployment cluster(kGrains);
  ActorRecord stray = Deployment::record_of(kGrains);
  stray.owner = ActorRecord::decode(cluster.request({"dm.get", kMapName, key_of(0)}).text)->owner;
  REQUIRE(cluster.request({"dm.put", kMapName, key_of(kGrains), stray.encode()}).text == "OK");
  cluster.run_for(3 * kAuditInterval + kInDoubtInterval);
  CHECK(cluster.records().size() == kGrains);
}

}  // namespace member_changes_test
