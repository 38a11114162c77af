#pragma once

#include "goakt/base/export.h"
#include "goakt/cluster/dmap/member.h"
#include "goakt/cluster/placement/host.h"
#include "goakt/cluster/placement/placement_rules.h"
#include "goakt/server/admin/findings/finding.h"

#include <cstddef>
#include <vector>

namespace goakt::admin {

// The facts from which the health check determines whether a cluster would survive the loss of an
// availability zone. Plain value.
struct ZoneLayout {
  // The members that are present.
  std::vector<cluster::Host> members = {};
  // See Authority::tolerated_failures().
  std::size_t tolerated_failures = 0;
  // It has no partitions unless the actor registry is the map.
  dmap::MapStatus map = {};
  // The kinds of the members are checked only if this is not null.
  const cluster::PlacementRules* rules = nullptr;
};

// Returns the findings `zone-missing` and `zone-loss`. The loss of the only zone is no finding.
GOAKT_INTERNAL_API Findings find_zone_risks(const ZoneLayout& layout);

}  // namespace goakt::admin
