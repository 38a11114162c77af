#pragma once

#include "goakt/base/export.h"
#include "goakt/base/metrics/work_report.h"

// The figures of MemberStatus::work. Pure.

namespace goakt::cluster {

// A higher load is published, and read, as this one.
inline constexpr double kMaxPublishedLoad = 1'000;

// Rounds both figures to hundredths, within their ranges. One that is not a number becomes 0.
GOAKT_INTERNAL_API NodeWork coarse_work(const NodeWork& work);

// Returns `published`, unless the node has become saturated or idle, or a figure has changed by
// more than the noise of its measurement. So a node with steady work sends no status.
GOAKT_INTERNAL_API NodeWork work_to_publish(const NodeWork& published, const NodeWork& measured);

}  // namespace goakt::cluster
