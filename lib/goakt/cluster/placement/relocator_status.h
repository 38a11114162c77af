#pragma once

#include "goakt/wire/member_requests.h"

#include <cstddef>
#include <string>
#include <vector>

namespace goakt::cluster {

// What holds up the relocation. It is empty on members that are not responsible for it.
struct RelocatorStatus {
  // The number of actors without a node, and the first of them by name, each with the reason.
  std::size_t waiting = 0;
  std::vector<wire::NotRelocated> examples = {};
  // The nodes that have a session but are not present. Their actors can neither be reached nor
  // relocated.
  std::vector<std::string> absent = {};
  // Why the last read of the store has failed; empty if it has not.
  std::string error = {};
};

}  // namespace goakt::cluster
