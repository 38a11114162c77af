#pragma once

#include "goakt/base/result.h"

#include <functional>
#include <map>
#include <string>
#include <vector>

namespace goakt::storage::postgres {

// The connection options of libpq for one server, by keyword.
using Target = std::map<std::string, std::string>;

// Splits a connection string into one target for each host, and at least one. libpq could try the
// hosts itself, but without blocking it never gives up one that hangs.
//
// `complete`, if set, may add options before they are split; see find_targets().
//
// Error: state_unavailable, with no part of the string, because any part may be the password.
Result<std::vector<Target>> parse_targets(const std::string& url,
                                          const std::function<Status(Target&)>& complete = {});

// Returns true if libpq takes this value of the option `host` for a Unix socket.
inline bool is_unix_socket(const std::string& host) {
  return host.empty() || host.starts_with('/') || host.starts_with('@');
}

}  // namespace goakt::storage::postgres
