#pragma once

#include "goakt/base/errors.h"
#include "goakt/base/result.h"

#include <string_view>

namespace goakt::cluster {

// Checks that a valid name of an actor may also be registered in a cluster. GoAkt stores its
// round-robin counters among the records of actors and grains, so Go nodes would overwrite a record
// with one of their names. The keys that only goaktd uses start with "goaktd." and therefore
// exclude no name. Error: reserved_name.
[[nodiscard]] inline Status check_cluster_name(std::string_view name) {
  if (name != "actors_rr_index" && name != "grains_rr_index") return {};
  return unexpected(errors::reserved_name(name).with_hint(
      "in a cluster, this is the name of a counter of GoAkt; choose another name"));
}

}  // namespace goakt::cluster
