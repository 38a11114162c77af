#include "goakt/cluster/placement/io/known_members.h"

#include "goakt/base/async/block_on.h"
#include "goakt/cluster/members/io/member_states.h"
#include "goakt/cluster/members/io/membership.h"

#include <utility>

namespace goakt::cluster {

std::vector<KnownMember> known_members(const MemberList& membership, const MemberStates* states) {
  return known_members(membership.members(), states);
}

std::vector<KnownMember> known_members(const std::vector<MemberInfo>& members,
                                       const MemberStates* states) {
  std::vector<KnownMember> known;
  known.reserve(members.size());
  for (const MemberInfo& member : members) {
    if (!member.node) continue;
    const MemberStatus unreported{.id = member.id, .remoting = member.node->remoting_address()};
    known.push_back({.host = {.status = states != nullptr ? states->of(member) : unreported,
                              .roles = member.node->roles,
                              .is_goaktd = member.node->goaktd.has_value(),
                              .known_name = member.name(),
                              .configured_name = member.node->name},
                     .birthdate = member.birthdate,
                     .health = member.health,
                     .is_self = member.self});
  }
  return known;
}

std::vector<Host> query_targets_blocking(wire::RpcClient& peers, std::vector<KnownMember> members,
                                         Duration timeout) {
  return *coro::block_on([&] { return query_targets(peers, std::move(members), timeout); });
}

}  // namespace goakt::cluster
