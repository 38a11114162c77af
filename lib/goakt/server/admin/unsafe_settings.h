#pragma once

#include "goakt/config/settings.h"

#include <string>
#include <vector>

namespace goakt::admin {

struct UnsafeSetting {
  config::KeyRef key;
  std::string reason;
};

// Finds valid settings that protect less than they appear to: rules for roles that never apply, and
// servers to which anyone can write. Each is both a warning and a finding. May read the files of
// authorities.
std::vector<UnsafeSetting> find_unsafe_settings(const config::Settings& settings);

}  // namespace goakt::admin
