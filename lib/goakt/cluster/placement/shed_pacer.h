#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/cluster/members/cluster_view.h"

#include <chrono>
#include <map>
#include <set>
#include <string>

namespace goakt::cluster {

// Returns false while members join, fail, drain, leave or differ in version, and in a mixed
// cluster. Their work is then about to change anyway, or cannot be measured or moved.
GOAKT_INTERNAL_API bool is_cluster_calm(const ClusterView& view);

// Limits the rate of automatic load balancing (docs/internals/moves.md#balancing-work). It decides
// when an overloaded member may move grains to other members, and which grains must stay because
// they have moved recently. The caller passes in the current time. Not thread-safe.
class GOAKT_INTERNAL_API ShedPacer {
 public:
  // For how long a member must have been too busy. This is four time constants of the moving
  // averages, so less than 2 % of the work that had ended before is still reported. That alone is
  // too little for the planner to move anything.
  static constexpr Duration kPatience = std::chrono::seconds(5);
  // After a round, the smoothed figures mean nothing for this time.
  static constexpr Duration kRest = std::chrono::seconds(3);
  // A grain stays for kStay after a move, and moves at most twice within kMemory.
  static constexpr Duration kStay = std::chrono::minutes(2);
  static constexpr Duration kMemory = std::chrono::minutes(30);

  // Takes the MemberStatus::work of the members, and returns those for which a round is due: they
  // have been saturated, and clearly busier than the mean or than a member that can_relieve() them,
  // in all calls for kPatience.
  std::set<MemberId> observe(const ClusterView& view, TimePoint now);

  // Forgets what it has observed. Call it instead of observe() while nothing may be shed.
  void pause() { busy_since_.clear(); }

  // A round has ended.
  void rest(TimePoint now);

  // Also for a move that has failed, so that the next round tries other grains. A grain that
  // `is_misplaced` has arrived elsewhere than planned: the move counts, but kStay does not apply.
  void note_move(const std::string& grain, TimePoint now, bool is_misplaced = false);
  std::set<std::string> staying_grains(TimePoint now) const;

 private:
  struct Moves {
    TimePoint last;
    TimePoint stays_until;
  };

  std::map<MemberId, TimePoint> busy_since_;
  TimePoint rests_until_ = TimePoint::min();
  std::map<std::string, Moves> moves_;
};

}  // namespace goakt::cluster
