#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/cluster/placement/io/placement_dependencies.h"
#include "goakt/cluster/placement/io/relocator.h"
#include "goakt/cluster/placement/io/waiting_actors.h"

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>

namespace goakt {
class ActorSystem;
class Pid;
}  // namespace goakt

namespace goakt::cluster {

class Relocator;
struct RelocatorOptions;

// Runs this node's Relocator, which restarts the actors of lost nodes, and publishes its progress.
// Thread-safe.
class GOAKT_INTERNAL_API RelocationService {
 public:
  // `system` must outlive it.
  RelocationService(ActorSystem& system, std::shared_ptr<ReconcileLoop> loop,
                    PlacementDependencies cluster, PlacementService& placement);
  ~RelocationService();

  // Looks for missing actors at once, because the members have changed.
  void wake();
  // Ends the relocation, which the next member continues.
  void stop();
  // Moves the singletons of this node to other members, because it is about to stop. Those that no
  // other member can run stay. Blocks.
  void hand_over_singletons();
  // Stops a local actor, and lets the target, which may be this node, start it as after a failover.
  // Blocks.
  static void hand_over(const PlacementDependencies& cluster, const Pid& actor,
                        const Member& target);

  WaitingActors waiting_actors() const { return WaitingActors(cluster_.store); }

  // See Relocator::status.
  RelocatorStatus status(std::size_t examples) const;

  // The numbers of actors since the start of this node.
  std::uint64_t relocated() const { return relocated_; }

  std::uint64_t failed() const { return failed_; }

  // The number of partitions of the map that have lost all copies while this node was the
  // coordinator, and when it has found the last of them; the epoch if there is none.
  std::uint64_t lost_partitions() const { return lost_partitions_; }

  WallTime last_loss() const { return last_loss_; }

 private:
  RelocatorOptions relocator_options();

  ActorSystem& system_;
  Clock& clock_;
  const PlacementDependencies cluster_;
  std::atomic<std::uint64_t> relocated_{0};
  std::atomic<std::uint64_t> failed_{0};
  std::atomic<std::uint64_t> lost_partitions_{0};
  std::atomic<WallTime> last_loss_{WallTime()};
  const std::unique_ptr<Relocator> relocator_;  // last: uses everything above
};

}  // namespace goakt::cluster
