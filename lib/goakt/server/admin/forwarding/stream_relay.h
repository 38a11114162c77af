#pragma once

#include "goakt/base/host_port.h"
#include "goakt/server/admin/resources/stream_pump.h"
#include "goakt/server/admin/rest.h"

namespace goakt::cluster {
struct Member;
}

namespace goakt::operations {
class LocalNode;
}

namespace goakt::remote {
struct AdminRequest;
struct AdminResponse;
}  // namespace goakt::remote

// Lets a client follow a stream whose source is on another member. That member authorizes and
// audits the forwarded request as any other, but responds with the id of the source. The client's
// node then fetches one batch at a time, so a slow client costs neither node a thread or memory.
namespace goakt::admin {

// Forwards the request, whose route must call offer_stream(), and responds with its stream. That
// ends without a last object if the member stops responding.
HandlerResult relay_stream(const Request& request, const cluster::Member& member,
                           const operations::LocalNode& node, StreamPump& pump);
// Returns the source that `member` has parked, according to its response `parked`.
StreamPump::Source parked_source(const Response& parked, const HostPort& member,
                                 const operations::LocalNode& node);
// Responds with the stream that `member` has parked, according to its response `parked`.
HandlerResult relay_parked_stream(const Request& request, const Response& parked,
                                  const HostPort& member, const operations::LocalNode& node,
                                  StreamPump& pump);
// As StreamPump::respond(), but also serves the requests of relay_stream().
HandlerResult offer_stream(const Request& request, StreamPump::Source source, StreamPump& pump);

// These two are for the requests that fetch a batch or close the stream.
bool is_for_relayed_stream(const remote::AdminRequest& request);
remote::AdminResponse serve_relayed_stream(const remote::AdminRequest& request, StreamPump& pump);

}  // namespace goakt::admin
