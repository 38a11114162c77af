#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"

#include <chrono>
#include <string>

namespace goakt::cluster {

// Describes an entry in the cluster's Store that decides which node sends the message for one run
// of a cluster-wide schedule. The node that succeeds in creating the entry sends the message. Each
// run has its own entry, and GoAkt (Go) nodes use the same entries.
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
