#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/net/endpoint.h"

#include <atomic>
#include <cstdint>
#include <string>
#include <vector>

namespace goakt::net {

// Like resolve_host(), but gives up after `timeout`, or soon after `is_cancelled` has been set. The
// lookup then continues, and the next call for that host waits for it instead of beginning another.
// Retries thus occupy one thread, and succeed although a name server is slower than the timeout.
// Use it only for configured servers, because the number of hosts is not limited. Error:
// unreachable. Thread-safe.
[[nodiscard]] GOAKT_INTERNAL_API Result<std::vector<Endpoint>> resolve_server(
    const std::string& host, std::uint16_t port, Duration timeout,
    const std::atomic<bool>& is_cancelled);

}  // namespace goakt::net
