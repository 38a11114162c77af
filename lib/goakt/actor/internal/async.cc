#include "goakt/actor/internal/async.h"

#include "goakt/actor/internal/ask.h"
#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/dead_letters.h"
#include "goakt/actor/internal/delivery.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/hooks.h"
#include "goakt/actor/internal/origin.h"
#include "goakt/actor/internal/output.h"
#include "goakt/actor/internal/reply_slot.h"
#include "goakt/actor/internal/runner.h"
#include "goakt/actor/internal/supervision.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/internal/tracing.h"
#include "goakt/actor/messages.h"
#include "goakt/base/checked_time.h"
#include "goakt/base/thread_role.h"

// Coroutine handlers: how they wait, continue, and end with their actor.

namespace goakt::internal {

namespace {

using Access = ReceiveAccess;

// Only the runner writes it, so it needs no locked instruction.
void set_open_handlers(CellExtension& x, std::uint32_t count) {
  x.open_handlers.store(count, std::memory_order_relaxed);
}

void link(Cell& cell, AsyncReceive& receive) {
  CellExtension& x = extension_of(cell);
  const Envelope* const message = Access::envelope(receive.ctx);
  receive.is_counted =
      message != nullptr && !message->type->is_control && message->as<PostStart>() == nullptr;
  if (receive.is_counted) set_open_handlers(x, x.open_handlers + 1);
  receive.next = x.async;
  if (x.async != nullptr) x.async->previous = &receive;
  x.async = &receive;
}

void unlink(Cell& cell, AsyncReceive& receive) {
  CellExtension& x = extension_of(cell);
  if (receive.is_counted) set_open_handlers(x, x.open_handlers - 1);
  (receive.previous != nullptr ? receive.previous->next : x.async) = receive.next;
  if (receive.next != nullptr) receive.next->previous = receive.previous;
  if (receive.holds_messages && --x.awaiting == 0) {
    cell.masked &= static_cast<std::uint8_t>(~kMaskAwaiting);
    x.awaits.store(nullptr, std::memory_order_release);
  }
}

// Removes a wait from those of its handler, and returns the coroutine that is suspended on it.
std::coroutine_handle<> end_wait(PendingReply::State& state) {
  (state.previous != nullptr ? state.previous->next : state.receive->waits) = state.next;
  if (state.next != nullptr) state.next->previous = state.previous;
  return std::exchange(state.waiting, {});
}

void close_slot(PendingReply::State& state) {
  if (state.timer != 0)
    PidAccess::cell(state.self)->system->timers.cancel(std::exchange(state.timer, 0));
  if (state.slot != nullptr) drop_slot(*std::exchange(state.slot, nullptr));
}

// Fails a wait, and all further ones of its handler, with request_canceled.
void cancel_wait(PendingReply::State& state) {
  state.receive->canceled = true;
  close_slot(state);
  state.error = std::make_unique<Error>(ErrorCode::request_canceled);
  end_wait(state).resume();
}

// Waits remain if they belong to a stream that outlives the handler. That stream must end, because
// other actors may wait for what it writes to a channel.
void destroy_coroutine(AsyncReceive& receive) {
  receive.destroy(receive.task);
  while (receive.waits != nullptr) cancel_wait(*receive.waits);
}

// The first answer counts, so the result of the handler is then dropped.
void reject_if_failure_was_ignored(AsyncReceive& receive) {
  if (!receive.ignored || receive.after_start) return;
  MutexLock lock(receive.ignored->mutex);
  std::optional<Error> error = std::exchange(receive.ignored->error, std::nullopt);
  lock.unlock();
  if (error)
    reject(receive.ctx, std::move(*error).while_doing("reading a stream without its status()"));
}

void finish(Cell& cell, AsyncReceive* receive) {
  unlink(cell, *receive);
  try {
    reject_if_failure_was_ignored(*receive);
    receive->complete(receive->task, receive->ctx);
  } catch (...) {
    Access::error(receive->ctx) = std::make_unique<Error>(
        current_exception_error(Access::envelope(receive->ctx) == nullptr
                                    ? std::string()
                                    : failure_place(cell, *Access::envelope(receive->ctx))));
  }
  destroy_coroutine(*receive);
  Access::async(receive->ctx) = nullptr;
  conclude(cell, receive->ctx);
  const auto after_start = std::move(receive->after_start);
  delete receive;
  if (after_start) (*after_start)();
}

// Runs the coroutine that is suspended on a wait to its next suspension or its end.
void resume(Cell& cell, PendingReply::State& state) {
  AsyncReceive& receive = *state.receive;
  const std::coroutine_handle<> handle = end_wait(state);
  if (const Envelope* message = Access::envelope(receive.ctx); message && !receive.after_start)
    note_handling(message->type);
  const GateScope gated(receive.after_start ? nullptr : gate_of(cell));
  handle.resume();
  if (!receive.root.done()) return;
  cell.last_activity_ms.store(cell.system->now_ms(), std::memory_order_relaxed);
  finish(cell, &receive);
}

// Called by the replying thread when it has stored the reply: resumes the coroutine in its actor's
// turn.
void notify_actor(ReplySlot& slot, std::uint64_t word, Cell& asker,
                  std::uint32_t asker_generation) {
  post(asker, asker_generation, [&slot, word](Cell& c) {
    // The coroutine has taken the reply without suspending, and the slot may serve another ask.
    if (slot.word.load(std::memory_order_acquire) != word) return;
    auto* state = static_cast<PendingReply::State*>(slot.waiter);
    if (state->waiting) resume(c, *state);
  });
}

// The same for run_async_here().
void notify_spawner(ReplySlot&, std::uint64_t, Cell& asker, std::uint32_t) {
  CellExtension& x = *extension_or_null(asker);
  MutexLock lock(x.shared_mutex);
  if (x.start_progress) x.start_progress->finish({});
}

bool has_reply(const PendingReply::State& state) {
  return state.slot == nullptr ||
         ReplySlot::state_of(state.slot->word.load(std::memory_order_acquire)) == ReplySlot::done;
}

// Returns true if the search for ask cycles follows this wait. Of several waits, it follows the
// latest ask.
bool is_followed(const PendingReply::State& state) {
  return state.next == nullptr || state.target.actor != nullptr || state.target.grain != nullptr;
}

// Publishes which actor the coroutine waits for, so that ask cycles are found.
void publish_awaited(CellExtension& x, const PendingReply::State& state) {
  if (state.slot == nullptr) return x.awaits.store(nullptr, std::memory_order_release);
  internal::publish_awaited(x, state.target, origin_of(*state.slot));
}

PendingReply::State* new_state(ReceiveContext& ctx) {
  auto* state = new PendingReply::State;
  state->self = ctx.self();
  state->receive = Access::async(ctx);
  return state;
}

// Leaves the state with either a slot or an error.
void open_slot(PendingReply::State& state) {
  ReplySlot* const acquired = acquire_slot();
  if (acquired == nullptr) {
    state.error = std::make_unique<Error>(too_many_asks());
    return;
  }
  ReplySlot& slot = *acquired;
  slot.asker.store(PidAccess::cell(state.self), std::memory_order_relaxed);
  slot.asker_generation.store(PidAccess::generation(state.self), std::memory_order_relaxed);
  slot.waiter = &state;
  slot.notify = PidAccess::cell(state.self)->has(kStarting) ? &notify_spawner : &notify_actor;
  state.slot = &slot;
}

// Sets the timer of an ask to a Pid or a GrainId. As a Ref, a handle would cost more to copy.
template <class Receiver>
void limit_ask(PendingReply::State& state, const Receiver& to, std::string_view type,
               Duration timeout) {
  System& system = *PidAccess::cell(state.self)->system;
  const std::uint64_t origin = origin_of(*state.slot);
  state.timer = system.timers.after(timeout, [&system, origin, self = state.self, to, type] {
    if (!complete_with_error(origin, Error(ErrorCode::request_timeout))) return;
    dead_letter(system, self.path(), path_of(system, to), type, no_reply_in_time());
  });
}

}  // namespace

ReceiveContext& detach_context(ReceiveContext& ctx, AsyncReceive*& receive) {
  receive = new AsyncReceive(Access::detach(ctx));
  Access::async(receive->ctx) = receive;
  return receive->ctx;
}

void start_async(AsyncReceive* receive, void* task, std::coroutine_handle<> root,
                 void (*complete)(void* task, ReceiveContext&), void (*destroy)(void* task)) {
  Cell& cell = *PidAccess::cell(receive->ctx.self());
  receive->task = task;
  receive->root = root;
  receive->complete = complete;
  receive->destroy = destroy;
  link(cell, *receive);
  root.resume();
  if (root.done()) return finish(cell, receive);
  CellExtension& x = extension_of(cell);
  if (x.reentrancy && x.reentrancy->mode == ReentrancyMode::allow_all) return;
  receive->holds_messages = true;
  ++x.awaiting;
  cell.masked |= kMaskAwaiting;
  if (GOAKT_UNLIKELY(!x.is_wait_watched)) cell.system->long_waits.watch(cell);
  for (const PendingReply::State* state = receive->waits; state != nullptr; state = state->next)
    if (is_followed(*state)) return publish_awaited(x, *state);
}

void cancel_async(Cell& cell) {
  CellExtension* x = extension_or_null(cell);
  if (x == nullptr) return;
  while (AsyncReceive* receive = x->async) {
    receive->canceled = true;
    if (PendingReply::State* state = receive->waits) {
      const GateScope gated(gate_of(cell));
      cancel_wait(*state);
      if (receive->root.done()) finish(cell, receive);
      continue;
    }
    // The coroutine waits for something else: destroy it.
    unlink(cell, *receive);
    destroy_coroutine(*receive);
    if (Envelope* message = Access::envelope(receive->ctx)) {
      fail_ask(*message, Error(ErrorCode::dead));
      delete_envelope(message);
    }
    delete receive;
  }
  cancel_requests(cell);
}

void run_async_here(Cell& cell) {
  // How soon the stop of the system is noticed.
  constexpr auto kCheckInterval = std::chrono::milliseconds(100);
  CellExtension& x = extension_of(cell);
  while (AsyncReceive* const receive = x.async) {
    if (receive->waits == nullptr || !cell.system->running()) return cancel_async(cell);
    const auto progress = std::make_shared<Completion<>>();
    {
      MutexLock lock(x.shared_mutex);
      x.start_progress = progress;
    }
    PendingReply::State* state = receive->waits;
    while (state != nullptr && !has_reply(*state)) state = state->next;
    if (state != nullptr)
      resume(cell, *state);
    else
      static_cast<void>(await_completion(*cell.system, *progress, kCheckInterval));
  }
}

bool PendingReply::begin_ask(ReceiveContext& ctx, const Pid& target, Envelope& message,
                             std::chrono::nanoseconds timeout) {
  State& state = *state_;
  const auto refuse = [&](auto... why) {
    state.error = std::make_unique<Error>(why...);
    return false;
  };
  if (state.receive == nullptr)
    return refuse(ErrorCode::invalid_argument,
                  "ask needs a coroutine handler: declare the handler to return goakt::Task");
  if (timeout.count() <= 0) return refuse(ErrorCode::invalid_timeout);
  if (state.receive->canceled) return refuse(ErrorCode::request_canceled);
  Cell& self = *PidAccess::cell(state.self);
  CellExtension& x = extension_of(self);
  const bool holds = !(x.reentrancy && x.reentrancy->mode == ReentrancyMode::allow_all);
  if (std::string cycle; holds && closes_ask_cycle(self, PidAccess::cell(target), cycle))
    return refuse(ErrorCode::ask_cycle, "ask cycle: " + cycle);
  open_slot(state);
  if (state.slot == nullptr) return false;
  state.target.actor = PidAccess::cell(target);
  if (const MessageContext* context = ReceiveAccess::envelope(ctx)->context)
    inherit_context(*context, message);
  if (message.context != nullptr) state.span = begin_ask_span(ctx.system(), message);
  message.origin = origin_of(*state.slot);
  set_ask_deadline(*state.slot, time_after(self.system->clock.now(), timeout));
  // Before the message is sent, because the target may ask this actor before the coroutine is
  // suspended.
  if (holds) publish_awaited(x, state);
  return true;
}

PendingReply::PendingReply(ReceiveContext& ctx, RefView to, Envelope* message,
                           std::chrono::nanoseconds timeout)
    : state_(new_state(ctx)) {
  State& state = *state_;
  Message owned(message);
  if (GOAKT_UNLIKELY(!owned)) {
    state.error = std::make_unique<Error>(ErrorCode::invalid_message);
    return;
  }
  System& system = *PidAccess::cell(state.self)->system;
  const Pid actor =
      to.handle() != nullptr ? *to.handle() : current_receiver(system, to).value_or(Pid());
  const GrainId* const grain = to.grain();
  if (grain != nullptr && !actor) state.target.grain = std::make_shared<GrainId>(*grain);
  if (!begin_ask(ctx, actor, *message, timeout)) return;
  const std::string_view type = owned.type().name;
  if (grain != nullptr) {
    limit_ask(state, *grain, type, timeout);
    deliver_or_dead_letter(system, to, owned.release());  // An error is the reply.
    return;
  }
  Status sent = actor ? deliver(actor, owned.release()) : fail(ErrorCode::actor_not_found);
  if (sent) {
    limit_ask(state, actor, type, timeout);
  } else {
    close_slot(state);
    state.error = std::make_unique<Error>(std::move(sent).error());
  }
}

PendingReply::PendingReply() = default;

PendingReply::PendingReply(PendingReply&& other) noexcept = default;

PendingReply::~PendingReply() {
  if (!state_) return;
  if (state_->waiting) end_wait(*state_);
  close_slot(*state_);
}

bool PendingReply::ready() const noexcept {
  return has_reply(*state_);
}

void PendingReply::suspend(std::coroutine_handle<> waiting) {
  if (Transactions* const transactions = transactions_of(*PidAccess::cell(state_->self)))
    transactions->before_wait();
  State& state = *state_;
  state.waiting = waiting;
  state.previous = nullptr;
  state.next = std::exchange(state.receive->waits, &state);
  if (state.next != nullptr) state.next->previous = &state;
  if (state.receive->holds_messages && is_followed(state))
    publish_awaited(extension_of(*PidAccess::cell(state.self)), state);
}

Result<Message> PendingReply::take() {
  State& state = *state_;
  end_span(state.span, state.slot != nullptr ? state.slot->error.get() : state.error.get());
  if (state.error) return unexpected(std::move(*state.error));
  if (state.slot == nullptr) return fail(ErrorCode::request_canceled);
  ReplySlot& slot = *std::exchange(state.slot, nullptr);
  close_slot(state);
  return take_reply(slot);
}

std::uint64_t PendingReply::open(ReceiveContext& ctx, std::string_view what) {
  state_.reset(new_state(ctx));
  State& state = *state_;
  if (state.receive == nullptr)
    state.error = std::make_unique<Error>(ErrorCode::invalid_argument,
                                          std::string(what) + " needs a coroutine handler");
  else if (state.receive->canceled)
    state.error = std::make_unique<Error>(ErrorCode::request_canceled);
  else
    open_slot(state);
  return state.slot == nullptr ? 0 : origin_of(*state.slot);
}

PendingSleep::PendingSleep(ReceiveContext& ctx, std::chrono::nanoseconds duration) {
  if (const std::uint64_t origin = open(ctx, "sleep"))
    state_->timer = System::of(ctx.system()).timers.after(duration, [origin] {
      complete(origin, Message::make<Ack>().release());
    });
}

void PendingReply::offload(ReceiveContext& ctx, PipeTask task) {
  const std::uint64_t origin = open(ctx, "offload");
  if (origin == 0) return;
  if (!task) {
    complete_with_error(origin, Error(ErrorCode::undefined_task));
    return;
  }
  auto run = [origin, work = std::move(task)] {
    try {
      auto result = work();
      if (result)
        complete(origin, result->release());
      else
        complete_with_error(origin, std::move(result).error());
    } catch (...) {
      complete_with_error(origin, current_exception_error());
    }
  };
  System& system = System::of(ctx.system());
  emit([&dispatcher = system.dispatcher, pool = PidAccess::cell(ctx.self())->pool,
        run = system.hooks.quarantine->blame_on_caller(std::move(run))]() mutable {
    dispatcher.submit(pool, std::move(run));
  });
}

Status PendingSleep::await_resume() {
  auto woken = take();
  if (!woken) return unexpected(std::move(woken).error());
  return {};
}

}  // namespace goakt::internal
