#include "goakt/cluster/members/split_brain/split_brain_status.h"

#include <cstddef>
#include <string_view>

namespace goakt::cluster {

std::string SplitBrainStatus::describe(const NameOf& name_of) const {
  constexpr std::string_view kTexts[] = {
      "the other members have not accepted this node yet",
      "this node has the support of enough members",
      "this node has paused its actors because the cluster is split",
      "this node has stopped its actors because the cluster was split, and waits to rejoin",
      "this node has left the cluster",
      "the split-brain resolver is off"};
  std::string text(kTexts[static_cast<std::size_t>(state)]);
  for (std::size_t i = 0; i < unreachable.size(); ++i)
    text += (i == 0 ? "; unreachable: " : ", ") + name_of(unreachable[i]);
  return text;
}

}  // namespace goakt::cluster
