#pragma once

#include "goakt/actor/system.h"
#include "goakt/base/clock.h"
#include "goakt/base/log.h"
#include "goakt/base/mutex.h"
#include "goakt/cluster/members/current_view.h"
#include "goakt/cluster/members/split_brain/split_brain_status.h"
#include "goakt/node/telemetry/event_log.h"

#include <array>
#include <cstdint>
#include <functional>
#include <memory>

namespace goakt::node {

// Pauses all actors of this node when a deadline passes. This ensures that they no longer run here
// when other nodes take them over, for example after a network partition.
//
// There is one deadline for each Reason, and the earliest applies. The `store` deadline advances
// whenever the node renews its lease in the actor registry, and the `split_brain` deadline advances
// while enough other members respond. The `halted` deadline pauses the node for good. Thread-safe.
class ActorPause {
 public:
  enum class Reason : std::uint8_t { store, split_brain, halted };

  explicit ActorPause(ActorSystem& system) : system_(system) {}

  void set_deadline(Reason reason, TimePoint deadline);

 private:
  ActorSystem& system_;
  Mutex mutex_;
  std::array<TimePoint, 3> deadlines_ GOAKT_GUARDED_BY(mutex_) = {
      TimePoint::max(), TimePoint::max(), TimePoint::max()};
};

// Returns the function that reports the verdicts of the authority, and stops the actors of a side
// that has lost. `system` must exist until the node has left its cluster.
std::function<void(const cluster::SplitBrainStatus&)> obey_verdicts(
    ActorSystem& system, telemetry::AddEvent add_event, Logger log,
    std::shared_ptr<const cluster::CurrentView> view);

}  // namespace goakt::node
