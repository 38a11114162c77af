#include "goakt/cluster/members/io/cluster_watch.h"

#include "goakt/actor/ports/remote.h"
#include "goakt/cluster/members/io/member_states.h"
#include "goakt/cluster/members/io/membership.h"

#include <string>
#include <utility>

namespace goakt::cluster {

static_assert(static_cast<MemberState>(NodeState::leaving) == MemberState::leaving);

ClusterWatch::ClusterWatch(const NodeMeta& self, bool is_standalone) {
  const std::string address = self.remoting_address().text();
  const std::string id = is_standalone ? address : self.peers_address();
  state_.self = {id, self.name.empty() ? id : self.name, address, self.roles};
  state_.members = {state_.self};
  if (is_standalone) state_.leader = state_.self;
}

void ClusterWatch::follow(std::shared_ptr<const MemberList> members,
                          std::shared_ptr<const MemberStates> states) {
  MutexLock lock(mutex_);
  members_ = std::move(members);
  states_ = std::move(states);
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
  if (!members_) return;
  ClusterState now{.self = state_.self};
  const auto present = members_->present();
  for (const MemberInfo& info : *present) {
    if (!info.node) continue;
    now.members.push_back({info.id, info.name(), info.node->remoting_address().text(),
                           info.node->roles, static_cast<MemberState>(states_->of(info).state)});
    if (info.self) now.self = now.members.back();
    if (info.leader) now.leader = now.members.back();
  }
  has_changed_ |= now != state_;
  state_ = std::move(now);
}

}  // namespace goakt::cluster
