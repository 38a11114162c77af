#include "goakt/cluster/members/member_health.h"

#include <string_view>

namespace goakt::cluster {

namespace {

// Returns the store of this node or, while that has no session, of the oldest member that has one.
std::string_view common_store(const std::vector<MemberEvidence>& members) {
  std::string_view store;
  for (const MemberEvidence& member : members)
    if (member.is_present && member.store && !member.store->empty() &&
        (member.is_self || store.empty()))
      store = *member.store;
  return store;
}

MemberHealth assess_member(const MemberEvidence& member, std::string_view store) {
  if (!member.is_present) return MemberHealth::gone;
  if (member.is_split_off) return MemberHealth::split_off;
  if (!member.store || *member.store == store) return MemberHealth::working;
  return member.store->empty() ? MemberHealth::no_session : MemberHealth::other_store;
}

}  // namespace

std::vector<MemberHealth> assess_members(const std::vector<MemberEvidence>& members) {
  const std::string_view store = common_store(members);
  std::vector<MemberHealth> health;
  health.reserve(members.size());
  for (const MemberEvidence& member : members) health.push_back(assess_member(member, store));
  return health;
}

}  // namespace goakt::cluster
