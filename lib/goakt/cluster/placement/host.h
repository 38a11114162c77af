#pragma once

#include "goakt/base/export.h"
#include "goakt/cluster/members/member_status.h"
#include "goakt/cluster/placement/placement_rules.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

namespace goakt::cluster {

// A member as a place for actors. Plain value.
struct GOAKT_API Host {
  MemberStatus status;
  std::vector<std::string> roles = {};
  std::vector<std::string> kinds = {};
  // The number of actors that it runs.
  std::uint64_t actors = 0;
  // False for a GoAkt (Go) node, to which no state can travel.
  bool is_goaktd = true;

  const std::string& id() const { return status.id; }

  bool is_active() const { return status.state == NodeState::active; }

  // An empty role is no condition.
  bool can_run(const std::string& kind, const std::string& role) const;
  // Returns true if its weight and the policy, which may be null, let placement choose it.
  bool is_allowed_by(const PlacementPolicy* policy) const;
  // Returns the load that it has with that many actors. A weight of 0 counts as 1.
  double load_with(std::uint64_t count) const;
};

// Keeps the candidates that satisfy the predicate, unless there are none.
template <class T, class Predicate>
void prefer(std::vector<T>& candidates, const Predicate& is_preferred) {
  if (std::any_of(candidates.begin(), candidates.end(), is_preferred))
    std::erase_if(candidates, [&](const T& candidate) { return !is_preferred(candidate); });
}

// Removes the candidates whose version is older than that of another one: a rolling update will
// replace them, and their actors would move again. Candidates without a version remain.
template <class T, class VersionOf>
void remove_outdated(std::vector<T>& candidates, const VersionOf& version_of) {
  std::string newest;
  for (const T& candidate : candidates)
    if (newest.empty() || compare_versions(version_of(candidate), newest) > 0)
      newest = version_of(candidate);
  std::erase_if(candidates, [&](const T& candidate) {
    return !version_of(candidate).empty() && compare_versions(version_of(candidate), newest) < 0;
  });
}

}  // namespace goakt::cluster
