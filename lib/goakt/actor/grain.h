#pragma once

#include "goakt/actor/mailbox.h"
#include "goakt/actor/spawn_options.h"
#include "goakt/actor/supervisor.h"
#include "goakt/base/grain_id.h"

#include <chrono>
#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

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

// The options of all grains of one kind (GoAkt's GrainOption).
struct GrainOptions {
  // A grain that has handled no message for this time is deactivated. If zero, it never is.
  std::chrono::milliseconds deactivate_after = std::chrono::minutes(2);
  // Above this number on one node, the grains that have been idle for the longest are deactivated.
  std::size_t max_active = 1'000'000;
  // Where a grain is activated. `local` is the node that has its first message, if that node can
  // run it, and otherwise a random one.
  Placement placement = Placement::local;
  // If it is not empty, only members that have this role activate the grains.
  std::string role = {};
  // When its node is drained or fails, the grain is activated elsewhere without a message.
  bool eager = false;
  // A grain that has timers is not idle. By default, they end with its deactivation.
  bool timers_keep_alive = false;
  // An activation fails if pre_start_async or the load of the state has not ended by then.
  std::chrono::nanoseconds activation_timeout = std::chrono::seconds(30);
  // If null, a grain restarts after each failure. One that its supervisor stops or leaves suspended
  // is deactivated.
  std::shared_ptr<const Supervisor> supervisor = {};
  std::optional<Mailbox> mailbox = {};                         // as in SpawnOptions
  bool stashing = false;                                       // as in SpawnOptions
  std::optional<Reentrancy> reentrancy = {};                   // as in SpawnOptions
  std::vector<std::shared_ptr<Dependency>> dependencies = {};  // as in SpawnOptions
  DispatcherKind dispatcher = DispatcherKind::normal;          // as in SpawnOptions
};

// Activates a grain. No handler gets it; as an ask, it has the reply Ack when the grain has
// started. A PoisonPill deactivates a grain.
struct ActivateGrain {};

}  // namespace goakt
