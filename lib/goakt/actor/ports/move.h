#pragma once

#include "goakt/actor/message/moving_tree.h"
#include "goakt/actor/pid.h"
#include "goakt/base/address.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

// The runtime's part in moving a running actor to another node; cluster/placement/io/actor_mover.h
// has the rest. The actor accepts messages all the time. All functions are thread-safe, and none
// blocks.
namespace goakt {

class ActorSystem;
class RemoteRoute;
struct PreparedSpawn;
struct SpawnOptions;

// The result of Actor::save_snapshot.
using ActorSnapshot = std::optional<std::string>;

// How long the snapshot of a descendant waits for the parent to spawn it again.
inline constexpr Duration kSnapshotLifetime = std::chrono::minutes(5);

// Creates a child that was spawned from outside, from its kind and its options.
using MakeChild = std::function<Result<PreparedSpawn>(const Descendant& child)>;

// The data with which an actor starts on its new node after a move. It contains the snapshot of the
// actor's state and the list of its descendants. It also contains the actor's old record in the
// actor registry, which the new node must replace.
struct Arrival {
  ActorSnapshot snapshot = {};
  // For the Directory: the record that the actor replaces, its store, and its version there.
  std::string record = {};
  std::string store = {};
  std::uint64_t version = 0;
  // The address in that record.
  Address source = {};
  // The actor has ended with its former node, and brings nothing along. Only the Directory sees
  // such an arrival.
  bool is_orphan = false;
  // The actor comes from the cluster of another datacenter, so it replaces no record.
  bool is_foreign = false;

  // Those with options are spawned as soon as their parent has started, before it handles a
  // message. Each one gets its snapshot when a child with its path and its kind starts.
  std::vector<Descendant> descendants = {};
  MakeChild make_child = {};
  // If it is not null, it gets the losses that are known when the spawn returns.
  std::shared_ptr<std::vector<Loss>> losses = {};
};

// The callbacks that customize how an actor and its descendants move to another node. For example,
// one callback can refuse the move before any actor has stopped. Each callback runs on the thread
// that is running one of these actors.
struct TreeMove {
  using EncodeOptions = std::function<Result<std::string>(const SpawnOptions&)>;

  // The last step before anything stops. After an error, the whole tree continues undisturbed.
  std::function<Status(const MovingTree&)> review = [](const MovingTree&) { return Status(); };
  // Returns Descendant::options.
  EncodeOptions encode_options = [](const SpawnOptions&) -> Result<std::string> {
    return fail(ErrorCode::cluster_disabled);
  };
  // For cancel_move(). Required if encode_options can succeed.
  MakeChild make_child = {};
};

// Gets what the tree of the top-level actor `name` has lost on this node after a move. It runs
// under a lock, on any thread, and must not spawn actors.
using LossObserver = std::function<void(const std::string& name, const std::vector<Loss>& losses)>;

// Replaces the observer of a system, which may be empty. The former one is not called afterwards.
GOAKT_INTERNAL_API void observe_losses(ActorSystem& system, LossObserver observer);

// Returns null unless the actor comes from another node. Call it while the actor starts.
GOAKT_INTERNAL_API const Arrival* arrival_of(const Pid& actor);

// Lets a top-level actor and its descendants handle the messages that they have, takes their
// snapshots, stops the descendants and calls the actor's post_stop. Later messages for the actor
// wait in its mailbox. Calls `done` once, on any thread, at the latest after `grace` unless the
// system stops. If it gets the actor's snapshot, finish_move() or cancel_move() must follow.
// Errors, after which the tree stays: request_timeout, relocation_in_progress (it is moving
// already), suspended, dead, and those of the actor's save_snapshot and of the review.
//
// Returns a function that calls `done` with request_canceled, unless `done` has been called.
GOAKT_INTERNAL_API std::function<void()> begin_move(const Pid& actor, Duration grace,
                                                    std::function<void(Result<ActorSnapshot>)> done,
                                                    TreeMove tree = {});

// The actor runs at `address` now. Its handles stay valid: its stash, its mailbox and all later
// messages go to `route`, in order. Watchers get Terminated. Calls `done` when this node no longer
// has an actor of that name.
GOAKT_INTERNAL_API void finish_move(const Pid& actor, std::string address,
                                    std::shared_ptr<RemoteRoute> route, std::function<void()> done);

// The actor restarts on this node, with its snapshot and its descendants as on a target.
GOAKT_INTERNAL_API void cancel_move(const Pid& actor);

// Returns true from begin_move() until the actor continues on this node, or for ever if it has
// moved.
GOAKT_INTERNAL_API bool is_moving(const Pid& actor);

// Stops an actor because this node may no longer run it. Unlike Pid::stop, this has no effect on
// an actor that has moved to another node, or whose move turns out to have succeeded. An actor
// that is starting stops after its pre_start.
GOAKT_INTERNAL_API void stop_on_this_node(const Pid& actor);

// Returns the number of messages for actors that have moved away which have not reached their
// route yet.
GOAKT_INTERNAL_API std::uint64_t messages_to_forward(ActorSystem& system);

}  // namespace goakt
