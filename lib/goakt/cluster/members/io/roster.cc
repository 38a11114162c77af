#include "goakt/cluster/members/io/roster.h"

#include "goakt/cluster/go/adapter.h"
#include "goakt/cluster/members/failed_members.h"
#include "goakt/cluster/members/io/member_states.h"

#include <algorithm>
#include <functional>
#include <iterator>
#include <utility>

namespace goakt::cluster {

namespace {

Member failed_member(const FailureRecord& record, const ClusterView& view) {
  Member member = member_of(record.node, WallTime(Duration(record.birthdate)));
  member.standing = Standing::gone;
  member.gossip.liveness = Liveness::failed;
  member.gossip.since = WallTime(Duration(record.since));
  // As in NodeNames, which knows only the members that this process has seen.
  const auto has_its_name = [&](const Member& other) {
    return other.is_present() && other.node.name == record.node.name;
  };
  if (!record.node.name.empty() && std::ranges::none_of(view.members(), has_its_name))
    member.name = record.node.name;
  return member;
}

}  // namespace

Roster::Roster(const CurrentView& view, std::shared_ptr<MemberStates> states,
               remote::Client& client, Clock& clock)
    : view_(view), states_(std::move(states)), client_(client), clock_(clock) {}

std::vector<Member> Roster::members() {
  MutexLock lock(observing_);
  const ClusterView view = view_.get();
  std::vector<Member> members = view.members();
  std::erase_if(members, std::not_fn(&Member::has_metadata));
  std::vector<FailureRecord> failures;
  states_->change_failed([&](FailedMembers& list) {
    list.observe(members, clock_.wall());
    failures = list.failed();
  });
  // The entries take their place, because those are the same on all members.
  std::erase_if(members, std::mem_fn(&Member::has_failed));
  std::ranges::remove_copy_if(view.members(), std::back_inserter(members), &Member::has_metadata);
  for (const FailureRecord& record : failures)
    if (std::ranges::count(members, MemberId(record.node.peers_address()), &Member::id) == 0)
      members.push_back(failed_member(record, view));
  std::ranges::stable_sort(members, {}, &Member::birthdate);
  return members;
}

bool Roster::forget(const MemberId& id) {
  bool is_found = false;
  states_->change_failed([&](FailedMembers& list) { is_found = list.forget(id); });
  states_->announce(client_);
  return is_found;
}

}  // namespace goakt::cluster
