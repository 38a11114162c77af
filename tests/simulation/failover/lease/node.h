#pragma once

#include "goakt/cluster/lease/store_lease.h"
#include "goakt/cluster/members/first_search.h"
#include "goakt/cluster/members/split_brain_resolver.h"
#include "tests/simulation/failover/lease/database.h"
#include "tests/simulation/machine_clock.h"
#include "tests/simulation/membership/member_machine.h"
#include "tests/simulation/pause.h"

#include <bitset>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace sim::lease {

namespace cluster = goakt::cluster;

using Ids = std::vector<MachineId>;
// A subset of the actors that each cluster tries to run.
using Actors = std::bitset<5>;

// How the nodes find each other and decide a partition.
enum class Setup : std::uint8_t {
  // Both through the database.
  anchored,
  // Through seeds, and by keep-majority.
  majority,
  // Through seeds, and by their sessions in etcd. These nodes have no actors here.
  etcd
};

// A node with the real cores of gossip, the first search, the split-brain resolver and the store
// lease. It has no map and no registry, which makes a run cheap: it starts each actor that no
// present member has, as soon as the resolver admits that name as a singleton's.
class Node final : public Machine {
 public:
  struct Options {
    Setup setup = Setup::anchored;
    cluster::SplitBrainOptions split_brain = {};
    // Unless it is anchored, a node with seeds waits for one of them.
    Ids seeds = {};
    // Nodes that are not anchored are configured as one cluster if this is equal.
    int group = 0;
    std::string datacenter = "fra";
    cluster::ProcessKey predecessor = 0;
  };

  Node(World& world, MachineId id, Database& database, Log log, Options options);
  ~Node() override;

  void leave();
  void connection_lost(MachineId other);

  // Ends or begins its session in etcd.
  void set_session(bool has_session) { has_session_ = has_session; }

  const Options& options() const { return options_; }

  cluster::ProcessKey key() const { return key_; }

  storage::LeasePass pass() const { return pass_; }

  Actors actors() const { return actors_; }

  // Returns true if its actors handle messages, or would do so if the process were not frozen.
  bool is_working() const;
  // Returns true if it counts exactly these nodes as members.
  bool is_settled_with(const Ids& ids) const;
  // Returns true if the current server has been responding to it for that long.
  bool has_reached_database_for(Duration time) const;

  bool has_left() const { return has_left_; }

  // How often it has stopped its actors.
  int downs() const { return downs_; }

  // The number of its requests to the database.
  int requests() const { return requests_; }

  void start(TimePoint now) override;
  void packet_received(TimePoint now, MachineId from, std::string_view bytes) override;
  StreamId stream_accepted(TimePoint now, MachineId from, Port port) override;
  void stream_opened(TimePoint now, StreamId stream) override;
  void stream_received(TimePoint now, StreamId stream, std::string_view bytes) override;
  void stream_closed(TimePoint now, StreamId stream, const std::string& why) override;

  std::optional<TimePoint> wakeup() const override { return gossip_.wakeup(); }

  void advance(TimePoint now) override;
  void run(TimePoint now, const std::function<void()>& task) override;

 private:
  // A series of responses from one server without an error.
  struct Contact {
    std::uint64_t server = 0;
    TimePoint first{};
    TimePoint last{};
  };

  void open_resolver();
  void on_resolver_state(const cluster::SplitBrainStatus& status);
  cluster::StoreLease::Sessions sessions() const;
  void exchange(storage::LeaseRequest request, Database::Done done);
  void end_exchange(int request, goakt::Result<storage::LeaseView> view);
  void on_lease_status(const cluster::LeaseStatus& status);

  // Ends each input.
  void follow_gossip();
  void on_event(const goakt::gossip::MemberEvent& event);
  // Returns the other members that gossip reports as present and whose processes exist.
  std::vector<const Node*> peers() const;
  void continue_search();
  void start_missing_actors();

  void log(const std::string& text) const { log_(std::to_string(id_) + " " + text); }

  World& world_;
  const MachineId id_;
  Database& database_;
  const Log log_;
  const Options options_;
  MachineClock clock_;
  const goakt::Executor executor_;
  const cluster::MemberProcess self_;
  const cluster::ProcessKey key_ = self_.key();
  membership::MemberMachine gossip_;
  cluster::FirstSearch search_;
  cluster::SplitBrainResolver resolver_;
  cluster::StoreLease lease_;

  std::map<MachineId, cluster::ProcessKey> present_;
  Ids seeds_;
  Pause pause_{.clock = clock_};
  Actors actors_;
  Actors claims_;
  storage::LeasePass pass_;
  storage::LeaseRecord record_;
  Database::Done open_exchange_;
  Contact contact_;
  int requests_ = 0;
  int downs_ = 0;
  bool is_active_ = false;
  bool has_session_ = true;
  bool has_left_ = false;
};

inline Node& node_at(World& world, MachineId id) {
  return static_cast<Node&>(world.machine(id));
}

}  // namespace sim::lease
