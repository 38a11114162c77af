#pragma once

#include "goakt/cluster/datacenter/core/controller.h"
#include "tests/simulation/datacenters/memory_control_plane.h"
#include "tests/simulation/world.h"

#include <chrono>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace sim::datacenters {

inline constexpr Duration kTtl = std::chrono::seconds(30);

// The nodes of one cluster, or of one side of its partition, the oldest first.
struct Site {
  goakt::controlplane::Datacenter datacenter;
  std::vector<MachineId> nodes = {};
  bool is_drained = false;
};

// Nodes with real controllers, a control plane that behaves like etcd or like NATS, and the network
// between them. The clocks of the nodes may be minutes apart. Gossip is replaced by announce().
//
// Invariants that are checked at every step:
//   one-writer       Only a node that considers itself the leader writes.
//   drain-kept       No controller activates a record that an operator has drained.
//   monotonic-view   A node never returns to an earlier version of a record.
//   no-flapping      All nodes route to the datacenters in `steady`.
//   bounded-load     Controllers do not send requests in a loop.
class Deployment {
 public:
  explicit Deployment(std::uint64_t seed);

  World world;
  Server server;
  // The control plane responds to nobody.
  bool is_down = false;
  // The probability that a request, a response or an event is lost, and their maximum delay.
  double loss = 0;
  Duration max_delay = std::chrono::milliseconds(50);
  std::set<std::string> steady;
  // How often the record of each id has got another writer.
  std::map<std::string, int> takeovers;

  // Starts a node at a new address. It has no members until announce().
  MachineId start_node(const goakt::controlplane::Datacenter& datacenter);
  // Stops a node as on SIGTERM, and runs the world until then.
  void stop_node(MachineId id);
  // Each node learns within `delay` that these are the members.
  void announce(const Site& site, Duration delay);
  // What an operator does.
  void set_drained(const std::string& id, bool is_drained);
  void lose_data();

  goakt::datacenter::Snapshot snapshot(MachineId id);
  static std::string endpoint_of(MachineId id);

 private:
  class Node;

  Node& node(MachineId id);
  void send(MachineId from, const goakt::datacenter::Request& request);
  void on_change(const Event& event, bool renews_lease);
  void check(MachineId id);

  const bool is_nats_;
  const bool has_skew_;
  // A bucket of NATS may have been created with another maximum age.
  const Duration max_age_;
  std::map<std::string, TimePoint> expiries_;
  bool is_operator_ = false;
  bool has_lost_data_ = false;
};

// Throws a Violation unless `holds`.
void require(bool holds, const char* invariant, const std::string& what);

}  // namespace sim::datacenters
