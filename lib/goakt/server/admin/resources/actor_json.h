#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/formats/json.h"
#include "goakt/server/common/auth/role.h"

#include <string>
#include <string_view>

namespace goakt {
class Passivation;
class Pid;
}  // namespace goakt

namespace goakt::operations {
class LocalNode;
}

namespace goakt::admin {

class Rates;

// The state as the API writes it: "running", "suspended", "stopping", "stopped", or "paused" for
// actors that would run if their node were not paused (LocalNode::is_paused).
std::string_view state_of(const Pid& pid, bool is_node_paused);
// The name of the parent; empty if the parent is a system actor.
std::string parent_name(const Pid& pid);
// The names from the top-level actor down to this one, as in "shop/orders/payment". It identifies
// an actor in the whole cluster.
std::string full_path(const Pid& pid);

// The document ActorSummary, for lists: data that is cheap to read.
Json actor_summary(const Pid& pid, const operations::LocalNode& node);
// The document Actor with all details that the role may see. It has message rates if `rates` is not
// null.
Json actor_document(const Pid& pid, const operations::LocalNode& node, server::Role role,
                    Rates* rates = nullptr);

// For example {"type": "time-based", "timeoutMs": 120000}.
Json passivation_json(const Passivation& passivation);

// The time in the form of RFC 3339, in UTC with milliseconds.
std::string time_text(WallTime time);

}  // namespace goakt::admin
