#include "goakt/base/host_port.h"

#include "goakt/base/formats/host_pattern.h"

#include <arpa/inet.h>
#include <charconv>
#include <netinet/in.h>
#include <system_error>

namespace goakt {

namespace {

std::optional<in6_addr> ipv6_bytes(std::string_view host) {
  in6_addr bytes{};
  // The first test spares the usual hosts a copy, and inet_pton() would stop at a zero byte.
  if (host.find(':') == std::string_view::npos || host.find('\0') != std::string_view::npos ||
      ::inet_pton(AF_INET6, std::string(host).c_str(), &bytes) != 1)
    return std::nullopt;
  return bytes;
}

}  // namespace

std::optional<HostPortView> split_host_port(std::string_view text) {
  const auto colon = text.rfind(':');
  if (colon == std::string_view::npos) return std::nullopt;
  std::string_view host = text.substr(0, colon);
  const bool is_bracketed = host.starts_with('[') && host.ends_with(']');
  if (is_bracketed) host = host.substr(1, host.size() - 2);
  if (host.empty() || host.find_first_of("[]") != std::string_view::npos) return std::nullopt;
  if (!is_bracketed && host.find(':') != std::string_view::npos) return std::nullopt;

  const std::string_view digits = text.substr(colon + 1);
  const char* const end = digits.data() + digits.size();
  std::uint16_t port = 0;
  const auto parsed = std::from_chars(digits.data(), end, port);
  if (parsed.ec != std::errc() || parsed.ptr != end) return std::nullopt;
  return HostPortView{host, port};
}

std::optional<HostPort> parse_host_port(std::string_view text) {
  const auto parts = split_host_port(text);
  if (!parts) return std::nullopt;
  const auto bytes = ipv6_bytes(parts->host);
  if (!bytes) return HostPort{std::string(parts->host), parts->port};
  char canonical[INET6_ADDRSTRLEN] = {};
  ::inet_ntop(AF_INET6, &*bytes, canonical, sizeof canonical);
  return HostPort{canonical, parts->port};
}

std::string canonical_host_port(std::string_view text) {
  const auto parts = parse_host_port(text);
  return parts ? join_host_port(parts->host, parts->port) : std::string(text);
}

bool is_ipv6(std::string_view host) {
  return ipv6_bytes(host).has_value();
}

bool has_ipv6_host(std::string_view host_port) {
  const auto parts = split_host_port(host_port);
  return parts && is_ipv6(parts->host);
}

std::string join_host_port(std::string_view host, std::int64_t port) {
  const bool has_colon = host.find(':') != std::string_view::npos;
  std::string text;
  if (has_colon) text += '[';
  text += host;
  if (has_colon) text += ']';
  text += ':';
  return text += std::to_string(port);
}

bool is_loopback(const std::string& host) {
  in_addr v4{};
  if (::inet_pton(AF_INET, host.c_str(), &v4) == 1) return ntohl(v4.s_addr) >> 24 == 127;
  const auto v6 = ipv6_bytes(host);
  if (!v6) return host == "localhost";
  return IN6_IS_ADDR_LOOPBACK(&*v6) || (IN6_IS_ADDR_V4MAPPED(&*v6) && v6->s6_addr[12] == 127);
}

bool is_unspecified(std::string_view host) {
  const auto address = parse_ip_address(host);
  return address == IpAddress{} || address == parse_ip_address("0.0.0.0");
}

bool is_link_local(std::string_view host) {
  const auto v6 = ipv6_bytes(host.substr(0, host.find('%')));
  if (v6) return IN6_IS_ADDR_LINKLOCAL(&*v6);
  return host.starts_with("169.254.") && parse_ip_address(host).has_value();
}

}  // namespace goakt
