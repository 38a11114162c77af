#include "goakt/cluster/members/current_view.h"

#include <algorithm>
#include <utility>

namespace goakt::cluster {

CurrentView::CurrentView(Member self) : self_id_(self.id) {
  self.is_self = true;
  members_.push_back(std::move(self));
}

ClusterView CurrentView::get() const {
  MutexLock lock(mutex_);
  if (view_) return *view_;
  std::vector<Member> members = members_;
  for (Member& member : members) {
    const auto reported = statuses_.find(member.id);
    if (reported == statuses_.end() ||
        WallTime(Duration(reported->second.birthdate)) != member.birthdate)
      continue;
    // The address stays that of gossip, which a status cannot change.
    const NodeAddress address = member.address();
    member.status = reported->second;
    member.status.remoting = address;
  }
  return view_.emplace(std::move(members), quorum_, is_settled_, version_);
}

void CurrentView::on_change(std::function<void()> listener) {
  MutexLock lock(mutex_);
  listeners_.push_back(std::move(listener));
}

void CurrentView::publish(std::vector<Member> members, std::size_t quorum, bool is_settled) {
  for (Member& member : members) member.name = name_of(member.id);
  MutexLock lock(mutex_);
  members_ = std::move(members);
  quorum_ = quorum;
  is_settled_ = is_settled;
  invalidate();
}

std::vector<Member> CurrentView::published() const {
  MutexLock lock(mutex_);
  return members_;
}

void CurrentView::notify() const {
  MutexLock lock(mutex_);
  const auto listeners = listeners_;
  lock.unlock();
  for (const auto& listener : listeners) listener();
}

void CurrentView::set_status(MemberStatus status) {
  const MemberId id = status.id;
  MutexLock lock(mutex_);
  statuses_[id] = std::move(status);
  invalidate();
}

void CurrentView::drop_status(const MemberId& id) {
  MutexLock lock(mutex_);
  if (statuses_.erase(id) != 0) invalidate();
}

void CurrentView::invalidate() {
  view_.reset();
  ++version_;
  const auto own = statuses_.find(self_id_);
  may_be_outdated_ =
      own != statuses_.end() && std::ranges::any_of(statuses_, [&](const auto& other) {
        return own->second.is_outdated_by(other.second);
      });
}

}  // namespace goakt::cluster
