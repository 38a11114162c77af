#pragma once

#include "goakt/base/result.h"
#include "goakt/config/keys.h"

#include <string>

namespace goakt::config {

// Returns a value of the key, or an item of its list, with the paths in it resolved. `file` is the
// configuration file that contains the value; it is empty for a flag or a variable. The error
// continues the name of the key.
[[nodiscard]] Result<std::string> resolve_paths(const Key& key, const std::string& text,
                                                const std::string& file);

}  // namespace goakt::config
