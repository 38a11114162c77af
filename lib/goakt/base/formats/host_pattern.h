#pragma once

#include "goakt/base/export.h"
#include "goakt/base/host_port.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace goakt {

// A pattern that matches servers by host name, IP address or network. It is used in settings that
// list hosts, such as the hosts that activities are allowed to call. Examples:
//
//   pay.example     *.example     10.0.0.4     ::1     10.0.0.0/8     fd00::/8
//
// A name or an address may have a port, as in "*.example:443" or "[::1]:8080", but a network may
// not. Names are case-insensitive, and a final dot is ignored. "*.example" does not match
// "example".
class GOAKT_INTERNAL_API HostPattern {
 public:
  static std::optional<HostPattern> parse(std::string_view text);

  // A pattern for names matches no address, and one for addresses matches no name.
  bool matches(std::string_view name, std::uint16_t port) const;
  bool matches(const IpAddress& address, std::uint16_t port) const;

  bool is_for_names() const { return !name_.empty(); }

  bool is_one_address() const { return !is_for_names() && bits_ == kAllBits; }

  bool has_port() const { return port_ != 0; }

 private:
  static constexpr unsigned kAllBits = 128;

  static std::optional<HostPattern> parse_network(std::string_view address, std::string_view bits);

  std::string name_;  // begins with a dot if it stands for subdomains
  IpAddress network_ = {};
  unsigned bits_ = kAllBits;
  std::uint16_t port_ = 0;
};

}  // namespace goakt
