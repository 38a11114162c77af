#include "goakt/net/host_names.h"

#include "goakt/base/host_port.h"

#include <algorithm>
#include <netdb.h>

namespace goakt::net {

Result<std::vector<Endpoint>> resolve_host(const std::string& host, std::uint16_t port,
                                           AddressFamily family) {
  addrinfo hints{};
  hints.ai_family = family == AddressFamily::v6 ? AF_INET6 : AF_UNSPEC;
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (const int error = ::getaddrinfo(host.c_str(), nullptr, &hints, &found); error != 0) {
    // RFC 6761: localhost is the loopback address, even if the hosts file lacks it.
    if (host == "localhost" && family == AddressFamily::any)
      return std::vector{Endpoint::loopback(port)};
    return fail(ErrorCode::unreachable, "resolve " + host + ": " + ::gai_strerror(error));
  }
  std::vector<Endpoint> endpoints;
  for (const addrinfo* one = found; one != nullptr; one = one->ai_next) {
    char text[NI_MAXHOST] = {};
    ::getnameinfo(one->ai_addr, one->ai_addrlen, text, sizeof text, nullptr, 0, NI_NUMERICHOST);
    const auto endpoint = Endpoint::parse(text, port);
    if (endpoint && std::find(endpoints.begin(), endpoints.end(), *endpoint) == endpoints.end())
      endpoints.push_back(*endpoint);
  }
  ::freeaddrinfo(found);
  if (endpoints.empty())
    return fail(ErrorCode::unreachable, "resolve " + host + ": it has no address");
  return endpoints;
}

Result<std::vector<Endpoint>> resolve_address(std::string_view address,
                                              std::uint16_t default_port) {
  if (auto endpoint = Endpoint::parse(address)) return std::vector{*endpoint};
  if (auto endpoint = Endpoint::parse(address, default_port)) return std::vector{*endpoint};
  if (const auto parts = parse_host_port(address)) return resolve_host(parts->host, parts->port);
  if (address.empty() || address.find(':') != std::string_view::npos)
    return fail(ErrorCode::invalid_argument,
                "\"" + std::string(address) + "\" is not a host or HOST:PORT");
  return resolve_host(std::string(address), default_port);
}

}  // namespace goakt::net
