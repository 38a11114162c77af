#include "goakt/plugin/http_client/http_message.h"

#include "goakt/base/text.h"
#include "goakt/durable/activities/activity.h"

namespace goakt {

std::string HttpResponse::header(std::string_view name) const {
  for (const auto& [key, value] : headers)
    if (equal_ignoring_case(key, name)) return value;
  return {};
}

// The body is left out, because services quote the credentials that they refuse.
Status HttpResponse::check_status() const {
  if (status / 100 == 2) return {};
  const std::string code = std::to_string(status);
  Error error = Error::user("http." + code, "the response has status " + code);
  const bool may_pass = status == 408 || status == 429 || status >= 500;
  return unexpected(may_pass ? std::move(error) : final_error(std::move(error)));
}

}  // namespace goakt
