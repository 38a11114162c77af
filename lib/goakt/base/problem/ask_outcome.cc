#include "goakt/base/problem/ask_outcome.h"

#include "goakt/base/handler_error.h"

namespace goakt {

AskOutcome outcome_of(const Error& error) {
  using enum ErrorCode;
  if (is_handler_error(error)) return AskOutcome::answered;
  switch (error.code()) {
    case user:
    case panic:
    case unhandled:
    case no_reply:
    case invalid_response:
    case invalid_message:
    case invalid_argument:
    case idempotency_mismatch:
    case state_too_large:
    case handler_interrupted:
      return AskOutcome::answered;
    case permission_denied:
    case invalid_grain_identity:
    case actor_not_found:
    case grain_not_registered:
    case suspended:
    case quarantined:
    case held_off:
    case budget_exhausted:
    case mailbox_full:
    case remote_send_backpressure:
    case relocation_in_progress:
    case no_eligible_node:
    case overloaded:
    case peer_not_found:
    case datacenter_record_not_found:
    case datacenter_not_ready:
    case datacenter_stale_records:
    case cluster_quorum:
    case read_quorum:
    case write_quorum:
    case init_failure:
    case grain_activation_failure:
    case grain_activation_barrier_timeout:
    case state_conflict:
    case state_unavailable:
    case state_unreadable:
      return AskOutcome::refused;
    case system_shutting_down:  // A handler that has begun gets its own mark, or ends with `dead`.
    case remoting_disabled:  // from a node that has stopped; its open asks get remote_send_failure
      return AskOutcome::undelivered;
    case remote_send_failure:
      // Only a connection that was never established has certainly not carried the message.
      if (error.is(unreachable)) return AskOutcome::undelivered;
      return error.is(remote_send_backpressure) ? AskOutcome::refused : AskOutcome::unknown;
    default:
      // Includes `dead`, which also ends a handler that is waiting.
      return AskOutcome::unknown;
  }
}

bool is_success_without_reply(const Error& error) {
  return error.code() == ErrorCode::no_reply && !is_handler_error(error);
}

}  // namespace goakt
