#include "goakt/cluster/members/published_work.h"

#include "goakt/base/metrics/plausible_work.h"

#include <algorithm>
#include <cmath>

namespace goakt::cluster {

namespace {

constexpr double kUtilizationStep = 0.15;
// A fraction of the published load, or of 1 if that is lower.
constexpr double kLoadStep = 0.25;
// Below this utilization, the end of a saturation is published, however small the change.
constexpr double kEndOfSaturation = 0.7;
// Smoothed figures only approach 0.
constexpr double kIdleWork = 0.02;

NodeWork in_hundredths(const NodeWork& work) {
  return {std::round(work.load * 100) / 100, std::round(work.utilization * 100) / 100};
}

}  // namespace

NodeWork work_to_publish(const NodeWork& published, const NodeWork& measured) {
  const NodeWork now = in_hundredths(plausible_work(measured));
  if (std::max(now.load, now.utilization) <= kIdleWork) return {};
  const bool crosses_saturation =
      published.is_saturated() ? now.utilization < kEndOfSaturation : now.is_saturated();
  const bool has_changed =
      std::abs(now.utilization - published.utilization) >= kUtilizationStep ||
      std::abs(now.load - published.load) >= kLoadStep * std::max(published.load, 1.0);
  return crosses_saturation || has_changed ? now : published;
}

}  // namespace goakt::cluster
