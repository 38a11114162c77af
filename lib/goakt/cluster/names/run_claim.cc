#include "goakt/cluster/names/run_claim.h"

#include <algorithm>

namespace goakt::cluster {

RunClaim::RunClaim(const std::string& reference, std::chrono::sys_seconds due, Duration interval)
    : schedule(reference),
      time(due),
      key("schedule-fire::" + reference + "@" +
          std::to_string(Duration(due.time_since_epoch()).count())),
      ttl(std::clamp<Duration>(interval, std::chrono::minutes(1), std::chrono::hours(24))) {}

}  // namespace goakt::cluster
