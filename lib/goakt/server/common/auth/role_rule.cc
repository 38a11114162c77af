#include "goakt/server/common/auth/role_rule.h"

#include <cstddef>

namespace goakt::server {

std::optional<RoleRule> RoleRule::parse(std::string_view text) {
  const std::size_t colon = text.rfind(':');
  if (colon == std::string_view::npos) return std::nullopt;
  const auto grant = Grant::parse(text.substr(colon + 1));
  if (!grant) return std::nullopt;
  return RoleRule{std::string(text.substr(0, colon)), *grant};
}

// Matches in at most quadratic time. One position to return to is enough, because a later '*' can
// match whatever an earlier one could.
bool RoleRule::matches(std::string_view text) const {
  std::size_t p = 0;
  std::size_t t = 0;
  std::size_t star = std::string_view::npos;
  std::size_t after_star = 0;
  while (t < text.size()) {
    if (p < pattern.size() && pattern[p] == '*') {
      star = p++;
      after_star = t;
    } else if (p < pattern.size() && pattern[p] == text[t]) {
      ++p;
      ++t;
    } else if (star != std::string_view::npos) {
      p = star + 1;
      t = ++after_star;
    } else {
      return false;
    }
  }
  while (p < pattern.size() && pattern[p] == '*') ++p;
  return p == pattern.size();
}

}  // namespace goakt::server
