#pragma once

#include "goakt/actor/grain.h"
#include "goakt/actor/grains/grain_directory.h"
#include "goakt/actor/message/envelope.h"
#include "goakt/actor/message/state_in_move.h"
#include "goakt/actor/pid.h"
#include "goakt/base/address.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace goakt {

class ActorSystem;

namespace internal {
class Grains;
}

// The counters of one kind of grain on this node.
struct GrainKindMetric {
  std::string kind;
  std::uint64_t active = 0;
  // Since the start of the system. Those that have failed count as activations, too.
  std::uint64_t activations = 0;
  std::uint64_t failed_activations = 0;
  // Grains that have left for a member with a newer version of the application.
  std::uint64_t moves_to_newer = 0;
};

// The interface through which the cluster, remoting and the admin API inspect and control the
// grains of this node. To send messages to these grains, use RemoteAccess instead. Thread-safe, and
// no function blocks.
class GOAKT_INTERNAL_API GrainAccess {
 public:
  // One page of a paginated list of active grains, with the cursor for the next page.
  struct Page {
    std::vector<Pid> grains;
    std::uint64_t next = 0;
  };

  explicit GrainAccess(const ActorSystem& system);

  // Returns null if this node does not have the kind.
  const GrainOptions* options_of(std::string_view kind) const;
  // Returns true if this node has the kind, and its class is durable.
  bool is_durable(std::string_view kind) const;
  // Returns StateInMove::lost if this node does not have the kind.
  StateInMove state_in_move(std::string_view kind) const;
  // Returns the names of the types that a kind of this node handles, or nothing if it may take any.
  std::optional<std::vector<std::string_view>> handled_types(std::string_view kind) const;
  // Applies `exposes` and `authorize`, if this node has the kind. Error: permission_denied.
  [[nodiscard]] Status check_call(const GrainId& id, const Message& message) const;
  // Returns the grain's actor in any state, or an empty handle.
  Pid find(const GrainId& id) const;
  // As ActorSystem::scan_actors.
  Page scan(std::uint64_t cursor, std::size_t limit) const;
  // Ordered by kind.
  std::vector<GrainKindMetric> metrics() const;
  std::size_t count() const;

  // Tells whether this node would activate the grain now. Requires its kind. Errors: those of
  // grain_admission.h.
  [[nodiscard]] Status admit(const GrainId& id, const ActivationCause& cause) const;
  // Returns true while this node activates no grain of any kind.
  bool is_overloaded() const;

  // Runs a task on a worker, unless the system stops first. Those of one kind run one at a time.
  void post(const GrainId& id, std::function<void()> task) const;
  // Begins the activation of a grain whose name this node has just claimed. It runs the grain's
  // constructor, so call it through post(). Errors: system_shutting_down, and those of admit().
  // The leftovers of `predecessor`, an activation on another node, precede all other messages.
  [[nodiscard]] Result<Pid> activate(const GrainId& id, const ActivationCause& cause = {},
                                     const std::optional<Address>& predecessor = {}) const;
  // As tell_in_order() of inspect.h, for a grain on any node. Errors: those of ActorSystem::tell.
  [[nodiscard]] Status tell_in_order(const GrainId& id, Message message) const;
  // Begins to deactivate a grain if it is active here. Its running handlers have `grace` to end.
  void deactivate(const GrainId& id, Duration grace) const;
  // The same, and has it activated again wherever placement then chooses.
  void reactivate(const GrainId& id, Duration grace) const;
  // Deactivates a grain at once, because another node has its name.
  void give_up(const GrainId& id) const;
  // The same for all grains, because this node has lost a split.
  void give_up_all() const;
  // Begins to deactivate some grains of the kind, or of each kind if it is empty; eager ones are
  // then activated again. Their running handlers have `grace` to end. Call it until none is left.
  void evacuate_some(std::string_view kind, Duration grace) const;
  // Deactivates at most `count` idle grains that GrainOptions::rebalancing and `may_leave` let
  // move, and has them activated again. Each of them first calls `on_leaving`, which is destroyed
  // after the last call. `may_leave` is called with a spin lock held.
  void offer(std::string_view kind, std::size_t count,
             std::function<bool(const GrainId&)> may_leave,
             std::function<void(const GrainId&)> on_leaving) const;
  // The same for one grain, which need not be idle: it finishes its running handler, and its
  // waiting messages follow it. It stays if a handler still awaits something after two seconds.
  void offer(const GrainId& id, std::function<void(const GrainId&)> on_leaving) const;

 private:
  internal::Grains& grains_;
};

// Returns true if an actor has moved away or a message was forwarded to one within `period`, if a
// forwarded ask is open, or if messages wait for a grain to be found.
GOAKT_INTERNAL_API bool is_forwarding(ActorSystem& system, Duration period);

}  // namespace goakt
