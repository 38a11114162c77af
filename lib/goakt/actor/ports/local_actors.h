#pragma once

#include "goakt/actor/passivation.h"
#include "goakt/actor/pid.h"
#include "goakt/actor/spawn_options.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <typeinfo>
#include <vector>

namespace goakt {

class Actor;
class ActorSystem;
struct Behaviour;

namespace internal {
class System;
}

// Gives internal components access to all actors of one actor system, in order to find, describe
// and pause them. Unlike ActorSystem, it also shows system actors, actors that are still starting,
// and actors that have moved away. Thread-safe and cheap to copy. It must not be used after the
// system has been destroyed.
class GOAKT_INTERNAL_API LocalActors {
 public:
  explicit LocalActors(ActorSystem& system);

  explicit LocalActors(internal::System& system) : system_(system) {}

  // Names the kind of a class of actors, for tools and metrics. By default, that is the name of the
  // C++ class. Call it before the system starts.
  void name_kind(const std::type_info& actor_class, std::string_view kind) const;

  // Return the root of the tree of actors and its two children: the parent of the top-level user
  // actors, and that of the runtime's own. The handles are empty before the start.
  Pid root_guardian() const;
  Pid user_guardian() const;
  Pid system_guardian() const;
  // Adds a child to the system guardian of a running system. It gets no PostStart, its failures are
  // ignored, and it stops after the user actors.
  Pid add_system_actor(std::string_view name, std::unique_ptr<Actor> object,
                       const Behaviour& behaviour) const;

  // Returns the actor with that whole path. Also finds system actors and actors that are suspended
  // or stopping. Returns an empty handle if there is none.
  Pid find(std::string_view path) const;
  // The same for the name under `parent`, or at the top level if `parent` is empty. As in an
  // address of GoAkt (Go), `parent` may be only the end of a path, if that fits exactly one actor.
  Pid find(std::string_view parent, std::string_view name) const;
  // Returns the actor with that path if it is starting, or an empty handle. Other nodes can find it
  // as soon as its top-level actor has claimed its name, so RemoteAccess accepts messages for it.
  Pid find_starting(std::string_view path) const;
  // Returns what takes the messages for a descendant of a top-level actor of this node: the actor,
  // which may be starting, or its stand-in after a move. Errors: actor_not_found;
  // relocation_in_progress while the tree arrives or leaves, and after it has left.
  [[nodiscard]] Result<Pid> find_descendant(std::string_view path) const;
  // Returns all user actors at the top level, including those that are starting.
  std::vector<Pid> top_level_actors() const;
  // Returns the former handle of an actor that has moved to another node (move.h), the stand-in of
  // a descendant that has not started since its move, or an empty handle.
  Pid find_moved(std::string_view name) const;
  // Returns true if the actor or the grain with that path runs on this
  // node, or waits here for the end of its move. Error: relocation_in_progress while it is starting
  // or paused, because it may never handle a message here.
  [[nodiscard]] Result<bool> has_actor(std::string_view path) const;

  // From that time on, the user actors of this node start no turn, until another call sets a later
  // time. TimePoint::max() is never. With TimePoint::min(), running turns also end after their
  // current message. Actors that start during a pause run pre_start, and are paused then.
  void pause_actors_at(TimePoint time) const;
  bool are_actors_paused() const;

  static std::string role_of(const Pid& pid);
  // The actor's own passivation, else that of the system.
  static Passivation passivation_of(const Pid& pid);
  // The options with which an actor like this one can be spawned on another node. Call it while the
  // actor starts.
  static SpawnOnOptions options_of(const Pid& pid);
  // The same at any time. Returns nothing if the actor has stopped.
  std::optional<SpawnOnOptions> options_if_alive(const Pid& pid) const;

 private:
  internal::System& system_;
};

}  // namespace goakt
