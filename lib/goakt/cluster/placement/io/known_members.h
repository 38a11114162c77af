#pragma once

#include "goakt/cluster/placement/survey.h"

#include <vector>

namespace goakt::cluster {

class MemberList;
class MemberStates;

// Returns the members with valid metadata, the oldest first. Blocks until the gossip thread
// responds. If `states` is null, all members are active.
std::vector<KnownMember> known_members(const MemberList& membership, const MemberStates* states);

// As survey_hosts(), but blocks.
std::vector<Host> await_survey(wire::Caller& peers, std::vector<KnownMember> members,
                               Duration timeout);

}  // namespace goakt::cluster
