#pragma once

#include "goakt/base/export.h"

#include <string>
#include <vector>

namespace goakt::storage {

// Returns the host names and IP addresses of the servers in a connection string, without Unix
// sockets. Returns none if the string is malformed. Reading a service file may block for five
// seconds.
GOAKT_INTERNAL_API std::vector<std::string> postgres_hosts(const std::string& url);

}  // namespace goakt::storage
