#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"

#include <chrono>
#include <string>

namespace goakt::cluster {

// The entry in the store that elects the sender of one run of a schedule: the node that creates the
// entry sends the message. Each run has its own entry. GoAkt's nodes use the same entries.
struct GOAKT_INTERNAL_API RunClaim {
  // `due`: the time of the run. `interval`: until the next one.
  RunClaim(const std::string& reference, std::chrono::sys_seconds due, Duration interval);

  // Returns true if another node may have sent the message so long ago that its entry has expired.
  bool is_too_late(WallTime now) const { return now - time > ttl; }

  std::string schedule;
  std::chrono::sys_seconds time;
  std::string key;
  Duration ttl;
};

}  // namespace goakt::cluster
