#pragma once

#include "goakt/base/async/executor.h"
#include "goakt/base/async/strand.h"
#include "goakt/base/clock.h"
#include "goakt/cluster/placement/choose_node.h"
#include "goakt/cluster/placement/io/placement_dependencies.h"

#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace goakt {
class ActorSystem;
}

namespace goakt::cluster {

class ActorMover;

// Takes whatever needs the database off this node, if it has lost the database and another member
// has not (docs/design/042-failures-of-the-database.md). Durable grains, which include projections,
// are deactivated, and outboxes are moved. Thread-safe.
class Evacuator {
 public:
  // `mover` must exist, and `executor` must run, until close().
  Evacuator(PlacementDependencies cluster, ActorMover& mover, Executor executor);

  ~Evacuator() { close(); }

  // Takes the current view. Call it periodically.
  void observe(const ClusterView& view);

  // Later calls of observe() have no effect.
  void close() { strand_->close(); }

 private:
  void update(const ClusterView& view);

  // Returns the kinds of active durable grains that one of the destinations can run.
  std::vector<std::string> stranded_kinds() const;
  coro::Task<> evacuate_grains();

  std::vector<PlacedActor> stranded_outboxes() const;
  coro::Task<> evacuate_outboxes();
  coro::Task<> move(std::vector<std::string> names, MemberId member);

  const PlacementDependencies cluster_;
  ActorSystem& system_;
  ActorMover& mover_;
  const std::shared_ptr<coro::Strand> strand_;

  // The following belong to the strand. The destinations are the members that have the database, as
  // long as this one lacks it.
  std::vector<Host> destinations_;
  std::optional<TimePoint> stranded_since_;
  bool is_evacuating_grains_ = false;
  bool is_evacuating_outboxes_ = false;
};

}  // namespace goakt::cluster
