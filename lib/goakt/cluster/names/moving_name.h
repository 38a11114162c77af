#pragma once

#include "goakt/cluster/store/actor_record.h"
#include "goakt/cluster/store/store.h"

#include <string>

namespace goakt::cluster {

// The name of an actor that moves to another node. The first node that replaces this version of its
// record has the name.
struct MovingName {
  ActorRecord record;
  // The identity of the store to which the version belongs.
  std::string store = {};
  Version version = 0;
  // The record as it is stored. Another release of goaktd may encode it differently.
  std::string encoded = {};
};

}  // namespace goakt::cluster
