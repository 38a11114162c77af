#pragma once

#include "goakt/actor/internal/cell/cell.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/hooks.h"
#include "goakt/actor/internal/output.h"
#include "goakt/actor/receive_context.h"
#include "goakt/actor/task.h"
#include "goakt/durable/activities/grain_activities.h"
#include "goakt/durable/durable.h"
#include "goakt/durable/projections/feed_follower.h"
#include "goakt/durable/storage/activation.h"
#include "goakt/durable/storage/expiry.h"
#include "goakt/durable/storage/message_body.h"
#include "goakt/durable/storage/storage_client.h"
#include "goakt/durable/transactions/accepted_state.h"
#include "goakt/durable/transactions/deferred_replies.h"
#include "goakt/durable/transactions/idempotency_keys.h"
#include "goakt/durable/transactions/output_gate.h"
#include "goakt/durable/transactions/reminders.h"
#include "goakt/durable/transactions/time_slicer.h"
#include "goakt/durable/transactions/turn_timer.h"
#include "goakt/durable/transactions/write_budget.h"

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::internal {

// Connects a durable actor to the store: runs the requests of its storage::Activation, turns each
// message into a transaction, and opens its OutputGate. It lasts as long as the grain's cell,
// and has a new activation after each restart. For the thread that runs the actor's turn.
class Durability final : public Transactions, public Gate, private GrainActivities::Host {
 public:
  Durability(Cell& cell, const DurableKind& kind, std::shared_ptr<storage::Client> client);
  Durability(const Durability&) = delete;
  Durability& operator=(const Durability&) = delete;
  ~Durability() override;

  // -- Start and stop

  Task<Status> load(ReceiveContext& ctx) override;
  void on_failed_start(const Error& error) override;
  bool drain() override;
  // Ends the activation and restarts the actor. `cause` is what is known of its last request.
  void abort(const Error& cause);

  // -- Output

  // The state that pre_start and post_stop of an activation see is committed, or has expired.
  Gate* gate() override { return handling_ || !activation_ ? this : nullptr; }

  void hold(Output output) override;

  // -- Messages

  bool is_busy() const override;

  bool has_state() const override { return state_.size() != 0; }

  void wake(std::uint64_t origin, std::string_view prefetch) override;

  // Returns true if it has been woken or has fetched messages, and not all of them are settled.
  // For a projection, the events that it has found at its start count as such messages.
  bool owes_messages() const {
    return owes_messages_ || (follower_ && follower_->is_catching_up());
  }

  bool has_due_message() const override {
    return activation_ && !hold_off_.is_pending() &&
           (activation_->has_message() || has_unstored_outcome() ||
            (follower_ && follower_->has_work()));
  }

  bool is_due_message_next(bool may_have_mail) override;
  bool has_used_due_slice() const override;
  Envelope* begin_due_message() override;
  Envelope* begin_message(Envelope* message) override;

  void set_context(const MessageContext* context) override {
    handling_->context = ContextRef::share(context);
  }

  void on_timer_change() override {
    if (handling_) handling_->has_side_effect = true;
  }

  // Ends a step. Throws if the handler has made a change.
  void before_wait() override;
  bool end_message(ReceiveContext& ctx) override;

  // Returns null unless a handler is running, and its message is a durable one.
  const storage::DueMessage* due_message() const {
    return handling_ && handling_->due_message ? &*handling_->due_message : nullptr;
  }

  // Returns its ReceiveContext::request_id(). Requires due_message().
  std::string id_of_due_message() const;

  // KIND/NAME, with the kind as the class spells it and the name without escapes.
  const std::string& id() const { return id_; }

  // -- Reminders

  WallTime database_time() const;
  // Includes the effects of the running handler. Throws if there are too many.
  std::vector<ReminderInfo> list_reminders() const;

  // -- Changes. They throw outside a handler.

  static Durability& of_handler(DurableActor& actor);
  void write_state(bool is_erased);
  void add_effect(storage::Effect effect);
  // Must precede the first effect that starts an activity. Other grains pay nothing for them.
  GrainActivities& use_activities();
  // Returns what is stored of a message that the running handler sends. `name` is the id of its
  // receiver, or the name of its reminder.
  storage::MessageBody body_of(std::string_view name, const Message& message, int max_attempts);
  // Creates them at their first use, so that other grains pay nothing.
  DeferredReplies& use_deferred_replies();

 private:
  using Write = AcceptedState::Write;

  // What the handler of a durable message derives the ids of its own messages from.
  struct Cause {
    std::string id;
    std::map<std::string, int> uses = {};  // of each nonce, because equal sends must differ
  };

  // What a handler has done so far.
  struct Handling {
    ContextRef context = {};
    std::optional<storage::DueMessage> due_message = {};  // if the message is a durable one
    std::uint64_t origin = 0;                             // of the message
    Caller caller = {};                                   // of the message
    bool has_replied = false;                             // before a wait
    bool has_side_effect = false;                         // a timer, or output other than its reply
    Write write = Write::none;
    std::vector<storage::Effect> effects = {};
    std::unique_ptr<Cause> cause = {};  // null until it is needed
  };

  bool has_made_changes(const Handling& handling) const {
    return handling.write != Write::none || !handling.effects.empty() ||
           (deferred_ && deferred_->has_changes());
  }

  DurableActor& object() const { return static_cast<DurableActor&>(*cell_.actor); }

  // Returns true while a message waits for the reply that may be stored under its key.
  bool is_looking_up() const { return activation_ && activation_->is_looking_up(); }

  bool has_unstored_outcome() const { return activities_ && activities_->unstored_outcome(); }

  // Fails while the database is down, or does not serve the request of this actor.
  Status health() const { return client_->health(call_); }

  void on_unreadable_state(std::string reason);
  // Returns an empty message if the grain leaves for a newer member, which is no failed attempt.
  Result<Message> read_stored(storage::MessageBody body);
  Result<Message> upgrade_stored(const storage::Value& stored);
  void on_request_done(const storage::Request& request, bool has_fetched_any);
  void begin_activation(storage::Loaded& row);
  void acknowledge_wake_ups();
  void pass_on_wake_ups();
  Status follow_feed(const storage::Loaded& row);
  Envelope* begin_event();
  Envelope* begin_unstored_outcome();
  std::string next_nonce(std::string_view name, const Message& message);
  void rest_after_slice();
  void settle(const storage::DueMessage& due, const Error* refusal, storage::Transaction& changes);
  void record_failure(storage::Failure failure, const Error& error,
                      const MessageContext* context) override;
  void record_failed_attempt(const storage::DueMessage& due, const Error& error,
                             const Message* handled, const storage::Transaction& settled);
  void reload();
  void deactivate_if_unused();
  Envelope* begin_keyed(Message message);
  Envelope* begin_handler(Message message, std::optional<IdempotencyKeys::Key> key);
  bool is_read(const Handling& handling, const Message& message) const;
  void set_aside(Message message);
  Result<storage::Transaction> commit(Handling& handling);
  void note_effect_on_release(std::uint64_t origin);
  void end_step(storage::Transaction changes);
  void add_step(storage::Transaction changes) override;
  bool has_room() const override;
  bool is_served() const override;
  bool is_ready_for_outcome() const override;
  void after_commit(Action action) override;
  void fetch_after_commit() override;
  void advance();
  void count_pending(std::size_t bytes);
  void on_response(Result<storage::Response> response);
  void end_activation(const Error& cause);
  void watch_drain();
  void await_database();
  Duration delay_of_load();

  Cell& cell_;
  const std::shared_ptr<storage::Client> client_;
  const DurableKind kind_;
  const std::string id_;
  OutputGate gate_;

  std::optional<storage::Activation> activation_;
  AcceptedState state_;
  std::optional<Handling> handling_;
  IdempotencyKeys keys_;
  std::unique_ptr<DeferredReplies> deferred_;  // null until the first one
  WriteBudget budget_;
  Reminders reminders_;
  storage::Expiry expiry_;
  std::shared_ptr<GrainActivities> activities_;  // null until the first one
  std::shared_ptr<FeedFollower> follower_;       // of the activation of a projection
  storage::CallPtr call_;                        // the request in flight
  std::uint64_t calls_ = 0;                      // identifies it
  std::size_t pending_bytes_ = 0;                // what the client counts for this actor
  std::optional<TimePoint> drain_deadline_;      // set while a stop waits
  TimeSlicer time_slicer_;
  std::vector<std::uint64_t> wake_ups_;  // the origins of those that wait for a fetch
  // During a load, the number of a prefetched message if nothing else is owed. Otherwise 0.
  std::int64_t announced_ = 0;
  storage::Activation::Step fetch_after_ =
      0;  // the last step for which fetch_after_commit() was called
  // The actor has been woken or has fetched messages, and may not have settled all of them.
  bool owes_messages_ = false;
  bool has_expired_inactive_ = false;  // The load of the activation has let the state expire.
  TurnTimer database_check_;           // for the messages that are set aside
  // The first fetched message must not run now, because of crashes, and the others wait behind it.
  TurnTimer hold_off_;
  unsigned recent_aborts_ = 0;
  TimePoint last_abort_{};
};

// Throws if the message cannot be encoded.
storage::Value value_of(const Message& message);

// Returns null unless the actor is durable.
inline Durability* durability_of(const Cell& cell) {
  return static_cast<Durability*>(transactions_of(cell));
}

}  // namespace goakt::internal
