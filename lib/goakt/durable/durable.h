#pragma once

#include "goakt/actor/actor.h"
#include "goakt/actor/detail/durable_kind.h"
#include "goakt/actor/grain.h"
#include "goakt/actor/handlers.h"
#include "goakt/actor/message/envelope.h"
#include "goakt/actor/message/type.h"
#include "goakt/actor/query.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/formats/cron.h"
#include "goakt/base/result.h"
#include "goakt/durable/catalog/recorded_types.h"
#include "goakt/durable/deferred.h"

#include <cstdint>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

namespace google::protobuf {
class Timestamp;
}

namespace goakt {

// The consistency of reads: whether the reply of a handler that changes nothing waits for the
// database. A durable grain selects it with its member `reads`.
enum class Reads : std::uint8_t {
  verified,  // Each reply waits for the database, and is never stale.
  cached,    // Saves that round trip, but can be stale while the grain is active on two nodes.
};

// Describes a reminder that a durable grain has set, as returned by Durable::reminders.
struct ReminderInfo {
  std::string name;             // unique within its grain
  Duration due_in{0};           // until its next run or attempt; zero if it is due or a dead letter
  Duration interval{0};         // zero unless remind_every has set it
  std::string cron;             // empty unless remind_cron has set it
  bool is_dead_letter = false;  // It has used up its attempts, and waits for an operator.
  std::string zone = {};        // Zone::name() of `cron`
};

class ActivityAccepted;  // goakt/activities.h
class ActivityFailed;    // goakt/activities.h
class DeliveryFailed;    // goakt/durable/storage/delivery_failed.h

namespace internal {
class DurableActor;
}

// The maximum number of delivery attempts of a durable message or a reminder. The default is
// unlimited; Durable::max_attempts creates a limit.
class AttemptLimit {
 public:
  AttemptLimit() = default;

 private:
  friend class internal::DurableActor;

  int count_ = 0;
};

// Specifies what happens when one run of a recurring reminder keeps failing. By default, the run is
// retried until it succeeds, and later runs wait for it. Durable::max_attempts and
// Durable::skip_after create a RunLimit that ends the retries.
class RunLimit {
 public:
  RunLimit() = default;

  // The reminder becomes a dead letter when a run has used up its attempts.
  RunLimit(AttemptLimit attempts) : attempts_(attempts) {}  // NOLINT(google-explicit-constructor)

 private:
  friend class internal::DurableActor;

  AttemptLimit attempts_;
  int skip_after_ = 0;
};

namespace internal {

template <class A>
struct ActivityTraits;
class Durability;

// The messages of an Outbox are stored for the receiver with this kind and its name.
inline constexpr std::string_view kOutboxKind = "goakt.outbox";

// The non-template base class of Durable, from which durable grains derive. It holds the code that
// does not depend on the type of a grain's state.
class GOAKT_API DurableActor : public Actor {
 private:
  friend class Durability;
  friend struct StateUpgrade;
  template <class>
  friend class goakt::Durable;

  virtual void* state_value() = 0;
  virtual Status convert_state(std::string_view type, std::string_view bytes) = 0;
  virtual Result<Message> convert_message(std::string_view type, std::string_view bytes) = 0;

  void mark_changed();
  void mark_erased();
  static AttemptLimit limit_of(int attempts);
  static RunLimit skipping_limit(int attempts);
  void add_send(const GrainId& to, const Message& message, AttemptLimit limit);
  void add_send(std::string_view kind, std::string_view name, const Message& message,
                AttemptLimit limit);
  void add_to_outbox(std::string_view outbox, const Message& message);
  void add_reminder(std::string_view name, Duration delay, const Message& message,
                    AttemptLimit limit);
  void add_reminder_at(std::string_view name, const google::protobuf::Timestamp& time,
                       const Message& message, AttemptLimit limit);
  void add_interval_reminder(std::string_view name, Duration interval, const Message& message,
                             RunLimit limit);
  Status add_cron_reminder(std::string_view name, std::string_view expression, Zone zone,
                           const Message& message, RunLimit limit);
  void remove_reminder(std::string_view name);
  std::vector<ReminderInfo> list_reminders() const;
  void add_event(const Message& event);
  void add_activity(std::string_view name, std::string_view kind, const Message& request);
  void remove_activity(std::string_view name);
  std::string_view ended_activity() const;
  void add_deferral(std::string& handle);
  bool add_completion(std::string& handle, Result<Message> result);

  Durability* durability_ = nullptr;
};

}  // namespace internal

// Base class of durable grains: grains whose state, a protobuf message, is stored in a database.
//
//   class Cart final : public goakt::Durable<shop::Items> {
//     void add(const shop::Add& m) { change().add_articles(m.article()); }
//    public:
//     static constexpr std::string_view kind = "cart";
//     static constexpr auto handles = goakt::handlers(&Cart::add);
//   };
//
// Register the class with Plugin::grain or ActorSystem::register_grain, and send messages to
// `GrainOf<Cart>("4711")`. A durable grain cannot be spawned. Its state is stored under the id
// KIND/NAME, so `kind` must never change. Each activation loads the state before pre_start.
//
// Each message is handled in one transaction. A call that adds to this transaction is called a
// change. The following functions make changes: change(), erase(), send(), produce(), record(),
// those that set or cancel reminders and activities, and those that defer, complete or reject a
// reply. They throw an Error if they are called outside a handler. A handler may co_await only
// before its first change; a later co_await throws an Error.
//
// Replies and other outgoing messages are held until the transaction commits. If a handler rejects
// its message or throws after a change, the transaction is rolled back and its outgoing messages
// are discarded. Data members that you add to the class are neither stored nor rolled back.
//
// One handler runs at a time, so the class needs no locks. A durable grain cannot be reentrant or
// have a stash. See docs/develop/durable-state.md.
template <class State>
class Durable : public internal::DurableActor {
  static_assert(internal::ProtobufMessage<State>,
                "the state of a durable grain must be a protobuf message");

 public:
  // The type of the state.
  using DurableState = State;
  // The consistency of reads. Redeclare this member in your class to change it.
  static constexpr Reads reads = Reads::verified;
  // How long the grain remembers an idempotency key (with_key), and so recognizes a retry. Zero
  // selects the setting state.key-retention. Redeclare this member in your class to change it.
  static constexpr Timespan key_retention{};
  // The time to live (TTL) of the state. If your class redeclares this member with a positive
  // value, a state that has not changed for that time is erased, as by erase(). An active grain
  // then restarts.
  static constexpr Timespan time_to_live{};
  // How long a reply may stay deferred. A class that calls defer_reply() must redeclare this member
  // with a positive value. When that time has passed, the call fails for good with no_reply.
  static constexpr Timespan max_deferral{};
  // The fields of the state that queries can use. Redeclare this member in your class to add
  // indexes:
  //
  //   static constexpr auto indexes = goakt::indexes("status", "customer");
  static constexpr auto indexes = goakt::indexes();

  // Override this to migrate a state that was stored as another protobuf type. `type` is the full
  // name of the stored type, and `bytes` is its encoding. The result is saved with the next change.
  // If it returns an error, the activation fails. Queries and the backfill of indexes also call it,
  // on an object whose pre_start has not run.
  virtual Result<State> upgrade(std::string_view /*type*/, std::string_view /*bytes*/) {
    return fail(ErrorCode::state_unreadable, "the class does not override upgrade() to convert it");
  }

  // Override this to migrate a stored durable message or reminder that the class no longer handles
  // or cannot parse. Return a message that the class handles: `return Message::of(converted)`. It
  // may be called more than once for the same message. An error counts as a failed attempt.
  virtual Result<Message> upgrade_message(std::string_view /*type*/, std::string_view /*bytes*/) {
    return fail(ErrorCode::unhandled);
  }

 protected:
  // Returns the state. It is empty for a new grain.
  const State& state() const { return state_; }

  // Returns the state for writing, and marks it to be saved. Do not keep the reference beyond the
  // handler: a later handler that writes through it without calling change() fails with
  // invalid_argument, and its write is undone.
  State& change() {
    mark_changed();
    return state_;
  }

  // Sends a durable message to the grain of class A with that name, and activates that grain. The
  // message is stored in this transaction and retried until the receiver's handler succeeds or
  // `limit` is reached. It takes effect exactly once, and has no reply.
  template <class A, internal::ProtobufMessage M>
  void send(std::string_view name, const M& message, AttemptLimit limit = {}) {
    static_assert(std::is_base_of_v<internal::DurableActor, A>, "the receiver must be durable");
    internal::check_listed<A, M>();
    add_send(A::kind, name, Message::of(message), limit);
  }

  // The same for a typed id. It throws invalid_grain_identity if the id names a datacenter, because
  // a transaction reaches only its own store. Let an activity ask such a grain instead
  // (docs/develop/activities.md).
  template <class A, internal::ProtobufMessage M>
  void send(const GrainOf<A>& to, const M& message, AttemptLimit limit = {}) {
    static_assert(std::is_base_of_v<internal::DurableActor, A>, "the receiver must be durable");
    internal::check_listed<A, M>();
    add_send(to, Message::of(message), limit);
  }

  // Stores a message for the Outbox (<goakt/remote/reliable/outbox.h>) of that name, which delivers
  // it to its consumer or its workers with back-pressure. They need not be running now. The outbox
  // keeps the order of each grain's messages.
  template <internal::ProtobufMessage M>
  void produce(std::string_view outbox, const M& message) {
    static_cast<void>(&internal::kIsProduced<M>);
    add_to_outbox(outbox, Message::of(message));
  }

  // Sets a reminder: a timer that survives deactivation and crashes. The grain gets the message
  // after `delay`, by the clock of the database. Replaces the reminder of that name, which must not
  // be empty. Pass `this` as the first argument, so that the compiler can check that the class
  // handles the message.
  template <class A, internal::ProtobufMessage M>
  void remind(A* /*self*/, const M& message, Timespan delay, std::string_view name,
              AttemptLimit limit = {}) {
    check_reminder<A, M>();
    add_reminder(name, delay, Message::of(message), limit);
  }

  // As remind(), but the grain gets the message at `time`, and never earlier, however distant that
  // is. A time in the past is due at once.
  template <class A, internal::ProtobufMessage M>
  void remind_at(A* /*self*/, const M& message, const google::protobuf::Timestamp& time,
                 std::string_view name, AttemptLimit limit = {}) {
    check_reminder<A, M>();
    add_reminder_at(name, time, Message::of(message), limit);
  }

  // As remind(), but sends the message after each `interval`, until the reminder is cancelled or
  // replaced. A late run does not shift the following ones, and missed runs are merged into one.
  // Throws invalid_timer_interval if the interval is not positive.
  template <class A, internal::ProtobufMessage M>
  void remind_every(A* /*self*/, const M& message, Timespan interval, std::string_view name,
                    RunLimit limit = {}) {
    check_reminder<A, M>();
    add_interval_reminder(name, interval, Message::of(message), limit);
  }

  // As remind_every(), at the times of a cron expression (base/formats/cron.h). Zone::named
  // finds a zone such as "Europe/Berlin", and Zone::local is that of the node on which the grain
  // runs. Errors: invalid_cron, trigger_expired (no future time matches). After an error, nothing
  // has changed.
  template <class A, internal::ProtobufMessage M>
  [[nodiscard]] Status remind_cron(A* /*self*/, const M& message, std::string_view expression,
                                   std::string_view name, Zone zone = Zone::utc,
                                   RunLimit limit = {}) {
    check_reminder<A, M>();
    return add_cron_reminder(name, expression, zone, Message::of(message), limit);
  }

  // Returns the grain's reminders, ordered by name, including the changes of the running handler.
  // Throws an Error if it is called before pre_start, or if there are more than 10,000.
  std::vector<ReminderInfo> reminders() const { return list_reminders(); }

  // Limits the retries of a durable message or a reminder:
  //
  //   send<Warehouse>("berlin", order, max_attempts(this, 5));
  //
  // When `count` attempts have failed, this grain gets a DeliveryFailed, and the message becomes a
  // dead letter that an operator can retry. Pass `this` as the first argument, so that the compiler
  // can check that the class handles DeliveryFailed. Throws an Error if `count` is not positive.
  template <class A>
  static AttemptLimit max_attempts(const A* /*self*/, int count) {
    static_assert(std::is_base_of_v<Durable, A>,
                  "the first argument of max_attempts() must be `this`");
    if constexpr (internal::HasHandles<A>)
      static_assert(internal::ListedReply<A, DeliveryFailed>::listed,
                    "max_attempts() requires a handler for goakt::DeliveryFailed in `handles`");
    return limit_of(count);
  }

  // Lets a recurring reminder skip a run when `attempts` attempts of it have failed:
  //
  //   remind_every(this, Report(), 1h, "report", skip_after(3));
  //
  // The node logs a warning, and the reminder continues at its next time. There is no dead letter
  // and no DeliveryFailed. Throws an Error if `attempts` is not positive.
  static RunLimit skip_after(int attempts) { return skipping_limit(attempts); }

  // Cancels a reminder, if it exists. Its message is not delivered, even if it is already due.
  void cancel_reminder(std::string_view name) { remove_reminder(name); }

  // Starts the activity of class A (<goakt/activities.h>), such as a call to another service, after
  // this transaction has committed:
  //
  //   start<Charge>(this, "payment", request);
  //
  // The grain later gets exactly one durable message: the result, an ActivityAccepted if the
  // service has accepted the request but there is no result, or an ActivityFailed. If the result
  // type is Status, a success sends no message. Replaces the activity of that name. Pass `this` as
  // the first argument, so that the compiler can check that the class handles these messages.
  template <class A, class Self>
  void start(Self* /*self*/, std::string_view name,
             const typename internal::ActivityTraits<A>::Request& request) {
    static_assert(std::is_base_of_v<Durable, Self>, "the first argument of start() must be `this`");
    if constexpr (internal::HasHandles<Self>) {
      using Reply = typename internal::ActivityTraits<A>::Reply;
      if constexpr (!std::is_void_v<Reply>)
        static_assert(internal::ListedReply<Self, Reply>::listed,
                      "start() requires a handler for the result of the activity in `handles`");
      static_assert(internal::ListedReply<Self, ActivityAccepted>::listed &&
                        internal::ListedReply<Self, ActivityFailed>::listed,
                    "start() requires a handler for goakt::ActivityAccepted and one for "
                    "goakt::ActivityFailed in `handles`");
    }
    add_activity(name, A::kind, Message::of(request));
  }

  // Cancels an activity, if it exists. The grain gets neither its result nor its failure. A running
  // attempt is asked to stop, but may have had its effect.
  void cancel_activity(std::string_view name) { remove_activity(name); }

  // Returns the name of the activity whose result or failure is being handled. For other messages,
  // it is empty.
  std::string activity_name() const { return std::string(ended_activity()); }

  // Leaves the reply to a later handler. The running one must return the result of this function
  // as a Deferred, or reject its message. `handle` is a string field of the state, which gets a
  // text that identifies the call:
  //
  //   return defer_reply(change().mutable_reply());
  //
  // The grain goes on with its next messages. A retry with the same idempotency key does not run
  // the handler, and waits for the same reply, in any activation. If the field has the handle of
  // another call, that call fails with no_reply. Throws an Error unless the class declares
  // `max_deferral`.
  ReplyLater defer_reply(std::string* handle) {
    add_deferral(*handle);
    return ReplyLater();
  }

  // Completes a deferred call in this transaction, and clears the handle. The reply is stored under
  // the call's idempotency key, and is sent after the commit to all who wait for it. Returns false,
  // and sends nothing, if the handle is empty or `max_deferral` has passed. Throws an Error if the
  // text is no handle.
  template <internal::ProtobufMessage R>
  bool complete_reply(std::string* handle, const R& reply) {
    return add_completion(*handle, Message::of(reply));
  }

  // As complete_reply(), but the call fails with the error. The running handler does not fail. The
  // rejection is final, so a temporary error such as request_timeout becomes no_reply.
  bool reject_reply(std::string* handle, Error error) {
    return add_completion(*handle, unexpected(std::move(error)));
  }

  // Records an event in this transaction. The event is appended to this grain's history and to the
  // feed of all durable grains, which projections and clients can follow.
  template <internal::ProtobufMessage M>
  void record(const M& event) {
    static_cast<void>(&internal::kIsRecorded<M, State>);
    add_event(Message::of(event));
  }

  // Empties the state and cancels all reminders and activities. The grain keeps running, and its
  // events and idempotency keys remain.
  void erase() {
    mark_erased();
    state_.Clear();
  }

 private:
  template <class A, class M>
  static constexpr void check_reminder() {
    static_assert(std::is_base_of_v<Durable, A>, "the first argument of remind() must be `this`");
    internal::check_listed<A, M>();
  }

  void* state_value() final { return &state_; }

  Status convert_state(std::string_view type, std::string_view bytes) final {
    GOAKT_TRY(state_, upgrade(type, bytes));
    return {};
  }

  Result<Message> convert_message(std::string_view type, std::string_view bytes) final {
    return upgrade_message(type, bytes);
  }

  State state_;
};

}  // namespace goakt
