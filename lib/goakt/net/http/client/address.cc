#include "goakt/net/http/client/address.h"

#include "goakt/base/host_port.h"
#include "goakt/base/text.h"

#include <algorithm>
#include <utility>

namespace goakt::http {

namespace {

tl::unexpected<Error> invalid_url(std::string_view url, std::string_view why) {
  // What precedes an @ may be a password, and the query or the fragment may contain a token.
  const std::size_t at = url.rfind('@');
  const std::size_t end = std::min(url.find_first_of("?#"), url.size());
  const std::size_t begin = at == std::string_view::npos ? 0 : std::min(at, end);
  std::string text(begin == 0 ? "\"" : "\"...");
  text.append(url.substr(begin, end - begin)).append("\" is not an endpoint: ").append(why);
  return unexpected(Error(ErrorCode::invalid_argument, std::move(text))
                        .with_hint("write unix:///path, http://host:port or https://host:port"));
}

std::uint16_t default_port(bool tls) {
  return tls ? 443 : 80;
}

bool is_plain_host(std::string_view host) {
  const bool has_colon = host.find(':') != std::string_view::npos;
  const std::string_view marks = has_colon ? "-._:%" : "-._";
  return std::ranges::all_of(host, [&](char c) {
    return is_letter_or_digit(c) || marks.find(c) != std::string_view::npos;
  });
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
  if (std::ranges::any_of(rest, [](char c) { return c <= ' ' || c > '~' || c == '#'; }))
    return invalid_url(url, "spaces, # and characters outside ASCII must be percent-encoded");
  if (const std::size_t mark = rest.find('?'); mark != std::string_view::npos) {
    address.query = rest.substr(mark + 1);
    rest = rest.substr(0, mark);
  }
  std::string authority(rest.substr(0, rest.find('/')));
  if (rest.size() > authority.size() + 1) address.path = rest.substr(authority.size());
  if (authority.ends_with(']') || authority.find(':') == std::string::npos)
    authority.append(":").append(std::to_string(default_port(address.tls)));
  auto at = parse_host_port(authority);
  if (!at || at->port == 0) return invalid_url(url, "it needs a host and a port from 1 to 65535");
  if (!is_plain_host(at->host)) return invalid_url(url, "invalid host");
  address.host = std::move(at->host);
  address.port = at->port;
  return address;
}

Result<Address> Address::parse(std::string_view url, std::string_view default_scheme) {
  if (url.find("://") != std::string_view::npos) return parse(url);
  if (!parse_host_port(url)) return invalid_url(url, "it needs a scheme or a port");
  return parse(std::string(default_scheme).append("://").append(url));
}

std::string Address::authority() const {
  if (is_unix()) return "localhost";
  const std::string both = join_host_port(host, port);
  // Some proxies compare the header with the bare name of their virtual host.
  return port == default_port(tls) ? both.substr(0, both.rfind(':')) : both;
}

std::string Address::target(std::string_view resource) const {
  std::string text = path;
  if (text.ends_with('/') && !resource.empty()) text.pop_back();
  text += resource;
  if (text.empty()) text += '/';
  if (query.empty()) return text;
  return text + (text.find('?') == std::string::npos ? '?' : '&') + query;
}

std::string Address::to_string() const {
  if (is_unix()) return "unix://" + unix_path;
  return (tls ? "https://" : "http://") + join_host_port(host, port) + path;
}

}  // namespace goakt::http
