#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

// The situations for which the simulation exists. A sweep fails if one of them has not occurred.
namespace sim::messages {

enum class Situation : std::uint8_t {
  reset_within_write,
  refused_dial,
  reported_tell_handled,
  overflow,
  served_beside_backlog,
  served_during_fault,
  terminated_behind_backlog,
  terminated_during_fault,
  paused,
  failover,
};

inline constexpr std::array<std::string_view, 10> kSituationNames{
    "a connection was reset in the middle of a write",
    "a dial was refused",
    "a tell was handled after its sender had reported a loss",
    "a full mailbox dropped or refused a tell",
    "a tell for a bystander passed a backlog for the same node",
    "a bystander was served while another node had failed",
    "Terminated waited for a backlog",
    "a watched actor stopped while the link to its watcher was broken",
    "a node that had lost the store was found paused",
    "an actor was taken over while the fault of its node lasted",
};

inline std::array<std::uint64_t, kSituationNames.size()> situation_counts{};

inline void count(Situation situation) {
  ++situation_counts[static_cast<std::size_t>(situation)];
}

}  // namespace sim::messages
