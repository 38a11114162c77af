#pragma once

#include "goakt/base/result.h"
#include "goakt/config/settings.h"
#include "goakt/net/endpoint.h"

#include <string>

namespace goakt::node {

// The IP address to which a node binds, and the one that it advertises to other nodes. They differ
// behind NAT. The ports of both endpoints are 0.
struct OwnAddress {
  net::Endpoint bound;
  net::Endpoint advertised;
  // Why `advertised` is that address, for operators.
  std::string reason;
  // The address is loopback only by default, although a seed or server of the cluster is not.
  bool may_be_mistake = false;
};

// Applies remoting.bind and remoting.advertise. May block; the errors are those of
// net::local_address, and invalid_argument if the address is loopback only by default while a seed
// is another machine. They name the setting.
[[nodiscard]] Result<OwnAddress> choose_address(const config::Settings& settings);

// Returns the error for a value of remoting.bind that is not an address of this machine.
Error foreign_address_error(const config::Settings& settings);

}  // namespace goakt::node
