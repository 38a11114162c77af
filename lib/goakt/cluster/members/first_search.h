#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/cluster/members/join_policy.h"

#include <optional>

namespace goakt::cluster {

// Decides when a starting node has searched long enough for other members. Until then, the node
// must not start its distributed map or its actor registry, because it would thereby create a
// separate cluster.
//
// The search ends when all seeds have been tried, when a running cluster has responded, or when
// kSeedGrace has elapsed since other nodes were found. Not thread-safe.
class GOAKT_INTERNAL_API FirstSearch {
 public:
  // What a starting node has found so far in its search for other members.
  struct Findings {
    bool has_peers = false;
    // It can neither join these nor begin a cluster, because links are broken.
    bool has_obstacle = false;
  };

  // With `expects_seeds`, the discovery has not reported the seeds yet.
  // For `has_mutual_seeds`, see MembershipOptions.
  explicit FirstSearch(bool expects_seeds, bool has_mutual_seeds = false)
      : expects_seeds_(expects_seeds), has_mutual_seeds_(has_mutual_seeds) {}

  void on_seeds() { expects_seeds_ = false; }

  bool expects_seeds() const { return expects_seeds_; }

  // A member has responded that has ended its own search, and has introduced all others.
  void on_running_cluster(TimePoint now);

  // Returns true if the search should end now. Call it after each change, and at wakeup().
  bool is_over(TimePoint now, const JoinPolicy& seeds, Findings findings);
  void end();

  bool has_ended() const { return has_ended_; }

  std::optional<TimePoint> wakeup() const { return deadline_; }

 private:
  bool expects_seeds_;
  bool has_mutual_seeds_;
  // Set while other nodes are present. No seed or provider is awaited beyond it.
  std::optional<TimePoint> deadline_;
  bool has_ended_ = false;
};

}  // namespace goakt::cluster
