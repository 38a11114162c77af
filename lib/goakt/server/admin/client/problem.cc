#include "goakt/server/admin/client/problem.h"

#include "goakt/base/formats/json.h"
#include "goakt/base/formats/safe_text.h"
#include "goakt/base/problem/problem.h"

namespace goakt::admin {

namespace {

// The exit code for a problem with an unknown code, from a newer server or a proxy.
int exit_of_status(int status) {
  switch (status) {
    case 401:
    case 403:
      return 5;
    case 404:
    case 410:
      return 1;  // Only a known code proves that the object does not exist.
    case 409:
    case 412:
    case 422:
      return 4;
    case 424:
      return 12;
    case 429:
    case 502:
    case 503:
      return 6;
    case 501:
      return 13;
    case 504:
      return 7;
    default:
      return status >= 400 && status < 500 ? 2 : 1;
  }
}

// Marks each further line of a server's text, so that none can pass for a hint or another error.
std::string with_marked_lines(std::string_view text) {
  std::string marked;
  for (const char c : text.substr(0, text.find_last_not_of("\r\n") + 1)) {
    if (c != '\r') marked += c;
    if (c == '\n') marked += "  | ";
  }
  return marked;
}

}  // namespace

int exit_of_problem_code(std::string_view code, int status) {
#define GOAKT_X(name, text, status_of, exit_of) \
  if (code == text) return exit_of;
  GOAKT_PROBLEMS(GOAKT_X)
#undef GOAKT_X
  return exit_of_status(status);
}

CallFailure CallFailure::from_answer(int status, std::string_view body) {
  CallFailure failure;
  failure.status = status;
  Json document = Json::parse(body).value_or(Json());
  if (document.find("code") != nullptr) {
    failure.code = document.text("code");
    failure.title = document.text("title");
    failure.detail = document.text("detail");
    failure.hint = document.text("hint");
    failure.request_id = document.text("requestId");
  } else {
    failure.code = "unexpected-answer";
    failure.title = "Unexpected response";
    failure.detail = "status " + std::to_string(status);
    if (!body.empty()) failure.detail.append(": ").append(body.substr(0, 200));
    document = {{"title", failure.title}, {"status", status}, {"code", failure.code}};
    document["detail"] = failure.detail;
  }
  failure.exit = exit_of_problem_code(failure.code, status);
  // The router uses the code of missing objects, although it has not looked for one.
  if (document.is_true("unknownRoute")) {
    failure.code = "unknown-route";
    failure.exit = 13;
    if (failure.hint.empty())
      failure.hint = "check the endpoint, and that no proxy changes the path";
    document["code"] = failure.code;
    document["hint"] = failure.hint;
  }
  failure.document = document.dump();
  failure.body = body;
  failure.detail = with_marked_lines(failure.detail);
  for (std::string* text : {&failure.code, &failure.title, &failure.hint, &failure.request_id})
    *text = printable(*text);
  return failure;
}

CallFailure CallFailure::from_error(const Error& error, std::string_view request_id) {
  CallFailure failure;
  failure.request_id = request_id;
  failure.detail = error.message();
  failure.hint = error.hint();
  switch (error.code()) {
    case ErrorCode::unreachable:
      failure.code = "unreachable";
      failure.title = "Unreachable";
      failure.exit = kExitNotApplied;
      break;
    case ErrorCode::connection_lost:
      failure.code = "connection-lost";
      failure.title = "Connection lost";
      failure.exit = kExitNotApplied;  // of a read; see in_doubt()
      break;
    case ErrorCode::request_timeout:
      failure.code = "timeout";
      failure.title = "No response in time";
      failure.exit = kExitOutcomeUnknown;
      break;
    case ErrorCode::permission_denied:
      failure.code = "unauthenticated";
      failure.title = "Unauthenticated";
      failure.exit = 5;
      break;
    case ErrorCode::invalid_argument:
      failure.code = "invalid-argument";
      failure.title = "Invalid argument";
      failure.exit = 2;
      break;
    default:
      failure.code = "failed";
      failure.title = "Failed";
      failure.exit = 1;
  }
  Json document = {{"title", failure.title}, {"code", failure.code}};
  document["detail"] = failure.detail;
  if (!failure.hint.empty()) document["hint"] = failure.hint;
  if (!failure.request_id.empty()) document["requestId"] = failure.request_id;
  failure.document = document.dump();
  return failure;
}

CallFailure CallFailure::in_doubt() && {
  exit = kExitOutcomeUnknown;
  if (hint.empty()) hint = "the request may have been executed; check before you retry";
  Json json = Json::parse(document).value_or(Json::object());
  json["hint"] = hint;
  document = json.dump();
  return std::move(*this);
}

}  // namespace goakt::admin
