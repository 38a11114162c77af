#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/cluster/members/member.h"

#include <string_view>

// Tells GoAkt (Go) from goaktd. All other code asks for the Abilities of a member.

namespace goakt::cluster {

GOAKT_INTERNAL_API Abilities abilities_of(const NodeMeta& node);

// Returns the member that has this metadata, as it is before it has reported a status.
GOAKT_INTERNAL_API Member member_of(const NodeMeta& node, WallTime birthdate);

// Returns "cpp", "go" or "unknown", for operators.
GOAKT_INTERNAL_API std::string_view implementation_of(const Member& member);

}  // namespace goakt::cluster
