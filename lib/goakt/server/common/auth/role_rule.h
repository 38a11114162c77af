#pragma once

#include "goakt/server/common/auth/role.h"

#include <optional>
#include <string>
#include <string_view>

namespace goakt::server {

// A rule that gives a role to the holders of all certificates or tokens that match a pattern. For
// example, "CN=ops-*:operator" gives the role operator to certificates whose subject matches
// CN=ops-*.
struct RoleRule {
  std::string pattern;  // '*' matches any text
  Grant grant;

  // Returns nothing if the text is invalid.
  static std::optional<RoleRule> parse(std::string_view text);

  bool matches(std::string_view text) const;
};

}  // namespace goakt::server
