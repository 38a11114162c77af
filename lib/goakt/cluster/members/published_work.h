#pragma once

#include "goakt/base/export.h"
#include "goakt/base/metrics/work_report.h"

// The figures of MemberStatus::work. Pure.

namespace goakt::cluster {

// Returns `published`, unless the node has become saturated or idle, or a figure has changed by
// more than the noise of its measurement. So a node with steady work sends no status. New figures
// are rounded to hundredths.
GOAKT_INTERNAL_API NodeWork work_to_publish(const NodeWork& published, const NodeWork& measured);

}  // namespace goakt::cluster
