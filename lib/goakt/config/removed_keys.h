#pragma once

#include "goakt/base/export.h"

#include <optional>
#include <string>
#include <string_view>

namespace goakt::config {

// If `name` is a setting of an earlier release, or an environment variable of one, returns the rest
// of a sentence about it: "was removed in release 3.0; use nats.servers instead".
GOAKT_INTERNAL_API std::optional<std::string> removal_notice(std::string_view name);

}  // namespace goakt::config
