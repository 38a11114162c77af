#pragma once

#include "session.h"

#include <chrono>
#include <optional>
#include <string>
#include <string_view>

namespace goaktctl {

// An operation is long-running work on a node. It continues when goaktctl exits.

// Returns true if the operation has succeeded, failed, been cancelled or lost its node.
bool is_finished(const Json& operation);
// Returns the exit code for the final state: 0, 7 (unknown), 9 (failed or cancelled) or 10
// (partial).
int exit_of_operation(const Json& operation);

// Starts an operation by a POST request, shows its progress and waits until it has finished, unless
// --detach is set. A response that is not an operation is printed.
int start_operation(Session& session, std::string_view target, const Json& body);
// The same for an operation that has just been started.
int follow_operation(Session& session, Json operation);

// Requests an operation in order to wait for it. While the endpoint responds but cannot reach the
// node of the operation, repeats the request for up to a minute and not beyond --wait-timeout after
// `begin`: the endpoint takes the operation over when it has detected a failure. See Session::get.
std::optional<Json> poll_operation(Session& session, std::string_view id,
                                   std::chrono::steady_clock::time_point begin, int& exit);

// Shows the progress of an operation and waits until it has finished, at most --wait-timeout.
// Updates `operation` and returns the exit code.
int await_operation(Session& session, Json& operation);

}  // namespace goaktctl
