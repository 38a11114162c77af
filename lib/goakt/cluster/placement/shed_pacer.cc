#include "goakt/cluster/placement/shed_pacer.h"

#include "goakt/cluster/placement/host.h"
#include "goakt/cluster/placement/less_busy_node.h"

#include <algorithm>
#include <utility>

namespace goakt::cluster {

namespace {

// By how much a figure must exceed its mean.
struct WorkMargin {
  double fraction;
  double amount;

  bool is_exceeded(double figure, double mean) const {
    return figure - mean >= std::max(mean * fraction, amount);
  }
};

// The load of members with equal work varies more than their utilization.
constexpr WorkMargin kLoadMargin{0.2, 0.5};
constexpr WorkMargin kUtilizationMargin{0.1, 0.08};

}  // namespace

bool is_cluster_calm(const ClusterView& view) {
  if (!view.has_quorum() || !view.is_settled() || is_mixed(view)) return false;
  const std::string* version = nullptr;
  const AppBuild* build = nullptr;
  for (const Member& member : view.present()) {
    const MemberStatus& status = member.status;
    if (!member.is_working() || member.gossip.liveness != Liveness::alive || !status.has_reported())
      return false;
    if (status.state == NodeState::drained) continue;
    if (version == nullptr) version = &status.app_version;
    if (!is_in_service(member) || status.app_version != *version) return false;
    if (build == nullptr) build = &status.app_build;
    if (build->precedes(status.app_build) || status.app_build.precedes(*build)) return false;
  }
  return true;
}

std::set<MemberId> ShedPacer::observe(const ClusterView& view, TimePoint now) {
  const std::map<MemberId, TimePoint> before = std::exchange(busy_since_, {});
  if (now < rests_until_) return {};
  NodeWork sum;
  double count = 0;
  for (const Member& member : view.members()) {
    if (!shares_grains(member)) continue;
    sum.load += member.status.work.load;
    sum.utilization += member.status.work.utilization;
    ++count;
  }
  std::set<MemberId> due;
  for (const Member& member : view.members()) {
    const NodeWork& work = member.status.work;
    if (!shares_grains(member) || !work.is_saturated()) continue;
    // One idle member among many hardly lowers the mean, and a spread gives it only idle grains.
    const auto relieves = [&](const Member& other) { return can_relieve(other, member); };
    if (!kLoadMargin.is_exceeded(work.load, sum.load / count) &&
        !kUtilizationMargin.is_exceeded(work.utilization, sum.utilization / count) &&
        std::ranges::none_of(view.members(), relieves))
      continue;
    const auto known = before.find(member.id);
    const TimePoint since = known == before.end() ? now : known->second;
    busy_since_.emplace(member.id, since);
    if (now - since >= kPatience) due.insert(member.id);
  }
  return due;
}

void ShedPacer::rest(TimePoint now) {
  pause();
  rests_until_ = now + kRest;
  std::erase_if(moves_, [&](const auto& grain) { return now - grain.second.last >= kMemory; });
}

void ShedPacer::note_move(const std::string& grain, TimePoint now, bool is_misplaced) {
  Moves moves{now, is_misplaced ? now : now + kStay};
  if (const auto earlier = moves_.find(grain); earlier != moves_.end())
    moves.stays_until = std::max(moves.stays_until, earlier->second.last + kMemory);
  moves_.insert_or_assign(grain, moves);
}

std::set<std::string> ShedPacer::staying_grains(TimePoint now) const {
  std::set<std::string> grains;
  for (const auto& [grain, moves] : moves_)
    if (now <= moves.stays_until) grains.insert(grain);
  return grains;
}

}  // namespace goakt::cluster
