#pragma once

#include "flag_rules.h"

#include <string>
#include <string_view>

namespace goaktctl {

// Rewrites the detail of a node's problem invalid-argument, which names the fields of the admin
// API, so that it names those of `flags` that have set them: "maxMoves must be ..." becomes
// "--limit must be ...". The range of a field in milliseconds becomes one of durations.
std::string with_flag_names(std::string_view detail, const GivenNames& flags);

}  // namespace goaktctl
