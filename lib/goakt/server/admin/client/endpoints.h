#pragma once

#include "goakt/base/result.h"
#include "goakt/net/http/client/address.h"

#include <string>
#include <string_view>
#include <vector>

namespace goakt::admin {

// The addresses at which a client tries to reach the admin API, in the order in which it tries
// them.
struct Endpoints {
  std::vector<http::Address> addresses;
  bool configured = false;            // given by the user, not the default list
  std::vector<std::string> warnings;  // about sockets that were skipped
};

// Parses the URLs that the user has given. Each entry may be a comma-separated list. Error:
// invalid_argument, also if there is none.
[[nodiscard]] Result<Endpoints> parse_endpoints(const std::vector<std::string>& urls);

// The default addresses of a local node: the sockets of the user, the system and the temporary
// directory, or else those of `goaktd --dev 1` to 3 there, then 127.0.0.1:4258. Missing sockets are
// omitted. A socket in a directory that belongs to neither the user nor root is skipped with a
// warning, because another user may have created it to intercept requests, unless only root can
// have created that directory.
Endpoints default_endpoints();

}  // namespace goakt::admin
