#pragma once

#include "goakt/base/result.h"
#include "goakt/config/settings.h"
#include "goakt/net/endpoint.h"

#include <string>

namespace goakt::node {

// The IP address to which a node binds, and the IP address that it advertises to other nodes. The
// two differ if the node is behind NAT, for example. Each is stored as an Endpoint whose port is 0.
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
