#pragma once

#include "goakt/cluster/placement/load_query.h"

#include <vector>

namespace goakt::cluster {

struct MemberInfo;
class MemberList;
class MemberStates;

// Returns the members with valid metadata, the oldest first. Blocks until the gossip thread
// responds. If `states` is null, all members are active.
std::vector<KnownMember> known_members(const MemberList& membership, const MemberStates* states);
// The same for a result of MemberList::members() or present(). Does not block.
std::vector<KnownMember> known_members(const std::vector<MemberInfo>& members,
                                       const MemberStates* states);

// As query_targets(), but blocks.
std::vector<Host> query_targets_blocking(wire::RpcClient& peers, std::vector<KnownMember> members,
                                         Duration timeout);

}  // namespace goakt::cluster
