#include "goakt/durable/transactions/durability.h"

#include "goakt/actor/grains/grain_lifecycle.h"
#include "goakt/actor/internal/async.h"
#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/lifecycle.h"
#include "goakt/actor/internal/origin.h"
#include "goakt/actor/internal/receive_access.h"
#include "goakt/actor/internal/reply_slot.h"
#include "goakt/actor/internal/runner.h"
#include "goakt/actor/internal/supervision.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/messages.h"
#include "goakt/base/assert.h"
#include "goakt/base/backoff.h"
#include "goakt/base/checked_time.h"
#include "goakt/base/grain_id.h"
#include "goakt/base/handler_error.h"
#include "goakt/base/limits.h"
#include "goakt/durable/query/index_set.h"
#include "goakt/durable/storage/transaction_size.h"
#include "goakt/durable/transactions/pending_request.h"
#include "goakt/durable/transactions/stored_reply.h"

#include <chrono>
#include <type_traits>
#include <utility>
#include <variant>

namespace goakt::internal {

namespace {

// Two owners of a name fence each other until the registry stops one. The delay lets each work.
constexpr Backoff kLoadBackoff{std::chrono::milliseconds(5), std::chrono::seconds(2)};
constexpr auto kAbortWindow = std::chrono::seconds(10);

Error state_error(ErrorCode code, const std::string& reason) {
  return Error(code, std::string(error_text(code)) + ": " + reason);
}

// The failure of such a message is rolled back, and says nothing about the next one. What an actor
// causes itself, such as PostStart or a timer, could fail again after each restart.
bool is_from_another(Cell& cell, const Envelope& message) {
  if (origin_kind(message.origin) == OriginKind::slot) return true;
  const Pid sender = sender_of(message.origin);
  return sender && sender != pid_of(cell) && !message.type->is_control;
}

}  // namespace

Durability::Durability(Cell& cell, const DurableKind& kind, std::shared_ptr<storage::Client> client)
    : cell_(cell),
      client_(std::move(client)),
      kind_(kind),
      id_(std::string(kind.name).append("/").append(grain_id_of(cell).name())),
      gate_(cell),
      state_(cell),
      keys_(kind_, client_->options(), cell.system->clock),
      budget_(client_->user_budgets(), id_),
      due_(DueMessages::Grain{*this, cell, *client_, kind_, id_, activation_}) {}

Durability::~Durability() {
  due_.wake_ups().pass_on(cell_, *client_, id_);
  if (!activation_) return;
  auto release = activation_->release();
  end_activation(Error(ErrorCode::state_outcome_unknown));
  if (release) client_->submit(std::move(*release), [](Result<storage::Response>) {});
}

// -- Start and stop

Duration Durability::delay_of_load() {
  if (recent_aborts_ <= 1 || cell_.system->clock.now() - last_abort_ > kAbortWindow) return {};
  return kLoadBackoff.jittered(recent_aborts_, Rng::local());
}

Task<Status> Durability::load(ReceiveContext& ctx) {
  if (activation_ && due_.activities())
    due_.activities()->on_activation_end(activation_->saved_version());
  if (activation_) end_activation(Error(ErrorCode::state_unavailable));
  gate_.drop_staged();
  if (const Duration delay = delay_of_load(); delay.count() > 0) {
    Status woken = co_await ctx.sleep(delay);
    if (!woken) co_return woken;
  }
  // The node may have lost the name, and a load would fence the actor that has it now.
  if ((cell_.masked & kMaskPaused) != 0)
    co_return unexpected(state_error(ErrorCode::state_unavailable, "the node's actors are paused"));
  // The callers should learn of an outage at once, as those of a running actor do.
  if (Status health = client_->health(); !health) co_return health;
  // The wake-up that has activated the grain waits in the control queue, ahead of this task.
  post(pid_of(cell_), [](Cell& cell) {
    if (Durability* const self = durability_of(cell)) self->due_.wake_ups().precede_load();
  });
  PendingRequest pending(ctx, *client_, storage::Load{id_});
  Result<storage::Response> response = co_await pending;
  if (!response) co_return unexpected(std::move(response).error());
  storage::Loaded& row = response->row;

  storage::Transaction expiry = due_.expiry().on_start(cell_, row);
  void* const live = object().state_value();
  const auto upgrade = [&] { return object().convert_state(row.state.type, row.state.bytes); };
  if (Status restored = state_.restore(live, row.state, upgrade); !restored) {
    const std::string reason =
        id_ + " is stored as " + row.state.type + ": " + restored.error().message();
    on_unreadable_state(reason);
    co_return unexpected(state_error(ErrorCode::state_unreadable, reason));
  }
  GOAKT_CO_CHECK(due_.on_load(row));
  object().durability_ = this;
  if (row.state.type.empty())
    budget_.clear_state();
  else
    budget_.set_state(state_.size(), grain_kind_of(cell_).indexes->entries_of(live));
  return_stash(cell_);
  activation_.emplace(id_, row, kind_.reads == Reads::verified);
  keys_.on_load(row);
  if (expiry.state && due_.activities()) due_.activities()->on_activation_end(std::nullopt);
  if (!expiry.empty()) end_step(std::move(expiry));
  if (due_.activities()) due_.activities()->resume({row.created, row.version});
  advance();
  co_return Status();
}

bool Durability::drain() {
  // A handler that was destroyed while it waited has made no changes.
  handling_.reset();
  keys_.current().reset();
  gate_.drop_staged();
  if (deferred_) {
    deferred_->roll_back();
    deferred_->dismiss_waiters();
  }
  state_.on_stop();
  if (activation_ && due_.activities())
    due_.activities()->suspend(extension_of(cell_).stop_mode == StopMode::restart);
  if (!activation_ || activation_->unconfirmed() == 0) return true;
  watch_drain();
  return false;
}

void Durability::watch_drain() {
  drain_deadline_ = time_after(cell_.system->clock.now(), client_->options().timeout);
  call_in_turn(cell_, *drain_deadline_, [this] {
    if (!drain_deadline_ || cell_.system->clock.now() < *drain_deadline_) return;
    // An actor that restarts could not load before the database is back, so it loses nothing by
    // waiting.
    if (extension_of(cell_).stop_mode == StopMode::restart) return watch_drain();
    abort(state_error(ErrorCode::state_outcome_unknown, "the actor has stopped"));
  });
}

void Durability::end_activation(const Error& cause) {
  if (call_) std::exchange(call_, nullptr)->is_abandoned = true;
  ++calls_;
  gate_.discard([&](std::uint64_t step) {
    const ErrorCode code = activation_->error_of(step, cause.code());
    return code == cause.code() ? cause.clone() : Error(code);
  });
  if (deferred_) deferred_->dismiss_waiters();
  activation_.reset();
  due_.on_activation_end();
  keys_.forget_lookup();
  count_pending(0);
  cell_.masked &= static_cast<std::uint8_t>(~kMaskUnconfirmed);
}

void Durability::abort(const Error& cause) {
  if (!activation_) return;
  System& system = *cell_.system;
  if (activation_->unconfirmed() != 0)
    system.options.logger.log(LogLevel::warn,
                              "a durable grain has discarded its uncommitted changes", cause,
                              {{"actor", GrainId(id_).text()}});
  const TimePoint now = system.clock.now();
  if (now - std::exchange(last_abort_, now) > kAbortWindow) recent_aborts_ = 0;
  ++recent_aborts_;
  if (due_.activities()) {
    const auto* const save = call_ ? std::get_if<storage::Save>(&call_->request) : nullptr;
    if (save != nullptr && cause.is(ErrorCode::state_unavailable))
      due_.activities()->on_rejected_save({save->created, save->version - 1});
    else
      due_.activities()->on_activation_end(std::nullopt);
  }
  end_activation(cause);
  if (std::exchange(drain_deadline_, std::nullopt)) return finish_stop(cell_);
  if (extension_of(cell_).start) return start_again(cell_);
  begin_stop(cell_, StopMode::restart, nullptr);
}

// -- Requests

// Sends what is confirmed, and the next request.
void Durability::advance() {
  gate_.release(activation_->confirmed());
  if (auto request = activation_->next_request()) {
    due_.on_request(*request);
    if (auto* const lookups = std::get_if<storage::Lookups>(&*request))
      lookups->keys = keys_.to_look_up(extension_of(cell_).stash);
    const auto done = [pid = pid_of(cell_), id = ++calls_](Result<storage::Response> response) {
      post(pid, [id, response = std::move(response)](Cell& cell) mutable {
        Durability* const self = durability_of(cell);
        if (self != nullptr && self->calls_ == id) self->on_response(std::move(response));
      });
    };
    call_ =
        std::visit([&](auto& next) { return client_->submit(std::move(next), done); }, *request);
  }
  count_pending(activation_->pending_bytes());
  const std::size_t waiting = activation_->unconfirmed() + extension_of(cell_).stash.size();
  if (at_limit(Limit::unconfirmed_steps, waiting >= kMaxWaiting) ||
      at_limit(Limit::transaction_size, activation_->is_full()) ||
      (waiting != 0 && client_->is_congested()))
    cell_.masked |= kMaskUnconfirmed;
  else
    cell_.masked &= static_cast<std::uint8_t>(~kMaskUnconfirmed);
}

void Durability::count_pending(std::size_t bytes) {
  if (const std::size_t before = std::exchange(pending_bytes_, bytes); before != bytes)
    client_->add_pending_bytes(static_cast<std::ptrdiff_t>(bytes) -
                               static_cast<std::ptrdiff_t>(before));
}

void Durability::on_response(Result<storage::Response> response) {
  if (!response) return abort(response.error());
  if (const auto* lookups = std::get_if<storage::Lookups>(&call_->request)) {
    keys_.on_looked_up(*lookups, std::move(response->replies), *activation_);
    return_stash(cell_);
  } else if (!has_waiting(cell_)) {
    keys_.forget_lookup();  // Its messages have expired.
  }
  call_ = nullptr;
  std::optional<WallTime> fetched_at;
  if (!response->messages.empty()) fetched_at = response->messages.front().fetched_at;
  activation_->on_success(std::move(response->messages));
  due_.on_response(fetched_at);
  advance();
  if (due_.activities()) due_.activities()->proceed();
  due_.expiry().deactivate_if_unused(cell_, *this);
  if (activation_->unconfirmed() == 0 && std::exchange(drain_deadline_, std::nullopt))
    finish_stop(cell_);
}

// -- Messages

bool Durability::is_busy() const {
  return has_due_message() || (activation_ && activation_->unconfirmed() != 0) ||
         !extension_of(cell_).stash.empty() || (due_.activities() && due_.activities()->is_busy());
}

bool Durability::is_due_message_next(bool may_have_mail) {
  return due_.has_next() && due_.time_slicer().is_due_message_next(*activation_, may_have_mail,
                                                                   cell_.system->clock.now());
}

bool Durability::has_used_due_slice() const {
  return due_.time_slicer().has_used_due_slice(cell_.system->clock.now());
}

Envelope* Durability::begin_due_message() {
  DueMessages::Next next = due_.take();
  if (!next.changes.empty()) end_step(std::move(next.changes));
  if (!next.message) return nullptr;
  handling_ = Handling{.due = std::move(next.source)};
  return next.message.release();
}

Envelope* Durability::begin_message(Envelope* envelope) {
  GOAKT_ASSERT(activation_);
  if (cell_.system->hooks.grains->pass_to_newer_member(cell_, envelope)) return nullptr;
  Message message(envelope);
  due_.time_slicer().on_mail();
  Status served = health();
  if (!served && origin_kind(envelope->origin) == OriginKind::slot) {
    fail_ask(*envelope, std::move(served).error());
    return nullptr;
  }
  // While the database is down, tells are set aside, so that the asks behind them can fail at once.
  // Later messages must not overtake them, nor one that waits for a lookup.
  const EnvelopeList& aside = extension_of(cell_).stash;
  if (!aside.empty() || is_looking_up() || (!served && !envelope->as<PostStart>())) {
    set_aside(std::move(message));
    return nullptr;
  }
  if (due_.expiry().blocks_mailbox(cell_.system->clock) && !envelope->as<PostStart>()) {
    set_aside(std::move(message));
    if (due_.expiry().has_passed(cell_.system->clock)) GrainExpiry::reload(cell_);
    return nullptr;
  }
  keys_.forget_expired();
  if (!message.idempotency_key().empty()) return begin_keyed(std::move(message));
  return begin_handler(std::move(message), std::nullopt);
}

// A message whose key may be stored comes here again after the lookup.
Envelope* Durability::begin_keyed(Message message) {
  Result<KeyUse> use = keys_.check(message);
  if (use && use->needs_lookup) {
    activation_->look_up();
    set_aside(std::move(message));
  } else if (use && !use->stored) {
    return begin_handler(
        std::move(message),
        IdempotencyKeys::Key{std::move(use->key), use->digest.canonical, use->is_lasting});
  } else if (const auto call = use ? DeferredCall::of_retry(message, *use) : std::nullopt) {
    use_deferred_replies().resume(message, *call);
  } else if (replay_result(std::move(message), std::move(use), gate_)) {
    end_step({});
  }
  return nullptr;
}

// The budget is checked before the handler, because a rollback could not undo all its effects. A
// tell is never refused, because nobody would retry it.
Envelope* Durability::begin_handler(Message message, std::optional<IdempotencyKeys::Key> key) {
  const std::uint64_t origin = message.get()->origin;
  const Caller& caller = message.attributes().caller;
  if (origin_kind(origin) == OriginKind::slot && budget_.is_exhausted(caller)) {
    fail_ask(*message.get(),
             Error(ErrorCode::budget_exhausted).with_hint("state.user-budget sets the limit"));
    return nullptr;
  }
  const Behaviour::Entry* const entry = key ? cell_.behaviour->find(message.get()->type) : nullptr;
  handling_ = Handling{.origin = origin, .caller = caller, .is_const = entry && entry->is_const};
  keys_.current() = std::move(key);
  return message.release();
}

void Durability::set_aside(Message message) {
  extension_of(cell_).stash.push_back(message.release());
  await_database();
  advance();
}

void Durability::await_database() {
  database_check_.start(cell_, storage::Client::kPollInterval, [this] {
    if (!activation_ || extension_of(cell_).stash.empty()) return;  // A restart returns them.
    // Tells wait for the end of an outage, but the asks behind a lookup must learn of its start.
    if (const bool is_up = health().has_value(); is_looking_up() ? !is_up : is_up)
      return_stash(cell_);
    else
      await_database();
    advance();
  });
}

void Durability::hold(Output output) {
  if (const Reply* const reply = std::get_if<Reply>(&output);
      handling_ && (reply == nullptr || reply->origin != handling_->origin))
    handling_->has_side_effect = true;
  std::visit(
      [this]<class Kind>(Kind& kind) {
        if constexpr (std::is_same_v<Kind, Outgoing>)
          gate_.hold(std::move(kind.to), std::move(kind.message));
        else if constexpr (!std::is_same_v<Kind, Immediate>)
          gate_.hold(std::move(kind));
        else if (handling_)
          note_effect(handling_->origin);
      },
      output);
}

// For a step after which the message has no result yet. If it is discarded, nothing has left.
void Durability::note_effect_on_release(std::uint64_t origin) {
  gate_.hold([origin] { note_effect(origin); });
}

void Durability::before_wait() {
  if (!handling_) return;
  due_.time_slicer().on_wait();
  if (has_made_changes(*handling_))
    throw Error(ErrorCode::invalid_argument,
                "a durable grain must not co_await after a change; wait first and then call "
                "change(), or use an activity");
  if (gate_.has_staged())
    if (Status audited = state_.audit(handling_->write); !audited) throw std::move(audited).error();
  storage::Transaction changes;
  if (const Result<Message>* reply = gate_.staged_reply(handling_->origin)) {
    handling_->has_replied = true;
    if (*reply || uses_up_key(reply->error())) keys_.store(*reply, changes);
  }
  const bool has_output = gate_.has_staged();
  if (has_output) note_effect_on_release(handling_->origin);
  budget_.charge(handling_->caller, changes);
  // The wait may be long, and the output may reveal the outcome of an activity.
  if (due_.has_unstored_outcome()) due_.activities()->add_outcome_to(changes);
  if (has_output || !changes.empty()) end_step(std::move(changes));
}

Result<storage::Transaction> Durability::commit(Handling& handling) {
  storage::Transaction changes{.effects = std::move(handling.effects)};
  if (handling.write != Write::none) {
    GOAKT_TRY(changes.state, state_.encode(handling.write));
  }
  if (const std::size_t limit = client_->options().max_size; changes.size() > limit)
    return unexpected(state_error(ErrorCode::state_too_large,
                                  "the changes have " + std::to_string(changes.size()) +
                                      " bytes, and the limit is " + std::to_string(limit)));
  if (constexpr std::size_t kLimit = storage::TransactionSize::kMaxEffectsOfMessage;
      changes.effects.size() > kLimit)
    return unexpected(
        state_error(ErrorCode::state_too_large,
                    "the handler has made " + std::to_string(changes.effects.size()) +
                        " changes to messages, reminders and events, and the limit is " +
                        std::to_string(kLimit)));
  if (changes.state) GOAKT_CHECK(state_.accept(changes));
  return changes;
}

// Returns true if a const handler has done nothing but reply to an ask with data. A rejection, an
// acknowledgement and any reply of another handler, such as "not accepted", settle a command, which
// a late duplicate must not apply.
bool Durability::is_read(const Handling& handling, const Message& message) const {
  if (!handling.is_const || has_made_changes(handling) || handling.has_side_effect ||
      origin_kind(handling.origin) != OriginKind::slot || message.attributes().always_stores_key)
    return false;
  const Result<Message>* const reply = gate_.staged_reply(handling.origin);
  return reply != nullptr && reply->has_value() && !(*reply)->is<Ack>();
}

bool Durability::end_message(ReceiveContext& ctx) {
  if (!handling_) return false;
  using Access = ReceiveAccess;
  const GateScope open(nullptr);
  Handling handling = *std::exchange(handling_, std::nullopt);
  Message message(std::exchange(Access::envelope(ctx), nullptr));
  std::unique_ptr<Error> failure = std::move(Access::error(ctx));
  std::unique_ptr<Error> rejection = std::move(Access::rejection(ctx));
  if (Status audited = state_.audit(handling.write); !audited && !failure)
    failure = std::make_unique<Error>(std::move(audited).error());
  const bool has_changes = has_made_changes(handling);
  const bool defers = deferred_ && deferred_->is_deferring();

  const bool forwards = (Access::outcome(ctx) & Access::kForward) != 0;
  if (defers && !failure && !rejection &&
      (forwards || gate_.staged_reply(handling.origin) != nullptr))
    failure = std::make_unique<Error>(
        ErrorCode::invalid_argument,
        "a handler that has called defer_reply() must return its result, and must neither reply "
        "nor forward its message");
  // A handler that only forwards its message leaves the key to the next actor.
  bool is_final = !failure && (rejection ? uses_up_key(*rejection) : has_changes || !forwards);

  if (keys_.current() && is_read(handling, message)) {
    keys_.current().reset();
    // If this activation is fenced, its successor may have applied a message with that key.
    if (activation_) activation_->verify_next_step();
  }

  storage::Transaction changes;
  bool has_refused_commit = false;
  if (!failure && !rejection) {
    if (auto committed = commit(handling)) {
      changes = std::move(*committed);
    } else {
      rejection = std::make_unique<Error>(std::move(committed).error());
      has_refused_commit = true;
      is_final = false;
    }
  }
  const Error* const refusal = failure ? failure.get() : rejection.get();
  const bool is_rolled_back = refusal != nullptr && has_changes;
  if (is_rolled_back) {
    gate_.drop_staged();
    state_.roll_back();
  }
  if (deferred_ && refusal != nullptr) deferred_->roll_back();
  if (failure) {
    const bool is_free = handling.due || is_from_another(cell_, *message.get());
    actor_failed(cell_, failure->clone(), message.get(),
                 is_free ? Restart::free : Restart::counted);
  }

  if (deferred_) deferred_->commit(message, changes);
  if (keys_.current() && is_final) {
    if (const Result<Message>* reply = gate_.staged_reply(handling.origin))
      keys_.store(*reply, changes);
    else
      keys_.store(unexpected(rejection ? rejection->clone() : Error(ErrorCode::no_reply)), changes);
  }
  keys_.current().reset();
  if (handling.due)
    due_.settle(*handling.due, &message, refusal, changes);
  else if (failure || has_refused_commit)  // A rejection of a call is its answer, and no failure.
    record_failure({.message_type = message.type_name()}, *refusal, handling.context.get());
  // The next receiver may refuse the message, which does not undo this step.
  if (forwards && !is_rolled_back && (has_changes || gate_.has_staged()))
    note_effect_on_release(handling.origin);
  if (handling.context && !handling.context->values.empty() &&
      (changes.state || !changes.effects.empty()))
    if (Span span(ctx.system(), handling.context, "commit " + std::string(kind_.name),
                  SpanKind::client);
        span.is_recording())
      gate_.hold(std::move(span));
  const std::uint64_t origin = message.get()->origin;
  const bool is_ask = origin_kind(origin) == OriginKind::slot;
  if (forwards && !is_rolled_back) {
    // The reply leaves first, and the next receiver would take the message for an expired ask.
    if (is_ask && gate_.staged_reply(origin) != nullptr) message.get()->origin = 0;
    gate_.hold(Ref(Access::forward_to(ctx)), std::move(message), !is_ask && !handling.due);
  } else if (is_ask) {
    if (failure)
      gate_.hold(Reply{origin, unexpected(mark_handler_error(failure->clone()))});
    else if (rejection)
      gate_.hold(Reply{origin, unexpected(rejection->clone())});
    else if ((Access::outcome(ctx) & Access::kAnswered) == 0 && !defers)
      gate_.hold(Reply{origin, fail(ErrorCode::no_reply)});
  } else if (!handling.due) {
    gate_.hold(OutputGate::Handled{std::move(message),
                                   rejection ? std::optional(rejection->clone()) : std::nullopt});
  }
  budget_.charge(handling.caller, changes);
  end_step(std::move(changes));
  if (handling.due) due_.rest_after_slice();
  return true;
}

void Durability::end_step(storage::Transaction changes) {
  if (!activation_) {  // It has ended while the handler was waiting.
    if (deferred_) deferred_->dismiss_waiters();
    gate_.seal(0);
    return gate_.discard([](std::uint64_t) { return Error(ErrorCode::state_conflict); });
  }
  if (due_.activities()) due_.activities()->on_effects(changes.effects);
  add_step(std::move(changes));
}

void Durability::add_step(storage::Transaction changes) {
  if (changes.state && changes.state->type.empty()) client_->failures().forget(id_);
  due_.expiry().on_step(changes, cell_.system->clock);
  due_.reminders().apply(changes.effects, cell_.system->clock);
  gate_.seal(activation_->add_step(std::move(changes)));
  advance();
}

// -- Changes

Durability& Durability::of_handler(DurableActor& actor) {
  Durability* const self = actor.durability_;
  if (self == nullptr || this_thread.gate != self || !self->handling_)
    throw Error(ErrorCode::invalid_argument, "durable state can be changed only in a handler");
  // The reply may have left, and would acknowledge a change that is not committed.
  if (self->handling_->has_replied)
    throw Error(ErrorCode::invalid_argument,
                "a durable grain must not make a change after a reply and a co_await; reply after "
                "the change");
  return *self;
}

void Durability::write_state(bool is_erased) {
  handling_->write = is_erased ? Write::erased : Write::changed;
  state_.on_change();
}

DeferredReplies& Durability::use_deferred_replies() {
  const auto end_verified_step = [this] {
    activation_->verify_next_step();
    end_step({});
  };
  if (!deferred_)
    deferred_ = std::make_unique<DeferredReplies>(
        DeferredReplies::Host{cell_, keys_, gate_, kind_.max_deferral,
                              [this] { return database_time(); }, end_verified_step});
  return *deferred_;
}

}  // namespace goakt::internal
