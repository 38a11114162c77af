#include "goakt/actor/internal/runner.h"

#include "goakt/actor/internal/admission.h"
#include "goakt/actor/internal/ask.h"
#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/dead_letters.h"
#include "goakt/actor/internal/delivery.h"
#include "goakt/actor/internal/dispatch/arrival_marks.h"
#include "goakt/actor/internal/dispatch/signal_stack.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/hooks.h"
#include "goakt/actor/internal/lifecycle.h"
#include "goakt/actor/internal/mailbox_queues.h"
#include "goakt/actor/internal/named_watches.h"
#include "goakt/actor/internal/origin.h"
#include "goakt/actor/internal/output.h"
#include "goakt/actor/internal/reply_slot.h"
#include "goakt/actor/internal/supervision.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/internal/tracing.h"
#include "goakt/actor/message/context.h"
#include "goakt/actor/message/flush_grain.h"
#include "goakt/actor/messages.h"
#include "goakt/base/handler_error.h"

#include <algorithm>

// One turn of one actor: takes its messages out of the mailbox and calls its handlers, on the
// thread that owns the turn. What every message passes is in this file, so that the compiler can
// inline it.

namespace goakt::internal {

namespace {

using Access = ReceiveAccess;

// Cached because every message is compared with it: message_type<PostStart>() checks a guard.
const MessageType* const kPostStart = &message_type<PostStart>();
const MessageType* const kTimerFired = &message_type<TimerFired>();

void count_local(Cell& cell, std::int64_t delta) {
  cell.local_count.store(
      cell.local_count.load(std::memory_order_relaxed) + static_cast<std::int32_t>(delta),
      std::memory_order_relaxed);
}

void count_processed(Cell& cell) {
  cell.processed.store(cell.processed.load(std::memory_order_relaxed) + 1,
                       std::memory_order_relaxed);
}

// For a message in Cell::processed that reaches no handler, and so is no success of the kind.
void discount(KindInfo& kind) {
  kind.handled_offset.fetch_sub(1, std::memory_order_relaxed);
}

// As count_local(), for mailboxes that senders change, too (Overflow::drop_old).
void count_shared(Cell& cell, std::int64_t delta) {
  if (cell.has(kSharedQueue))
    cell.local_count.fetch_add(static_cast<std::int32_t>(delta), std::memory_order_relaxed);
  else
    count_local(cell, delta);
}

// Publishes a warning when the mailbox grows beyond the soft limit; again only after it has shrunk
// to half of it.
void check_soft_limit(Cell& cell) {
  System& system = *cell.system;
  const std::int64_t limit = system.mailbox_soft_limit.load(std::memory_order_relaxed);
  const std::int64_t depth = cell.depth();
  CellExtension* x = extension_or_null(cell);
  if (GOAKT_LIKELY(depth <= limit)) {
    if (x != nullptr && x->above_soft_limit && depth <= limit / 2) x->above_soft_limit = false;
    return;
  }
  if (x == nullptr) x = &extension_of(cell);
  if (std::exchange(x->above_soft_limit, true)) return;
  system.publish([&] {
    return ActorWarning{path_of(cell), system.clock.wall(),
                        "mailbox holds " + std::to_string(depth) +
                            " messages, more than the soft limit of " + std::to_string(limit)};
  });
}

// Appends messages to the actor's private list or to its mailbox's queue. A null `last` means that
// the end of the chain is not known.
void enter_mailbox(Cell& cell, CellExtension* extension, Envelope* first, Envelope* last,
                   std::int64_t count) {
  if (GOAKT_UNLIKELY(cell.masked != 0)) note_held_arrivals(cell, cell.system->now_ms());
  if (extension != nullptr && extension->queue != nullptr) {
    count_shared(cell, count);
    while (first != nullptr) {
      Envelope* next = first->next;
      extension->queue->push(first);
      first = next;
    }
  } else if (cell.local_head == nullptr) {
    count_local(cell, count);
    cell.local_head = first;
    cell.local_tail = last;  // if null, append_local() finds it
  } else {
    append_local(cell, first, last, count);
  }
  check_soft_limit(cell);
}

// Moves the messages of the inbox to where the mailbox orders them. Returns false if there are
// none.
bool take_arrivals(Cell& cell, CellExtension* extension) {
  std::int64_t count;
  Envelope* first = cell.inbox.take_all(count);
  if (first == nullptr) return false;
  enter_mailbox(cell, extension, first, nullptr, count);
  return true;
}

// Frees the places of the messages that were taken out of a bounded mailbox.
void free_owed_places(Admission& admission) {
  if (admission.owed != 0) free_places(admission, std::exchange(admission.owed, 0));
}

void free_owed_places(Admission* admission) {
  if (admission != nullptr) free_owed_places(*admission);
}

void owe_place(Admission& admission) {
  if (++admission.owed >= admission.max_owed) free_owed_places(admission);
}

// Removes the first message of the mailbox's queue. Returns null if it is empty.
Envelope* pop_queue(Cell& cell, CellExtension& x) {
  Admission* admission = x.admission.get();
  if (admission != nullptr && admission->shares_queue()) {
    SpinLockGuard lock(admission->queue_lock);
    Envelope* message = x.queue->pop();
    if (message == nullptr) return nullptr;
    count_shared(cell, -1);
    owe_place(*admission);
    return message;
  }
  Envelope* message = x.queue->pop();
  if (message == nullptr) return nullptr;
  count_shared(cell, -1);
  if (admission != nullptr) owe_place(*admission);
  return message;
}

// next_message() for mailboxes that are bounded or have an order of their own.
Envelope* next_ordered(Cell& cell, CellExtension& x) {
  Admission* admission = x.admission.get();
  take_arrivals(cell, &x);
  if (Envelope* first = cell.local_head) {  // beside a queue: what was prepended
    cell.local_head = first->next;
    count_shared(cell, -1);
    if (admission != nullptr && first->type != kPostStart) owe_place(*admission);
    return first;
  }
  return x.queue == nullptr ? nullptr : pop_queue(cell, x);
}

// Removes the next message to handle. Returns null if there is none.
[[gnu::always_inline]] inline Envelope* next_message(Cell& cell) {
  CellExtension* extension = cell.extension.load(std::memory_order_relaxed);
  if (GOAKT_UNLIKELY(extension != nullptr &&
                     (extension->queue != nullptr || extension->admission != nullptr)))
    return next_ordered(cell, *extension);
  Envelope* message = cell.local_head;
  if (message == nullptr) {
    if (cell.inbox.seems_empty() || !take_arrivals(cell, extension)) return nullptr;
    message = cell.local_head;
  }
  cell.local_head = message->next;
  if (cell.local_head != nullptr) __builtin_prefetch(cell.local_head);
  count_local(cell, -1);
  return message;
}

void call_without_entry(Cell& cell, ReceiveContext& ctx, Envelope& message);

[[gnu::always_inline]] inline void call_behaviour(Cell& cell, ReceiveContext& ctx,
                                                  Envelope& message) {
  try {
    const Behaviour& behaviour = *cell.behaviour;
    if (const auto* entry = behaviour.find(message.type))
      entry->handler(*cell.actor, ctx, message.value(), behaviour.list);
    else
      call_without_entry(cell, ctx, message);
  } catch (...) {
    Access::error(ctx) =
        std::make_unique<Error>(current_exception_error(failure_place(cell, message)));
  }
}

// Returns why the handler must not get the message, or null.
[[gnu::noinline]] std::unique_ptr<Error> apply_quarantine(const Cell& cell,
                                                          const Envelope& message) {
  Status admitted = cell.system->hooks.quarantine->admit_message(cell, message);
  return admitted ? nullptr : std::make_unique<Error>(std::move(admitted).error());
}

bool filters_messages(const Cell& cell) {
  return cell.system->filters_messages.load(std::memory_order_relaxed);
}

// Returns true if the message has been refused, and has become a dead letter.
bool drop_if_held_off(Cell& cell, Envelope* message) {
  const auto refusal = apply_quarantine(cell, *message);
  if (!refusal) return false;
  fail_ask(*message, refusal->clone());
  dead_letter(cell, message, *refusal);
  return true;
}

// Handles the message of a timer of the actor, unless the timer has been cancelled.
void handle_timer(Cell& cell, ReceiveContext& ctx, Envelope& fired) {
  const CellExtension* x = extension_or_null(cell);
  if (x == nullptr || !x->timers) return;
  Message message = x->timers->take(cell, *static_cast<TimerFired*>(fired.value()));
  if (!message) return;
  if (filters_messages(cell))
    if (const auto refusal = apply_quarantine(cell, *message.get()))
      return dead_letter(cell, message.release(), *refusal);
  note_handling(&message.type());
  // From here on it is as if the actor had received this message.
  delete_envelope(std::exchange(Access::envelope(ctx), message.release()));
  Access::outcome(ctx) |= Access::kReplaced;
  call_behaviour(cell, ctx, *Access::envelope(ctx));
}

// A durable grain has checked this before its transaction. The message of a timer is its own.
bool passes_to_newer_member(Cell& cell, ReceiveContext& ctx, Envelope& message) {
  if (!cell.has(kGrain) || cell.has(kDurable) || (Access::outcome(ctx) & Access::kReplaced) != 0)
    return false;
  // A class without a list of handlers takes every message that this node can read.
  if (cell.behaviour->takes_anything && message.type != &message_type<UnknownMessage>())
    return false;
  return cell.system->hooks.grains->pass_to_newer_member(cell, &message);
}

void acknowledge_for_grain(Cell& cell, ReceiveContext& ctx) {
  discount(*cell.kind);
  ctx.response(Ack());
}

// Handles a message that the behaviour does not list.
[[gnu::noinline]] void call_without_entry(Cell& cell, ReceiveContext& ctx, Envelope& message) {
  if (message.type == kTimerFired)
    handle_timer(cell, ctx, message);
  else if (message.type == &message_type<ActivateGrain>() ||
           message.type == &message_type<FlushGrain>())
    acknowledge_for_grain(cell, ctx);
  else if (passes_to_newer_member(cell, ctx, message))
    Access::outcome(ctx) |= Access::kTaken;
  else if (const auto* const tap = cell.behaviour->find(nullptr))
    tap->handler(*cell.actor, ctx, message.value(), cell.behaviour->list);
  else if (cell.behaviour->takes_anything)
    cell.actor->receive(ctx);
  else
    ctx.unhandled();
}

void passivate_by_count(Cell& cell) {
  const CellExtension* extension = extension_or_null(cell);
  if (extension == nullptr || !extension->passivation ||
      extension->passivation->kind() != Passivation::Kind::messages_count_based)
    return;
  const std::uint64_t handled =
      cell.processed.load(std::memory_order_relaxed) - extension->count_base;
  if (handled >= extension->passivation->messages() && !cell.has(kPassivationPaused))
    begin_stop(cell, StopMode::passivate, nullptr);
}

bool is_traced(const Cell& cell, const Envelope& message) {
  return message.context != nullptr && cell.system->options.tracer != nullptr;
}

// Returns true if the message was an expired ask or was refused, and has been destroyed.
[[gnu::always_inline]] inline bool drop_unwanted(Cell& cell, Envelope* message) {
  if (GOAKT_UNLIKELY(is_ask_in_mailbox(*message) && !is_waiting(message->origin))) {
    cell.system->expired_asks.fetch_add(1, std::memory_order_relaxed);
    delete_envelope(message);
    return true;
  }
  if (GOAKT_LIKELY(message->context == nullptr)) return false;
  if (message->context->arrival.mailbox != nullptr && remove_bare_mark(*message)) return false;
  return (message->context->is_access_unchecked || message->context->is_key_unchecked) &&
         drop_if_refused(cell, message);
}

// Destroys a control message that needs no handler. There is no reply to an ask of it.
void discard_control(Envelope* message) {
  fail_ask(*message, Error(ErrorCode::no_reply));
  delete_envelope(message);
}

}  // namespace

[[gnu::always_inline]] inline void Runner::handle(Cell& cell, Envelope* message) {
  // A tell counts as answered, so that one comparison finds the asks that have no reply.
  static_assert(Access::kAnswered == static_cast<int>(OriginKind::slot));
  this_thread.handling = message->type;
  Access::envelope(ctx_) = message;
  Access::outcome(ctx_) = static_cast<std::uint8_t>(~message->origin & Access::kAnswered);
  call_behaviour(cell, ctx_, *message);
  if (GOAKT_UNLIKELY(Access::outcome(ctx_) != Access::kAnswered || Access::error(ctx_) != nullptr ||
                     Access::rejection(ctx_) != nullptr))
    return conclude(cell, ctx_);
  Access::envelope(ctx_) = nullptr;
  delete_envelope(message);
}

// The span ends in conclude(), which a coroutine handler reaches in a later turn.
void Runner::handle_traced(Cell& cell, Envelope* message) {
  note_handling(message->type);
  Access::span(ctx_) = begin_handler_span(cell, *message);
  Access::envelope(ctx_) = message;
  Access::outcome(ctx_) = 0;
  call_behaviour(cell, ctx_, *message);
  conclude(cell, ctx_);
}

// `message` is the result of Transactions::begin_message or begin_due_message.
void Runner::handle_durable(Cell& cell, Transactions& transactions, Envelope* message) {
  if (message == nullptr) return;
  note_handling(message->type);
  if (is_traced(cell, *message)) Access::span(ctx_) = begin_handler_span(cell, *message);
  transactions.set_context(message->context);
  Access::envelope(ctx_) = message;
  Access::outcome(ctx_) = 0;
  if (GOAKT_UNLIKELY(filters_messages(cell)))
    Access::rejection(ctx_) = apply_quarantine(cell, *message);
  if (GOAKT_LIKELY(Access::rejection(ctx_) == nullptr)) {
    const GateScope gated(transactions.gate());
    call_behaviour(cell, ctx_, *message);
  }
  conclude(cell, ctx_);
}

void Runner::handle_any(Cell& cell, Envelope* message) {
  Transactions* const transactions = transactions_of(cell);
  if (transactions == nullptr) return handle(cell, message);
  handle_durable(cell, *transactions, transactions->begin_message(message));
}

// Durable messages bypass the mailbox, so a deactivation leaves them in their rows. Returns true.
bool Runner::handle_due(Cell& cell, Transactions& transactions) {
  count_processed(cell);
  KindInfo& kind = *cell.kind;
  Envelope* const begun = transactions.begin_due_message();
  if (begun == nullptr) discount(kind);
  handle_durable(cell, transactions, begun);
  gives_way_ = !this_thread.gone && transactions.has_used_due_slice();
  // The worker then looks first at the actors that other threads have made ready.
  if (gives_way_ && this_thread.worker != nullptr)
    this_thread.worker->until_global.store(1, std::memory_order_relaxed);
  return true;
}

bool Runner::handle_next_durable(Cell& cell, Transactions& transactions) {
  const bool has_started = cell.local_head == nullptr || cell.local_head->type != kPostStart;
  if (has_started && transactions.is_due_message_next(true)) return handle_due(cell, transactions);
  Envelope* const message = next_message(cell);
  if (message == nullptr)
    return transactions.is_due_message_next(false) && handle_due(cell, transactions);
  if (drop_unwanted(cell, message)) return true;
  Envelope* const begun = transactions.begin_message(message);
  // A message that is set aside comes here again.
  if (has_started && extension_of(cell).stash.empty()) {
    count_processed(cell);
    if (begun == nullptr) discount(*cell.kind);
  }
  handle_durable(cell, transactions, begun);
  return true;
}

// Returns false if there is no message.
template <bool kPlain>
[[gnu::always_inline]] inline bool Runner::handle_next(Cell& cell) {
  if constexpr (!kPlain)
    if (Transactions* const transactions = transactions_of(cell))
      return handle_next_durable(cell, *transactions);
  Envelope* const message = next_message(cell);
  if (message == nullptr) return false;
  if (drop_unwanted(cell, message)) return true;
  if (!kPlain && GOAKT_UNLIKELY(filters_messages(cell)) && drop_if_held_off(cell, message))
    return true;
  if (GOAKT_LIKELY(message->type != kPostStart)) count_processed(cell);
  state_.handling.store(message->type, std::memory_order_release);
  if (!kPlain && is_traced(cell, *message))
    handle_traced(cell, message);
  else
    handle(cell, message);
  return true;
}

void Runner::handle_control(Cell& cell, Envelope* message) {
  if (message->type == &message_type<PoisonPill>()) {
    discard_control(message);
    if (cell.has(kGrain))
      cell.system->hooks.grains->deactivate(cell);
    else if (!cell.has(kSystemActor))
      begin_stop(cell, StopMode::stop, nullptr);
  } else if (message->type == &message_type<WakeUp>() && !cell.behaviour->find(message->type)) {
    if (Transactions* const transactions = transactions_of(cell))
      transactions->wake(message->origin, message->as<WakeUp>()->prefetch);
    else
      fail_ask(*message, Error(cell.has(kGrain) ? ErrorCode::grain_not_registered
                                                : ErrorCode::actor_not_found));
    delete_envelope(message);
  } else if (message->type == &message_type<PausePassivation>()) {
    discard_control(message);
    cell.flags.fetch_or(kPassivationPaused, std::memory_order_relaxed);
  } else if (message->type == &message_type<ResumePassivation>()) {
    discard_control(message);
    cell.flags.fetch_and(~std::uint32_t{kPassivationPaused}, std::memory_order_relaxed);
    cell.system->passivator.resumed(cell);
  } else if (handle_grain_lookup(cell, *message)) {
    discard_control(message);
  } else if (cell.system->hooks.moves->take_notice(cell, message)) {
    return;
  } else if ((cell.masked & kMaskStopping) != 0 ||
             ((cell.masked & kMaskRestarting) != 0 && cell.factory != nullptr)) {
    discard_control(message);  // the object is ending, nothing handles its notices any more
  } else {
    // A watch ends with its notification.
    if (message->type == &message_type<Terminated>() && !accept_terminated(cell, *message))
      return discard_control(message);
    if (Pause& pause = cell.system->pause; pause.has_begun()) pause.hold(cell);
    // A tree that has moved here is held until the move is certain (arrived_trees.h).
    const bool is_held = (cell.masked & kMaskDeparting) != 0 && !cell.has(kDeparting | kGrain);
    if ((cell.masked & kMaskSuspended) != 0)
      discard_control(message);  // notices go to running actors only
    else if (is_held ||
             (cell.masked & (kMaskAwaiting | kMaskRestarting | kMaskPaused | kMaskHeld)) != 0)
      return_to_mailbox(cell, message);  // notices wait like user messages
    else
      handle_any(cell, message);
  }
}

// Returns false if the actor has ended.
bool Runner::run_control(Cell& cell) {
  Envelope* list = cell.control.exchange(nullptr, std::memory_order_acq_rel);
  Envelope* oldest = nullptr;
  while (list != nullptr) {
    Envelope* next = list->next;
    list->next = oldest;
    oldest = list;
    list = next;
  }
  while (oldest != nullptr) {
    Envelope* message = oldest;
    oldest = oldest->next;
    note_handling(message->origin == kTaskOrigin ? nullptr : message->type);
    if (GOAKT_UNLIKELY(this_thread.gone)) {
      drop_control(message);
    } else if (message->origin == kTaskOrigin) {
      const auto run = reinterpret_cast<ControlFn>(const_cast<MessageContext*>(message->context));
      message->context = nullptr;
      run(cell, *message);
      delete_envelope(message);
    } else {
      handle_control(cell, message);
    }
  }
  return !this_thread.gone;
}

// An actor that has nothing left to do becomes idle instead, which spares it another turn.
[[gnu::noinline]] bool Runner::is_out_of_time(const Cell& cell) const {
  return (has_waiting(cell) || !cell.inbox.seems_empty()) &&
         (!end_ms_ || cell.system->now_ms() >= *end_ms_);
}

// The time of the actor's last activity, for passivation and eviction. They do not need a finer
// clock than one that is read every few turns.
[[gnu::always_inline]] inline std::int64_t Runner::now_ms(const System& system) {
  const std::uint32_t beat = system.watchdog.beat();
  if (GOAKT_UNLIKELY(state_.now_uses == 0 || state_.now_beat != beat)) read_clock(system, beat);
  --state_.now_uses;
  return state_.now_ms;
}

void Runner::read_clock(const System& system, std::uint32_t beat) {
  constexpr std::uint32_t kUses = 16;
  state_.now_ms = system.now_ms();
  state_.now_beat = beat;
  state_.now_uses = system.has_real_clock ? kUses : 1;
}

namespace {

// Stores the average time per message of this turn. Call while the thread still owns the actor.
// Returns the current time.
TimePoint record_processing_time(Cell& cell, TimePoint began, std::uint32_t messages) {
  const TimePoint now = cell.system->clock.now();
  cell.last_processing_ns.store(
      static_cast<float>((now - began).count()) / static_cast<float>(std::max(messages, 1u)),
      std::memory_order_relaxed);
  return now;
}

}  // namespace

template <bool kPlain>
TurnEnd Runner::run(Cell& cell, const std::uint32_t allowance) {
  System& system = *cell.system;
  this_thread.running = &cell;
  this_thread.gone = false;
  state_.running.store(&cell, std::memory_order_release);
  const std::uint32_t generation = cell.generation.load(std::memory_order_relaxed);
  Access::enter(ctx_, PidAccess::make(&cell, generation));
  // Shared ownership, because senders may use it while the actor ends.
  std::shared_ptr<Admission> admission;
  if (!kPlain && cell.has(kAdmission)) admission = extension_or_null(cell)->admission;
  [[maybe_unused]] KindInfo* const timed = !kPlain && system.options.metrics ? cell.kind : nullptr;
  [[maybe_unused]] const TimePoint began = timed != nullptr ? system.clock.now() : TimePoint();
  [[maybe_unused]] TimePoint ended = began;

  std::uint32_t budget = allowance;
  const std::uint32_t first_beat = system.watchdog.beat();
  // The actor is idle from the end of its work on, so the time is stored then.
  const auto stamp = [&](std::int64_t now) {
    cell.last_activity_ms.store(now, std::memory_order_relaxed);
  };
  // What must be done before another thread can get the actor.
  const auto settle = [&] {
    if constexpr (!kPlain) {
      free_owed_places(admission.get());
      if (timed != nullptr && budget != allowance)
        ended = record_processing_time(cell, began, allowance - budget);
    }
  };
  TurnEnd end = TurnEnd::idle;
  if (GOAKT_UNLIKELY(system.pause.has_begun())) system.pause.hold(cell);
  for (;;) {
    if (GOAKT_UNLIKELY(cell.control.load(std::memory_order_acquire) != nullptr)) {
      if (budget != allowance) stamp(system.now_ms());  // the passivator may read it
      const bool is_alive = run_control(cell);
      const bool ends_turn = std::exchange(this_thread.ends_turn, false);
      if (!is_alive) break;
      if (GOAKT_UNLIKELY(ends_turn)) {
        settle();
        // The caller would keep a new forwarder in the pool of its former actor.
        if (cell.has(kMoved))
          system.dispatcher.schedule(cell);
        else
          end = TurnEnd::yielded;
        break;
      }
      if (system.pause.is_immediate()) system.pause.hold(cell);
    }
    if (GOAKT_LIKELY(cell.masked == 0)) {
      if (handle_next<kPlain>(cell)) {
        if (!kPlain && !this_thread.gone && cell.has(kCountPassivation)) passivate_by_count(cell);
        if (!kPlain && this_thread.gone) break;
        if (GOAKT_UNLIKELY(--budget == 0 || (!kPlain && gives_way_)) ||
            (GOAKT_UNLIKELY(system.watchdog.beat() - first_beat >= slice_of_beat_) &&
             is_out_of_time(cell))) {
          const std::int64_t now = now_ms(system);
          if (GOAKT_UNLIKELY(
                  is_mark_due(cell.last_activity_ms.load(std::memory_order_relaxed), now)))
            mark_backlog(cell, now);
          stamp(now);
          if constexpr (!kPlain) gives_way_ = false;
          settle();
          end = TurnEnd::yielded;
          break;
        }
        // A turn of slow handlers could otherwise outlast the lease.
        if (GOAKT_UNLIKELY(system.pause.is_immediate())) system.pause.hold(cell);
        continue;
      }
    } else {
      // User messages are held back. Move them out of the inbox, so that it can become idle.
      while (take_arrivals(cell, extension_or_null(cell))) {
      }
    }
    settle();
    if (budget != allowance) stamp(now_ms(system));
    const bool shares_queue = !kPlain && cell.masked == 0 && cell.has(kSharedQueue);
    if (cell.inbox.try_idle()) {
      // From here on another thread may run or release the actor.
      if (GOAKT_UNLIKELY(cell.control.load(std::memory_order_seq_cst) != nullptr ||
                         (shares_queue && admission->has_queued())) &&
          cell.inbox.try_activate(generation))
        continue;
      break;
    }
  }
  if constexpr (!kPlain) {
    if (timed != nullptr && budget != allowance) {
      if (this_thread.gone) ended = system.clock.now();
      timed->add_turn(ended - began, allowance - budget);
    }
  }
  state_.running.store(nullptr, std::memory_order_relaxed);
  this_thread.running = nullptr;
  return end;
}

TurnEnd Runner::turn(Cell& cell, std::uint32_t allowance) {
  const bool plain = !cell.has(kCountPassivation | kAdmission | kDurable) &&
                     !cell.system->is_instrumented.load(std::memory_order_relaxed);
  return GOAKT_LIKELY(plain) ? run<true>(cell, allowance) : run<false>(cell, allowance);
}

TurnEnd Runner::turn(Cell& cell) {
  return turn(cell, cell.system->options.throughput_budget);
}

void run_turns(Worker& worker) {
  WorkerPool& pool = *worker.pool;
  Runner runner(worker.turn);
  this_thread.context = &runner.context();
  while (Cell* const cell = pool.next_turn(worker))
    if (runner.turn(*cell) == TurnEnd::yielded) pool.requeue(worker, *cell);
  this_thread.context = nullptr;
}

void release_turn(Cell& cell) {
  if (has_waiting(cell) || cell.control.load(std::memory_order_acquire) != nullptr)
    return cell.system->dispatcher.schedule(cell);
  const std::uint32_t generation = cell.generation.load(std::memory_order_relaxed);
  if (!cell.inbox.try_idle() || (cell.control.load(std::memory_order_seq_cst) != nullptr &&
                                 cell.inbox.try_activate(generation)))
    cell.system->dispatcher.schedule(cell);
}

void run_borrowed_turn(Cell& cell, Envelope* message, std::chrono::nanoseconds timeout) {
  System& system = *cell.system;
  const std::uint32_t generation = cell.generation.load(std::memory_order_relaxed);
  const MessageType* const type = message->type;
  ensure_signal_stack();
  enqueue_received(cell, message);
  TurnState state;
  const std::int64_t began = state.now_ms = system.now_ms();
  Runner runner(state);
  this_thread.context = &runner.context();
  const TurnEnd end = runner.turn(cell, 1);
  this_thread.context = nullptr;
  this_thread.gone = false;
  if (end == TurnEnd::yielded) release_turn(cell);
  if (GOAKT_UNLIKELY(state.now_ms != began))
    system.watchdog.turn_ended(
        {&cell, generation, type, std::chrono::milliseconds(state.now_ms - began)}, timeout);
}

TurnEnd run_turn(Cell& cell) {
  // The watchdog observes nested turns of a worker like the outer ones. It does not observe other
  // threads.
  TurnState own;
  TurnState& state = this_thread.worker != nullptr ? this_thread.worker->turn : own;
  Cell* const outer = this_thread.running;
  const bool outer_gone = this_thread.gone;
  const MessageType* const outer_handling = this_thread.handling;
  const GateScope ungated(nullptr);
  ensure_signal_stack();
  // The order of a seeded system must not depend on the real time.
  const System& system = *cell.system;
  const bool is_timed = !system.dispatcher.seeded() || !system.has_real_clock;
  Runner runner(state,
                is_timed ? std::optional(system.now_ms() + kTurnSlice.count()) : std::nullopt);
  ReceiveContext* const outer_context = std::exchange(this_thread.context, &runner.context());
  const TurnEnd end = runner.turn(cell);
  this_thread.context = outer_context;
  this_thread.running = outer;
  this_thread.gone = outer_gone;
  this_thread.handling = outer_handling;
  state.running.store(outer, std::memory_order_release);
  return end;
}

void note_handling(const MessageType* type) {
  if (this_thread.worker != nullptr)
    this_thread.worker->turn.handling.store(type, std::memory_order_release);
  this_thread.handling = type;
}

void conclude(Cell& cell, ReceiveContext& ctx) {
  Envelope* message = Access::envelope(ctx);
  end_span(Access::span(ctx), Access::error(ctx).get());
  Transactions* const transactions = transactions_of(cell);
  if (transactions != nullptr && message != nullptr && transactions->end_message(ctx)) return;
  if (message != nullptr && (Access::outcome(ctx) & (Access::kForward | Access::kTaken)) != 0 &&
      (Access::outcome(ctx) & Access::kReplied) != 0)
    keep_from_expiring(*message);
  if (GOAKT_UNLIKELY(Access::error(ctx) != nullptr)) {
    const auto error = std::move(Access::error(ctx));
    // First, so that the actor is suspended when the asker learns of the failure.
    actor_failed(cell, error->clone(), message);
    if (message != nullptr && (Access::outcome(ctx) & Access::kAnswered) == 0)
      fail_ask(*message, mark_handler_error(std::move(*error)));
  }
  if (GOAKT_UNLIKELY((Access::outcome(ctx) & Access::kForward) != 0)) {
    deliver_or_dead_letter(*cell.system, Access::forward_to(ctx), std::exchange(message, nullptr));
  }
  if (message != nullptr && (Access::outcome(ctx) & Access::kTaken) == 0) {
    if ((Access::outcome(ctx) & Access::kAnswered) == 0)
      fail_ask(*message, Error(ErrorCode::no_reply));
    if (GOAKT_UNLIKELY(Access::rejection(ctx) != nullptr))
      dead_letter(cell, message, *std::exchange(Access::rejection(ctx), nullptr));
    else
      delete_envelope(message);
  }
  Access::envelope(ctx) = nullptr;
}

void enqueue_received(Cell& cell, Envelope* first, Envelope* last, std::int64_t count) {
  last->next = nullptr;
  enter_mailbox(cell, extension_or_null(cell), first, last, count);
}

void undeliverable(Cell& cell, Envelope* message) {
  dead_letter(cell, message,
              Error(cell.system->running() ? ErrorCode::dead : ErrorCode::system_shutting_down));
}

void prepend_local(Cell& cell, Envelope* first, Envelope* last, std::int64_t count) {
  last->next = cell.local_head;
  if (cell.local_head == nullptr) cell.local_tail = last;
  cell.local_head = first;
  count_shared(cell, count);
}

void append_local(Cell& cell, Envelope* first, Envelope* last, std::int64_t count) {
  if (CellExtension* x = extension_or_null(cell); x != nullptr && x->queue != nullptr) {
    count_shared(cell, count);
    while (first != nullptr) {
      Envelope* next = first == last ? nullptr : first->next;
      x->queue->push(first);
      first = next;
    }
    return;
  }
  if (last == nullptr)
    for (last = first; last->next != nullptr;) last = last->next;
  last->next = nullptr;
  if (cell.local_head == nullptr) {
    cell.local_head = first;
  } else {
    if (cell.local_tail == nullptr)
      for (cell.local_tail = cell.local_head; cell.local_tail->next != nullptr;)
        cell.local_tail = cell.local_tail->next;
    cell.local_tail->next = first;
  }
  cell.local_tail = last;
  count_shared(cell, count);
}

Envelope* take_next(Cell& cell) {
  return next_message(cell);
}

bool has_foreign_queue(const Cell& cell) {
  const CellExtension* const x = extension_or_null(cell);
  return x != nullptr && x->queue != nullptr && dynamic_cast<OwnQueue*>(x->queue.get()) == nullptr;
}

EnvelopeList take_from_mailbox(Cell& cell, const std::function<bool(const Envelope&)>& is_chosen) {
  CellExtension* const x = extension_or_null(cell);
  Admission* const admission = x == nullptr ? nullptr : x->admission.get();
  take_arrivals(cell, x);
  EnvelopeList taken;
  EnvelopeList kept;
  const auto sort = [&](Envelope* message) {
    (is_chosen(*message) ? taken : kept).push_back(message);
  };
  while (Envelope* const message = cell.local_head) {
    cell.local_head = message->next;
    sort(message);
  }
  cell.local_head = kept.take_all(cell.local_tail);
  if (x != nullptr && x->queue != nullptr) {
    const auto sort_queue = [&] {
      while (Envelope* const message = x->queue->pop()) sort(message);
      // A queue of the application might order them differently the second time.
      if (has_foreign_queue(cell)) return;
      while (Envelope* const message = kept.pop_front()) x->queue->push(message);
    };
    if (admission != nullptr && admission->shares_queue()) {
      SpinLockGuard lock(admission->queue_lock);
      sort_queue();
    } else {
      sort_queue();
    }
  }
  if (!kept.empty()) {
    Envelope** end = &cell.local_head;
    while (*end != nullptr) end = &(*end)->next;
    *end = kept.take_all(cell.local_tail);
  }
  const auto count = static_cast<std::int64_t>(taken.size());
  count_shared(cell, -count);
  if (admission != nullptr && count != 0) free_places(*admission, count);
  return taken;
}

bool has_waiting(const Cell& cell) {
  if (cell.local_head != nullptr) return true;
  if (const Transactions* transactions = transactions_of(cell);
      transactions && transactions->has_due_message())
    return true;
  const CellExtension* x = extension_or_null(cell);
  if (x == nullptr || x->queue == nullptr) return false;
  if (x->admission != nullptr && x->admission->shares_queue()) return x->admission->has_queued();
  return x->queue->size() != 0;
}

void drain_to_dead_letters(Cell& cell, Envelope* closed_inbox, const Error& reason) {
  // A handler has seen what it has stashed, so those asks must not pass for undelivered ones.
  if (CellExtension* const extension = extension_or_null(cell))
    while (Envelope* const message = extension->stash.pop_front()) {
      fail_ask(*message, Error(ErrorCode::dead));
      dead_letter(cell, message, reason);
    }
  drain_mailbox(cell, closed_inbox,
                [&cell, &reason](Envelope* message) { dead_letter(cell, message, reason); });
}

void drain_mailbox(Cell& cell, Envelope* closed_inbox, const std::function<void(Envelope*)>& take) {
  CellExtension* extension = extension_or_null(cell);
  Admission* admission = extension == nullptr ? nullptr : extension->admission.get();
  auto dead_letter = [&](Envelope* message) {
    if (message->type == kPostStart) return delete_envelope(message);
    if (admission != nullptr) free_places(*admission, 1);
    take(message);
  };
  if (extension != nullptr) {
    while (Envelope* message = extension->stash.pop_front()) take(message);
    extension->stash_size.store(0, std::memory_order_relaxed);
  }
  while (Envelope* message = cell.local_head) {
    cell.local_head = message->next;
    count_shared(cell, -1);
    dead_letter(message);
  }
  if (extension != nullptr && extension->queue != nullptr)
    while (Envelope* message = pop_queue(cell, *extension)) take(message);
  while (Envelope* message = closed_inbox) {
    closed_inbox = message->next;
    dead_letter(message);
  }
  cell.local_tail = nullptr;
  if (admission == nullptr) cell.local_count.store(0, std::memory_order_relaxed);
}

}  // namespace goakt::internal
