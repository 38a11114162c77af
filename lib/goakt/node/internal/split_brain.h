#pragma once

#include "goakt/actor/system.h"
#include "goakt/base/log.h"
#include "goakt/base/mutex.h"
#include "goakt/cluster/members/split_brain_resolver.h"
#include "goakt/config/settings.h"
#include "goakt/node/event_log.h"

#include <cstdint>
#include <functional>
#include <memory>

namespace goakt::node {

// Pauses the actors of a node while there is any reason for it. Thread-safe.
class ActorPause {
 public:
  enum class Reason : std::uint8_t { store = 1, split_brain = 2 };

  explicit ActorPause(ActorSystem& system) : system_(system) {}

  void set(Reason reason, bool applies);
  bool is_paused() const;

 private:
  ActorSystem& system_;
  mutable Mutex mutex_;
  unsigned reasons_ GOAKT_GUARDED_BY(mutex_) = 0;
};

// Reads cluster.split-brain.*.
cluster::SplitBrainOptions split_brain_options(const config::Settings& settings);

// Returns the function that pauses, stops and resumes the actors as the resolver decides, and
// reports it. `system` and `events` must exist until the resolver has been left.
std::function<void(const cluster::SplitBrainStatus&)> obey_resolver(
    ActorSystem& system, std::shared_ptr<ActorPause> pause, EventLog& events, Logger log);

}  // namespace goakt::node
