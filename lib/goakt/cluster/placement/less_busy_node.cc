#include "goakt/cluster/placement/less_busy_node.h"

#include "goakt/cluster/placement/shed_pacer.h"

#include <algorithm>
#include <cstddef>
#include <vector>

namespace goakt::cluster {

namespace {

// The margins exceed the steps of work_to_publish().
bool is_clearly_less_busy(const Member& a, const Member& b) {
  const double load = b.status.work.load;
  return a.status.work.load <= std::min(load / 2, load - 0.3);
}

}  // namespace

bool can_relieve(const Member& other, const Member& member) {
  return member.status.work.is_saturated() && shares_grains(other) &&
         other.gossip.liveness == Liveness::alive && !other.status.is_overloaded &&
         is_clearly_less_busy(other, member);
}

MemberId choose_less_busy_node(const PlacedActor& grain, const ClusterView& view,
                               const PlacementRules& rules, Rng& random) {
  const Member& self = view.self();
  const auto relieves = [&](const Member& other) {
    return can_relieve(other, self) && !other.status.is_impaired(grain.is_durable);
  };
  // These checks spare a cluster that is evenly busy the list of hosts.
  if (std::ranges::none_of(view.peers(), relieves) || !is_cluster_calm(view) ||
      !pin_of(grain, rules).empty())
    return {};

  const std::vector<Host> hosts = hosts_of(view, shares_grains);
  const NodeChoice choice = choose_node(grain, hosts, rules);
  std::vector<const Host*> targets;
  for (std::size_t i = 0; i < choice.preferred; ++i)
    if (const Host& host = hosts[choice.eligible[i]]; relieves(host)) targets.push_back(&host);
  if (targets.empty()) return {};
  const Host& first = *targets[random.below(targets.size())];
  const Host& second = *targets[random.below(targets.size())];
  return is_clearly_less_busy(second, first) ? second.id : first.id;
}

}  // namespace goakt::cluster
