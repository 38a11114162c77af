#pragma once

#include "goakt/base/error.h"
#include "goakt/base/result.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace goakt {

// A fact about an error that the runtime decides by, and that its ErrorCode does not tell. Unlike
// the codes, tags are no part of the API.
enum class ErrorTag : std::uint8_t {
  // See handler_error.h. No other tag reaches another node.
  of_handler,
  // No process listens at the address.
  connection_refused,
  closed_in_handshake,
  handshake_timed_out,
  // These stand for the SQLSTATE of an error of PostgreSQL.
  sql_denied,
  sql_unknown_statement,
  sql_lock_timeout,
  sql_locked_by_migration,
};

// Sets and reads the tags of an error, not those of its causes. All member functions of Error keep
// them.
struct GOAKT_INTERNAL_API ErrorTags {
  static Error add(Error error, ErrorTag tag);
  static bool has(const Error& error, ErrorTag tag);
};

}  // namespace goakt

// Constructors for errors whose text contains more than that of their code. For all others, use
// fail(ErrorCode::dead).
namespace goakt::errors {

// "(actor=X) actor not found"
GOAKT_INTERNAL_API Error actor_not_found(std::string_view name);
// "(actor address=X) address not found"
GOAKT_INTERNAL_API Error address_not_found(std::string_view address);
// "several actors are named X: a/X, b/X and 3 more". Lists some of `names`, which may itself be
// only a part of the `total`.
GOAKT_INTERNAL_API Error ambiguous_name(std::string_view name, std::vector<std::string> names,
                                        std::size_t total);
// "actor=(X) actor already exists"
GOAKT_INTERNAL_API Error actor_already_exists(std::string_view name);
// "name=(X) actor name is reserved"
GOAKT_INTERNAL_API Error reserved_name(std::string_view name);
// "unhandled message" and, in a second line, "the kind X has no handler for TYPE"
GOAKT_INTERNAL_API Error unhandled(std::string_view kind, std::string_view type);
// "address=(X) invalid TCP address"
GOAKT_INTERNAL_API Error invalid_tcp_address(std::string_view address);
// "passivation strategy=(X) invalid passivation strategy, must be one of: ..."
GOAKT_INTERNAL_API Error invalid_passivation_strategy(std::string_view strategy);

// "panic: cause", "internal error: cause", ... Supervision rules can match these types by name.
GOAKT_INTERNAL_API Error panic(std::string_view cause);
GOAKT_INTERNAL_API Error internal(std::string_view cause);
GOAKT_INTERNAL_API Error spawn(std::string_view cause);
GOAKT_INTERNAL_API Error rebalancing(std::string_view cause);

// "preStart failed\ncause", ... Error::is() finds both codes.
GOAKT_INTERNAL_API Error init_failure(Error cause);
GOAKT_INTERNAL_API Error invalid_message(Error cause);
GOAKT_INTERNAL_API Error remote_send_failure(Error cause);

// The text of an error on one line. Wrapped errors, which are on lines of their own, follow a
// colon.
GOAKT_INTERNAL_API std::string in_one_line(std::string_view message);

// Adds the error of a step, if it has one, to those of the steps before it.
GOAKT_INTERNAL_API void add(Status& all, Status one);

}  // namespace goakt::errors

namespace goakt {

// Describes an exception that the runtime has caught from application code.
struct Thrown {
  // Describes the exception that is being handled. Call it within a catch block only.
  GOAKT_INTERNAL_API static Thrown current();

  const Error* error = nullptr;  // if an Error was thrown; valid until the catch block ends
  std::string what;
  std::string type;  // such as "std::runtime_error"
};

// Returns the Result of a function that may throw. A thrown Error is returned as it is, and any
// other exception as the Error that `describe(const Thrown&)` returns.
template <class Function, class Describe>
auto guarded(const Function& function, const Describe& describe) -> decltype(function()) {
  try {
    return function();
  } catch (...) {
    const Thrown thrown = Thrown::current();
    return unexpected(thrown.error != nullptr ? thrown.error->clone() : describe(thrown));
  }
}

// As above, with the error "exception: WHAT".
template <class Function>
auto guarded(const Function& function) {
  return guarded(function, [](const Thrown& thrown) {
    return Error(ErrorCode::internal, "exception: " + thrown.what);
  });
}

}  // namespace goakt
