#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/cluster/names/other_clusters.h"

#include <memory>

namespace goakt::datacenter {

class Datacenters;

// Returns what finds actors in the other datacenters, drained ones included. It asks all of them at
// the same time, for at most `timeout`, and takes the first actor that is found.
GOAKT_INTERNAL_API std::shared_ptr<cluster::OtherClusters> make_actor_finder(
    std::shared_ptr<const Datacenters> datacenters, Duration timeout);

}  // namespace goakt::datacenter
