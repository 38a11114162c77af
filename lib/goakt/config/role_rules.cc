#include "goakt/config/role_rules.h"

#include <cstddef>

namespace goakt::config {

// Matches in at most quadratic time. One position to return to is enough, because a later '*' can
// match whatever an earlier one could.
bool matches_pattern(std::string_view pattern, std::string_view text) {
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

bool is_revoked(const std::vector<std::string>& rules, std::string_view subject) {
  for (const std::string_view rule : rules)
    if (matches_pattern(rule.substr(0, rule.rfind(':')), subject)) return rule.ends_with(":none");
  return false;
}

}  // namespace goakt::config
