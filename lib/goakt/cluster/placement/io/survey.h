#pragma once

#include "goakt/base/clock.h"
#include "goakt/cluster/placement/host.h"

#include <vector>

namespace goakt::remoting {
class Client;
}

namespace goakt::cluster {

class MemberStates;
struct MemberInfo;

// Asks the active members that use the store of this node for their kinds and loads, and returns
// those that respond, in the order of `members`. Blocks for `timeout` at most.
std::vector<Host> survey_hosts(const std::vector<MemberInfo>& members, const MemberStates& states,
                               remoting::Client& client, Duration timeout);

}  // namespace goakt::cluster
