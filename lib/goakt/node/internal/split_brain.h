#pragma once

#include "goakt/actor/system.h"
#include "goakt/base/clock.h"
#include "goakt/base/log.h"
#include "goakt/base/mutex.h"
#include "goakt/cluster/members/split_brain_resolver.h"
#include "goakt/config/settings.h"
#include "goakt/node/telemetry/event_log.h"

#include <array>
#include <cstdint>
#include <functional>

namespace goakt::node {

// Pauses the actors of a node at the earliest of several deadlines. Thread-safe.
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

// Reads cluster.split-brain.*.
cluster::SplitBrainOptions split_brain_options(const config::Settings& settings,
                                               cluster::NameOf name_of);

// Returns the function that reports the decisions of the resolver, and stops the actors of a side
// that has lost. `system` must exist until the resolver has been left.
std::function<void(const cluster::SplitBrainStatus&)> obey_resolver(ActorSystem& system,
                                                                    telemetry::AddEvent add_event,
                                                                    Logger log,
                                                                    cluster::NameOf name_of);

}  // namespace goakt::node
