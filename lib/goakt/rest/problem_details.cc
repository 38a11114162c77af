#include "goakt/rest/problem_details.h"

#include "goakt/base/error_codes.h"
#include "goakt/base/text.h"

#include <algorithm>

namespace goakt::rest {

namespace {

// "actor-not-found" to "Actor not found".
std::string title_of(std::string_view code) {
  std::string title(code);
  std::replace(title.begin(), title.end(), '-', ' ');
  return upper_case(title.substr(0, 1)) + title.substr(1);
}

}  // namespace

ProblemDetails ProblemDetails::from_error(const Error& error) {
  ProblemDetails details(problem_of(error.code()), error.message());
  details.hint_ = error.hint();
  if (error.code() == ErrorCode::user) details.error_type_ = error.type_name();
  // Only a connection that was never established has certainly not carried the request.
  details.is_not_executed_ =
      details.code_ == Problem::node_unreachable && error.is(ErrorCode::unreachable);
  return details;
}

ProblemDetails ProblemDetails::invalid(std::vector<FieldError> errors) {
  std::string detail;
  for (const FieldError& error : errors) {
    if (!detail.empty()) detail += "; ";
    if (!error.pointer.empty()) detail.append(error.pointer.substr(1)).append(" ");
    detail += error.detail;
  }
  ProblemDetails details(Problem::invalid_argument, std::move(detail));
  details.errors_ = std::move(errors);
  return details;
}

ProblemDetails ProblemDetails::with_hint(std::string hint) && {
  hint_ = std::move(hint);
  return std::move(*this);
}

ProblemDetails ProblemDetails::with_retry_after(std::string seconds) && {
  retry_after_ = std::move(seconds);
  return std::move(*this);
}

ProblemDetails ProblemDetails::with_allow(std::string methods) && {
  allow_ = std::move(methods);
  return std::move(*this);
}

ProblemDetails ProblemDetails::not_executed() && {
  is_not_executed_ = true;
  return std::move(*this);
}

ProblemDetails ProblemDetails::retryable_with_key() && {
  is_retryable_with_key_ = true;
  return std::move(*this);
}

ProblemDetails ProblemDetails::for_end_user() const {
  if (code_ != Problem::state_unavailable && code_ != Problem::state_outcome_unknown) return *this;
  return {code_, "the stored state cannot be read or written now"};
}

Json ProblemDetails::to_json() const {
  Json json;
  json.set("code", problem_code(code_)).set("status", http_status(code_));
  json.set("detail", detail_);
  if (!error_type_.empty()) json.set("errorType", error_type_);
  if (!hint_.empty()) json.set("hint", hint_);
  return json;
}

Json ProblemDetails::to_json(std::string_view instance, std::string_view request_id) const {
  const std::string_view code = problem_code(code_);
  const int status = http_status(code_);
  Json json;
  json.set("type", "https://goaktd/problems/" + std::string(code)).set("title", title_of(code));
  json.set("status", status).set("detail", detail_).set("instance", instance);
  json.set("code", code).set("requestId", request_id);
  json.set("retryable", status == 429 || status >= 502);
  if (is_not_executed_) json.set("executed", false);
  if (!error_type_.empty()) json.set("errorType", error_type_);
  if (!hint_.empty()) json.set("hint", hint_);
  if (!errors_.empty()) {
    Json errors = Json::array();
    for (const FieldError& error : errors_) {
      Json entry;
      entry.set("pointer", error.pointer).set("detail", error.detail);
      errors.push_back(std::move(entry));
    }
    json.set("errors", std::move(errors));
  }
  return json;
}

Response ProblemDetails::to_response(const Request& request) const {
  Response response;
  response.status = http_status(code_);
  response.content_type = kProblemType;
  const ProblemDetails shown = request.identity.is_user() ? for_end_user() : *this;
  Json document = shown.to_json(request.path, request.request_id);
  if (is_retryable_with_key_ && !request.header("idempotency-key").empty())
    document.set("retryable", true);
  response.body = document.dump() + "\n";
  if (!retry_after_.empty() || response.status == 429)
    response.set_header("Retry-After", retry_after_.empty() ? "1" : retry_after_);
  else if (code_ == Problem::held_off)
    response.set_header("Retry-After", "5");
  if (!allow_.empty()) response.set_header("Allow", allow_);
  if (response.status == 401) response.set_header("WWW-Authenticate", "Bearer");
  return response;
}

ProblemDetails missing_credentials(const Request& request) {
  if (request.listener == ListenerKind::proxy && request.header("authorization").empty())
    return {Problem::unauthenticated,
            "credentials are missing; a request with the headers of a proxy, or in HTTP/1.0, "
            "always needs them"};
  return {Problem::unauthenticated, "credentials are missing or invalid"};
}

}  // namespace goakt::rest
