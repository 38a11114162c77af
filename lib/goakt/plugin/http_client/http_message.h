#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace goakt {

// Names and values, in order. A name may occur several times.
using HttpHeaders = std::vector<std::pair<std::string, std::string>>;

// An HTTP request that an activity sends to an external service with HttpClient::send.
struct HttpRequest {
  std::string method = "GET";    // any but CONNECT
  std::string url = {};          // http or https, percent-encoded; see make_url()
  HttpHeaders headers = {};      // the client sets Content-Length, and refuses Transfer-Encoding
  std::string body = {};         // any bytes
  bool follow_redirects = true;  // if false, a redirect is the response
};

// The response to an HTTP request. The body is complete, except that an overlong body of an error
// response is truncated.
struct GOAKT_API HttpResponse {
  int status = 0;            // such as 200
  HttpHeaders headers = {};  // as the server has written them, followed by the trailers
  std::string body = {};     // decompressed, and at most http-client.max-body bytes

  // For a status outside 2xx, the client notes here what check_status() passes on to operators.
  std::string request = {};  // such as "POST https://pay.example:443/charges"
  std::string excerpt = {};  // the beginning of the body, without the secrets of the request
  // The request has an Idempotency-Key, which an earlier attempt may have sent too.
  bool repeats_key = false;

  // Returns the first header with that name, ignoring case, or an empty string.
  std::string header(std::string_view name) const;

  // Succeeds for a status from 200 to 299. Any other is an error with a type name such as
  // "http.402". The activity is retried only for 407, 408, 429, 500 and above, and 409 with
  // `repeats_key`, and not before the time in the header Retry-After. Other errors are final.
  [[nodiscard]] Status check_status() const;
};

}  // namespace goakt
