#include "goakt/net/http/client/url.h"

#include "goakt/base/formats/percent_encoding.h"
#include "goakt/base/host_port.h"
#include "goakt/base/text.h"

#include <algorithm>
#include <arpa/inet.h>
#include <charconv>
#include <curl/curl.h>
#include <memory>

namespace goakt::http {

namespace {

constexpr std::size_t kMaxUrl = 64 * 1024;

tl::unexpected<Error> invalid_request_url(const std::string& why) {
  return fail(ErrorCode::invalid_argument, "the URL of the request is not valid: " + why);
}

class CurlUrl {
 public:
  // A second text is relative to the first.
  Status read(const std::string& text, unsigned flags = 0) {
    if (text.size() > kMaxUrl) return invalid_request_url("it is longer than 64 KiB");
    if (!std::ranges::all_of(text, is_visible_ascii))
      return invalid_request_url("spaces and characters outside ASCII must be percent-encoded");
    if (const CURLUcode code = curl_url_set(handle_.get(), CURLUPART_URL, text.c_str(), flags))
      return invalid_request_url(curl_url_strerror(code));
    return {};
  }

  std::string part(CURLUPart which, unsigned flags = 0) const {
    char* text = nullptr;
    curl_url_get(handle_.get(), which, &text, flags);
    const std::unique_ptr<char, void (*)(void*)> owner(text, &curl_free);
    return text != nullptr ? text : "";
  }

 private:
  const std::unique_ptr<CURLU, void (*)(CURLU*)> handle_{curl_url(), &curl_url_cleanup};
};

// Returns false for a host that libcurl or a proxy could still turn into another one, such as
// "0x7f.1." or digits outside ASCII.
bool is_unambiguous_host(const std::string& host) {
  const auto is_plain = [](char c) {
    return is_letter_or_digit(c) || c == '.' || c == '-' || c == '_';
  };
  if (parse_ip_address(host)) return true;
  in_addr ignored{};
  const std::string bare = host.substr(0, host.find_last_not_of('.') + 1);
  return !bare.empty() && std::ranges::all_of(bare, is_plain) &&
         ::inet_aton(bare.c_str(), &ignored) == 0;
}

}  // namespace

Result<Url> Url::parse(const std::string& text) {
  CurlUrl parsed;
  GOAKT_CHECK(parsed.read(text, CURLU_PATH_AS_IS));
  const std::string scheme = lower_case(parsed.part(CURLUPART_SCHEME));
  if (scheme != "http" && scheme != "https")
    return invalid_request_url("it must begin with http:// or https://");
  Url url{.tls = scheme == "https",
          .host = lower_case(parsed.part(CURLUPART_HOST)),
          .user = parsed.part(CURLUPART_USER),
          .password = parsed.part(CURLUPART_PASSWORD),
          .path = parsed.part(CURLUPART_PATH),
          .query = parsed.part(CURLUPART_QUERY)};
  if (url.host.starts_with('['))
    url.host = url.host.substr(1, url.host.size() - 2);
  else if (!is_unambiguous_host(url.host))
    return invalid_request_url("its host is neither a name in ASCII nor an address");
  const std::string port = parsed.part(CURLUPART_PORT, CURLU_DEFAULT_PORT);
  std::from_chars(port.data(), port.data() + port.size(), url.port);
  if (url.port == 0) return invalid_request_url("its port is 0");
  return url;
}

std::string Url::server() const {
  return (tls ? "https://" : "http://") + join_host_port(host, port);
}

Result<std::string> resolve_location(const std::string& base, std::string_view location) {
  // Many servers send spaces and UTF-8, which browsers and curl accept.
  std::string encoded;
  for (const char c : location)
    encoded += is_visible_ascii(c) ? std::string(1, c) : percent_encode({&c, 1});
  CurlUrl url;
  GOAKT_CHECK(url.read(base));
  GOAKT_CHECK(url.read(encoded));
  return url.part(CURLUPART_URL);
}

}  // namespace goakt::http
