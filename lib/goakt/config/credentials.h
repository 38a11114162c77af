#pragma once

#include "goakt/config/settings.h"

#include <optional>

namespace goakt::config {

// Returns the first configured setting with which the node authenticates callers or other nodes: a
// file of tokens, the keys of an issuer, or an authority of certificates. A node that has one does
// not trust the other users of its machine, unless a setting says so.
std::optional<KeyRef> credential_setting(const Settings& settings);

}  // namespace goakt::config
