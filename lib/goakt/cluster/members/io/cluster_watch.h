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

// Provides the cluster's membership to the application. read() supplies the result of
// ActorSystem::cluster_state, and publish() sends changes to the subscribers of kClusterTopic.
//
// Changes are published only periodically, so read() can return a state that is undone before the
// next publication. That publication takes place nevertheless, even if it repeats the previous one.
// A subscriber that also calls read() therefore always ends up with the current state. Thread-safe.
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
