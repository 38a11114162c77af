#pragma once

#include "goakt/base/export.h"
#include "goakt/base/metrics/work_report.h"
#include "goakt/cluster/members/app_build.h"
#include "goakt/cluster/members/member_id.h"
#include "goakt/cluster/store/node_address.h"
#include "goakt/durable/storage/marks/marks.h"

#include <compare>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::cluster {

// Only active nodes get new actors. In all states, the actors of a node handle messages.
enum class NodeState : std::uint8_t { active, cordoned, draining, drained, leaving };

// Returns the name of the enumerator.
GOAKT_INTERNAL_API std::string_view to_string(NodeState state);

// The status that a goaktd member reports about itself to the other members. The defaults describe
// a member that has reported nothing, such as a GoAkt (Go) node. Plain value.
struct GOAKT_INTERNAL_API MemberStatus {
  static constexpr int kMaxWeight = 1'000;
  // Beyond this many, a kind claims to take all messages, so that the status stays small.
  static constexpr std::size_t kMaxHandlers = 4'000;

  MemberId id = {};
  NodeAddress remoting = {};
  // When the process started, in nanoseconds since 1970.
  std::int64_t birthdate = 0;
  // Counts the changes within one process.
  std::uint64_t sequence = 0;

  NodeState state = NodeState::active;
  // The member's share of the actors, relative to the others. With 0, it gets none.
  int weight = 100;
  // The version of the user's application; may be empty.
  std::string app_version = {};
  AppBuild app_build = {};

  // Why, by whom and when (nanoseconds since 1970) the node was taken out of service.
  std::string reason = {};
  std::string by = {};
  std::int64_t since = 0;

  // The id of the store of its durable actors. Empty if it uses none.
  std::string database = {};

  // The kinds of grains for which it has the class and the role, in lower case.
  std::vector<std::string> grain_kinds = {};
  // Those of them that every service may read, so that any member can serve their events.
  std::vector<std::string> unguarded_kinds = {};
  // Those of them that are durable.
  std::vector<std::string> durable_kinds = {};
  // Which types its kinds handle: sorted results of digest_of_handler().
  std::vector<std::uint32_t> grain_handlers = {};
  // It cannot reach the database, cannot write to it, or its datacenter does not serve the store.
  bool lacks_database = false;
  // It is short of memory, or all its workers are stalled.
  bool is_overloaded = false;
  // It has joined without a roll, and its version has not passed; see roll::ReadinessGate.
  bool is_unproven = false;
  // Coarse and some seconds old, because each change is sent to all members; see work_to_publish().
  NodeWork work = {};

  // The id of its datacenter, if it has one, and whether that sends its grains to a successor.
  std::string datacenter = {};
  bool is_evacuated = false;
  // It has begun to serve the store for its datacenter; see node::DatacenterRole.
  bool serves_store = false;
  // For other datacenters, which do not get its gossip: its roles, and the name of the datacenter
  // that owns the store. That is empty unless it has just read the lease from a writable primary.
  std::vector<std::string> roles = {};
  std::string store_owner = {};

  // What it knows to be committed. Set only for other datacenters.
  storage::Marks marks = {};

  // Returns false if these are the defaults, so that its kinds of grains are unknown.
  bool has_reported() const { return sequence != 0; }

  // `kind` is in lower case.
  bool has_grain_kind(std::string_view kind) const;
  // Returns true if it has the kind and, unless `type` is empty, a handler for that type.
  bool handles(std::string_view kind, std::string_view type) const;

  // Returns true if an actor, or a durable grain, would be better off on another member.
  bool is_impaired(bool for_durable) const {
    return is_overloaded || (for_durable && lacks_database);
  }

  // Returns true if `other` runs a newer version of the application. Unless both have an
  // `app_version`, and these differ, their builds decide. This is only a partial order.
  bool is_outdated_by(const MemberStatus& other) const;

  std::string encode() const;
  // Returns nothing if the text is invalid.
  static std::optional<MemberStatus> decode(std::string_view text);
  bool operator==(const MemberStatus&) const = default;
};

// Stands for the types of a kind that takes all messages.
inline constexpr std::string_view kAnyType = "*";

// A collision only lets a member be asked in vain.
GOAKT_INTERNAL_API std::uint32_t digest_of_handler(std::string_view kind, std::string_view type);

// Orders versions. Digits are compared as numbers, and a suffix after "-" marks a pre-release:
// 1.9 < 1.10-rc1 < 1.10 < 1.10.1.
GOAKT_INTERNAL_API std::strong_ordering compare_versions(std::string_view a, std::string_view b);

}  // namespace goakt::cluster
