#include "goakt/net/endpoint.h"

#include "goakt/base/errors.h"
#include "goakt/base/host_port.h"

#include <algorithm>
#include <charconv>
#include <net/if.h>

namespace goakt::net {

namespace {

std::uint32_t scope_number(const std::string& name) {
  std::uint32_t number = 0;
  const auto [end, error] = std::from_chars(name.data(), name.data() + name.size(), number);
  if (error == std::errc() && end == name.data() + name.size()) return number;
  return ::if_nametoindex(name.c_str());
}

}  // namespace

Result<Endpoint> Endpoint::parse(std::string_view ip, std::uint16_t port) {
  const std::size_t percent = ip.find('%');
  const bool has_zone = percent != std::string_view::npos;
  const std::optional<IpAddress> bytes = parse_ip_address(ip.substr(0, percent));
  if (bytes && is_ipv6(ip.substr(0, percent))) {
    const std::uint32_t scope = has_zone ? scope_number(std::string(ip.substr(percent + 1))) : 0;
    if (!has_zone || scope != 0) return v6(*bytes, port, scope);
  } else if (bytes && !has_zone) {
    return v4({(*bytes)[12], (*bytes)[13], (*bytes)[14], (*bytes)[15]}, port);
  }
  return unexpected(errors::invalid_tcp_address(ip).with_hint("give an IP address, not a name"));
}

Result<Endpoint> Endpoint::parse(std::string_view ip_and_port) {
  const auto address = parse_host_port(ip_and_port);
  if (address) return parse(address->host, address->port);
  return unexpected(
      errors::invalid_tcp_address(ip_and_port).with_hint(ipv6_advice(ip_and_port).value_or("")));
}

Endpoint Endpoint::loopback(std::uint16_t port) {
  return v4({127, 0, 0, 1}, port);
}

Endpoint Endpoint::v4(std::array<std::uint8_t, 4> ip, std::uint16_t port) {
  Endpoint endpoint;
  std::copy(ip.begin(), ip.end(), endpoint.ip_.begin());
  endpoint.port_ = port;
  return endpoint;
}

Endpoint Endpoint::v6(std::array<std::uint8_t, 16> ip, std::uint16_t port, std::uint32_t scope) {
  Endpoint endpoint;
  endpoint.ip_ = ip;
  endpoint.port_ = port;
  endpoint.scope_ = scope;
  endpoint.is_v6_ = true;
  return endpoint;
}

std::array<std::uint8_t, 16> Endpoint::address() const noexcept {
  if (is_v6_) return ip_;
  return {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff, ip_[0], ip_[1], ip_[2], ip_[3]};
}

Endpoint Endpoint::with_port(std::uint16_t port) const noexcept {
  Endpoint other = *this;
  other.port_ = port;
  return other;
}

std::string Endpoint::ip() const {
  std::string out = is_v6_ ? format_ipv6(ip_) : format_ipv4({ip_[0], ip_[1], ip_[2], ip_[3]});
  if (scope_ != 0) {
    char name[IF_NAMESIZE] = {};
    out += '%';
    out += ::if_indextoname(scope_, name) != nullptr ? name : std::to_string(scope_);
  }
  return out;
}

std::string Endpoint::to_string() const {
  return join_host_port(ip(), port_);
}

}  // namespace goakt::net
