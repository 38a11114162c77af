#pragma once

#include "goakt/base/export.h"
#include "goakt/config/settings.h"

#include <string>

namespace goakt::config {

// Returns the directory for persistent data: data.dir or, if that is "auto", the state directory of
// systemd, /var/lib/goaktd for root, or a directory in the user's home.
GOAKT_INTERNAL_API std::string data_directory(const Settings& settings);

// Returns the name of the snapshot of replicated data within that directory.
GOAKT_INTERNAL_API std::string replicated_data_file(const Settings& settings);

// Returns true if neither data.dir nor $STATE_DIRECTORY names the directory. All programs of the
// user then share it.
GOAKT_INTERNAL_API bool shares_data_directory(const Settings& settings);

// Returns true if the settings name no other database than state.db in the data directory.
GOAKT_INTERNAL_API bool has_default_sqlite_file(const Settings& settings);

// Returns true if, in addition, the node is standalone.
GOAKT_INTERNAL_API bool is_alone_on_default_file(const Settings& settings);

// Returns true if, in addition, no other program shares the directory.
GOAKT_INTERNAL_API bool has_private_database(const Settings& settings);

}  // namespace goakt::config
