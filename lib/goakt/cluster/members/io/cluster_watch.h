#pragma once

#include "goakt/actor/event_stream.h"
#include "goakt/base/mutex.h"
#include "goakt/cluster/members/cluster_view.h"

#include <cstdint>
#include <memory>

namespace goakt {
class ActorSystem;
}

namespace goakt::cluster {

class CurrentView;

// Provides the cluster's membership to the application: it backs ActorSystem::cluster_state and the
// state changes that are published on kClusterTopic.
//
// If read() has returned a state that differs from the last published one, another publication is
// guaranteed to follow. A subscriber that also calls read() therefore always ends up with the
// current state, even if a change was undone between two publications. Thread-safe.
class ClusterWatch {
 public:
  // Until follow(), the state is that of this view.
  explicit ClusterWatch(const ClusterView& first);

  // With a null pointer, the state remains as it was last read.
  void follow(std::shared_ptr<const CurrentView> view);
  ClusterState read();
  // Sends the state to the subscribers on this node if it has changed. Call it periodically, on one
  // thread, which keeps the messages in order.
  void publish(ActorSystem& system);

 private:
  void update() GOAKT_REQUIRES(mutex_);

  Mutex mutex_;
  std::shared_ptr<const CurrentView> view_ GOAKT_GUARDED_BY(mutex_);
  std::uint64_t version_ GOAKT_GUARDED_BY(mutex_) = 0;  // of the view that `state_` shows
  ClusterState state_ GOAKT_GUARDED_BY(mutex_);
  bool has_changed_ GOAKT_GUARDED_BY(mutex_) = false;
};

}  // namespace goakt::cluster
