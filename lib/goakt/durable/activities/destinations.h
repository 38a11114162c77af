#pragma once

#include "goakt/base/export.h"
#include "goakt/base/formats/host_pattern.h"
#include "goakt/base/result.h"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::internal {

// The servers that one kind of activity may call; see ActivityOptions::destinations. Immutable.
class GOAKT_INTERNAL_API Destinations {
 public:
  // A server that an activity wants to connect to: the host in its URL, one IP address of that
  // host, and the port.
  struct Target {
    std::string_view host;  // as in the URL
    IpAddress address;
    std::uint16_t port;
    bool is_own_port = false;  // This node listens there.
  };

  // Error: invalid_argument, which quotes the entry.
  [[nodiscard]] static Result<Destinations> parse(const std::vector<std::string>& entries);

  // Returns those for a redirect to another host. The default trusts the URLs of the application,
  // but not a server that points into the private network.
  const Destinations& for_redirects() const;

  // Error: permission_denied, with the reason.
  [[nodiscard]] Status check(const Target& target) const;
  // Fails likewise if the name is refused whatever its addresses are, so that it is not looked up.
  [[nodiscard]] Status check_name(std::string_view name, std::uint16_t port) const;
  // Returns true if the name may be left to a proxy without a look at its addresses.
  bool trusts_name(std::string_view name, std::uint16_t port) const;

 private:
  bool lists_name(std::string_view name, std::uint16_t port) const;

  bool is_default_ = false;
  bool has_public_ = false;
  bool has_private_ = false;
  std::vector<HostPattern> patterns_;
};

}  // namespace goakt::internal
