#include "goakt/net/http/client/address.h"

#include "goakt/base/host_port.h"

#include <utility>

namespace goakt::http {

namespace {

tl::unexpected<Error> invalid_url(std::string_view url, std::string_view why) {
  // What precedes an @ may be a password.
  const std::size_t at = url.rfind('@');
  std::string text(at == std::string_view::npos ? "\"" : "\"...");
  text.append(url.substr(at == std::string_view::npos ? 0 : at))
      .append("\" is not an endpoint: ")
      .append(why);
  return unexpected(Error(ErrorCode::invalid_argument, std::move(text))
                        .with_hint("write unix:///path, http://host:port or https://host:port"));
}

}  // namespace

Result<Address> Address::parse(std::string_view url) {
  constexpr std::string_view kUnix = "unix://";
  constexpr std::string_view kHttp = "http://";
  constexpr std::string_view kHttps = "https://";
  Address address;
  if (url.starts_with(kUnix)) {
    address.unix_path = url.substr(kUnix.size());
    if (!address.unix_path.starts_with('/'))
      return invalid_url(url, "the socket path must be absolute");
    return address;
  }
  address.tls = url.starts_with(kHttps);
  if (!address.tls && !url.starts_with(kHttp)) return invalid_url(url, "unknown scheme");
  std::string_view rest = url.substr(address.tls ? kHttps.size() : kHttp.size());
  if (rest.ends_with('/')) rest.remove_suffix(1);
  auto at = parse_host_port(rest);
  if (!at || at->port == 0) return invalid_url(url, "it needs a host and a port from 1 to 65535");
  if (at->host.find_first_of("/@?# ") != std::string::npos) return invalid_url(url, "invalid host");
  address.host = std::move(at->host);
  address.port = at->port;
  return address;
}

Result<Address> Address::parse(std::string_view url, std::string_view default_scheme) {
  if (url.find("://") != std::string_view::npos) return parse(url);
  return parse(std::string(default_scheme).append("://").append(url));
}

std::string Address::to_string() const {
  if (is_unix()) return "unix://" + unix_path;
  return (tls ? "https://" : "http://") + join_host_port(host, port);
}

}  // namespace goakt::http
