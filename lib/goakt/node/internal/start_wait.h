#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/log.h"
#include "goakt/base/result.h"
#include "goakt/cluster/timing.h"
#include "goakt/node/cluster_services.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <string>

namespace goakt::node {

// A wait that has begun at `begun` ends at most a tenth later than it could.
inline void sleep_between_polls(Clock& clock, TimePoint begun) {
  clock.sleep_for(std::clamp<Duration>((clock.now() - begun) / 10, std::chrono::milliseconds(1),
                                       std::chrono::milliseconds(100)));
}

// Runs a step of a node's start: calls `check` until it returns true or fails, and reports `reason`
// meanwhile.
[[nodiscard]] inline Status await_at_start(
    Clock& clock, const Logger& log, const KeepWaiting& keep_waiting, const std::string& what,
    const std::function<Result<bool>(std::string& reason)>& check) {
  const TimePoint begun = clock.now();
  unsigned report = 1;
  TimePoint report_at = begun + cluster::kSlowStartReports.after(report);
  for (;; sleep_between_polls(clock, begun)) {
    std::string reason;
    GOAKT_TRY(const bool has_ended, check(reason));
    if (has_ended) return {};
    if (!keep_waiting(what + ": " + reason)) return fail(ErrorCode::system_shutting_down);
    if (clock.now() < report_at) continue;
    log.warn("waiting for " + what, {{"reason", reason}});
    report_at = clock.now() + cluster::kSlowStartReports.after(++report);
  }
}

}  // namespace goakt::node
