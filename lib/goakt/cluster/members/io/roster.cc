#include "goakt/cluster/members/io/roster.h"

#include "goakt/cluster/members/failed_members.h"
#include "goakt/cluster/members/io/member_states.h"
#include "goakt/cluster/members/split_brain_resolver.h"

#include <algorithm>
#include <utility>

namespace goakt::cluster {

namespace {

Observation::State sighted_state(gossip::State state) {
  if (state == gossip::State::alive) return Observation::State::alive;
  if (state == gossip::State::suspect) return Observation::State::suspect;
  return state == gossip::State::dead ? Observation::State::failed : Observation::State::left;
}

std::vector<Observation> observations_of(const std::vector<MemberInfo>& members) {
  std::vector<Observation> observations;
  for (const MemberInfo& member : members)
    if (member.node)
      observations.push_back({*member.node, member.birthdate.time_since_epoch().count(),
                              sighted_state(member.state), member.since, member.self});
  return observations;
}

MemberInfo failed_member(const FailureRecord& record, const std::vector<MemberInfo>& others) {
  MemberInfo member;
  member.id = record.node.peers_address();
  member.gossip =
      net::Endpoint::parse(record.node.host, record.node.discovery_port).value_or(member.gossip);
  member.state = gossip::State::dead;
  member.since = WallTime(Duration(record.since));
  member.node = record.node;
  member.birthdate = WallTime(Duration(record.birthdate));
  member.health = MemberHealth::gone;
  // As in NodeNames, which knows only the members that this process has seen.
  const auto has_its_name = [&](const MemberInfo& other) {
    return other.is_present() && other.node && other.node->name == record.node.name;
  };
  if (std::ranges::none_of(others, has_its_name)) member.known_name = record.node.name;
  return member;
}

}  // namespace

Roster::Roster(const Membership& membership, std::shared_ptr<MemberStates> states,
               remote::Client& client)
    : membership_(membership), states_(std::move(states)), client_(client) {}

std::vector<MemberInfo> Roster::members() {
  MutexLock lock(observing_);
  std::vector<MemberInfo> members = membership_.members();
  std::vector<FailureRecord> failures;
  states_->change_failed([&](FailedMembers& list) {
    list.observe(observations_of(members), SystemClock::instance().wall());
    failures = list.failed();
  });
  // The entries take their place, because those are the same on all members.
  std::erase_if(members,
                [](const MemberInfo& member) { return member.has_failed() && member.node; });
  for (const FailureRecord& record : failures)
    if (std::ranges::count(members, record.node.peers_address(), &MemberInfo::id) == 0)
      members.push_back(failed_member(record, members));
  std::ranges::stable_sort(members, {}, &MemberInfo::birthdate);
  return members;
}

bool Roster::forget(std::string_view id) {
  bool is_found = false;
  states_->change_failed([&](FailedMembers& list) { is_found = list.forget(id); });
  states_->announce(*membership_.present(), client_);
  return is_found;
}

std::size_t Roster::tolerated_failures() const {
  const std::size_t size = membership_.size();
  const SplitBrainResolver* const resolver = membership_.resolver();
  const auto suffice = [&](std::size_t remaining) {
    const Side side{.members = remaining, .total = size, .has_lease = true};
    return remaining >= membership_.quorum() &&
           (resolver == nullptr || resolver->options().strategy.wins(side));
  };
  std::size_t failures = 0;
  while (failures + 1 < size && suffice(size - failures - 1)) ++failures;
  return failures;
}

}  // namespace goakt::cluster
