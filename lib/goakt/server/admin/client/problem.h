#pragma once

#include "goakt/base/error.h"

#include <string>
#include <string_view>

namespace goakt::admin {

// Why a call to the admin API failed: the problem document of the server (RFC 9457), or a transport
// error in the same form, so that tools can print both in the same way.
struct CallFailure {
  std::string code;  // one of base/problem/problem.h, or a code of a newer server
  std::string title;
  std::string detail;
  std::string hint;
  std::string request_id;
  int status = 0;        // 0 if no server responded
  int exit = 1;          // the exit code for command-line tools
  std::string document;  // the whole problem as one line of JSON
  std::string body;      // the response as it was received

  // From a response with status 400 or more. A body that is not a problem document, for example the
  // error page of a proxy, is quoted in the detail.
  static CallFailure from_answer(int status, std::string_view body);
  // From a transport error: unreachable, connection lost or timeout.
  static CallFailure from_error(const Error& error, std::string_view request_id);

  // Returns the same failure for a write that may have been executed.
  CallFailure in_doubt() &&;
};

// The exit codes by which scripts decide whether they may retry a write.
inline constexpr int kExitNotApplied = 6;
inline constexpr int kExitOutcomeUnknown = 7;

// The exit code for the code of a problem, or for its status if the code is unknown.
int exit_of_problem_code(std::string_view code, int status);

}  // namespace goakt::admin
