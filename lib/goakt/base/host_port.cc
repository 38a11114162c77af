#include "goakt/base/host_port.h"

#include <boost/asio/ip/address.hpp>

#include <algorithm>
#include <charconv>
#include <system_error>

namespace goakt {

namespace {

namespace asio_ip = boost::asio::ip;

std::optional<asio_ip::address> asio_address(std::string_view text) {
  // Asio would accept any zone, and stop at a zero byte.
  if (text.find_first_of(std::string_view("%\0", 2)) != std::string_view::npos) return std::nullopt;
  boost::system::error_code error;
  asio_ip::address address = asio_ip::make_address(std::string(text), error);
  if (error) return std::nullopt;
  return address;
}

// Reads ::ffff:10.0.0.4 as 10.0.0.4.
std::optional<asio_ip::address> unmapped_address(std::string_view text) {
  std::optional<asio_ip::address> address = asio_address(text);
  if (!address || address->is_v4() || !address->to_v6().is_v4_mapped()) return address;
  return asio_ip::address(asio_ip::make_address_v4(asio_ip::v4_mapped, address->to_v6()));
}

std::string_view without_zone(std::string_view host) {
  return host.substr(0, host.find('%'));
}

}  // namespace

std::optional<IpAddress> parse_ip_address(std::string_view text) {
  const std::optional<asio_ip::address> address = asio_address(text);
  if (!address) return std::nullopt;
  if (address->is_v6()) return address->to_v6().to_bytes();
  return asio_ip::make_address_v6(asio_ip::v4_mapped, address->to_v4()).to_bytes();
}

std::string format_ipv4(const std::array<std::uint8_t, 4>& address) {
  return asio_ip::address_v4(address).to_string();
}

std::string format_ipv6(const IpAddress& address) {
  return asio_ip::address_v6(address).to_string();
}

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
  if (is_ipv6(parts->host)) return HostPort{asio_address(parts->host)->to_string(), parts->port};
  if (parts->host.find(':') != std::string_view::npos && !is_ipv6(without_zone(parts->host)))
    return std::nullopt;
  return HostPort{std::string(parts->host), parts->port};
}

std::optional<std::string> ipv6_advice(std::string_view text) {
  if (const std::size_t slashes = text.find("//"); slashes != std::string_view::npos)
    text.remove_prefix(slashes + 2);
  text = text.substr(0, text.find_first_of("/?#"));
  text.remove_prefix(text.rfind('@') + 1);  // Without an @, npos + 1 is 0.
  if (std::ranges::count(text, ':') < 2) return std::nullopt;
  const std::size_t end = text.find(']');
  if (!text.starts_with('[') || end == std::string_view::npos)
    return "an IPv6 address needs brackets before its port, as in [::1]:4258";
  if (is_ipv6(without_zone(text.substr(1, end - 1)))) return std::nullopt;
  return "the text in brackets is not an IPv6 address";
}

std::string canonical_host_port(std::string_view text) {
  const auto parts = parse_host_port(text);
  return parts ? join_host_port(parts->host, parts->port) : std::string(text);
}

bool is_ipv6(std::string_view host) {
  // The first test spares the usual hosts a copy.
  return host.find(':') != std::string_view::npos && asio_address(host).has_value();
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
  const std::optional<asio_ip::address> address = unmapped_address(host);
  return address ? address->is_loopback() : host == "localhost";
}

bool is_unspecified(std::string_view host) {
  const std::optional<asio_ip::address> address = unmapped_address(host);
  return address && address->is_unspecified();
}

bool is_link_local(std::string_view host) {
  if (is_ipv6(without_zone(host))) return asio_address(without_zone(host))->to_v6().is_link_local();
  return host.starts_with("169.254.") && asio_address(host).has_value();
}

}  // namespace goakt
