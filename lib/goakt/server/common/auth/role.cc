#include "goakt/server/common/auth/role.h"

#include "goakt/base/grain_id.h"
#include "goakt/base/text.h"

#include <algorithm>

namespace goakt::server {

std::string_view role_name(Role role) {
  switch (role) {
    case Role::none:
      return "none";
    case Role::caller:
      return "caller";
    case Role::viewer:
      return "viewer";
    case Role::operate:
      return "operator";
    case Role::admin:
      return "admin";
  }
  return "none";
}

bool parse_role(std::string_view word, Role& role) {
  for (const Role candidate :
       {Role::none, Role::caller, Role::viewer, Role::operate, Role::admin}) {
    if (role_name(candidate) != word) continue;
    role = candidate;
    return true;
  }
  return false;
}

std::optional<Grant> Grant::parse(std::string_view text) {
  const std::string_view word = text.substr(0, text.find('='));
  Grant grant;
  if (!parse_role(word, grant.role)) return std::nullopt;
  for (text.remove_prefix(word.size()); !text.empty();) {
    const std::string_view kind = text.substr(1, text.find('+', 1) - 1);
    if (grant.role != Role::caller || !GrainId(kind, "0").validate()) return std::nullopt;
    grant.kinds.emplace_back(kind);
    text.remove_prefix(kind.size() + 1);
  }
  return grant;
}

std::string Grant::text() const {
  std::string written(role_name(role));
  for (const std::string& kind : kinds)
    written.append(&kind == &kinds.front() ? "=" : "+").append(kind);
  return written;
}

bool Grant::allows(std::string_view kind) const {
  return kinds.empty() || std::ranges::any_of(kinds, [kind](const std::string& allowed) {
           return equal_ignoring_case(allowed, kind);
         });
}

}  // namespace goakt::server
