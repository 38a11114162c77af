#include "goakt/cluster/members/first_search.h"

#include "goakt/cluster/timing.h"

namespace goakt::cluster {

void FirstSearch::on_running_cluster(TimePoint now) {
  if (!has_ended_) deadline_ = now;
}

bool FirstSearch::is_over(TimePoint now, const JoinPolicy& seeds, Findings findings) {
  if (has_ended_) return false;
  if (!findings.has_peers || findings.has_obstacle)
    deadline_.reset();
  else if (!deadline_)
    deadline_ = now + kSeedGrace;
  if (findings.has_obstacle) return false;
  if (deadline_ && *deadline_ <= now) return true;
  // With other members present, one attempt is enough: a seed that responds introduces all others.
  return !expects_seeds_ &&
         seeds.has_tried_all(findings.has_peers || has_mutual_seeds_ ? 1
                                                                     : JoinPolicy::kQuickAttempts);
}

void FirstSearch::end() {
  has_ended_ = true;
  deadline_.reset();
}

}  // namespace goakt::cluster
