#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace goakt {

// The pools of threads that an actor system has beside its workers (docs/threads.md). Each kind of
// work has its own, so that none waits for a thread that another kind occupies.
enum class ThreadPool : std::uint8_t {
  // The blocking actors, tasks and event callbacks of applications.
  blocking,
  // Spawns, stops and restarts of single actors, which wait for their hooks.
  requests,
  // Relocations and moves, and the choice of a node for a grain.
  placement,
  // One thread for short tasks that pass on messages. They may run serializers and callbacks of
  // applications.
  delivery,
};

inline constexpr std::array<std::string_view, 4> kThreadPoolNames = {"blocking", "requests",
                                                                     "placement", "delivery"};

}  // namespace goakt
