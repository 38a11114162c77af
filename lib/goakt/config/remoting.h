#pragma once

#include "goakt/base/export.h"
#include "goakt/base/goakt_version.h"
#include "goakt/config/settings.h"

namespace goakt::config {

// Returns true if any value of the key, even its default, turns remoting.enabled = "auto" on.
GOAKT_INTERNAL_API bool implies_remoting(const Key& key);

// Returns true if the node exchanges messages with other nodes. The value "auto" of
// remoting.enabled means: if the node is a member of a cluster, or if another key of remoting.* or
// tls.* has been configured.
GOAKT_INTERNAL_API bool is_remoting_enabled(const Settings& settings);

// Returns the value of remoting.goakt-version.
GOAKT_INTERNAL_API GoaktVersion goakt_version(const Settings& settings);

}  // namespace goakt::config
