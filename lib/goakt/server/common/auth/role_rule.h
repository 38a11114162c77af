#pragma once

#include "goakt/server/common/auth/role.h"

#include <optional>
#include <string>
#include <string_view>

namespace goakt::server {

// Gives a role to the holders of certificates or tokens: "CN=ops-*:operator".
struct RoleRule {
  std::string pattern;  // '*' matches any text
  Grant grant;

  // Returns nothing if the text is invalid.
  static std::optional<RoleRule> parse(std::string_view text);

  bool matches(std::string_view text) const;
};

}  // namespace goakt::server
