#pragma once

#include "goakt/base/async/executor.h"
#include "goakt/base/async/strand.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/cluster/placement/grain_plan.h"
#include "goakt/cluster/placement/io/placement_dependencies.h"
#include "goakt/cluster/placement/load_query.h"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

namespace goakt::cluster {

// Decides when grains change their member without a request of an operator
// (docs/design/040-spreading-grains.md). There are two occasions:
//
// - The members that can take grains have changed, and have then stayed the same for a while. The
//   coordinator spreads the grains of the whole cluster evenly, and does nothing afterwards.
// - This node has lost its database, and another member has not. It evacuates its durable grains.
//
// Thread-safe.
class GOAKT_INTERNAL_API GrainBalancer {
 public:
  struct Options {
    // In grains per second. With 0, grains are not spread.
    std::uint64_t rate = 0;
    // For how long the members must have stayed the same.
    Duration delay{};
    // For how long only this node must have lacked its database. Members notice an outage of the
    // database itself at different times.
    Duration database_grace{};
  };

  // `executor` must run until close().
  GrainBalancer(PlacementDependencies cluster, Executor executor, Options options);
  ~GrainBalancer();

  // Takes the current members. Call it periodically.
  void observe(std::vector<KnownMember> members);

  // Later calls of observe() have no effect.
  void close() { strand_->close(); }

 private:
  // The id, the birthdate, and whether it lacks its database. The end of an overload is no change,
  // because refilling the member would cause the next one.
  using Participant = std::tuple<std::string, WallTime, bool>;

  void consider_spreading();
  bool is_operator_at_work() const;
  // Returns true while the members are those for which spread() has begun.
  bool may_continue() const;
  coro::Task<> spread();
  // Returns the number of grains that have moved.
  coro::Task<std::uint64_t> carry_out(const GrainPlan& plan);
  coro::Task<Status> admit_batch() const;

  void consider_evacuating();
  // Returns the kinds of active grains that would have a database on another member only.
  std::vector<std::string> stranded_kinds() const;
  coro::Task<> evacuate();

  const PlacementDependencies cluster_;
  const Options options_;
  const std::shared_ptr<coro::Strand> strand_;

  // These belong to the strand.
  std::vector<KnownMember> members_;
  std::vector<Participant> participants_;
  // Set from a change of the participants until spread() begins.
  std::optional<TimePoint> spread_at_;
  bool is_spreading_ = false;
  std::optional<TimePoint> stranded_since_;
  bool is_evacuating_ = false;
};

}  // namespace goakt::cluster
