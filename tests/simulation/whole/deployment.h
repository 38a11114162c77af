#pragma once

#include "goakt/testkit/cluster/process.h"
#include "tests/simulation/whole/travellers.h"
#include "tests/simulation/whole/verdict.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <ostream>
#include <set>
#include <string>
#include <vector>

namespace sim::features {

using goakt::Duration;
using goakt::TimePoint;
using goakt::testkit::Machine;
using goakt::testkit::Process;

// A TestCluster that runs the application of tests/whole, as its operator sees it.
class Deployment {
 public:
  // Three at first, and each of two events may add one.
  static constexpr std::size_t kMaxNodes = 5;

  // Prints the events and the logs to `history`, unless that is null.
  Deployment(std::uint64_t seed, std::ostream* history);
  ~Deployment();

  Process& process(Machine node) { return goakt::testkit::ClusterAccess::process(cluster, node); }

  TimePoint now() const { return world.clock().now(); }

  void pass(Duration time) {
    world.run_until([] { return false; }, time);
  }

  // Returns the nodes to which a load balancer would send calls.
  std::vector<Machine> serving();
  // Returns the grain that runs probes on the current process of that node.
  goakt::GrainId prober_of(Machine node);

  // Starts the actors and grains of the application. Returns false if that must be repeated.
  bool start_application();
  // Sets the placement rule and the schedule that whole.proto asks for.
  void set_rules();
  // Returns a critical finding of `goaktctl cluster check`, or an empty text if there is none.
  std::string check();

  const Machine big_node;  // the only one with the role that the placement rule names
  Travellers travellers;
  goakt::TestCluster cluster;
  goakt::testkit::Site& site = goakt::testkit::ClusterAccess::site(cluster);
  goakt::testkit::World& world = site.world;
  Verdict verdict;
  // The nodes that an event has taken out of service for good, whether or not they run.
  std::set<Machine> retired;
  // The node for whose start, stop or command the operator waits.
  std::optional<Machine> operated;

 private:
  std::string check_members(Machine node);

  std::vector<const Process*> probed_;
};

}  // namespace sim::features
