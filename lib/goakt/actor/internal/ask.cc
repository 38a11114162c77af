#include "goakt/actor/internal/ask.h"

#include "goakt/actor/actor.h"
#include "goakt/actor/internal/dead_letters.h"
#include "goakt/actor/internal/delivery.h"
#include "goakt/actor/internal/delivery_steps.h"
#include "goakt/actor/internal/dispatch/job_scope.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/origin.h"
#include "goakt/actor/internal/output.h"
#include "goakt/actor/internal/reply_slot.h"
#include "goakt/actor/internal/supervision.h"
#include "goakt/actor/internal/tracing.h"
#include "goakt/actor/message/context.h"
#include "goakt/actor/message/exposure.h"
#include "goakt/actor/message/key_refusal.h"
#include "goakt/base/assert.h"
#include "goakt/base/checked_time.h"
#include "goakt/base/thread_role.h"

#include <optional>
#include <string>
#include <utility>

// The ask of a thread that blocks until the reply. Coroutines ask through async.cc.

namespace goakt::internal {

namespace {

// Completes an ask whose caller has cancelled it.
struct AskCanceled {
  std::uint64_t origin;

  void operator()() const {
    complete_with_error(origin,
                        Error(ErrorCode::request_timeout, "context canceled\nrequest timed out"));
  }
};

// Records, for the duration of a blocking ask, which actor the asking actor is waiting for. The
// runtime uses these records to detect deadlocks in which actors ask each other in a cycle.
class BlockedActor {
 public:
  BlockedActor(Cell& self, const Awaited& awaited, std::uint64_t origin) : x_(extension_of(self)) {
    publish_awaited(x_, awaited, origin);
  }

  ~BlockedActor() { x_.awaits.store(nullptr, std::memory_order_release); }

 private:
  CellExtension& x_;
};

// Takes ownership.
[[gnu::noinline]] Status send_remote_ask(Cell& cell, std::uint32_t generation, Envelope* message) {
  const StoreSendingScope sending;
  return cell.system->hooks.remote->deliver(PidAccess::make(&cell, generation), message,
                                            Refused::destroyed);
}

// Takes ownership.
Status send_ask(Cell& cell, std::uint32_t generation, Envelope* message) {
  if (GOAKT_UNLIKELY(cell.has(kRemote))) return send_remote_ask(cell, generation, message);
  Status sent = enqueue(cell, generation, message);
  if (GOAKT_LIKELY(sent.has_value())) return sent;
  if (follow_grain(PidAccess::make(&cell, generation), message, sent.error())) return {};
  delete_envelope(message);
  return sent;
}

tl::unexpected<Error> blocking_ask_in_durable_actor() {
  return fail(ErrorCode::invalid_argument, "a durable grain must ask with co_await ctx.ask");
}

// Returns false after the timeout; the slot then takes no reply any more.
bool has_reply_within(System& system, ReplySlot& slot, std::chrono::nanoseconds timeout) {
  if (GOAKT_LIKELY(!system.dispatcher.seeded())) return wait_for_reply(slot, timeout);
  const auto is_done = [&] {
    return ReplySlot::state_of(slot.word.load(std::memory_order_acquire)) == ReplySlot::done;
  };
  return system.run_until(is_done, timeout) || !abandon(slot);
}

// Its hint describes the target's state.
Error ask_timeout_error(const Pid& to, std::string_view type, std::chrono::nanoseconds timeout) {
  std::string hint =
      std::string(type) + " to " + to.path() + " had no answer within " +
      std::to_string(std::chrono::duration_cast<std::chrono::milliseconds>(timeout).count()) +
      " ms; the target ";
  if (!to.is_local())
    hint += "is on another node";
  else if (to.is_suspended())
    hint += "is suspended";
  else if (!to.is_running())
    hint += "is not running";
  else
    hint += "runs with " + std::to_string(to.mailbox_depth()) + " messages waiting";
  return Error(ErrorCode::request_timeout).with_hint(std::move(hint));
}

tl::unexpected<Error> give_up(System& system, ReplySlot& slot, RefView to, std::string_view type,
                              std::chrono::nanoseconds timeout) {
  release_slot(slot);
  return unexpected(report_ask_timeout(system, to, type, timeout));
}

Result<Message> ask_and_wait(const Pid& to, Envelope* message, std::chrono::nanoseconds timeout,
                             const std::stop_token* canceled) {
  Cell* cell = PidAccess::cell(to);
  if (GOAKT_UNLIKELY(cell == nullptr || timeout.count() <= 0)) {
    delete_envelope(message);
    return fail(cell == nullptr ? ErrorCode::undefined_actor : ErrorCode::invalid_timeout);
  }
  const std::uint32_t generation = PidAccess::generation(to);
  if (GOAKT_UNLIKELY(!cell->accepts(generation) && !(cell->has(kRemote) && cell->is(generation)))) {
    if (const auto grain = grain_of(to))
      return ask_inactive_grain(*cell->system, *grain, Message(message), timeout, canceled);
    delete_envelope(message);
    return fail(refusal_of(*cell, generation));
  }
  GOAKT_ASSERT(thread_role != ThreadRole::control);  // It would run the handler, or wait for it.
  System& system = *cell->system;
  if (Cell* self = this_thread.running; GOAKT_UNLIKELY(self != nullptr)) {
    if (is_gated()) {
      delete_envelope(message);
      return blocking_ask_in_durable_actor();
    }
    if (std::string cycle; closes_ask_cycle(*self, cell, cycle)) {
      delete_envelope(message);
      return fail(ErrorCode::ask_cycle, "ask cycle: " + cycle);
    }
  }
  ReplySlot* const acquired = acquire_slot();
  if (GOAKT_UNLIKELY(acquired == nullptr)) {
    delete_envelope(message);
    return unexpected(too_many_asks());
  }
  ReplySlot& slot = *acquired;
  const std::uint64_t origin = message->origin = origin_of(slot);
  std::optional<std::stop_callback<AskCanceled>> on_cancel;
  if (GOAKT_UNLIKELY(canceled != nullptr)) on_cancel.emplace(*canceled, AskCanceled{origin});
  std::optional<BlockedActor> blocked;
  if (GOAKT_UNLIKELY(this_thread.running != nullptr))
    blocked.emplace(*this_thread.running, Awaited{cell}, origin);
  const std::string_view type = message->type->name;
  // Earlier messages of this thread must arrive first.
  if (this_thread.worker == nullptr) system.dispatcher.normal().flush_lane();

  if (claim_idle(*cell, generation)) {
    set_ask_timeout(slot, timeout);
    run_borrowed_turn(*cell, message, timeout);
    // The message was forwarded or stashed. Fix the deadline now, because the actor that replies
    // may read it much later.
    if (ReplySlot::state_of(slot.word.load(std::memory_order_acquire)) != ReplySlot::done)
      static_cast<void>(ask_deadline(origin, system.clock));
  } else {
    set_ask_deadline(slot, time_after(system.clock.now(), timeout));
    if (Status sent = send_ask(*cell, generation, message); GOAKT_UNLIKELY(!sent)) {
      drop_slot(slot);
      return unexpected(std::move(sent).error());
    }
  }

  if (GOAKT_LIKELY(has_reply_within(system, slot, timeout))) return take_reply(slot);
  return give_up(system, slot, to, type, timeout);
}

}  // namespace

Result<Message> ask(const Pid& to, Envelope* message, std::chrono::nanoseconds timeout,
                    const std::stop_token* canceled) {
  if (GOAKT_LIKELY(message->context == nullptr) || !to)
    return ask_and_wait(to, message, timeout, canceled);
  auto span = begin_ask_span(*to.system(), *message);
  auto reply = ask_and_wait(to, message, timeout, canceled);
  end_span(span, reply ? nullptr : &reply.error());
  return reply;
}

Result<Message> ask_inactive_grain(System& system, const GrainId& id, Message message,
                                   std::chrono::nanoseconds timeout,
                                   const std::stop_token* canceled) {
  if (system.state < System::State::running) return fail(ErrorCode::actor_system_not_started);
  GOAKT_TRY(ReplySlot* const slot, open_blocking_ask(system, *message.get(), timeout));
  const std::uint64_t origin = origin_of(*slot);
  const std::string_view type = message.type().name;
  std::optional<std::stop_callback<AskCanceled>> on_cancel;
  if (canceled != nullptr) on_cancel.emplace(*canceled, AskCanceled{origin});
  std::optional<BlockedActor> blocked;
  if (this_thread.running != nullptr)
    blocked.emplace(*this_thread.running, Awaited{nullptr, std::make_shared<GrainId>(id)}, origin);
  {
    const StoreSendingScope sending;
    static_cast<void>(system.hooks.grains->route(
        id, std::move(message), GrainSource::this_node));  // An error is the reply.
  }
  if (has_reply_within(system, *slot, timeout)) return take_reply(*slot);
  return give_up(system, *slot, id, type, timeout);
}

Error report_ask_timeout(System& system, RefView to, std::string_view type,
                         std::chrono::nanoseconds timeout) {
  dead_letter(system, path_of(*system.no_sender), path_of(system, to), type, no_reply_in_time());
  if (to.handle() == nullptr) return Error(ErrorCode::request_timeout);
  return ask_timeout_error(*to.handle(), type, timeout);
}

Result<ReplySlot*> open_blocking_ask(System& system, Envelope& message,
                                     std::chrono::nanoseconds timeout) {
  if (timeout.count() <= 0) return fail(ErrorCode::invalid_timeout);
  if (is_gated()) return blocking_ask_in_durable_actor();
  ReplySlot* const slot = acquire_slot();
  if (slot == nullptr) return unexpected(too_many_asks());
  message.origin = origin_of(*slot);
  set_ask_deadline(*slot, time_after(system.clock.now(), timeout));
  return slot;
}

namespace {

// In CellExtension::awaits, this stands for the actor of CellExtension::awaited_grain.
const Cell* const kAwaitedGrain = reinterpret_cast<const Cell*>(1);

// Returns the actor whose reply holds back the messages of `cell`, or null.
const Cell* awaited_by(const Cell& cell) {
  CellExtension* const x = extension_or_null(cell);
  if (x == nullptr) return nullptr;
  const Cell* target = x->awaits.load(std::memory_order_acquire);
  if (target == nullptr || !is_waiting(x->awaits_origin.load(std::memory_order_relaxed)))
    return nullptr;
  if (target != kAwaitedGrain) return target;
  MutexLock lock(x->shared_mutex);
  const auto grain = x->awaited_grain;
  lock.unlock();
  return PidAccess::cell(current_receiver(*cell.system, *grain).value_or(Pid()));
}

std::string name_in_cycle(const Cell& cell) {
  return cell.has(kGrain) ? grain_id_of(cell).text() : std::string(cell.name());
}

// Clears the mark of each check that passes, because the handler may forward the message to any
// actor.
Status apply_open_checks(Cell& cell, const Message& message, MessageAttributes& attributes) {
  // An ask that no handler gets here stays unchecked, because a newer member may take it.
  if (attributes.is_access_unchecked && is_ask_in_mailbox(*message.get()) &&
      (cell.behaviour->takes_anything || cell.behaviour->find(message.get()->type) != nullptr)) {
    const Context actor(pid_of(cell));
    GOAKT_CHECK(check_caller(cell.kind->exposure, attributes.caller,
                             cell.has(kGrain) ? actor.grain().name() : actor.actor_name()));
    GOAKT_CHECK(check_exposed(cell.kind->exposure, message.type_name()));
    attributes.is_access_unchecked = false;
  }
  if (!attributes.is_key_unchecked) return {};
  return check_receiver_of_key(attributes, cell.has(kDurable));
}

}  // namespace

void publish_awaited(CellExtension& x, const Awaited& awaited, std::uint64_t origin) {
  if (GOAKT_UNLIKELY(awaited.grain != nullptr)) {
    MutexLock lock(x.shared_mutex);
    x.awaited_grain = awaited.grain;
  }
  x.awaits_origin.store(origin, std::memory_order_relaxed);
  x.awaits.store(awaited.grain ? kAwaitedGrain : awaited.actor, std::memory_order_release);
}

bool closes_ask_cycle(const Cell& self, const Cell* target, std::string& names) {
  constexpr int kHops = 64;
  const Cell* at = target;
  for (int hops = 0; at != nullptr && at != &self; at = awaited_by(*at))
    if (++hops == kHops) return false;
  if (at == nullptr) return false;
  // Cycles are rare, so the names are collected in a second pass.
  names = name_in_cycle(self);
  at = target;
  for (int hops = 0; at != nullptr && hops < kHops; ++hops) {
    names.append(" -> ").append(name_in_cycle(*at));
    if (at == &self) break;
    at = awaited_by(*at);
  }
  return true;
}

[[gnu::noinline]] bool drop_if_refused(Cell& cell, Envelope* envelope) {
  Message message(envelope);
  MessageAttributes attributes = message.attributes();
  if (Status allowed = apply_open_checks(cell, message, attributes); !allowed) {
    if (is_ask_in_mailbox(*envelope))
      fail_ask(*envelope, std::move(allowed).error());
    else
      dead_letter(cell, message.release(), allowed.error());
    return true;
  }
  static_cast<void>(std::move(message).with_attributes(std::move(attributes)).release());
  return false;
}

}  // namespace goakt::internal
