#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <string>

namespace goakt::net {

// Returns the address under which other machines probably reach this one, for a node that listens
// on 0.0.0.0: the first private IPv4 address of an active interface, or else the first one that is
// not a loopback address. Error: unreachable if there is none.
[[nodiscard]] GOAKT_INTERNAL_API Result<std::string> local_address();

}  // namespace goakt::net
