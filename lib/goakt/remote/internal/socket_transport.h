#pragma once

#include "goakt/net/connection.h"
#include "goakt/remote/transport.h"

#include <memory>

namespace goakt::remote {

// Returns a transport that uses the connection.
std::unique_ptr<Transport> socket_transport(net::Connection connection,
                                            net::Compression compression);

}  // namespace goakt::remote
