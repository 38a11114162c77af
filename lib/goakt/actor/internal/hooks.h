#pragma once

#include "goakt/actor/internal/completion.h"
#include "goakt/actor/message/envelope.h"
#include "goakt/actor/message/grain_source.h"
#include "goakt/actor/pid.h"
#include "goakt/actor/ports/endpoint.h"
#include "goakt/actor/ports/stored_hooks.h"
#include "goakt/actor/task.h"
#include "goakt/base/address.h"
#include "goakt/base/clock.h"
#include "goakt/base/grain_id.h"
#include "goakt/base/metrics/outcomes.h"
#include "goakt/base/result.h"

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>

namespace goakt {
class ReceiveContext;
struct Arrival;
struct SpawnOptions;
}  // namespace goakt

// All that the core knows of its features (docs/internals/runtime.md#the-core-and-its-features). A
// feature implements these interfaces in its own folder, and node/create_system.cc installs it.
//
// Invariants: A message to a plain local actor passes no hook; the comment of each interface names
// the flag or pointer that leads to it. A function that takes a Cell is called by the thread that
// runs the actor's turn or spawns it. One that takes a Pid, an id or a name is thread-safe.
namespace goakt::internal {

class Gate;
class IndexSet;
struct Cell;
struct DurableKind;
struct GrainKind;

// -- The life of the system

// Base class of the subsystems that extend the core of an actor system, such as grains, schedules
// and topics. Each system has one instance of each, and notifies it when it starts and stops.
class Feature {
 public:
  Feature() = default;
  Feature(const Feature&) = delete;
  Feature& operator=(const Feature&) = delete;
  virtual ~Feature() = default;

  // The guardians exist, and no user actor does.
  virtual void on_start() {}

  // A kind of grain has been registered. It exists as long as the system.
  virtual void on_grain_kind(const GrainKind* /*kind*/) {}

  // The system begins to stop. Its shutdown hooks follow.
  virtual void on_stopping() {}

  // The user actors have stopped, or their time is up. May block until the deadline.
  virtual void on_actors_stopped(TimePoint /*deadline*/) {}

  // The shutdown hooks have ended, and timers no longer fire.
  virtual void on_stopped() {}

  // The threads have ended. Call discard_unstopped() for cells that are not in the table of names.
  virtual void on_destroy() {}
};

// -- The life of an actor

// Why an actor is being stopped.
enum class StopMode : std::uint8_t {
  stop,
  passivate,  // as stop, but published as ActorPassivated
  restart,    // the actor starts again when it has stopped
  move,       // as restart, but on another node
};

// The base class of the data that a subsystem (Feature) attaches to one actor. The runtime notifies
// this object when the actor ends.
class Attachment {
 public:
  virtual ~Attachment() = default;

  // The actor has stopped, has moved away or could not start. The core then drops its pointer.
  virtual void on_detach(Cell& cell) = 0;
};

// The mailbox entry of a timer that has fired. It carries the timer's id, so that the message can
// be dropped if the timer is cancelled before the actor handles it.
struct TimerFired {
  std::uint64_t timer;
  Message message;
};

// The interface through which the actor runtime uses the timers that one actor has set for itself.
// It is stored in CellExtension::timers.
class TimerHooks {
 public:
  virtual ~TimerHooks() = default;

  // Returns the message to handle, or an empty one if the timer has been cancelled or replaced.
  virtual Message take(Cell& cell, TimerFired& fired) = 0;
  // The actor's object ends, by a stop, a restart or a move.
  virtual void cancel_all(Cell& cell) = 0;

  // For passivation. If the actor has handled nothing but timers lately, the second returns the
  // time of the first of them, as System::now_ms.
  virtual bool empty() const = 0;
  virtual std::optional<std::int64_t> undisturbed_since(const Cell& cell) const = 0;
};

// The interface through which the actor runtime tells the message scheduler that an actor has
// stopped. The scheduler then removes the schedules that send to this actor.
class ScheduleHooks : public Feature {
 public:
  // The handle no longer leads to an actor. Costs one load if there are no schedules.
  void target_stopped(const Pid& target) {
    if (count_.load(std::memory_order_seq_cst) != 0) forget_target(target);
  }

 protected:
  virtual void forget_target(const Pid& target) = 0;

  std::atomic<std::size_t> count_{0};  // of the schedules
};

// What happens to a message that its receiver does not accept.
enum class Refused : std::uint8_t {
  destroyed,    // The sender gets the error.
  reported,     // Likewise, and a dead letter that cannot be replayed records it.
  dead_letter,  // The sender of a tell gets no error, so its dead letter can be replayed.
};

// -- Grains: messages to a GrainId, and cells with the flag kGrain

// The interface through which the actor runtime finds grains and sends messages to them.
class GrainHooks : public Feature {
 public:
  // Returns the activation if it is on this node and accepts messages, else an empty handle.
  virtual Pid find_active(const GrainId& id) const = 0;
  // Sends a message whose origin is set, and activates the grain if necessary. After an error, the
  // message has become a dead letter, and its ask has failed.
  virtual Status send(const GrainId& id, Message message, Refused then) = 0;
  // As send() with Refused::dead_letter, for a grain that was not found to be active. Never blocks.
  virtual Status route(const GrainId& id, Message message, GrainSource source) = 0;
  // See RemoteAccess::follow_tells.
  virtual void follow_tells(const Address& grain, const std::set<std::string_view>& senders) = 0;
  // Returns how long an activation may take. For a kind that this node lacks, that is the default.
  virtual Duration activation_timeout(const GrainId& id) const = 0;
  // Returns the number of messages that wait for their grains to be found or activated.
  virtual std::size_t waiting_messages() const = 0;
  // Returns true if a message for that grain goes straight to another node.
  virtual bool is_known_elsewhere(const GrainId& id) const = 0;

  // Memory is short: begins to deactivate some idle grains. Reads all of them. Thread-safe.
  virtual void evict_idle() = 0;

  // The grain has got a PoisonPill.
  virtual void deactivate(Cell& cell) = 0;
  // The grain is about to handle the message. Returns true if only a member with a newer version of
  // the application should. The message then moves there with the grain, or has failed.
  virtual bool pass_to_newer_member(Cell& cell, Envelope* message) = 0;
  // After post_stop. Returns true if the grain has tells on their way, which its next activation
  // could overtake from another node. It then calls end_stopped() later.
  virtual bool awaits_tells(Cell& cell) = 0;
  // The activation ends. Its mailbox, and the chain `closed_inbox`, are for the next one.
  virtual void take_mailbox(Cell& cell, Envelope* closed_inbox) = 0;
  // Then this takes the cell out of the table of names.
  virtual void release(Cell& cell) = 0;
};

// -- Durable actors: cells with the flag kDurable

// The interface through which the actor runtime handles each message of a durable grain as a
// transaction. It is stored in CellExtension::transactions. Only the thread that is running the
// grain may use it.
class Transactions {
 public:
  // An actor takes no messages while it has so many steps unconfirmed, or tells set aside.
  static constexpr std::size_t kMaxWaiting = 1'024;

  virtual ~Transactions() = default;

  // Sets the state of the object, before each pre_start. Errors: state_unavailable,
  // state_unreadable, request_canceled.
  virtual Task<Status> load(ReceiveContext& ctx) = 0;
  // That load, the constructor or pre_start has failed, for another reason than an outage.
  virtual void on_failed_start(const Error& error) = 0;
  // Before post_stop. Returns true if no commit is open, and otherwise calls finish_stop() later.
  virtual bool drain() = 0;
  // Returns what takes the output of the actor's code now (output.h), or null if it may leave.
  virtual Gate* gate() = 0;
  // Returns true if messages or their output wait outside the mailbox.
  virtual bool is_busy() const = 0;
  // Returns true if the state that was last accepted is not empty. Async-signal-safe.
  virtual bool has_state() const = 0;

  // Durable messages and reminders come from the database, and bypass the mailbox. The first
  // function is called for a WakeUp (messages.h) with that origin, and answers it later.
  virtual void wake(std::uint64_t origin, std::string_view prefetch) = 0;
  virtual bool has_due_message() const = 0;
  // Returns true if the actor has a due message, and it is not the turn of the mailbox.
  // That turn ends early with a call without `may_have_mail`.
  virtual bool is_due_message_next(bool may_have_mail) = 0;
  // Returns true after a due message if they have had their share of the time.
  virtual bool has_used_due_slice() const = 0;

  // Both begin a transaction and return the message for the handler. They return null if there is
  // nothing to handle; a message that has to wait is then in CellExtension::stash.
  virtual Envelope* begin_due_message() = 0;
  virtual Envelope* begin_message(Envelope* message) = 0;
  // The handler is about to run. What it stores inherits this context, which may be null.
  virtual void set_context(const MessageContext* context) = 0;
  // The actor sets or cancels a timer, which is no output, but is more than a read.
  virtual void on_timer_change() = 0;
  // A coroutine of the actor is going to wait. Throws if it must not.
  virtual void before_wait() = 0;
  // Takes the place of conclude() (runner.h). Returns false if no transaction is open.
  virtual bool end_message(ReceiveContext& ctx) = 0;
};

// The interface through which the actor runtime calls the subsystem for durable grains, for example
// when a durable kind is registered. The folder durable/ implements it.
class DurabilityHooks : public Feature {
 public:
  // A durable class is being registered as the kind of grain `name`. Returns its indexes. Error:
  // invalid_argument if it cannot run in this system, or with these options.
  virtual Result<std::shared_ptr<const IndexSet>> admit(std::string_view name,
                                                        const DurableKind& kind,
                                                        const SpawnOptions& options) = 0;
  // Error: invalid_argument if the kind cannot have a grain with that id.
  virtual Status check_name(const DurableKind& kind, const GrainId& id) const = 0;
  virtual std::unique_ptr<Transactions> attach(Cell& cell) = 0;
};

// The interface through which the actor runtime calls the subsystem that runs activities. For
// example, it asks which grain to blame if the code of an activity crashes the process.
class ActivityHooks : public Feature {
 public:
  // If the actor runs an attempt, returns the grain that is blamed for a crash, and otherwise an
  // empty text. Async-signal-safe.
  virtual std::string_view blamed_grain(const Cell& cell) const noexcept = 0;
  // Waits for the threads of blocking attempts, at most until that time of the real clock.
  virtual Status stop_threads(TimePoint deadline) = 0;
  // Appends those of each kind of activity.
  virtual void add_outcomes(Outcomes& outcomes) const = 0;
};

// -- Actors on other nodes: handles whose cells have the flag kRemote

// The interface through which the actor runtime operates on handles to actors on other nodes. Such
// handles are kept in a bounded cache. A handle that has been evicted from the cache behaves as if
// its actor had stopped.
class RemoteHooks : public Feature {
 public:
  enum class Command : std::uint8_t { stop, restart, reinstate };

  // Keeps the handle from being evicted while the result exists. Returns null if it is too late.
  virtual std::shared_ptr<const void> pin(const Pid& actor) = 0;
  // See keep_handle() in delivery.h.
  virtual Status keep(const Pid& actor) = 0;
  virtual std::string address_of(const Pid& actor) = 0;

  // Takes ownership. Errors: dead, and those of the connection.
  virtual Status deliver(const Pid& to, Envelope* message, Refused then) = 0;
  // Requires a pinned handle. `completion` may be null.
  virtual void command(const Pid& actor, Command command, Duration timeout,
                       CompletionPtr completion) = 0;

  // A local actor begins and ends to watch a remote one. `has_ended`: it has got Terminated.
  // For `activation`, see watch.h.
  virtual void watch(Cell& watcher, const Pid& actor, std::string_view activation) = 0;
  virtual void unwatch(Cell& watcher, const Pid& actor, bool has_ended) = 0;
  // A remote actor begins and ends to watch a local one. The first returns false at a limit.
  virtual bool add_watcher(Cell& actor, const Pid& watcher) = 0;
  virtual void remove_watcher(Cell& actor, const Pid& watcher) = 0;
};

// -- Names that are unique in a cluster: Hooks::names is not null

// What the handle for a name is needed for.
enum class NameUse : std::uint8_t {
  lookup,   // The actor's node confirms it. May block.
  command,  // As lookup, but other datacenters are not searched.
  tell,     // A cached address will do. May block.
  ask,      // As tell, but the name is resolved again if that address is outdated.
  route,    // Never blocks: messages wait, in order with those of deliver(), for the address.
};

// The interface through which the actor runtime registers and resolves the names of actors in a
// cluster.
class NameHooks : public Feature {
 public:
  // Errors: actor_not_found, and those of the store of names.
  virtual Result<Pid> find(std::string_view name, NameUse use) = 0;
  // As NameUse::lookup, but never blocks. Calls `done` on any thread, possibly before it returns.
  virtual void find_async(std::string_view name, std::function<void(Result<Pid>)> done) = 0;
  // Sends a message whose origin is set. Never blocks. After an error, `message` is unchanged.
  virtual Status deliver(std::string_view name, Message& message) = 0;
  // Sends a tell of a thread that may wait for a lookup. Errors: those of find() and Pid::tell.
  virtual Status tell(std::string_view name, Message message) = 0;

  // The life of a cell with has_cluster_name(). It starts only if its claim succeeds.
  virtual void claim(Cell& cell, CompletionPtr claimed) = 0;
  virtual void on_started(Cell& cell, bool has_moved_here) = 0;
  virtual void release(Cell& cell) = 0;
  // An actor that was to move here has not started. Returns true if the feature has taken over the
  // cell and its turn, to send the messages back.
  virtual bool on_arrival_failed(Cell& cell, const Arrival& arrival) = 0;
};

// -- Actors that move between nodes: StopMode::move, the flag kMoved, and CellExtension::arrival

// The interface through which the actor runtime calls the subsystem that moves actors to other
// nodes. For example, the runtime reports that an actor has stopped and can now be started on
// another node.
class MoveHooks : public Feature {
 public:
  // post_stop has run for the move. The feature continues with leave_after_move(), begin_start() or
  // end_stopped() of lifecycle.h.
  virtual void on_stopped_for_move(Cell& cell) = 0;
  // Takes the place of begin_stop() for an actor that stops for a move, or has moved. With
  // StopMode::move, it is a child of an actor that stops for a move.
  virtual void stop(Cell& cell, StopMode mode, CompletionPtr completion) = 0;
  // Returns where an actor with the flag kMoved runs now.
  virtual const std::string& new_address(const Cell& cell) const = 0;
  // Gives the new object what the former one has saved. May throw.
  virtual Status restore(Cell& cell, const Arrival& arrival) = 0;
  // Returns true if it has taken a control message, which the actor must not handle now.
  virtual bool take_notice(Cell& cell, Envelope* notice) = 0;
  // Returns a handle for Terminated::moved_to, or an empty one if the watch cannot follow.
  virtual Pid find_moved(Cell& watcher, std::string_view address) = 0;
  // The actor has failed, and does not resume. Returns true if the feature has taken over, and
  // calls `supervise` in a later turn unless the actor moves away. An empty function cannot wait.
  virtual bool on_failed(Cell& cell, std::string_view reason,
                         std::function<void(Cell&)> supervise) = 0;

  // Returns what a child that is about to start has brought along, or null. Costs one load unless
  // descendants of an actor that has moved are waiting.
  std::shared_ptr<const Arrival> arrival_for(const Cell& child) const {
    return has_trees_.load(std::memory_order_acquire) ? find_arrival(child) : nullptr;
  }

  // An actor with an arrival has started. It handles no message before this returns.
  virtual void on_arrived(Cell& cell, const Arrival& arrival) = 0;

 protected:
  virtual std::shared_ptr<const Arrival> find_arrival(const Cell& child) const = 0;

  std::atomic<bool> has_trees_{false};
};

// -- What must not run after crashes. Errors: quarantined, held_off.

// The interface through which the actor runtime asks the Quarantine whether an actor may start or a
// message may be handled. The Quarantine refuses actors and messages that have crashed a process.
class QuarantineHooks {
 public:
  virtual ~QuarantineHooks() = default;

  // A top-level actor is being spawned.
  virtual Status admit_actor(std::string_view name) const = 0;
  // Called before each handler while System::filters_messages is set.
  virtual Status admit_message(const Cell& cell, const Envelope& message) const = 0;
  // Wraps a task for another thread, so that a crash in it is blamed on the actor that runs now.
  virtual std::function<void()> blame_on_caller(std::function<void()> task) const = 0;
};

// Holds the subsystems of one actor system, such as grains and remoting, each behind one of the
// interfaces in this file. It is stored in System::hooks, and does not change after its creation.
struct Hooks {
  std::unique_ptr<RemoteHooks> remote;
  std::unique_ptr<NameHooks> names;  // null without a cluster
  std::unique_ptr<MoveHooks> moves;
  std::unique_ptr<GrainHooks> grains;
  std::unique_ptr<ScheduleHooks> schedules;
  std::unique_ptr<Feature> topics;
  std::unique_ptr<Feature> streams;
  std::unique_ptr<DurabilityHooks> durability;
  std::unique_ptr<ActivityHooks> activities;
  std::unique_ptr<Feature> backfills;
  std::unique_ptr<QuarantineHooks> quarantine;
  std::unique_ptr<FlowHooks> flows;  // for actors with CellExtension::flow
  StoredHooks* stored = nullptr;     // null in a system that is not that of a node

  // Calls a function of Feature for each of them, in this order.
  template <class... Args>
  void notify(void (Feature::*event)(Args...), Args... args) const {
    for (Feature* const feature : std::array<Feature*, 10>{
             remote.get(), names.get(), moves.get(), grains.get(), schedules.get(), topics.get(),
             streams.get(), durability.get(), activities.get(), backfills.get()})
      if (feature != nullptr) (feature->*event)(args...);
  }
};

}  // namespace goakt::internal
