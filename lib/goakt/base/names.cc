#include "goakt/base/names.h"

#include "goakt/base/errors.h"
#include "goakt/base/host_port.h"
#include "goakt/base/text.h"

#include <algorithm>
#include <string>

namespace goakt::names {

Status check_system(std::string_view name) {
  if (name.empty()) return fail(ErrorCode::name_required);
  if (!is_word(name, false)) return fail(ErrorCode::invalid_actor_system_name);
  return {};
}

Status check_actor(std::string_view name) {
  if (name.empty()) return fail(ErrorCode::invalid_argument, "the [name] is required");
  if (name.size() > kMaxLength)
    return fail(ErrorCode::invalid_argument, "actor name is too long. Maximum length is 255");
  if (!is_word(name, true))
    return unexpected(Error(ErrorCode::invalid_argument, std::string(kWordRule))
                          .with_hint("\"" + std::string(name) +
                                     "\" is not a valid actor name: use letters, digits, '.', '-' "
                                     "and '_', and begin with a letter or digit"));
  return {};
}

Status check_user_actor(std::string_view name) {
  GOAKT_CHECK(check_actor(name));
  if (is_reserved(name)) return unexpected(errors::reserved_name(name));
  return {};
}

Status check_id(std::string_view id) {
  if (id.size() < 2 || id.size() > kMaxLength) return fail(ErrorCode::invalid_id);
  if (!is_word(id, false))
    return fail(ErrorCode::invalid_id, std::string("invalid ID: ").append(id));
  return {};
}

Status check_host_port(std::string_view host, std::int32_t port) {
  const bool parseable =
      host.find_first_of(" \t\r\n:/@[]") == std::string_view::npos || is_ipv6(host);
  if (!host.empty() && parseable && port >= 0 && port <= 65535) return {};
  return unexpected(errors::invalid_tcp_address(join_host_port(host, port)));
}

bool is_node_name(std::string_view text) {
  const auto is_allowed = [](char c) {
    return is_letter_or_digit(c) || c == '-' || c == '_' || c == '.';
  };
  return !text.empty() && text.size() <= kMaxNodeLength && is_letter_or_digit(text.front()) &&
         std::ranges::all_of(text, is_allowed) && text != "self" && text != "leader" &&
         text != "all";
}

}  // namespace goakt::names
