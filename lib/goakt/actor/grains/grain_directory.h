#pragma once

#include "goakt/actor/pid.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/base/grain_id.h"
#include "goakt/base/result.h"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

namespace goakt {

// Describes the message that causes the activation of a grain. A node uses this to decide whether
// it can run the grain, for example whether it knows the type of the message (grain_admission.h).
// Plain value.
struct ActivationCause {
  // The Message::type_name() of the first message that waits. Empty if that needs no handler.
  std::string message_type = {};
  // The grain has just left this node, which cannot read that message or, if the type is empty, the
  // state (newer_member.h). Other members are not told this.
  bool needs_newer = false;

  bool operator==(const ActivationCause&) const = default;
};

// Why an activation has ended. It determines whether an eager grain is activated again.
enum class GrainEnd : std::uint8_t {
  // It was idle or evicted, or was stopped by itself, its supervisor, a message or an operator.
  deactivated,
  // It had to leave this node, for example because the node is drained or stops.
  displaced,
  start_failed,
};

// The interface through which the runtime finds the node on which a grain is active, and chooses a
// node for a grain that is not active. The cluster implements it (GrainPlacer).
//
// No function blocks. A function that takes a callback `done` calls it exactly once, on any thread,
// possibly before the function returns. Thread-safe.
class GrainDirectory {
 public:
  // The grain on another node; nothing if this node has it.
  using Owner = std::optional<RemoteActor>;

  GrainDirectory() = default;
  GrainDirectory(const GrainDirectory&) = delete;
  GrainDirectory& operator=(const GrainDirectory&) = delete;
  virtual ~GrainDirectory() = default;

  // For a valid id that names a datacenter. Returns it without the datacenter if that is the one of
  // this node, and otherwise unchanged; cached() and locate() then find the grain there.
  virtual Result<GrainId> resolve_datacenter(const GrainId& /*id*/) { return no_datacenters(); }

  // The error for such an id on a node that knows no datacenters.
  static Result<GrainId> no_datacenters() {
    return fail(ErrorCode::datacenter_not_ready, "datacenter.enabled is not set on this node");
  }

  // Returns the grain if the cache has it on another node. Requires a valid id.
  virtual CachedActor cached(const GrainId& id) = 0;
  virtual void forget(const GrainId& id) = 0;

  // Returns a handle for an address that a grain had earlier. It is empty if that node passes on no
  // messages, because it has left or runs GoAkt (Go).
  virtual Pid former_handle(const Address& /*grain*/) { return {}; }

  // Returns a function that tells whether the node at an address has acknowledged all tells that
  // this one has sent to that address so far, or they have become dead letters.
  virtual std::function<bool(const Address&)> mark_tells() {
    return [](const Address&) { return true; };
  }

  // Returns false if the state, the weight or a policy of this node keeps such grains from it.
  virtual bool is_eligible(const GrainId& /*id*/) { return true; }

  // Finds out whether a node has the grain, without activating it. In doubt, it is an error.
  virtual void is_active(const GrainId& id, std::function<void(Result<bool>)> done) {
    done(cached(id).is_confirmed);
  }

  // Returns true if an active member with a newer version of the application has the kind and,
  // unless `type` is empty, a handler for that type.
  virtual bool has_newer_member(std::string_view /*kind*/, std::string_view /*type*/) {
    return false;
  }

  // The same for a member that is not overloaded and, for a durable grain, has its database.
  virtual bool has_ready_newer_member(std::string_view /*kind*/, std::string_view /*type*/,
                                      bool /*is_durable*/) {
    return false;
  }

  // Finds the grain, and has it activated if no node has it. Errors: grain_not_registered,
  // no_eligible_node, grain_activation_barrier_timeout, cluster_quorum, and those of
  // GrainAccess::activate.
  virtual void locate(const GrainId& id, const ActivationCause& cause,
                      std::function<void(Result<Owner>)> done) = 0;
  // Claims the name of the grain and begins its activation, unless it is active here already.
  // Errors: actor_already_exists (another node has it), type_not_registered and no_eligible_node
  // (this node cannot run it), relocation_in_progress (it is being deactivated here), and those of
  // GrainAccess::admit and of the store.
  virtual void activate_here(const GrainId& id, const ActivationCause& cause,
                             std::function<void(Result<Pid>)> done) = 0;
  // Releases the name of a grain that has been deactivated. With `has_leftovers`, this node has yet
  // to pass on tells that the grain had accepted, so the next activation gets it as its
  // predecessor.
  virtual void release(const GrainId& id, GrainEnd end, bool has_leftovers) = 0;
};

}  // namespace goakt
