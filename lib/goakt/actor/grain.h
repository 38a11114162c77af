#pragma once

#include "goakt/actor/spawn_options.h"
#include "goakt/base/clock.h"
#include "goakt/base/grain_id.h"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string_view>

// A grain (a virtual actor) is not spawned: its first message activates it on one node of the
// cluster, and it is deactivated when it is idle. See docs/develop/grains.md.
namespace goakt {

// The typed id of a grain of class A, which declares `static constexpr std::string_view kind`:
//
//   const goakt::GrainOf<Cart> cart("4711");
//   goakt::Status sent = system.tell(cart, add);
//   goakt::Result<shop::Items> items = system.ask(cart, shop::Get(), 2s);
//
// Creating an id does not activate the grain; the first message does. A message that A does not
// handle is a compile-time error, and an ask returns the reply type of A's handler. Value type.
template <class A>
class GrainOf : public GrainId {
 public:
  // The grain of that name.
  explicit GrainOf(std::string_view name) : GrainId(A::kind, name) {}

  // Returns the grain of this name in that datacenter; see GrainId::in_datacenter.
  [[nodiscard]] GrainOf in_datacenter(std::string_view datacenter) const {
    GrainOf there = *this;
    static_cast<GrainId&>(there) = GrainId::in_datacenter(datacenter);
    return there;
  }
};

// Which active grains may move to another member to balance the load of a cluster. A move
// deactivates the grain and activates it there. A grain is never moved while one of its handlers
// runs.
enum class Rebalancing : std::uint8_t {
  // Only durable grains without timers, children, subscriptions or watches, because a move would
  // end those. Grains that are not durable would lose their state, so they move only if an operator
  // names their kind in a rebalance.
  if_durable,
  // All grains. Use it for a kind whose pre_start restores whatever it needs.
  always,
  // No grains. A drain still deactivates them.
  never,
};

// The options of all grains of one kind, which are set when the kind is registered:
//
//   plugin.grain<Cart>({.deactivate_after = 10min, .max_active = 50'000});
struct GrainOptions {
  // The idle timeout: a grain that has handled no message for this time is deactivated. Zero
  // disables it.
  CoarseTimespan deactivate_after = std::chrono::minutes(2);
  // The limit of active grains of this kind on one node. Above it, the least recently used grains
  // are deactivated, if they are idle.
  std::size_t max_active = 1'000'000;
  // Where a grain is activated. `local` chooses the node that receives its first message, or a
  // random node if that one cannot run the grain. A saturated node yields the grains that
  // `rebalancing` lets move to one that is clearly less busy.
  Placement placement = Placement::local;
  // If true, a grain whose node fails, stops or is drained is activated on another node without
  // waiting for a message.
  bool eager = false;
  // If true, a grain that has repeated timers does not count as idle. Otherwise its deactivation
  // cancels them. A grain that waits for a one-shot timer is never idle.
  bool timers_keep_alive = false;
  // An activation fails if pre_start_async or the load of the state takes longer than this.
  Timespan activation_timeout = std::chrono::seconds(30);
  // Whether active grains move after members were added or replaced.
  Rebalancing rebalancing = Rebalancing::if_durable;
  // The options of each activation. Without a supervisor, a grain restarts after each failure; one
  // that its supervisor stops or leaves suspended is deactivated. passivation, long_lived,
  // relocatable and keep_on_restart do not apply to grains.
  SpawnOptions actor = {};
};

// A message that activates a grain and has no other effect. It is not passed to any handler. If it
// is sent as an ask, the reply is Ack, and arrives when the grain has started. To deactivate a
// grain, send a PoisonPill.
struct ActivateGrain {};

}  // namespace goakt
