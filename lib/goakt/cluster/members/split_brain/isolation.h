#pragma once

#include "goakt/base/export.h"
#include "goakt/cluster/members/links.h"
#include "goakt/cluster/members/split_brain/split_brain_strategy.h"

#include <cstddef>

namespace goakt::cluster {

// Decides whether this node isolates itself, which causes a split. It does so only if it is the one
// that choose_isolated() names, and if the others then win that split and have the quorum. Returns
// its broken links in that case, and otherwise none. Pure.
GOAKT_INTERNAL_API BrokenLinks reasons_to_isolate(const LinkEvidence& evidence,
                                                  const SplitBrainStrategy& strategy,
                                                  std::size_t quorum);

}  // namespace goakt::cluster
