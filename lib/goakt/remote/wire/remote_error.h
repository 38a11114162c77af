#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/remote/wire/buffer.h"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

// The response to a request that failed: a code and an error text. The texts are GoAkt's and part
// of the protocol, because Go clients recognise errors by searching the text. This file converts
// errors in both directions.
namespace goakt::wire {

// internalpb.Code. Servers send the codes from not_found to deadline_exceeded; clients accept all.
enum class RemoteCode : std::int32_t {
  internal = 0,
  not_found = 1,
  already_exists = 2,
  invalid_argument = 3,
  unavailable = 4,
  failed_precondition = 5,
  internal_error = 6,
  deadline_exceeded = 7,
  resource_exhausted = 8,
  canceled = 9,
  unknown = 10,
};

// One link in a chain of wrapped errors: an Error without its cause.
struct ErrorLink {
  ErrorCode code = ErrorCode::internal;
  std::string message;
  std::string type_name;  // of a user error
  std::string hint;
  bool is_of_handler = false;

  friend bool operator==(const ErrorLink&, const ErrorLink&) = default;
};

struct RemoteError {
  RemoteCode code = RemoteCode::internal_error;
  std::string message;
  // The error itself and those that it wraps, outermost first. Empty in GoAkt's responses.
  std::vector<ErrorLink> chain = {};

  friend bool operator==(const RemoteError&, const RemoteError&) = default;
};

inline constexpr std::string_view kErrorType = "internalpb.Error";

// Converts an error to a response. The second form is for requests that use another code for the
// error than the table of the first form.
GOAKT_INTERNAL_API RemoteError to_remote(const Error& error);
GOAKT_INTERNAL_API RemoteError to_remote(RemoteCode code, const Error& error);
// Converts an error to a response to a goaktd, from which from_remote() restores the same error.
// Its code is always internal_error, so that an error of an actor cannot be mistaken for a
// statement of its node, such as not_found.
GOAKT_INTERNAL_API RemoteError to_remote_whole(const Error& error);

// Converts a response to the error in its chain, or else to the one that GoAkt's client reports for
// it. If the code alone determines that (for example not_found), the text of the peer becomes its
// hint.
GOAKT_INTERNAL_API Error from_remote(const RemoteError& error);

// Write a frame of type kErrorType, and parse its body.
[[nodiscard]] GOAKT_INTERNAL_API Status append_error(Buffer& out, const RemoteError& error);
[[nodiscard]] GOAKT_INTERNAL_API Result<RemoteError> parse_error(std::string_view body);

}  // namespace goakt::wire
