#include "goakt/cluster/members/split_brain/isolation.h"

#include <algorithm>
#include <tuple>

namespace goakt::cluster {

BrokenLinks reasons_to_isolate(const LinkEvidence& evidence, const SplitBrainStrategy& strategy,
                               std::size_t quorum) {
  // A member that nobody hears of has failed or is cut off, which the resolver handles.
  const std::vector<LinkNode>& alive = evidence.reporters;
  const std::vector<std::string> chosen =
      choose_isolated(alive, evidence.broken, evidence.arbiters);
  const std::string& self = evidence.self;
  if (std::ranges::count(chosen, self) == 0) return {};

  const LinkNode oldest = std::ranges::min(
      evidence.nodes, {}, [](const LinkNode& node) { return std::tie(node.birthdate, node.id); });
  const Side rest{.members = alive.size() - chosen.size(),
                  .total = evidence.nodes.size(),
                  .has_oldest = std::ranges::count(alive, oldest.id, &LinkNode::id) != 0 &&
                                std::ranges::count(chosen, oldest.id) == 0,
                  .has_lease = true};
  if (rest.members < quorum || !strategy.wins(rest)) return {};
  BrokenLinks own = evidence.broken;
  std::erase_if(own, [&](const BrokenLink& link) { return link.from != self && link.to != self; });
  return own;
}

}  // namespace goakt::cluster
