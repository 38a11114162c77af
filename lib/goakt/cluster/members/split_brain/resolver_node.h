#pragma once

#include "goakt/cluster/members/split_brain/split_brain_status.h"
#include "goakt/cluster/members/split_brain/voter_table.h"

#include <atomic>

namespace goakt::cluster {

inline bool has_actors(ResolverState state) {
  return state == ResolverState::active || state == ResolverState::paused;
}

// The state that the components of the SplitBrainResolver share. It consists of the state of this
// node, and of what this node knows about the other members. Only the atomic fields may be read
// outside the resolver's strand.
struct ResolverNode {
  // The distributed map has merged after this multiple of the timeout.
  static constexpr int kMergeTimeouts = 2;

  const SplitBrainStrategy strategy;
  const Duration timeout;
  // Between two rounds of heartbeats.
  const Duration interval = timeout / 4;
  // See Heartbeat::options.
  std::uint64_t options = 0;

  // The FailureDetector enters evidence here, and the resolver its fences.
  VoterTable voters = VoterTable();
  // Until then, the distributed map may return what a member had before it was cut off.
  TimePoint merging_until = Voter::kNever;

  // Only the resolver changes the remaining fields.
  TimePoint now{};
  std::atomic<ResolverState> state =
      strategy.kind == SplitBrainStrategy::Kind::off ? ResolverState::off : ResolverState::joining;
  std::atomic<bool> is_settled = state == ResolverState::off;
  bool is_open = false;
  bool has_lease = false;
  // See Heartbeat::view.
  std::uint64_t view = 0;
  std::uint64_t downs = 0;

  bool is_active() const { return state == ResolverState::active; }

  bool is_merging() const { return now < merging_until; }

  void expect_merge() { merging_until = now + kMergeTimeouts * timeout; }

  bool wins(const VoterTable::Filter& side) const { return voters.wins(strategy, has_lease, side); }

  // Returns true if all members that count, or a side that wins, respond.
  bool has_support() const { return has_support_at(now, has_lease); }

  // The same for a later time, if no further response arrives.
  bool has_support_at(TimePoint time, bool has_lease_then) const;
  // Returns the first time at which that is false.
  TimePoint end_of_support(TimePoint lease_end) const;
  VoterTable::Filter responded_within(Duration time) const;
  // Returns true if all responses of this node to the process have expired.
  bool is_silent(ProcessKey process) const;
  // Returns true if the members that respond count exactly each other.
  bool has_common_view() const;
  // Returns true if all members respond and are present.
  bool is_whole() const;
  // Returns true if an active member responds.
  bool meets_active() const;

  std::vector<std::string> inactive_members() const;
  SplitBrainStatus status() const;
};

}  // namespace goakt::cluster
