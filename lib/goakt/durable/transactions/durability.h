#pragma once

#include "goakt/actor/internal/cell/cell.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/hooks.h"
#include "goakt/actor/internal/output.h"
#include "goakt/actor/receive_context.h"
#include "goakt/actor/task.h"
#include "goakt/durable/durable.h"
#include "goakt/durable/storage/activation.h"
#include "goakt/durable/storage/message_body.h"
#include "goakt/durable/storage/storage_client.h"
#include "goakt/durable/transactions/accepted_state.h"
#include "goakt/durable/transactions/deferred_replies.h"
#include "goakt/durable/transactions/due_messages.h"
#include "goakt/durable/transactions/idempotency_keys.h"
#include "goakt/durable/transactions/output_gate.h"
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

// The runtime component that makes a grain durable. It turns the handling of each message into a
// transaction, and passes the transaction to a storage::Activation, the state machine that decides
// when to load and save the grain's row. This class sends the resulting requests to the database.
// After each commit, it releases the grain's outgoing messages from the OutputGate. Idempotency
// keys, deferred replies, due messages and the write budgets of users are implemented by separate
// classes, which add their changes to these transactions.
//
// This object lives as long as the grain's control block (Cell), and creates a new
// storage::Activation each time the grain restarts. Only the thread that is running the grain may
// use this object.
class Durability final : public Transactions, public Gate, private DueMessages::Host {
 public:
  // `kind` must outlive this object.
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

  void wake(std::uint64_t origin, std::string_view prefetch) override {
    if (due_.wake_ups().add(origin, prefetch, activation_)) advance();
  }

  bool has_due_message() const override { return due_.has_next(); }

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
  const DueSource* due_source() const {
    return handling_ && handling_->due ? &*handling_->due : nullptr;
  }

  DueMessages& due() { return due_; }

  // KIND/NAME, with the kind as the class spells it and the name without escapes.
  const std::string& id() const { return id_; }

  // -- Reminders

  WallTime database_time() const {
    return due_.reminders().database_time(cell_.system->clock.now());
  }

  // Includes the effects of the running handler. Throws if there are too many.
  std::vector<ReminderInfo> list_reminders() const;

  // -- Changes. They throw outside a handler.

  static Durability& of_handler(DurableActor& actor);
  void write_state(bool is_erased);
  void add_effect(storage::Effect effect);
  // Returns what is stored of a message that the running handler sends. `name` is the id of its
  // receiver, or the name of its reminder.
  storage::MessageBody body_of(std::string_view name, const Message& message, int max_attempts);
  // Creates them at their first use, so that other grains pay nothing.
  DeferredReplies& use_deferred_replies();

 private:
  using Write = AcceptedState::Write;

  // Identifies the durable message that a grain is currently handling. If the handler sends further
  // messages, their ids are derived from this message's id.
  struct Cause {
    std::string id;
    std::map<std::string, int> uses = {};  // of each nonce, because equal sends must differ
  };

  // The state of the handler that is currently running: the origin of its message, and the changes
  // that it has made so far.
  struct Handling {
    ContextRef context = {};
    std::optional<DueSource> due = {};  // if the message is a durable one
    std::uint64_t origin = 0;           // of the message
    Caller caller = {};                 // of the message
    bool has_replied = false;           // before a wait
    bool has_side_effect = false;       // a timer, or output other than its reply
    bool is_const = false;              // The handler could not have made a change in any state.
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

  // Fails while the database is down, or does not serve the request of this actor.
  Status health() const { return client_->health(call_); }

  void on_unreadable_state(std::string reason);
  Result<Message> upgrade_stored(const storage::Value& stored) override;
  std::string next_nonce(std::string_view name, const Message& message);
  void record_failure(storage::Failure failure, const Error& error,
                      const MessageContext* context) override;
  Envelope* begin_keyed(Message message);
  Envelope* begin_handler(Message message, std::optional<IdempotencyKeys::Key> key);
  bool is_read(const Handling& handling, const Message& message) const;
  void set_aside(Message message);
  Result<storage::Transaction> commit(Handling& handling);
  void note_effect_on_release(std::uint64_t origin);
  void end_step(storage::Transaction changes);
  void add_step(storage::Transaction changes) override;

  bool has_room() const override { return !activation_->is_full(); }

  bool is_served() const override { return activation_ && health(); }

  void after_commit(Action action) override { gate_.hold(std::move(action)); }

  void advance();
  void count_pending(std::size_t bytes);
  void on_response(Result<storage::Response> response);
  void end_activation(const Error& cause);
  void watch_drain();
  void await_database();
  Duration delay_of_load();

  Cell& cell_;
  const std::shared_ptr<storage::Client> client_;
  const DurableKind& kind_;
  const std::string id_;
  OutputGate gate_;

  std::optional<storage::Activation> activation_;
  AcceptedState state_;
  std::optional<Handling> handling_;
  IdempotencyKeys keys_;
  std::unique_ptr<DeferredReplies> deferred_;  // null until the first one
  WriteBudget budget_;
  DueMessages due_;
  storage::CallPtr call_;                    // the request in flight
  std::uint64_t calls_ = 0;                  // identifies it
  std::size_t pending_bytes_ = 0;            // what the client counts for this actor
  std::optional<TimePoint> drain_deadline_;  // set while a stop waits
  TurnTimer database_check_;                 // for the messages that are set aside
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
