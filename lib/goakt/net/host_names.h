#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/net/endpoint.h"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::net {

enum class AddressFamily : std::uint8_t { any, v6 };

// Returns the addresses of a host, at least one, by the resolver of the operating system (hosts
// file, DNS). Blocks for as long as that takes, so a node calls it in an AbandonablePool, or uses
// resolve() or resolve_server() instead. Error: unreachable.
[[nodiscard]] GOAKT_INTERNAL_API Result<std::vector<Endpoint>> resolve_host(
    const std::string& host, std::uint16_t port, AddressFamily family = AddressFamily::any);

// Does the same for HOST:PORT, and for a host without a port, which has `default_port`. Errors:
// invalid_argument, unreachable.
[[nodiscard]] GOAKT_INTERNAL_API Result<std::vector<Endpoint>> resolve_address(
    std::string_view address, std::uint16_t default_port);

}  // namespace goakt::net
