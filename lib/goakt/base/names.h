#pragma once

#include "goakt/base/result.h"

#include <cstddef>
#include <cstdint>
#include <string_view>

// GoAkt's rules for names, and its reserved names. One difference: GoAkt ignores leading and
// trailing spaces when it checks a name, here they are invalid.
namespace goakt::names {

inline constexpr std::size_t kMaxLength = 255;
inline constexpr std::string_view kWordRule =
    "must contain only word characters (i.e. [a-zA-Z0-9] plus non-leading '-' or '_')";

// The names of system actors start with this prefix. Case-sensitive.
inline constexpr std::string_view kReservedPrefix = "GoAkt";

inline constexpr std::string_view kRootGuardian = "GoAktRootGuardian";
inline constexpr std::string_view kUserGuardian = "GoAktUserGuardian";
inline constexpr std::string_view kSystemGuardian = "GoAktSystemGuardian";
inline constexpr std::string_view kDeathWatch = "GoAktDeathWatch";
inline constexpr std::string_view kDeadLetter = "GoAktDeadletter";
inline constexpr std::string_view kNoSender = "GoAktNoSender";
inline constexpr std::string_view kSingletonManager = "GoAktSingletonManager";
inline constexpr std::string_view kRebalancer = "GoAktRebalancer";
inline constexpr std::string_view kRelocationWorker = "GoAktRelocationWorker";
inline constexpr std::string_view kPeerStatesWriter = "GoAktPeerStatesWriter";
inline constexpr std::string_view kTopicActor = "GoAktTopicActor";
inline constexpr std::string_view kReplicator = "GoAktReplicator";
inline constexpr std::string_view kReliableProducerPrefix = "GoAktReliableProducerController-";
inline constexpr std::string_view kReliableConsumerPrefix = "GoAktReliableConsumerController-";

constexpr bool is_reserved(std::string_view name) noexcept {
  return name.substr(0, kReservedPrefix.size()) == kReservedPrefix;
}

// Returns true for the name of a controller of reliable delivery.
constexpr bool is_controller(std::string_view name) noexcept {
  return name.starts_with(kReliableProducerPrefix) || name.starts_with(kReliableConsumerPrefix);
}

// Returns true if the text consists of letters, digits, '-', '_' and, if allowed, '.', and starts
// with a letter or digit.
constexpr bool is_word(std::string_view text, bool dot_allowed) noexcept {
  const auto alphanumeric = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
  };
  if (text.empty() || !alphanumeric(text.front())) return false;
  for (const char c : text)
    if (!alphanumeric(c) && c != '-' && c != '_' && !(dot_allowed && c == '.')) return false;
  return true;
}

// Checks the name of an actor system. It must not contain dots.
[[nodiscard]] GOAKT_INTERNAL_API Status check_system(std::string_view name);
// Checks the name of an actor, which may be a system actor.
[[nodiscard]] GOAKT_INTERNAL_API Status check_actor(std::string_view name);
// Checks the name of a user's actor, which must not be reserved.
[[nodiscard]] GOAKT_INTERNAL_API Status check_user_actor(std::string_view name);
// Checks the id of an extension or a dependency.
[[nodiscard]] GOAKT_INTERNAL_API Status check_id(std::string_view id);
// Checks the host and port of an actor's address. An IPv6 address is given without brackets.
[[nodiscard]] GOAKT_INTERNAL_API Status check_host_port(std::string_view host, std::int32_t port);

// The maximum length of a node's name. It is that of a label in DNS, and so of the name of a pod.
inline constexpr std::size_t kMaxNodeLength = 63;

// Returns true if a node can have this name. Such a name needs no quoting in a shell, a URL or a
// log, and cannot be mistaken for an address or for the words that select nodes.
GOAKT_INTERNAL_API bool is_node_name(std::string_view text);

}  // namespace goakt::names
