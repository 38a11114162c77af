#pragma once

#include "goakt/actor/message/remote_actor.h"
#include "goakt/actor/pid.h"
#include "goakt/base/address.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>

namespace goakt {

class ActorSystem;
class RemoteRoute;

namespace internal {
class System;
}

// For how long a node outside the cluster may be unreachable before its watches are given up.
inline constexpr std::chrono::hours kDeathWatchLifetime{1};

// Commands for an actor on another node.
enum class RemoteCommand : std::uint8_t {
  stop,
  restart,
  reinstate,
  // Ends when all earlier tells are in the actor's mailbox, wherever it has moved meanwhile. Fails
  // with remote_send_backpressure if no node has failed, but some of the tells still wait.
  flush,
  // Fails with actor_not_found or address_not_found if the actor has ended.
  probe,
};

// Creates the handles through which an actor system refers to the actors of other nodes. It also
// sends commands, such as a stop or a restart, to those actors, and begins and ends death watches
// between nodes. Thread-safe and cheap to copy. It must not be used after the system has been
// destroyed.
class GOAKT_INTERNAL_API RemoteHandles {
 public:
  explicit RemoteHandles(ActorSystem& system);

  explicit RemoteHandles(internal::System& system) : system_(system) {}

  // Creates a handle to an actor on another node. Its messages go to `route`. Only a
  // HandleTable releases handles before the end of the system. Error: invalid_argument if no actor
  // can have that name.
  [[nodiscard]] Result<Pid> make_pid(Address address, std::shared_ptr<RemoteRoute> route) const;
  // Keeps a handle from being evicted while the result exists. Returns null for a local actor.
  static std::shared_ptr<const RemoteActor> pin(const Pid& pid);
  // Returns its argument, which is then not evicted while its actor lives. Call it for each handle
  // that the application gets. Error: overloaded.
  [[nodiscard]] static Result<Pid> keep(const Pid& pid);
  // For caches of handles. Returns true if the actor's address still leads to this handle: a local
  // actor accepts messages and is not moving, or a remote handle has not been evicted. For the
  // latter, this counts as a use.
  static bool renew(const Pid& pid);
  // Appends Pid::path(), without a temporary text.
  static void append_path(const Pid& pid, std::string& out);

  // Sends a command to an actor on any node. Calls `done` as RemoteRoute::command does.
  void command(const Pid& actor, RemoteCommand command, Duration timeout,
               std::function<void(Status)> done) const;

  // Begin and end the death watch of `watcher` for an actor. One of them may be on another node.
  // Idempotent. If the watch cannot begin, the watcher gets Terminated.
  void watch(const Pid& actor, const Pid& watcher) const;
  void unwatch(const Pid& actor, const Pid& watcher) const;
  // Returns what a local actor would send as WatchGrainReply::activation.
  static std::string activation_of(const Pid& actor);
  // Call it when a node has left the cluster, or has failed. Actors that watch an actor of that
  // node get Terminated, and its names are resolved again. `node` is HOST:PORT of its remoting.
  // Its own watches last until it has been unreachable for kDeathWatchLifetime.
  void node_left(const std::string& node) const;
  // Returns the number of watches that actors of other nodes have on actors of this one.
  std::size_t remote_watchers() const;

 private:
  internal::System& system_;
};

}  // namespace goakt
