#pragma once

#include "goakt/actor/spawn_options.h"
#include "goakt/base/grain_id.h"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string_view>

// A grain is an actor that nobody spawns: its first message activates it, on one node of the
// cluster, and it is deactivated when it is idle. docs/actors/grains.md has the guarantees.
namespace goakt {

// The id of a grain of class A, which declares `static constexpr std::string_view kind`. A message
// that A does not handle is a compile-time error, and an ask returns the type of A's reply.
template <class A>
class GrainOf : public GrainId {
 public:
  // The grain of that name.
  explicit GrainOf(std::string_view name) : GrainId(A::kind, name) {}
};

// Which active grains may be deactivated and activated on another member, so that the members of a
// cluster have even shares. A grain is never moved while one of its handlers runs.
enum class Rebalancing : std::uint8_t {
  // Durable grains, unless they have timers, children, subscriptions or watches, which would end.
  // Others lose their state, so they move only in a rebalance for which an operator names the kind.
  if_durable,
  // All of them. For a kind whose pre_start restores whatever it needs.
  always,
  // None. A drain still deactivates them.
  never,
};

// The options of all grains of one kind (GoAkt's GrainOption).
struct GrainOptions {
  // A grain that has handled no message for this time is deactivated. If zero, it never is.
  std::chrono::milliseconds deactivate_after = std::chrono::minutes(2);
  // Above this number on one node, the grains that have been idle for the longest are deactivated.
  std::size_t max_active = 1'000'000;
  // Where a grain is activated. `local` is the node that has its first message, if that node can
  // run it, and otherwise a random one.
  Placement placement = Placement::local;
  // When its node is drained or fails, the grain is activated elsewhere without a message.
  bool eager = false;
  // A grain that has timers is not idle. By default, they end with its deactivation.
  bool timers_keep_alive = false;
  // An activation fails if pre_start_async or the load of the state has not ended by then.
  std::chrono::nanoseconds activation_timeout = std::chrono::seconds(30);
  // Whether active grains move after members were added or replaced.
  Rebalancing rebalancing = Rebalancing::if_durable;
  // The options of each activation. Without a supervisor, a grain restarts after each failure; one
  // that its supervisor stops or leaves suspended is deactivated. passivation, long_lived,
  // relocatable and keep_on_restart do not apply to grains.
  SpawnOptions actor = {};
};

// Activates a grain. No handler gets it; as an ask, it has the reply Ack when the grain has
// started. A PoisonPill deactivates a grain.
struct ActivateGrain {};

}  // namespace goakt
