#pragma once

#include "goakt/actor/pid.h"
#include "goakt/actor/spawn_options.h"
#include "goakt/base/address.h"
#include "goakt/base/clock.h"
#include "goakt/base/result.h"

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace goakt {

class RemoteRoute;

// The interface to the cluster's actor registry, which records the node that owns the name of each
// top-level actor. Descendants are not registered, and are found by their paths on the node of
// their top-level actor. If
// several nodes have set the same cron schedule, they also use the registry to agree on which node
// sends each scheduled message. The folder cluster/ implements this interface.
//
// No method blocks. A method that takes a callback `done` calls it exactly once, on any thread,
// possibly before the method returns. Thread-safe.
class Directory {
 public:
  Directory() = default;
  Directory(const Directory&) = delete;
  Directory& operator=(const Directory&) = delete;
  virtual ~Directory() = default;

  // Claims the name of an actor that is about to start on this node. Errors: actor_already_exists
  // if another node has an actor of that name, and those of the store of names.
  virtual void claim(const Pid& actor, std::function<void(Status)> done) = 0;
  // Releases the name of an actor that has stopped, or that could not start.
  virtual void release(std::string_view name) = 0;

  // The entry of one actor in the actor registry: its address, its kind and its spawn options.
  struct Record {
    Address address;  // with the incarnation
    std::string kind;
    std::string options;  // an encoded internalpb.Actor
  };

  // As claim(), for an actor of the runtime that other nodes must find. It is never relocated.
  virtual void claim_record(Record /*record*/, std::function<void(Status)> done) { done({}); }

  // Reads the store; the actor may have ended. Errors: actor_not_found, and those of the store.
  virtual void read_record(std::string_view /*name*/, std::function<void(Result<Record>)> done) {
    done(fail(ErrorCode::actor_not_found));
  }

  // Finds the actor of that name on any node. A cached address is confirmed by its node first.
  // Errors: actor_not_found, and those of the store.
  virtual void resolve(std::string_view name, std::function<void(Result<Pid>)> done) = 0;

  // Like resolve(), but searches the other datacenters if this cluster has no actor of that name.
  // NAME@DATACENTER searches only that one.
  virtual void discover(std::string_view name, std::function<void(Result<Pid>)> done) {
    resolve(name, std::move(done));
  }

  // Returns the actor if its address is cached, without a confirmation; else an empty handle.
  virtual Pid cached(std::string_view /*name*/) { return {}; }

  // Returns a handle for the name, which is evicted soon after its last use. Its messages go to the
  // actor that has the name when they are sent, in order; they wait while the name is being
  // resolved. If there is no such actor, they become dead letters, and asks fail with
  // actor_not_found. Error: invalid_argument if no actor can have that name.
  [[nodiscard]] virtual Result<Pid> handle_of(std::string_view name) = 0;

  // Sends a message as through handle_of(), but needs no handle. After an error, `message` is
  // unchanged. Errors: as above, and mailbox_full.
  [[nodiscard]] virtual Status tell(std::string_view /*name*/, Message& /*message*/) {
    return fail(ErrorCode::actor_not_found);
  }

  // Sends a tell if it can go at once to the actor that has got the last one for the name.
  // Otherwise it returns nothing, and `message` is unchanged. Errors: those of Pid::tell.
  virtual std::optional<Status> tell_as_before(std::string_view /*name*/, Message& /*message*/) {
    return std::nullopt;
  }

  // Returns true if messages that this node has sent to the name may still wait or travel.
  virtual bool is_routing(std::string_view /*name*/) { return false; }

  // Returns true if the node, HOST:PORT, is a member of the cluster now.
  virtual bool is_member(std::string_view /*node*/) { return false; }

  // Forgets where the actors of a node were, HOST:PORT, because it has left the cluster.
  virtual void forget_node(std::string_view node) = 0;

  // Forgets where the actor of that name was, because it has moved or stopped.
  virtual void forget_name(std::string_view /*name*/) {}

  // Frees the cached addresses, with their routes, of the nodes that were forgotten. It visits the
  // whole cache.
  virtual void free_forgotten_addresses() {}

  // Returns the route for the messages of an actor that was to move here from `source`, but has not
  // started. Without one, they become dead letters.
  virtual std::shared_ptr<RemoteRoute> route_to_source(const Pid& /*actor*/,
                                                       const Address& /*source*/) {
    return nullptr;
  }

  // Lets the next message for the actor with that path follow those that the node of `source` still
  // has for it.
  virtual void follow_tells(const Address& /*source*/, const std::string& /*path*/) {}

  // Identifies one occurrence of a cron schedule that the nodes of a cluster share. Several nodes
  // may have set the same schedule, but only the node whose claim_run() succeeds sends the message
  // for this occurrence.
  struct Run {
    std::string reference;  // of the schedule
    std::chrono::sys_seconds time = {};
    Duration interval = {};  // until the next run
  };

  // Calls `done` with true on one of the nodes that claim the same run.
  virtual void claim_run(Run /*run*/, std::function<void(bool)> done) { done(true); }

  struct RunStats {
    std::uint64_t waiting = 0;  // for their claim
    std::uint64_t skipped = 0;  // since the start
  };

  virtual RunStats run_stats() const { return {}; }
};

// Spawns actors on the members of a cluster. Implemented by cluster/. Thread-safe.
class Placer {
 public:
  Placer() = default;
  Placer(const Placer&) = delete;
  Placer& operator=(const Placer&) = delete;
  virtual ~Placer() = default;

  // See ActorSystem::spawn_on. Blocks.
  [[nodiscard]] virtual Result<Pid> spawn(std::string_view name, std::string_view kind,
                                          const SpawnOnOptions& options) = 0;
};

}  // namespace goakt
