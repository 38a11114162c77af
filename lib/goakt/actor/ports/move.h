#pragma once

#include "goakt/actor/message/envelope.h"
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
#include <set>
#include <string>
#include <string_view>
#include <vector>

// The runtime's part in moving a running actor to another node; cluster/placement/io/actor_mover.h
// has the rest. The actor and its descendants accept messages all the time. All functions are
// thread-safe, and only await_arrival() blocks.
namespace goakt {

class ActorSystem;
class RemoteRoute;
struct PreparedSpawn;
struct SpawnOptions;

// The result of Actor::save_snapshot.
using ActorSnapshot = std::optional<std::string>;

// How long the snapshot and the messages of a descendant wait for the parent to spawn it again.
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

  Belongings belongings = {};
  // Those with options are spawned as soon as their parent has started, before it handles a
  // message. Each one gets its snapshot when a child with its path and its kind starts.
  std::vector<Descendant> descendants = {};
  MakeChild make_child = {};
  // The tree goes back to its source if it loses anything.
  bool requires_lossless = false;
  // It stays here even if a snapshot cannot be restored, or a child cannot start.
  bool is_last_resort = false;
  // Set only for a tree from the database, which has no source, and stops instead of going back.
  // It is called when the tree has passed its trial. The tree is held while `hold` has an owner.
  std::function<void(std::shared_ptr<void> hold)> on_confirmed = {};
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
  // An actor that cannot be saved is a loss, instead of an error of the move.
  bool is_last_resort = false;
};

// Where a tree runs after it has left this node.
struct Destination {
  // Of the top-level actor.
  Address address;
  // Returns the route for the messages of an actor of the tree, or null if this node has stopped.
  std::function<std::shared_ptr<RemoteRoute>(const Pid& actor, const Address& to)> route;
  // The paths of the descendants that have moved too. The others end.
  std::set<std::string, std::less<>> descendants = {};
};

// What the runtime needs of remoting, so that timers and watches can move.
struct MoveServices {
  std::function<Result<std::string>(const Message&)> encode;
  std::function<Result<Message>(std::string_view payload)> decode;
  // Returns a handle for an address of another node.
  std::function<Result<Pid>(const Address&)> pid_of;
  // See remote::Client::mark_tells.
  std::function<std::function<bool()>(const std::string& sender)> mark_tells;
};

// Replaces the services of a system, which may be null.
GOAKT_INTERNAL_API void set_move_services(ActorSystem& system,
                                          std::shared_ptr<const MoveServices> services);

// Gets what the tree of the top-level actor `name` loses on this node after await_arrival() has
// returned. It runs under a lock, on any thread, and must not spawn actors.
using LossObserver = std::function<void(const std::string& name, const std::vector<Loss>& losses)>;

// Replaces the observer of a system, which may be empty. The former one is not called afterwards.
GOAKT_INTERNAL_API void observe_losses(ActorSystem& system, LossObserver observer);

// -- The target

// Call it before the actor is spawned with that arrival. From then on, messages for its descendants
// wait for them. await_arrival() must follow. Error: actor_already_exists.
GOAKT_INTERNAL_API Status expect_arrival(ActorSystem& system, const Arrival& arrival);

// Lets an expected tree that moves here wait, as Arrival::on_confirmed does for one from the
// database. Call it while its top-level actor starts.
void hold_arrival(ActorSystem& system, std::string_view name,
                  std::function<void(std::shared_ptr<void> hold)> on_confirmed);

// Waits until the actors of the tree have handled PostStart, and returns what it has lost.
// `spawned` is the outcome of the spawn. After an error, the tree has handled no other message, and
// its name and its messages go back to the source.
GOAKT_INTERNAL_API Result<std::vector<Loss>> await_arrival(ActorSystem& system,
                                                           const Arrival& arrival, Status spawned);

// Returns true if the top-level actor has started here, but may yet go back to its source.
GOAKT_INTERNAL_API bool is_on_trial(ActorSystem& system, std::string_view name);

// Returns null unless the actor comes from another node. Call it while the actor starts.
GOAKT_INTERNAL_API const Arrival* arrival_of(const Pid& actor);

// -- The source

// Lets a top-level actor and its descendants handle the messages that they have, takes their
// snapshots, calls their post_stop, that of children first, and waits for their tells to arrive.
// Later messages wait in their mailboxes. Calls `done` once, on any thread, at the latest after
// `grace` unless the system stops. If it gets the actor's snapshot, finish_move() or cancel_move()
// must follow. Errors, after which the tree stays: request_timeout, relocation_in_progress (it is
// moving already), suspended, dead, and those of save_snapshot and of the review.
//
// Returns a function that calls `done` with request_canceled, unless `done` has been called.
GOAKT_INTERNAL_API std::function<void()> begin_move(const Pid& actor, Duration grace,
                                                    std::function<void(Result<ActorSnapshot>)> done,
                                                    TreeMove tree = {});

// The tree runs elsewhere now. The handles of its actors stay valid: their stashes, their mailboxes
// and all later messages are forwarded in order, and their watchers follow them. Calls `done` when
// this node no longer has an actor of that name, with what could not follow.
GOAKT_INTERNAL_API void finish_move(const Pid& actor, Destination destination,
                                    std::function<void(std::vector<Loss>)> done);

// The tree continues on this node, with its handles, mailboxes, timers and watches. An actor gets
// a new object and PostStart if that can have its state, and if it has spawned no children, which
// may refer to the object. The others only repeat pre_start.
GOAKT_INTERNAL_API void cancel_move(const Pid& actor);

// Returns true from begin_move() until the actor continues on this node, or for ever if it has
// moved.
GOAKT_INTERNAL_API bool is_moving(const Pid& actor);

// For a message that waits until its receiver is found. While the result exists, its sender does
// not leave this node.
GOAKT_INTERNAL_API std::shared_ptr<const void> hold_sender(ActorSystem& system,
                                                           const Message& message);

// For a message to a local actor that is_moving(). If its sender moves too, the sender's next
// messages for that actor follow it.
GOAKT_INTERNAL_API void note_moving_receiver(const Message& message, const Pid& receiver);

// Stops an actor because this node may no longer run it. Unlike Pid::stop, this has no effect on
// an actor that has moved to another node, or whose move turns out to have succeeded. An actor
// that is starting stops after its pre_start.
GOAKT_INTERNAL_API void stop_on_this_node(const Pid& actor);

// Returns the number of messages for actors that have moved away which have not reached their
// route yet.
GOAKT_INTERNAL_API std::uint64_t messages_to_forward(ActorSystem& system);

}  // namespace goakt
