#include "goakt/base/formats/host_pattern.h"

#include "goakt/base/host_port.h"
#include "goakt/base/text.h"

#include <algorithm>
#include <charconv>

namespace goakt {

namespace {

std::string_view without_final_dot(std::string_view name) {
  if (name.ends_with('.')) name.remove_suffix(1);
  return name;
}

// A text of digits and dots is a mistyped address.
bool is_domain_name(std::string_view text) {
  const auto is_allowed = [](char c) {
    return is_letter_or_digit(c) || c == '.' || c == '-' || c == '_';
  };
  return std::ranges::all_of(text, is_allowed) &&
         text.find_first_not_of("0123456789.") != std::string_view::npos;
}

}  // namespace

std::optional<HostPattern> HostPattern::parse(std::string_view text) {
  if (const std::size_t slash = text.find('/'); slash != std::string_view::npos)
    return parse_network(text.substr(0, slash), text.substr(slash + 1));
  const std::optional<HostPort> both = parse_host_port(text);
  if (both && both->port == 0) return std::nullopt;
  HostPattern pattern;
  if (both) pattern.port_ = both->port;
  std::string_view host = both ? std::string_view(both->host) : text;
  if (const auto address = parse_ip_address(host)) {
    pattern.network_ = *address;
    return pattern;
  }
  if (host.starts_with("*.")) host.remove_prefix(1);
  if (!is_domain_name(host)) return std::nullopt;
  pattern.name_ = lower_case(without_final_dot(host));
  return pattern;
}

std::optional<HostPattern> HostPattern::parse_network(std::string_view address,
                                                      std::string_view bits) {
  const std::optional<IpAddress> network = parse_ip_address(address);
  const unsigned width = address.find(':') == std::string_view::npos ? 32 : kAllBits;
  unsigned count = 0;
  const char* const end = bits.data() + bits.size();
  const auto parsed = std::from_chars(bits.data(), end, count);
  if (!network || parsed.ec != std::errc() || parsed.ptr != end || count > width)
    return std::nullopt;
  HostPattern pattern;
  pattern.network_ = *network;
  pattern.bits_ = kAllBits - width + count;
  return pattern;
}

bool HostPattern::matches(std::string_view name, std::uint16_t port) const {
  if (!is_for_names() || (has_port() && port != port_)) return false;
  name = without_final_dot(name);
  if (name_.starts_with('.') && name.size() > name_.size())
    name.remove_prefix(name.size() - name_.size());
  return equal_ignoring_case(name, name_);
}

bool HostPattern::matches(const IpAddress& address, std::uint16_t port) const {
  if (is_for_names() || (has_port() && port != port_)) return false;
  const unsigned bytes = bits_ / 8;
  const unsigned rest = bits_ % 8;
  return std::equal(address.begin(), address.begin() + bytes, network_.begin()) &&
         (rest == 0 || (address[bytes] ^ network_[bytes]) >> (8 - rest) == 0);
}

}  // namespace goakt
