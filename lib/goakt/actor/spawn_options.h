#pragma once

#include "goakt/actor/mailbox.h"
#include "goakt/actor/passivation.h"
#include "goakt/actor/supervisor.h"

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace goakt {

class Dependency;

// What an actor does with other messages while it waits for a reply (GoAkt's reentrancy package).
enum class ReentrancyMode : std::uint8_t {
  off = 0,                  // ctx.request fails
  allow_all = 1,            // the actor handles other messages meanwhile
  stash_non_reentrant = 2,  // user messages wait and keep their order
};

// Applies to ctx.request. Coroutine handlers behave as with stash_non_reentrant unless the mode is
// allow_all.
struct Reentrancy {
  ReentrancyMode mode = ReentrancyMode::off;  // the default for the actor's requests
  int max_in_flight = 0;                      // no limit if zero or negative
};

// Which threads run an actor.
enum class DispatcherKind : std::uint8_t {
  normal,    // the workers: handlers must not block
  blocking,  // a pool of threads that may block
};

// Makes an actor a singleton of the cluster, see ActorSystem::spawn_singleton. The values limit its
// spawn; GoAkt has the same ones.
struct Singleton {
  // No further attempt begins after this time.
  std::chrono::nanoseconds spawn_timeout = std::chrono::seconds(30);
  // Before the second attempt. Later ones follow at longer intervals.
  std::chrono::nanoseconds wait_interval = std::chrono::milliseconds(500);
  // The maximum number of attempts after the first one.
  int max_retries = 5;
};

// Options of one actor. Where an option is not set, that of the system applies; role and reentrancy
// are inherited from the parent.
struct SpawnOptions {
  // When the actor is stopped to free its memory; see SystemOptions::passivation_timeout.
  std::optional<Passivation> passivation = {};
  bool long_lived = false;  // same as passivation = Passivation::long_lived()
  // Handles the failures of this actor. If null, SystemOptions::default_supervisor applies.
  std::shared_ptr<const Supervisor> supervisor = {};
  // The order and the capacity of the mailbox. By default, it is an unbounded FIFO queue.
  std::optional<Mailbox> mailbox = {};
  // Allows ReceiveContext::stash.
  bool stashing = false;
  // Allows ReceiveContext::request, and determines what the actor handles while it waits.
  std::optional<Reentrancy> reentrancy = {};
  // Objects that the actor finds by their ids. They travel with it to other nodes.
  std::vector<std::shared_ptr<Dependency>> dependencies = {};
  std::optional<std::chrono::nanoseconds> init_timeout = {};  // must be positive
  // The actor may move to another node of the cluster.
  bool relocatable = true;
  // If it is not empty, placement and relocation choose only members that have this role.
  std::string role = {};
  // Choose `blocking` if the handlers block, for example on files or a database.
  DispatcherKind dispatcher = DispatcherKind::normal;
  // A restart creates the actor's object again, with copies of the arguments of the spawn. With
  // this option it keeps the actor as it is, with its object, behaviour, children and timers: the
  // actor continues with the next message. Required if the arguments cannot be copied.
  bool keep_on_restart = false;
  // If an actor of that name is running, fail with actor_already_exists instead of returning it.
  bool unique = false;
};

// Options of an actor that is spawned by the name of its kind, on this node or another one. Options
// that are not set have the values of the kind.
struct KindOptions {
  std::optional<Passivation> passivation = {};        // as in SpawnOptions
  std::shared_ptr<const Supervisor> supervisor = {};  // as in SpawnOptions
  bool stashing = false;  // true has an effect, false does not: some kinds need a stash
  std::optional<Reentrancy> reentrancy = {};  // as in SpawnOptions
  // In addition to those of the kind. One with the same id replaces the kind's.
  std::vector<std::shared_ptr<Dependency>> dependencies = {};
  std::optional<std::chrono::nanoseconds> init_timeout = {};  // as in SpawnOptions
  bool relocatable = true;  // false has an effect, true does not: some kinds cannot move
  std::string role = {};    // as in SpawnOptions
  // The actor is a singleton: long-lived and relocatable, whatever the other options say.
  std::optional<Singleton> singleton = {};
};

// How the member of the cluster is chosen that runs a new actor. Corresponds to GoAkt's
// SpawnPlacement.
enum class Placement : std::uint8_t {
  round_robin,  // one after the other, in an order that all members share
  random,
  local,       // this node
  least_load,  // the member with the fewest actors
};

// Selects the datacenters that match all members that are not empty.
struct DatacenterSelector {
  std::string name = {};    // the name or the id
  std::string region = {};  // as in the setting datacenter.region
  std::string zone = {};    // as in the setting datacenter.zone
  // The datacenter must have each of these labels with that value.
  std::map<std::string, std::string> labels = {};

  // Returns true if no condition is set.
  bool empty() const { return name.empty() && region.empty() && zone.empty() && labels.empty(); }
};

// Options of ActorSystem::spawn_on.
struct SpawnOnOptions {
  // How the member is chosen among the eligible ones.
  Placement placement = Placement::round_robin;
  // The remoting address of a member, HOST:PORT, or its id. `placement` has no effect then.
  std::string node = {};
  // Only members that have `actor.role`, if it is set, are chosen. With `actor.singleton`, it is
  // the oldest one, whatever the other options say.
  KindOptions actor = {};
  // If it is not empty, the actor runs in an active datacenter that matches: in this one if
  // possible. In another one, a random member runs it. Errors: datacenter_record_not_found,
  // no_eligible_node (all that match are drained), datacenter_not_ready, datacenter_stale_records.
  DatacenterSelector datacenter = {};
};

// The options of ctx.spawn_on that can be written in the call itself. Unlike SpawnOnOptions, they
// are safe as a temporary in a co_await expression.
struct NodeChoice {
  Placement placement = Placement::round_robin;  // as in SpawnOnOptions
  std::string_view node = {};                    // as in SpawnOnOptions
  std::string_view role = {};                    // as SpawnOnOptions::actor.role
};

}  // namespace goakt
