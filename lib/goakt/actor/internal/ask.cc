#include "goakt/actor/internal/ask.h"

#include "goakt/actor/internal/dead_letters.h"
#include "goakt/actor/internal/delivery.h"
#include "goakt/actor/internal/delivery_steps.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/origin.h"
#include "goakt/actor/internal/output.h"
#include "goakt/actor/internal/reply_slot.h"
#include "goakt/actor/internal/tracing.h"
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

// Publishes which actor a blocking ask waits for while it lasts, so that ask cycles are found.
class BlockedActor {
 public:
  BlockedActor(Cell& self, const Cell& target, std::uint64_t origin) : x_(extension_of(self)) {
    x_.awaits_origin.store(origin, std::memory_order_relaxed);
    x_.awaits.store(&target, std::memory_order_release);
  }

  ~BlockedActor() { x_.awaits.store(nullptr, std::memory_order_release); }

 private:
  CellExtension& x_;
};

// Takes ownership.
Status send_ask(Cell& cell, std::uint32_t generation, Envelope* message) {
  if (GOAKT_UNLIKELY(cell.has(kRemote)))
    return cell.system->hooks.remote->deliver(PidAccess::make(&cell, generation), message,
                                              Refused::destroyed);
  Status sent = enqueue(cell, generation, message);
  if (GOAKT_LIKELY(sent.has_value())) return sent;
  if (follow_grain(PidAccess::make(&cell, generation), message, sent.error())) return {};
  delete_envelope(message);
  return sent;
}

// Releases a slot that has its reply.
Result<Message> take_reply(ReplySlot& slot) {
  Envelope* reply = std::exchange(slot.reply, nullptr);
  std::unique_ptr<Error> error = std::move(slot.error);
  release_slot(slot);
  if (reply == nullptr) return unexpected(std::move(*error));
  return Message(reply);
}

tl::unexpected<Error> blocking_ask_in_durable_actor() {
  return fail(ErrorCode::invalid_argument, "a durable actor must ask with co_await ctx.ask");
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
    blocked.emplace(*this_thread.running, *cell, origin);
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
      static_cast<void>(abandon(slot));
      release_slot(slot);
      return unexpected(std::move(sent).error());
    }
  }

  if (GOAKT_UNLIKELY(!await_reply(system, slot, timeout))) {
    release_slot(slot);
    dead_letter(system, path_of(*system.no_sender), to.path(), type, kNoReplyInTime);
    return unexpected(ask_timeout_error(to, type, timeout));
  }
  return take_reply(slot);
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
  if (timeout.count() <= 0) return fail(ErrorCode::invalid_timeout);
  if (system.state < System::State::running) return fail(ErrorCode::actor_system_not_started);
  if (is_gated()) return blocking_ask_in_durable_actor();
  ReplySlot* const acquired = acquire_slot();
  if (acquired == nullptr) return unexpected(too_many_asks());
  ReplySlot& slot = *acquired;
  message.get()->origin = origin_of(slot);
  set_ask_deadline(slot, time_after(system.clock.now(), timeout));
  const std::string_view type = message.type().name;
  std::optional<std::stop_callback<AskCanceled>> on_cancel;
  if (canceled != nullptr) on_cancel.emplace(*canceled, AskCanceled{origin_of(slot)});
  static_cast<void>(system.hooks.grains->route(id, std::move(message)));  // An error is the reply.
  if (await_reply(system, slot, timeout)) return take_reply(slot);
  release_slot(slot);
  dead_letter(system, path_of(*system.no_sender), system.address_prefix() + id.path(), type,
              kNoReplyInTime);
  return fail(ErrorCode::request_timeout);
}

bool await_reply(System& system, ReplySlot& slot, std::chrono::nanoseconds timeout) {
  if (GOAKT_LIKELY(!system.dispatcher.seeded())) return wait_for_reply(slot, timeout);
  const auto is_done = [&] {
    return ReplySlot::state_of(slot.word.load(std::memory_order_acquire)) == ReplySlot::done;
  };
  return system.run_until(is_done, timeout) || !abandon(slot);
}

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

namespace {

// Returns the actor whose reply holds back the messages of `cell`, or null.
const Cell* awaited_by(const Cell& cell) {
  const CellExtension* x = extension_or_null(cell);
  if (x == nullptr) return nullptr;
  const Cell* target = x->awaits.load(std::memory_order_acquire);
  if (target != nullptr && !is_waiting(x->awaits_origin.load(std::memory_order_relaxed)))
    return nullptr;
  return target;
}

}  // namespace

bool closes_ask_cycle(const Cell& self, const Cell* target, std::string& names) {
  constexpr int kHops = 64;
  const Cell* at = target;
  for (int hops = 0; at != nullptr && at != &self; at = awaited_by(*at))
    if (++hops == kHops) return false;
  if (at == nullptr) return false;
  // Cycles are rare, so the names are collected in a second pass.
  names = self.name();
  at = target;
  for (int hops = 0; at != nullptr && hops < kHops; ++hops) {
    names.append(" -> ").append(at->name());
    if (at == &self) break;
    at = awaited_by(*at);
  }
  return true;
}

}  // namespace goakt::internal
