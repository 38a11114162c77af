#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::server {

// What a caller may do. On the admin API, each role includes the ones before it, and `caller`
// counts as none. `operate` is written "operator". The API for applications admits `caller`, and
// the roles that can send messages through the admin API anyway.
enum class Role : std::uint8_t { none, caller, viewer, operate, admin };

// The role as configuration and token files write it: "viewer", "operator".
std::string_view role_name(Role role);
// Reads a role's name. Returns false for any other word.
bool parse_role(std::string_view word, Role& role);

// The permissions that a token or a certificate gives to its holder: a role, which may be limited
// to certain kinds. In text form it is "operator", for example, or "caller=account+cart" for the
// role caller with the kinds account and cart.
struct Grant {
  Role role = Role::none;
  std::vector<std::string> kinds = {};  // to which a caller is limited; empty: no limit

  // Returns nothing if the text is invalid.
  static std::optional<Grant> parse(std::string_view text);

  std::string text() const;
  bool allows(std::string_view kind) const;
};

}  // namespace goakt::server
