#pragma once

#include "goakt/base/export.h"
#include "goakt/cluster/dmap/fragment_pack.h"
#include "goakt/cluster/dmap/member_record.h"
#include "goakt/cluster/dmap/routing_table.h"

#include <cstddef>
#include <cstdint>
#include <unordered_set>
#include <vector>

namespace goakt::dmap {

// A member that holds a copy of a partition which is no longer assigned to it. The routing table
// keeps listing the member for as long as it has entries of that partition.
struct FormerHolder {
  std::size_t partition = 0;
  CopyKind kind = CopyKind::primary;
  MemberRecord member;
};

struct TablePlan {
  RoutingTable table;
  // All of them are in the table. Remove those that have no entries.
  std::vector<FormerHolder> former_holders;
};

// Computes the next routing table from the previous one, which may have no routes, and the members
// that are alive. `leaving` are the ids of members that get no partitions, unless all are.
GOAKT_INTERNAL_API TablePlan plan_table(const RoutingTable& previous,
                                        const std::vector<MemberRecord>& members,
                                        std::size_t partitions, std::size_t replicas,
                                        const std::unordered_set<std::uint64_t>& leaving = {},
                                        ZoneOf zone_of = nullptr);

GOAKT_INTERNAL_API void remove_holder(RoutingTable& table, const FormerHolder& holder);

// Adds what a member has reported to have: it becomes a former holder unless it is in the list.
// Returns true if that changed the table.
GOAKT_INTERNAL_API bool add_leftovers(RoutingTable& table, const MemberRecord& member,
                                      const LeftOverReport& report);

}  // namespace goakt::dmap
