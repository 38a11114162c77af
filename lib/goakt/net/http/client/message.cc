#include "goakt/net/http/client/message.h"

#include "goakt/base/text.h"

#include <algorithm>
#include <utility>

namespace goakt::http {

namespace {

// RFC 9110, section 5.6.2.
bool is_http_token(std::string_view text) {
  constexpr std::string_view kMarks = "!#$%&'*+-.^_`|~";
  return !text.empty() && std::ranges::all_of(text, [&](char c) {
    return is_letter_or_digit(c) || kMarks.find(c) != std::string_view::npos;
  });
}

}  // namespace

bool is_header_value(std::string_view text) {
  return std::ranges::none_of(text,
                              [](unsigned char c) { return (c < ' ' && c != '\t') || c == 0x7f; });
}

Status check_method_and_headers(const Request& request) {
  const auto invalid = [](std::string why) {
    return fail(ErrorCode::invalid_argument, std::move(why));
  };
  if (!is_http_token(request.method) || request.method == "CONNECT")
    return invalid("the method of the request is not valid");
  for (const auto& [name, value] : request.headers) {
    if (!is_http_token(name)) return invalid("the name of a header is not valid");
    if (!is_header_value(value)) return invalid("the header " + name + " has a control character");
    // They could make the server take a part of the body for another request.
    if (equal_ignoring_case(name, "Content-Length") ||
        equal_ignoring_case(name, "Transfer-Encoding"))
      return invalid("the header " + name + " must be left to the client");
  }
  return {};
}

std::string_view Response::header(std::string_view name) const {
  for (const Header& header : headers)
    if (equal_ignoring_case(header.name, name)) return header.value;
  return {};
}

}  // namespace goakt::http
