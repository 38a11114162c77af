#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/net/endpoint.h"
#include "goakt/net/function.h"
#include "goakt/net/loop.h"

#include <string>
#include <vector>

namespace goakt::net {

// Runs resolve_host() without blocking the loop, and passes the result to `done` on the loop's
// thread. An IP address resolves to itself. Errors: unreachable, system_shutting_down.
//
// Each reactor resolves up to 128 names at a time, and does not wait for them when it ends. There
// is no timeout; callers that cannot wait must have one of their own.
GOAKT_INTERNAL_API void resolve(const Loop& loop, const std::string& name, std::uint16_t port,
                                Function<void(Result<std::vector<Endpoint>>)> done);

}  // namespace goakt::net
