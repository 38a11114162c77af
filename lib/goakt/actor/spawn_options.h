#pragma once

#include "goakt/actor/mailbox.h"
#include "goakt/actor/passivation.h"
#include "goakt/actor/reentrancy.h"
#include "goakt/actor/supervisor.h"

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace goakt {

class Dependency;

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

}  // namespace goakt
