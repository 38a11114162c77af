#include "goakt/actor/message/exposure.h"

#include "goakt/actor/message/caller.h"

#include <algorithm>
#include <string>

namespace goakt::internal {

namespace {

// An exception must neither admit the caller nor end the thread of a connection.
bool is_authorized(Exposure::Authorize authorize, const Caller& caller, std::string_view name) {
  try {
    return authorize(caller, name);
  } catch (...) {
    return false;
  }
}

// An end user gets one text for all reasons, and so does not learn which kinds and actors exist.
std::string hint_for(const Caller& caller) {
  if (caller.is_user())
    return "end users reach a kind only if it declares exposes, and is_public or an authorize that "
           "admits them; events always need authorize";
  if (caller.is_service()) return "the function authorize of the kind has refused this service";
  return "a kind that declares authorize refuses anonymous callers; send Authorization: Bearer "
         "TOKEN";
}

Status no_access_to(std::string_view name, const Caller& caller) {
  return unexpected(
      Error(ErrorCode::permission_denied, "the caller has no access to " + std::string(name))
          .with_hint(hint_for(caller)));
}

const Exposure& or_default(const Exposure* exposure) {
  static const Exposure nothing;
  return exposure != nullptr ? *exposure : nothing;
}

bool has_audience(const Exposure* exposure) {
  const Exposure& rules = or_default(exposure);
  return rules.messages && (rules.authorize != nullptr || !rules.messages->empty());
}

}  // namespace

std::string_view audience_of(const Exposure* exposure) {
  if (!has_audience(exposure)) return "none";
  if (exposure->authorize != nullptr) return "authorized";
  return exposure->is_public ? "public" : "services";
}

bool is_open_to(const Exposure* exposure, const Caller& caller) {
  const auto& [exposed, authorize, is_public] = or_default(exposure);
  if (caller.is_user()) return exposed && (authorize != nullptr || is_public);
  // A rule such as `!caller.is_user() || ...` must not admit a user who omits the token.
  return caller.is_service() || authorize == nullptr;
}

Status check_caller(const Exposure* exposure, const Caller& caller, std::string_view name) {
  const Exposure::Authorize authorize = or_default(exposure).authorize;
  if (is_open_to(exposure, caller) &&
      (authorize == nullptr || is_authorized(authorize, caller, name)))
    return {};
  return no_access_to(name, caller);
}

Status check_readable(const Exposure* exposure) {
  if (has_audience(exposure)) return {};
  return unexpected(
      Error(ErrorCode::permission_denied,
            "the kind exposes nothing, so its states and events are private")
          .with_hint("to open them without a message, its class must declare static constexpr "
                     "auto exposes = goakt::messages<>(); and an authorize that admits the "
                     "readers"));
}

Status check_reader(const Exposure* exposure, const Caller& caller, std::string_view name) {
  if (!caller.is_user()) {
    GOAKT_CHECK(check_readable(exposure));
  } else if (or_default(exposure).authorize == nullptr) {
    return no_access_to(name, caller);
  }
  return check_caller(exposure, caller, name);
}

Status check_exposed(const Exposure* exposure, std::string_view type) {
  if (!or_default(exposure).messages)
    return unexpected(
        Error(ErrorCode::permission_denied, "the receiver does not expose " + std::string(type))
            .with_hint("its class must list the messages that callers may send: static constexpr "
                       "auto exposes = goakt::messages<...>();"));
  const auto& exposed = *exposure->messages;
  if (std::ranges::any_of(exposed, [type](const MessageType* one) { return one->name == type; }))
    return {};
  std::string names;
  for (const MessageType* one : exposed) names.append(names.empty() ? "" : ", ").append(one->name);
  return unexpected(
      Error(ErrorCode::permission_denied,
            "the receiver does not expose " + std::string(type) + ", or that name is misspelled")
          .with_hint("its kind exposes " + (names.empty() ? "no messages" : names)));
}

}  // namespace goakt::internal
