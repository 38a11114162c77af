#pragma once

#include "goakt/base/export.h"
#include "goakt/cluster/dmap/member_record.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

// The changes that members publish on the channel `cluster.events`, as JSON. GoAkt's nodes derive
// their own events from them.
namespace goakt::dmap {

inline constexpr std::string_view kEventChannel = "cluster.events";

// Why the coordinator has computed a routing table.
enum class TableReason : std::uint8_t { bootstrap, node_join, node_left, node_update, periodic };

// Returns the name that events use, for example "node-join".
GOAKT_INTERNAL_API std::string_view to_string(TableReason reason) noexcept;

// Says which member of the distributed map has published an event, and when. Such events announce
// that a member has joined or left, or that a rebalancing of the partitions has begun or ended. The
// time is in nanoseconds since 1970.
struct EventSource {
  std::string name;
  std::int64_t timestamp = 0;
  // Grows with each routing table of the source. If it is set, events have the form of GoAkt 4.6,
  // which announces a change of the members when an epoch with a higher generation has ended.
  std::optional<std::uint64_t> generation = {};
};

GOAKT_INTERNAL_API std::string node_join_event(const EventSource& source,
                                               const MemberRecord& member);
GOAKT_INTERNAL_API std::string node_left_event(const EventSource& source,
                                               const MemberRecord& member);
// Only GoAkt 4.6 has it. `members` are those after the change, in any order.
GOAKT_INTERNAL_API std::string membership_change_event(const EventSource& source,
                                                       TableReason reason,
                                                       const MemberRecord& member,
                                                       const std::vector<MemberRecord>& members);
// `epoch` is the signature of the routing table. `node` has joined, left or been updated.
GOAKT_INTERNAL_API std::string rebalance_start_event(const EventSource& source, std::uint64_t epoch,
                                                     TableReason reason, std::string_view node);
// `members` are those for which the table was computed. Only GoAkt 4.6 lists them.
GOAKT_INTERNAL_API std::string rebalance_complete_event(
    const EventSource& source, std::uint64_t epoch, const std::vector<MemberRecord>& members = {});

}  // namespace goakt::dmap
