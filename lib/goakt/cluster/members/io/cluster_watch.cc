#include "goakt/cluster/members/io/cluster_watch.h"

#include "goakt/actor/ports/remote.h"
#include "goakt/cluster/members/current_view.h"

#include <utility>

namespace goakt::cluster {

namespace {

static_assert(static_cast<MemberState>(NodeState::leaving) == MemberState::leaving);

ClusterState state_for_actors(const ClusterView& view) {
  const auto describe = [](const Member& member) {
    return ClusterMember{member.id.text(), member.name, member.address().text(), member.node.roles,
                         static_cast<MemberState>(member.status.state)};
  };
  ClusterState state{.self = describe(view.self())};
  for (const Member& member : view.present()) state.members.push_back(describe(member));
  if (const Member* const leader = view.leader()) state.leader = describe(*leader);
  return state;
}

}  // namespace

ClusterWatch::ClusterWatch(const ClusterView& first) : state_(state_for_actors(first)) {}

void ClusterWatch::follow(std::shared_ptr<const CurrentView> view) {
  MutexLock lock(mutex_);
  view_ = std::move(view);
}

ClusterState ClusterWatch::read() {
  MutexLock lock(mutex_);
  update();
  return state_;
}

void ClusterWatch::publish(ActorSystem& system) {
  MutexLock lock(mutex_);
  update();
  if (!std::exchange(has_changed_, false)) return;
  Message message = Message::of(ClusterState(state_));
  lock.unlock();
  static_cast<void>(RemoteAccess(system).deliver_published(kClusterTopic, std::move(message)));
}

void ClusterWatch::update() {
  if (!view_) return;
  const ClusterView view = view_->get();
  if (std::exchange(version_, view.version()) == view.version()) return;
  ClusterState now = state_for_actors(view);
  has_changed_ |= now != state_;
  state_ = std::move(now);
}

}  // namespace goakt::cluster
