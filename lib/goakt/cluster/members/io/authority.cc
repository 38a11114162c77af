#include "goakt/cluster/members/io/authority.h"

#include "goakt/cluster/lease/store_lease.h"

#include <algorithm>
#include <utility>

namespace goakt::cluster {

Authority::Authority(std::shared_ptr<CurrentView> view, std::size_t quorum)
    : view_(std::move(view)), quorum_(quorum) {}

void Authority::observe(std::vector<Member> members, const std::function<void()>& inform) {
  MutexLock lock(mutex_);
  is_observing_ = true;
  lock.unlock();
  inform();
  lock.lock();
  is_observing_ = false;
  judge_and_publish(std::move(members));
}

void Authority::publish() {
  MutexLock lock(mutex_);
  if (!is_observing_) judge_and_publish(view_->published());
}

void Authority::judge_and_publish(std::vector<Member> members) {
  for (Member& member : members) {
    const bool is_present = is_live(member.gossip.liveness) && member.has_metadata();
    member.standing = is_present ? Standing::working : Standing::gone;
    member.is_leader = false;
  }
  const bool is_settled = judge(members);
  // A split has no say, because the map and GoAkt (Go) members must find the same leader.
  const auto leader = std::ranges::find_if(members, [](const Member& member) {
    return member.is_working() || member.standing == Standing::split_off;
  });
  if (leader != members.end()) leader->is_leader = true;
  view_->publish(std::move(members), quorum_, is_settled);
}

std::size_t Authority::tolerated_failures() const {
  const std::size_t size = view_->get().size();
  const auto suffice = [&](std::size_t remaining) {
    return remaining >= quorum_ && can_continue(remaining, size);
  };
  std::size_t failures = 0;
  while (failures + 1 < size && suffice(size - failures - 1)) ++failures;
  return failures;
}

void Authority::start_lease_with(StoreLease& lease, std::function<bool(const Member&)> counts) {
  lease.start([view = view_, counts = std::move(counts)] {
    StoreLease::Sessions sessions;
    const ClusterView now = view->get();
    for (const Member& member : now.members()) {
      if (!member.is_working() || !member.abilities.coordinates || !counts(member)) continue;
      if (member.is_self)
        sessions.has_own = true;
      else
        sessions.others.insert(member.process());
    }
    return sessions;
  });
}

}  // namespace goakt::cluster
