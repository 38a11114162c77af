#pragma once

#include <string_view>

namespace goakt {

// Members of the admin API's documents that change all the time, as dotted paths. Who watches an
// object, the node or a client, does not report it as changed because of them.
inline constexpr std::string_view kVolatileMembers[] = {
    "uptimeSeconds",
    "load",
    "work",
    "mailbox",
    "sinceLastMessageSeconds",
    "dueInMs",
    "metrics.uptimeSeconds",
    "metrics.sinceLastMessageSeconds",
    "metrics.ratePerSecond",
    "metrics.rateSeconds",
};

}  // namespace goakt
