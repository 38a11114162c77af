#include "goakt/base/handler_error.h"

#include <string>
#include <string_view>
#include <utility>

namespace goakt {

namespace {

constexpr std::string_view kHandlerMark = "the receiver's handler has ended with this error";

}  // namespace

Error mark_handler_error(Error error) {
  const ErrorCode code = error.code();
  if (code == ErrorCode::user || code == ErrorCode::panic || code == ErrorCode::unhandled ||
      is_handler_error(error))
    return error;
  std::string hint(error.hint());
  hint.append(hint.empty() ? "" : "; ").append(kHandlerMark);
  return std::move(error).with_hint(std::move(hint));
}

bool is_handler_error(const Error& error) {
  return error.hint().ends_with(kHandlerMark);
}

}  // namespace goakt
