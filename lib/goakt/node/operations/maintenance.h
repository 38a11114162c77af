#pragma once

#include "goakt/base/async/strand.h"
#include "goakt/base/export.h"
#include "goakt/cluster/placement/io/placement_service.h"
#include "goakt/cluster/placement/io/shared_rules.h"
#include "goakt/node/operations/drainer.h"
#include "goakt/node/operations/dependencies.h"
#include "goakt/node/operations/rebalancer.h"

#include <memory>

namespace goakt::operations {

// The parts with which operators take a member out of service and decide where actors run. A
// coroutine on the bulk executor keeps the rules current and resumes rebalances. Thread-safe,
// except for shut_down().
class GOAKT_INTERNAL_API Maintenance {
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
  coro::Task<> run();

  const Parts parts_;
  const std::shared_ptr<coro::Strand> strand_;
  Drainer drainer_;
  Rebalancer rebalancer_;
};

}  // namespace goakt::operations
