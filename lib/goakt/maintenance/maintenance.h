#pragma once

#include "goakt/base/export.h"
#include "goakt/base/mutex.h"
#include "goakt/cluster/placement/io/placement_service.h"
#include "goakt/cluster/placement/io/shared_rules.h"
#include "goakt/maintenance/drainer.h"
#include "goakt/maintenance/parts.h"
#include "goakt/maintenance/rebalancer.h"

#include <thread>

namespace goakt::maintenance {

// The parts with which operators take a member out of service and decide where actors run. A thread
// of its own keeps states and rules current. Thread-safe, except for shut_down().
class GOAKT_API Maintenance {
 public:
  // Reads the rules and the states of the members.
  explicit Maintenance(Parts parts);
  ~Maintenance();
  Maintenance(const Maintenance&) = delete;
  Maintenance& operator=(const Maintenance&) = delete;

  cluster::PlacementService& placement() { return parts_.placement; }

  cluster::SharedRules& rules() { return parts_.rules; }

  Drainer& drainer() { return drainer_; }

  Rebalancer& rebalancer() { return rebalancer_; }

  // Blocks until the other members know the weight, for a second at most.
  void set_weight(int weight);
  // Drains the node (Drainer::shut_down), and ends all other work. Blocks.
  void shut_down();

 private:
  void run();
  void close();

  const Parts parts_;
  Drainer drainer_;
  Rebalancer rebalancer_;

  Mutex mutex_;
  CondVar closed_;
  bool is_closed_ GOAKT_GUARDED_BY(mutex_) = false;
  std::thread thread_;
};

}  // namespace goakt::maintenance
