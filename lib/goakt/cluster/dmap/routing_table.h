#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/cluster/dmap/member_record.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::dmap {

// One row of the routing table: the members that have copies of one partition of the distributed
// map.
struct Route {
  // The last one is the owner. Earlier ones have owned the partition and may still have entries.
  // Never empty in a valid table.
  std::vector<MemberRecord> owners;
  // The last ones, as many as there should be backups, are the backups. Earlier ones may still have
  // entries.
  std::vector<MemberRecord> backups;

  const MemberRecord& owner() const { return owners.back(); }

  bool operator==(const Route&) const = default;
};

// The assignment of the partitions of the distributed map to members. The oldest member (the
// coordinator) computes it and sends it to all members.
struct GOAKT_INTERNAL_API RoutingTable {
  // By partition.
  std::vector<Route> routes;

  // Writes the partitions in cyclic order from `first`, so that the same table can have different
  // signatures. `nil_backups`: writes nil instead of empty lists of backups, as Olric does for maps
  // without backups.
  std::string encode(std::size_t first, bool nil_backups) const;
  // Accepts the partitions in any order. Errors, with the texts of Olric: the bytes are invalid, or
  // the table does not have exactly `partitions` partitions with one owner at least.
  static Result<RoutingTable> decode(std::string_view bytes, std::size_t partitions);

  // Returns the number of partitions of an encoded table, or 0 if the bytes are invalid.
  static std::size_t count_partitions(std::string_view bytes);

  bool operator==(const RoutingTable&) const = default;
};

// A member's response when it receives a routing table. It lists the partitions of which that
// member still holds entries.
struct GOAKT_INTERNAL_API LeftOverReport {
  // In ascending order.
  std::vector<std::uint64_t> primaries;
  std::vector<std::uint64_t> backups;

  std::string encode() const;
  static Result<LeftOverReport> decode(std::string_view bytes);

  bool operator==(const LeftOverReport&) const = default;
};

}  // namespace goakt::dmap
