#pragma once

#include "goakt/base/export.h"
#include "goakt/config/settings.h"

#include <string>

namespace goakt::config {

// Returns the directory for persistent data: data.dir or, if that is "auto", the state directory of
// systemd, /var/lib/goaktd for root, or a directory in the user's home.
GOAKT_INTERNAL_API std::string data_directory(const Settings& settings);

}  // namespace goakt::config
