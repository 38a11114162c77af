#include "goakt/plugin/http_client/http_message.h"

#include "goakt/base/clock.h"
#include "goakt/base/text.h"
#include "goakt/durable/activities/activity_context.h"
#include "goakt/durable/activities/error_marks.h"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <ctime>
#include <curl/curl.h>

namespace goakt {

namespace {

// RFC 9110, section 10.2.3. A date is compared with the server's own, because its clock may be off.
std::chrono::seconds requested_pause(const HttpResponse& response) {
  const std::string text = response.header("Retry-After");
  if (const auto seconds = parse_real(text))
    return std::chrono::seconds(*seconds > 0 ? std::llround(std::ceil(std::min(*seconds, 1e9)))
                                             : 0);
  const std::time_t until = curl_getdate(text.c_str(), nullptr);
  if (until < 0) return {};
  std::time_t now = curl_getdate(response.header("Date").c_str(), nullptr);
  if (now < 0)
    now =
        std::chrono::floor<std::chrono::seconds>(SystemClock::instance().wall().time_since_epoch())
            .count();
  return std::chrono::seconds(until - now);
}

}  // namespace

std::string HttpResponse::header(std::string_view name) const {
  for (const auto& [key, value] : headers)
    if (equal_ignoring_case(key, name)) return value;
  return {};
}

// The message leaves the body out, because it reaches logs and grains.
Status HttpResponse::check_status() const {
  if (status / 100 == 2) return {};
  const std::string code = std::to_string(status);
  Error error = internal::with_http_details(
      Error::user("http." + code, "the response has status " + code), {request, status, excerpt});
  // 407 comes from a proxy, and says nothing about the request.
  // Services answer 409 while an earlier request with the same key is running, and may succeed.
  const bool may_pass = status == 407 || status == 408 || status == 429 || status >= 500 ||
                        (status == 409 && repeats_key);
  return unexpected(may_pass ? retry_after(std::move(error), requested_pause(*this))
                             : final_error(std::move(error)));
}

}  // namespace goakt
