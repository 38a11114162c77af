#include "goakt/cluster/members/io/roster.h"

#include "goakt/cluster/members/failed_members.h"
#include "goakt/cluster/members/io/member_states.h"
#include "goakt/cluster/members/split_brain_resolver.h"

#include <algorithm>
#include <utility>

namespace goakt::cluster {

namespace {

Sighting::State sighted_state(gossip::State state) {
  if (state == gossip::State::alive) return Sighting::State::alive;
  if (state == gossip::State::suspect) return Sighting::State::suspect;
  return state == gossip::State::dead ? Sighting::State::failed : Sighting::State::left;
}

std::vector<Sighting> sightings_of(const std::vector<MemberInfo>& members) {
  std::vector<Sighting> sightings;
  for (const MemberInfo& member : members)
    if (member.node)
      sightings.push_back({*member.node, member.birthdate.time_since_epoch().count(),
                           sighted_state(member.state), member.since, member.self});
  return sightings;
}

MemberInfo failed_member(const Absence& absence, const std::vector<MemberInfo>& others) {
  MemberInfo member;
  member.id = absence.node.peers_address();
  member.gossip =
      net::Endpoint::parse(absence.node.host, absence.node.discovery_port).value_or(member.gossip);
  member.state = gossip::State::dead;
  member.since = WallTime(Duration(absence.since));
  member.node = absence.node;
  member.birthdate = WallTime(Duration(absence.birthdate));
  member.health = MemberHealth::gone;
  // As in NodeNames, which knows only the members that this process has seen.
  const auto has_its_name = [&](const MemberInfo& other) {
    return other.is_present() && other.node && other.node->name == absence.node.name;
  };
  if (std::ranges::none_of(others, has_its_name)) member.known_name = absence.node.name;
  return member;
}

}  // namespace

Roster::Roster(const Membership& membership, std::shared_ptr<MemberStates> states,
               remote::Client& client)
    : membership_(membership), states_(std::move(states)), client_(client) {}

std::vector<MemberInfo> Roster::members() {
  MutexLock lock(observing_);
  std::vector<MemberInfo> members = membership_.members();
  std::vector<Absence> failures;
  states_->change_failed([&](FailedMembers& list) {
    list.observe(sightings_of(members), SystemClock::instance().wall());
    failures = list.failed();
  });
  // The entries take their place, because those are the same on all members.
  std::erase_if(members,
                [](const MemberInfo& member) { return member.has_failed() && member.node; });
  for (const Absence& absence : failures)
    if (std::ranges::count(members, absence.node.peers_address(), &MemberInfo::id) == 0)
      members.push_back(failed_member(absence, members));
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
