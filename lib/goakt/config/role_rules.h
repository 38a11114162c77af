#pragma once

#include "goakt/base/export.h"

#include <string>
#include <string_view>
#include <vector>

// What all ports need of rules such as "CN=ops-*:operator". Only the HTTP ports have roles; see
// server::RoleRule.
namespace goakt::config {

// In the pattern, '*' matches any text.
GOAKT_INTERNAL_API bool matches_pattern(std::string_view pattern, std::string_view text);

// Returns true if the first rule that matches the subject of a certificate gives it the role none.
bool is_revoked(const std::vector<std::string>& rules, std::string_view subject);

}  // namespace goakt::config
