#pragma once

#include "goakt/base/clock.h"
#include "goakt/server/admin/rest.h"
#include "goakt/server/common/query.h"

#include <cstdint>
#include <optional>
#include <string_view>

namespace goakt::admin {

// A point in time: a duration before now ("10m"), or a time in the form of RFC 3339. Returns
// nothing if the parameter is absent. Error: invalid_argument.
tl::expected<std::optional<WallTime>, ProblemDetails> query_time(const Request& request,
                                                                 std::string_view key);

// How long this node may wait for another one on behalf of the request: `usual`, or less if the
// client gives up before that (Request-Timeout), so that it learns which node has not responded.
Duration time_for_peer(const Request& request, Duration usual);

// The number of pings that the body of POST /v1/nodes/{node}/ping requests.
tl::expected<std::int64_t, ProblemDetails> ping_count(const Request& request);

// Reads `dryRun` from the query or the JSON body of a request that makes a change, and sets
// request.dry_run. Returns a problem for a misspelled name or an invalid value: ignoring it would
// make a change that was only to be tried.
std::optional<ProblemDetails> read_dry_run(Request& request);

}  // namespace goakt::admin
