#pragma once

#include "goakt/base/address.h"
#include "tests/simulation/world.h"

#include <string>
#include <string_view>

namespace sim {

// Returns HOST:PORT of the node on that machine, for the map and for remoting.
inline std::string address_of(MachineId id) {
  return "10.0.0." + std::to_string(id) + ":3320";
}

inline goakt::Address actor_address(MachineId node, const std::string& name,
                                    goakt::Uuid incarnation = {}) {
  return *goakt::Address::parse("goakt://sys@" + address_of(node) + "/" + name, incarnation);
}

inline MachineId machine_at(std::string_view address) {
  return static_cast<MachineId>(std::stoul(std::string(address.substr(sizeof "10.0.0." - 1))));
}

}  // namespace sim
