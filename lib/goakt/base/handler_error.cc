#include "goakt/base/handler_error.h"

#include "goakt/base/problem/ask_outcome.h"
#include "goakt/base/problem/problem.h"

#include <string>
#include <string_view>
#include <utility>

namespace goakt {

namespace {

constexpr std::string_view kHandlerMark = "the receiver's handler has ended with this error";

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
  hint.append(hint.empty() ? "" : "; ").append(kHandlerMark);
  if (invites_retry(error)) error = Error(ErrorCode::handler_interrupted, error.message());
  return std::move(error).with_hint(std::move(hint));
}

bool is_handler_error(const Error& error) {
  return error.hint().ends_with(kHandlerMark);
}

}  // namespace goakt
