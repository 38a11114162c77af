#include "goakt/net/http/client/address.h"

#include "goakt/base/formats/server_url.h"
#include "goakt/base/host_port.h"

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

}  // namespace

Result<Address> Address::parse(std::string_view url) {
  return parse(url, "");
}

Result<Address> Address::parse(std::string_view url, std::string_view default_scheme) {
  // What follows this prefix is the name of a file, which is not percent-encoded.
  constexpr std::string_view kUnix = "unix://";
  Address address;
  if (url.starts_with(kUnix)) {
    address.unix_path = url.substr(kUnix.size());
    if (!address.unix_path.starts_with('/'))
      return invalid_url(url, "the socket path must be absolute");
    return address;
  }
  Result<ServerUrl> server = ServerUrl::parse(url, default_scheme);
  if (!server) return invalid_url(url, server.error().message());
  address.tls = server->scheme == "https";
  if (!address.tls && server->scheme != "http") return invalid_url(url, "unknown scheme");
  address.host = std::move(server->host);
  address.port = server->port != 0 ? server->port : default_port(address.tls);
  if (server->path != "/") address.path = std::move(server->path);
  address.query = std::move(server->query);
  return address;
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
