#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/cluster/members/liveness.h"
#include "goakt/cluster/members/member_id.h"
#include "goakt/cluster/members/node_meta.h"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <utility>
#include <vector>

namespace goakt::cluster {

struct Member;

// The state of a member's process that gossip has declared failed. Plain value.
struct FailureRecord {
  // Within one round, a later state overrides an earlier one. `left` overrides all rounds.
  enum class State : std::uint8_t {
    failed,
    // It was replaced, or an operator has forgotten it.
    dismissed,
    returned,
    // It was shut down in order, even if some members have missed that.
    left
  };

  // The name is empty if other members had it, too.
  NodeMeta node = {};
  // These two are in nanoseconds since 1970.
  std::int64_t birthdate = 0;
  std::int64_t since = 0;
  State state = State::failed;
  // How often the process has failed again after a return.
  std::uint32_t round = 0;
  // The number of members, present or failed, when the process last responded.
  std::uint32_t cluster_size = 0;

  bool operator==(const FailureRecord&) const = default;
};

// The members that have failed and that operators should still see
// (docs/design/012-membership.md). An entry ends when its member returns, is replaced or is
// forgotten, and after kRetention. Not thread-safe.
//
// Each member has a copy, and copies that are merged in any order become equal. An entry that has
// ended is kept in another state, so that an older copy does not bring it back.
class GOAKT_INTERNAL_API FailedMembers {
 public:
  static constexpr Duration kRetention = std::chrono::hours(24);
  // Beyond this many, the oldest entries are dropped, beginning with those that have ended.
  static constexpr std::size_t kMaxEntries = 64;

  // Takes the members of a view that have metadata. Call it after each change, with views in their
  // order.
  void observe(const std::vector<Member>& members, WallTime now);
  // Adds what another member knows.
  void merge(std::span<const FailureRecord> theirs, WallTime now);
  // Returns false if no member with that id has failed.
  bool forget(const MemberId& id);

  // Returns the members that have failed, the earliest failure first.
  std::vector<FailureRecord> failed() const;

  // Returns what other members merge.
  const std::vector<FailureRecord>& entries() const { return entries_; }

 private:
  // The id and the birthdate.
  using Process = std::pair<std::string, std::int64_t>;

  // The state of a process in the most recent cluster views.
  struct Seen {
    Liveness liveness = Liveness::alive;
    // These are from the last one in which it was not suspect: a member that has joined afterwards
    // may be its replacement.
    std::uint32_t cluster_size = 0;
    bool shares_name = false;
  };

  FailureRecord* find(const Process& process);
  void note_change(const Member& member, const Seen& before);
  void dismiss_replaced(const std::vector<Member>& members);
  // Returns the number of members that are present or have failed.
  std::uint32_t count(const std::vector<Member>& members);
  void trim(WallTime now);

  std::vector<FailureRecord> entries_;  // the oldest first
  std::map<Process, Seen> seen_;
};

}  // namespace goakt::cluster
