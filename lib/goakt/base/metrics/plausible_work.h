#pragma once

#include "goakt/base/metrics/work_report.h"

#include <algorithm>
#include <cmath>

// Bounds for the figures of work that another node reports.

namespace goakt {

// A higher load counts as this one.
inline constexpr double kMaxPlausibleLoad = 1'000;

// A figure that is not a number becomes `highest`, so that its node does not seem to be idle.
inline double plausible_figure(double figure, double highest) {
  return std::isnan(figure) ? highest : std::clamp(figure, 0.0, highest);
}

inline NodeWork plausible_work(const NodeWork& work) {
  return {plausible_figure(work.load, kMaxPlausibleLoad), plausible_figure(work.utilization, 1)};
}

}  // namespace goakt
