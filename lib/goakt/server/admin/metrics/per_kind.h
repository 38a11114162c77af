#pragma once

#include "goakt/server/admin/metrics/families.h"

#include <cstdint>
#include <string_view>
#include <vector>

namespace goakt::admin {

// Adds a family that has one sample for each kind.
template <class Metric>
void per_kind(Exposition& out, const std::vector<Metric>& kinds, std::string_view name,
              MetricType type, std::string_view help, std::uint64_t Metric::*member) {
  out.family(name, type, help);
  for (const Metric& kind : kinds)
    out.sample({{"kind", kind.kind}}, static_cast<double>(kind.*member));
}

}  // namespace goakt::admin
