#include "goakt/server/common/gateway/ask_problem.h"

#include "goakt/actor/messages.h"
#include "goakt/base/handler_error.h"
#include "goakt/base/problem/ask_outcome.h"
#include "goakt/durable/transactions/stored_reply.h"

#include <string>
#include <utility>

namespace goakt::server {

namespace {

Problem problem_of_answer(const Error& error) {
  // The request was valid, so invalid_message is about the reply.
  if (is_handler_error(error) || error.code() == ErrorCode::invalid_message ||
      error.code() == ErrorCode::handler_interrupted)
    return Problem::actor_error;
  return problem_of(error.code());
}

Problem problem_of_refusal(const Error& error) {
  using enum ErrorCode;
  switch (error.code()) {
    case grain_not_registered:
      return Problem::kind_not_found;
    case remote_send_failure:
      return Problem::mailbox_full;
    case permission_denied:
      return Problem::forbidden;
    case relocation_in_progress:
    case peer_not_found:
      return Problem::cluster_unavailable;
    case state_unreadable:
    case init_failure:
    case grain_activation_failure:
      if (error.is(state_unavailable) || error.is(state_outcome_unknown) ||
          error.is(state_conflict) || error.is(state_unreadable))
        return Problem::state_unavailable;
      return Problem::cluster_unavailable;
    default:
      return problem_of(error.code());
  }
}

Problem classify_ask(const Error& error) {
  const AskOutcome outcome = outcome_of(error);
  if (outcome == AskOutcome::answered) return problem_of_answer(error);
  if (outcome == AskOutcome::refused) return problem_of_refusal(error);
  if (outcome == AskOutcome::undelivered)
    return error.code() == ErrorCode::system_shutting_down ? Problem::stopping
                                                           : Problem::cluster_unavailable;
  const Problem usual = problem_of(error.code());
  return http_status(usual) == 504 ? usual : Problem::node_timeout;
}

// Such an error leaves the key of a durable grain unused: see internal::uses_up_key().
bool is_temporary_handler_error(const Error& error) {
  const int status = http_status(problem_of(error.code()));
  return is_handler_error(error) &&
         (status == 429 || status >= 502 || error.code() == ErrorCode::ask_cycle);
}

}  // namespace

ProblemDetails problem_of_ask(const Error& error) {
  auto details = ProblemDetails::from_error(error).with_code(classify_ask(error));
  // The handler has run, so a repetition without a key would repeat its effects on others.
  if (is_temporary_handler_error(error)) return std::move(details).retryable_with_key();
  return details;
}

OrProblem<Message> result_of_ask(Result<Message> reply) {
  reply = goakt::internal::unwrap_replay(std::move(reply));
  if (reply) return *std::move(reply);
  if (is_success_without_reply(reply.error())) return Message::make<Ack>();
  return problem(problem_of_ask(reply.error()));
}

}  // namespace goakt::server
