#pragma once

#include "goakt/base/async/executor.h"
#include "goakt/base/async/strand.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/cluster/placement/grain_plan.h"
#include "goakt/cluster/placement/io/placement_dependencies.h"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

namespace goakt::cluster {

// Spreads grains without a request of an operator (docs/design/040-spreading-grains.md). When the
// members that can take grains have changed, and have then stayed the same for a while, the
// coordinator spreads the grains of the whole cluster evenly. It does nothing afterwards.
// Thread-safe.
class GOAKT_INTERNAL_API GrainBalancer {
 public:
  struct Options {
    // In grains per second. With 0, grains are not spread.
    std::uint64_t rate = 0;
    // For how long the members must have stayed the same.
    Duration delay{};
  };

  // `executor` must run until close().
  GrainBalancer(PlacementDependencies cluster, Executor executor, Options options);
  ~GrainBalancer();

  // Takes the current view. Call it periodically.
  void observe(ClusterView view);

  // Later calls of observe() have no effect.
  void close() { strand_->close(); }

 private:
  // The id, the birthdate, and whether it lacks its database. The end of an overload is no change,
  // because refilling the member would cause the next one.
  using Participant = std::tuple<MemberId, WallTime, bool>;

  void consider_spreading();
  bool is_operator_at_work() const;
  // Returns true while the members are those for which spread() has begun.
  bool may_continue() const;
  coro::Task<> spread();
  // Returns the number of grains that have moved.
  coro::Task<std::uint64_t> carry_out(const GrainPlan& plan);
  coro::Task<Status> admit_batch() const;

  const PlacementDependencies cluster_;
  const Options options_;
  const std::shared_ptr<coro::Strand> strand_;

  // These belong to the strand.
  ClusterView view_;
  std::vector<Participant> participants_;
  // Set from a change of the participants until spread() begins.
  std::optional<TimePoint> spread_at_;
  bool is_spreading_ = false;
};

}  // namespace goakt::cluster
