#pragma once

#include "goakt/admin/rest.h"
#include "goakt/base/clock.h"
#include "goakt/base/result.h"
#include "goakt/message/envelope.h"

namespace goakt::node {
class Node;
}

// For a durable grain, a tell succeeds only when its changes are committed. As in the API for
// applications, it is sent as an ask whose reply is dropped.
namespace goakt::admin {

// Returns how long a tell of the request waits for its commit.
Duration commit_timeout(const Request& request, const node::Node& node);

// Turns the result of the ask into that of the tell.
tl::expected<void, ProblemDetails> check_commit(const Result<Message>& reply);

}  // namespace goakt::admin
