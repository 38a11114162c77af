#pragma once

#include "goakt/cluster/members/split_brain_resolver.h"
#include "goakt/cluster/names/registry.h"
#include "goakt/cluster/placement/ended_sessions.h"
#include "goakt/cluster/placement/recent_starts.h"
#include "goakt/cluster/placement/relocator.h"
#include "goakt/cluster/store/io/map_store.h"
#include "tests/simulation/failover/moves/runtime.h"
#include "tests/simulation/failover/moves/workload.h"
#include "tests/simulation/map/node.h"
#include "tests/simulation/names/store.h"

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace sim::failover {

namespace cluster = goakt::cluster;

// The machine of etcd. All others run nodes.
inline constexpr MachineId kEtcd = 0;
// The time of a session in etcd.
inline constexpr std::chrono::seconds kEtcdLease{10};

// A node with the real cores of gossip, the map, the split-brain resolver, the registry, the
// placer, the mover and the relocator. It connects them as node::ClusterServices does.
class Node final : public Machine {
 public:
  struct Options {
    // The names are in etcd instead of in the map, and there is no resolver.
    bool uses_etcd = false;
    cluster::SplitBrainOptions split_brain = {};
    goakt::dmap::Config map = {};
    std::vector<MachineId> seeds = {};
  };

  Node(moves::Workload& workload, MachineId id, names::Disk& disk, Options options);
  ~Node() override;

  // As ActorPlacer does. Throws a Violation later if a singleton is refused because it exists.
  void spawn(const std::string& name);
  // As if another member, whatever its view of the cluster, had chosen this one.
  void spawn_here(const std::string& name);
  void leave();
  void connection_lost(MachineId other);

  moves::Runtime& runtime() { return runtime_; }

  cluster::Registry& registry() { return runtime_.registry(); }

  cluster::SplitBrainResolver& resolver() { return resolver_; }

  map::Node& map_member() { return member_; }

  bool has_left() const { return member_.has_left(); }

  bool is_spawning() const { return open_spawns_ != 0; }

  // Returns true if its actors handle messages.
  bool is_working() const { return has_started_ && !runtime_.is_paused(); }

  // Returns the names of its actors, except those that start or move.
  std::set<std::string> actors() const;

  std::int64_t birthdate() const { return member_.record().birthdate; }

  // Returns the members that gossip reports as present, the oldest first.
  std::vector<MachineId> members() const;
  // Returns true if it counts all of them as working.
  bool sees_all_working();

  void start(TimePoint now) override;
  void packet_received(TimePoint now, MachineId from, std::string_view bytes) override;
  StreamId stream_accepted(TimePoint now, MachineId from, Port port) override;
  void stream_opened(TimePoint now, StreamId stream) override;
  void stream_received(TimePoint now, StreamId stream, std::string_view bytes) override;
  void stream_closed(TimePoint now, StreamId stream, const std::string& why) override;

  std::optional<TimePoint> wakeup() const override { return member_.wakeup(); }

  void advance(TimePoint now) override;
  void run(TimePoint now, const std::function<void()>& task) override;

 private:
  using ReplyCallback = goakt::Callback<goakt::dmap::Reply>;

  struct MapCall {
    TimePoint deadline;
    ReplyCallback done;
  };

  cluster::RegistryOptions registry_options();
  void open_resolver();
  void call_map(std::string request, Duration timeout, ReplyCallback done);

  // After a pause of the process, its timers run before any input.
  void run_timers(TimePoint now);
  // Runs what other threads would.
  void run_posted();
  void continue_start();

  void on_event(const goakt::gossip::MemberEvent& event);
  void on_resolver_state(const cluster::SplitBrainStatus& status);

  // As node::ClusterServices does, through the metadata of gossip.
  void announce_store();

  void start_relocator();
  cluster::ClusterView view();
  std::vector<cluster::NodeAddress> present_nodes() const;

  void log(const std::string& text);

  moves::Workload& workload_;
  const MachineId id_;
  const Options options_;
  MachineClock clock_;
  map::Node member_;
  const std::shared_ptr<names::StoreClient> etcd_;
  cluster::SplitBrainResolver resolver_;
  cluster::MapStore map_;
  cluster::Store& store_;
  moves::Runtime runtime_;
  std::optional<cluster::Relocator> relocator_;
  cluster::RecentStarts recent_starts_;
  const std::shared_ptr<goakt::coro::Strand> spawns_;

  std::map<MachineId, cluster::KnownNode> known_;
  // What each member has announced, and what this one has announced last.
  std::map<MachineId, std::string> stores_;
  std::string announced_store_;
  std::vector<std::function<void()>> posted_;
  std::map<std::uint64_t, MapCall> map_calls_;
  std::uint64_t last_map_call_ = 0;
  std::map<std::string, std::uint64_t> own_counters_;
  int open_spawns_ = 0;
  TimePoint next_tick_{};
  bool has_searched_ = false;
  bool is_starting_ = false;
  bool has_started_ = false;
};

}  // namespace sim::failover
