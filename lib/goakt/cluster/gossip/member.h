#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/cluster/gossip/endpoint.h"
#include "goakt/cluster/gossip/messages.h"
#include "goakt/cluster/gossip/suspicion.h"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace goakt::gossip {

// The state of a member. The values are part of the wire format of push/pulls.
enum class State : std::uint8_t { alive = 0, suspect = 1, dead = 2, left = 3 };

GOAKT_INTERNAL_API std::string_view state_name(State state) noexcept;

// The protocol versions that a member supports and uses. There is one set for the gossip protocol
// itself, and one for the application on top of it, which HashiCorp's memberlist calls the
// delegate.
struct Versions {
  std::uint8_t protocol_min = 1;
  std::uint8_t protocol_max = 5;
  std::uint8_t protocol = 2;
  std::uint8_t delegate_min = 0;
  std::uint8_t delegate_max = 0;
  std::uint8_t delegate = 0;

  bool operator==(const Versions&) const = default;

  // Reads the first six bytes. Returns kUnknownVersions for an empty field, and nothing if it has
  // fewer than six bytes.
  GOAKT_INTERNAL_API static std::optional<Versions> parse(const Blob& bytes);
  GOAKT_INTERNAL_API Blob bytes() const;

  bool supports_tcp_ping() const { return protocol_max >= 3; }

  bool supports_nack() const { return protocol_max >= 4; }

  bool supports_crc() const { return protocol_max >= 5; }
};

inline constexpr Versions kUnknownVersions{0, 0, 0, 0, 0, 0};

// The information about a member that the gossip protocol exposes to its users.
struct MemberInfo {
  // The fields that are read for every message come first and share a cache line: in large clusters
  // each access to a member is a cache miss.
  std::string name;
  std::uint32_t incarnation = 0;
  State state = State::dead;
  Versions versions = kUnknownVersions;
  Endpoint endpoint;
  Blob meta;

  // Returns true for alive and suspect members, because a suspect may still refute.
  bool is_present() const { return state == State::alive || state == State::suspect; }

  bool is_gone() const { return !is_present(); }
};

// An entry of the MemberTable: a MemberInfo together with state that is private to the gossip
// protocol.
struct Member : MemberInfo {
  // When the state changed last.
  TimePoint changed{};
  // Set if and only if the state is suspect.
  std::unique_ptr<Suspicion> suspicion;
};

}  // namespace goakt::gossip
