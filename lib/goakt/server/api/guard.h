#pragma once

#include "goakt/server/common/gateway/feed.h"
#include "goakt/server/common/message.h"
#include "goakt/server/common/problem_response.h"

#include <string_view>

namespace goakt {
struct Kind;
}

namespace goakt::operations {
class LocalNode;
}

namespace goakt::api {

// Tells from the head of a request whether its caller may use the route, and the grain that it
// names. So a refusal parses nothing and activates nothing. Calls checks what needs more than the
// head: the type of a message, and the kind of a named actor.
//
// Requires: the request has its route and is authenticated. Problems: forbidden, invalid_argument;
// cluster_unavailable if only a newer member can decide.
OrProblem<void> check_access(const server::Request& request, const operations::LocalNode& node);

// A node cannot run the `authorize` of a kind that it lacks, so it serves the events of such a kind
// only if the members that have it expose messages and declare no `authorize`. Problems:
// cluster_unavailable during an update, otherwise kind_not_found.
OrProblem<void> check_serves_events(const operations::LocalNode& node, std::string_view grain_id);

// Returns true if the caller is no end user, and may read the kind as a whole, for which the empty
// name stands. A count or a cursor tells about grains that a page would omit.
bool may_query(const Caller& caller, const Kind* kind);

// Returns what removes the events that their kinds keep from the caller from a response. It is
// empty if check_access() has decided already, and refers to the node.
server::EventFilter event_filter_of(const server::Request& request,
                                    const operations::LocalNode& node);

// Makes the stream that answers the request end as soon as the `authorize` of the kind refuses its
// caller, as after a ban. `kind` may be null.
void keep_authorizing(server::Request& request, const Kind* kind, std::string_view name);
// The same for a request for events. It has no effect on the feed, which has a filter instead.
void keep_authorizing_reader(server::Request& request, const operations::LocalNode& node);

}  // namespace goakt::api
