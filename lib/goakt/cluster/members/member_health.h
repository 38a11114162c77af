#pragma once

#include "goakt/base/export.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace goakt::cluster {

// Whether a member can run actors and coordinate, as this node sees it
// (docs/design/030-member-health-and-the-coordinator.md). It decides who does the work. It never
// decides who owns a name, so an outdated value costs time but causes no duplicate.
enum class MemberHealth : std::uint8_t {
  working,
  // It is starting, or its lease in the store has lapsed.
  no_session,
  // The split-brain resolver does not let it run actors.
  split_off,
  // It registers names in another store than this node.
  other_store,
  // It has left or was declared dead.
  gone
};

// What the failure detectors report about a member. Plain value.
struct MemberEvidence {
  bool is_self = false;
  // According to gossip. The crash detector and the link monitor act through it.
  bool is_present = true;
  // The store in which it announces a live session; empty if in none. Not set for members that make
  // no such announcements.
  std::optional<std::string> store = {};
  // See SplitBrainStatus::inactive.
  bool is_split_off = false;
};

// Returns the health of each member. `members` begin with the oldest. While no member announces a
// session, as with the distributed map, the absence of one is no evidence. Pure.
GOAKT_INTERNAL_API std::vector<MemberHealth> assess_members(
    const std::vector<MemberEvidence>& members);

}  // namespace goakt::cluster
