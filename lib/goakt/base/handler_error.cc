#include "goakt/base/handler_error.h"

#include "goakt/base/errors.h"
#include "goakt/base/problem/ask_outcome.h"
#include "goakt/base/problem/problem.h"

#include <string>
#include <utility>

namespace goakt {

namespace {

bool invites_retry(const Error& error) {
  const int status = http_status(problem_of(error.code()));
  return (status == 429 || status >= 502) && outcome_of(error) != AskOutcome::unknown;
}

}  // namespace

Error mark_handler_error(Error error) {
  const ErrorCode code = error.code();
  if (code == ErrorCode::user || code == ErrorCode::panic || code == ErrorCode::unhandled ||
      is_handler_error(error))
    return error;
  std::string hint(error.hint());
  hint.append(hint.empty() ? "" : "; ").append(kHandlerHint);
  if (invites_retry(error)) error = Error(ErrorCode::handler_interrupted, error.message());
  return ErrorTags::add(std::move(error).with_hint(std::move(hint)), ErrorTag::of_handler);
}

bool is_handler_error(const Error& error) {
  return ErrorTags::has(error, ErrorTag::of_handler);
}

}  // namespace goakt
