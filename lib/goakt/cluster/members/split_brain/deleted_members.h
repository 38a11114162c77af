#pragma once

#include "goakt/cluster/members/split_brain/split_brain_resolver.h"

#include <algorithm>
#include <cstddef>
#include <string>
#include <vector>

namespace goakt::cluster {

// Does what an operator would do if all unreachable members have been deleted: fences them, and
// returns their ids. `addresses` are those of gossip, and `remaining` nodes still exist.
inline std::vector<std::string> down_deleted(SplitBrainResolver& resolver,
                                             const std::vector<std::string>& addresses,
                                             std::size_t remaining) {
  // While this node was cut off, the deleted members may have handed their actors to successors
  // that it has never met.
  const std::size_t side = resolver.responders(resolver.options().timeout).size() + 1;
  if (2 * side <= remaining) return {};
  return resolver.down_unreachable([&](const Voter& voter) {
    return std::ranges::count(addresses, voter.process.address) != 0;
  });
}

}  // namespace goakt::cluster
