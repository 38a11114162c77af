#include "goakt/api/outcome.h"

#include "goakt/base/handler_error.h"

#include <string>

namespace goakt::api {

namespace {

Problem classify(const Error& error) {
  using enum ErrorCode;
  if (is_handler_error(error)) return Problem::actor_error;
  switch (error.code()) {
    case user:
    case panic:
    case unhandled:
    case invalid_response:
    case invalid_argument:
    case idempotency_mismatch:
    case actor_not_found:
    case suspended:
    case quarantined:
    case mailbox_full:
    case remote_send_backpressure:
    case no_eligible_node:
    case cluster_quorum:
    case read_quorum:
    case write_quorum:
    case grain_activation_barrier_timeout:
    case state_conflict:
    case state_unavailable:
    case state_too_large:
    case state_unreadable:
    case state_outcome_unknown:
    case request_timeout:
      return problem_of(error.code());
    case grain_not_registered:
      return Problem::kind_not_found;
    case relocation_in_progress:
    case remoting_disabled:  // from a node that has stopped; its open asks get remote_send_failure
      return Problem::cluster_unavailable;
    case invalid_message:  // The request was valid, so this is about the reply.
      return Problem::actor_error;
    case init_failure:
    case grain_activation_failure:
      // No handler has run, so the message can be sent again.
      if (error.is(state_unavailable) || error.is(state_outcome_unknown) ||
          error.is(state_conflict))
        return Problem::state_unavailable;
      return error.is(state_unreadable) ? Problem::state_unreadable : Problem::actor_error;
    case remote_send_failure:
      // Only a connection that was never established has certainly not carried the message.
      if (error.is(unreachable)) return Problem::cluster_unavailable;
      return error.is(remote_send_backpressure) ? Problem::mailbox_full : Problem::node_timeout;
    default:
      // Includes `dead` and `system_shutting_down`, which also end a handler that is waiting.
      return Problem::node_timeout;
  }
}

}  // namespace

admin::ProblemDetails problem_of_ask(const Error& error) {
  const Problem problem = classify(error);
  if (problem == problem_of(error.code())) return admin::ProblemDetails::from_error(error);
  return admin::ProblemDetails(problem, error.message()).with_hint(std::string(error.hint()));
}

}  // namespace goakt::api
