#include "goakt/actor/receive_context.h"

#include "goakt/actor/internal/admission.h"
#include "goakt/actor/internal/async.h"
#include "goakt/actor/internal/dead_letters.h"
#include "goakt/actor/internal/delivery.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/lifecycle.h"
#include "goakt/actor/internal/named_watches.h"
#include "goakt/actor/internal/origin.h"
#include "goakt/actor/internal/output.h"
#include "goakt/actor/internal/receive_access.h"
#include "goakt/actor/internal/reply_slot.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/internal/watch.h"
#include "goakt/actor/lookup.h"
#include "goakt/actor/reservation.h"
#include "goakt/base/errors.h"
#include "goakt/base/handler_error.h"

#include <algorithm>

namespace goakt {

namespace internal {

using Access = ReceiveAccess;

namespace {

// Counts and publishes a reply that came after the end of its ask.
void report_late(const ReceiveContext& ctx, const MessageType& type) {
  System& system = *PidAccess::cell(ctx.self())->system;
  system.late_replies.fetch_add(1, std::memory_order_relaxed);
  system.publish([&] {
    return ActorWarning{ctx.self().path(), system.clock.wall(),
                        "late reply of type " + type.name + ": the ask is already over"};
  });
}

// Returns true if a gate takes the result of this tell. It is stored, because a repetition with the
// same key may be an ask.
bool has_key(const Envelope& tell) {
  return tell.context != nullptr && !tell.context->idempotency_key.empty();
}

}  // namespace

void answer(ReceiveContext& ctx, Envelope* reply) {
  Envelope* message = Access::envelope(ctx);
  const std::uint8_t before = std::exchange(
      Access::outcome(ctx), static_cast<std::uint8_t>(Access::outcome(ctx) | Access::kAnswered));
  const auto describe = [=] { return Reply{message->origin, Message(reply)}; };
  if (message == nullptr || origin_kind(message->origin) != OriginKind::slot) {
    const auto drop = [&] { delete_envelope(reply); };  // a tell has no reply
    return GOAKT_UNLIKELY(message != nullptr && has_key(*message)) ? emit(drop, describe) : drop();
  }
  Access::outcome(ctx) |= Access::kReplied;
  Access::answered(ctx) = sender_of(message->origin);  // the slot does not know it afterwards
  const auto send = [&] {
    const bool first = (before & Access::kAnswered) == 0;
    const MessageType& type = *reply->type;
    if (GOAKT_UNLIKELY(!complete(message->origin, reply)) && first) report_late(ctx, type);
  };
  emit(send, describe);
}

void reject(ReceiveContext& ctx, Error error) {
  Envelope* message = Access::envelope(ctx);
  Access::outcome(ctx) |= Access::kAnswered;
  if (message == nullptr) return;
  Access::outcome(ctx) |= Access::kRejected;
  error = mark_handler_error(std::move(error));
  if (const auto& span = Access::span(ctx)) span->set_error(error.message());
  // conclude() acts on the rejection: it makes a dead letter, or rolls a transaction back.
  const auto keep = [&] { Access::rejection(ctx) = std::make_unique<Error>(std::move(error)); };
  const auto describe = [&] {
    keep();
    return Reply{message->origin, unexpected(Access::rejection(ctx)->clone())};
  };
  if (origin_kind(message->origin) != OriginKind::slot)
    return has_key(*message) ? emit(keep, describe) : keep();
  Access::outcome(ctx) |= Access::kReplied;
  Access::answered(ctx) = sender_of(message->origin);
  emit([&] { complete_with_error(message->origin, std::move(error)); }, describe);
}

const Behaviour& receive_behaviour() {
  static const Behaviour behaviour = [] {
    Behaviour b;
    b.takes_anything = true;
    b.handles_post_start = true;
    return b;
  }();
  return behaviour;
}

namespace {

// Unlike the type, the message knows the name that an UnknownMessage has arrived with.
std::string type_name_of(Envelope& envelope) {
  Message message(&envelope);
  std::string name(message.type_name());
  static_cast<void>(message.release());
  return name;
}

Cell& cell_of(const ReceiveContext& ctx) {
  return *PidAccess::cell(ctx.self());
}

}  // namespace

}  // namespace internal

using internal::Access;
using internal::Cell;
using internal::cell_of;
using internal::CellExtension;
using internal::extension_of;
using internal::extension_or_null;

namespace {

// Returns an empty handle if the application has too many. The runtime's own actors go on.
[[gnu::noinline]] Pid keep_sender(const internal::Cell& receiver, const Pid& sender) {
  const bool is_of_runtime = receiver.has(internal::kSystemActor | internal::kInternal);
  return internal::keep_handle(sender).value_or(is_of_runtime ? sender : Pid());
}

}  // namespace

Pid ReceiveContext::sender() const {
  if (envelope_ == nullptr) return {};
  if (!is_ask()) {
    // Replies to local senders are frequent, and must not pay for a call.
    const Pid teller = internal::sender_of(envelope_->origin);
    const internal::Cell* const cell = internal::PidAccess::cell(teller);
    // A reference to `teller` itself would force it from the registers onto the stack.
    if (GOAKT_UNLIKELY(cell != nullptr && cell->has(internal::kRemote)))
      return keep_sender(cell_of(*this), internal::sender_of(envelope_->origin));
    return teller;
  }
  const Pid asker =
      (outcome_ & Access::kAnswered) != 0 ? answered_ : internal::sender_of(envelope_->origin);
  // An ask from another node always has an asker, which stands in if no actor has sent it.
  return internal::PidAccess::cell(asker) == cell_of(*this).system->no_sender
             ? Pid()
             : keep_sender(cell_of(*this), asker);
}

Logger ReceiveContext::log() const {
  const Logger log = Context(self_).log();
  const auto trace = envelope_ == nullptr ? std::nullopt : TraceParent::of(envelope_->context);
  return trace ? log.with({{"traceId", trace->trace_id_text()}}) : log;
}

const Caller& ReceiveContext::caller() const {
  static const Caller* const nobody = new Caller;
  return envelope_ != nullptr && envelope_->context != nullptr ? envelope_->context->caller
                                                               : *nobody;
}

bool ReceiveContext::is_ask() const {
  return envelope_ != nullptr &&
         internal::origin_kind(envelope_->origin) == internal::OriginKind::slot;
}

std::optional<TimePoint> ReceiveContext::deadline() const {
  if (!is_ask()) return {};
  return internal::ask_deadline(envelope_->origin, cell_of(*this).system->clock);
}

void ReceiveContext::unhandled() {
  Envelope* message = envelope_;
  if (message == nullptr) return;
  const MessageType* type = message->type;
  if (type == &goakt::message_type<PostStart>() || type == &goakt::message_type<Terminated>())
    return;
  Error error = errors::unhandled(self_.kind(), internal::type_name_of(*message));
  reject(error.clone());
  rejection_ = std::make_unique<Error>(std::move(error));
}

void ReceiveContext::address(Envelope& message) const {
  message.origin = internal::origin_of_actor(self_);
  if (GOAKT_UNLIKELY(envelope_ != nullptr && envelope_->context != nullptr))
    internal::inherit_context(*envelope_->context, message);
}

Status ReceiveContext::send(RefView to, Envelope* message) {
  if (message == nullptr) return goakt::fail(ErrorCode::invalid_message);
  address(*message);
  return internal::deliver(*cell_of(*this).system, to, message);
}

void ReceiveContext::send_or_dead_letter(RefView to, Envelope* message) {
  internal::System& runtime = *cell_of(*this).system;
  if (GOAKT_UNLIKELY(message == nullptr))
    return internal::dead_letter(runtime, self_.path(), internal::path_of(runtime, to),
                                 goakt::message_type<NoMessage>().name,
                                 Error(ErrorCode::invalid_message));
  address(*message);
  internal::deliver_or_dead_letter(runtime, to, message);
}

void ReceiveContext::send_or_dead_letter(const Pid& to, Envelope* message) {
  if (GOAKT_UNLIKELY(message == nullptr)) return send_or_dead_letter(RefView(to), message);
  address(*message);
  internal::deliver_or_dead_letter(*cell_of(*this).system, to, message);
}

namespace internal {

// Suspends a coroutine in tell_when_room until the receiver's mailbox has room for the message or
// no longer accepts messages.
class PendingPlace : public PendingReply {
 public:
  PendingPlace(ReceiveContext& ctx, Reservation& place) {
    if (const std::uint64_t origin = open(ctx, "tell_when_room"))
      place.request([origin] { complete(origin, Message::make<Ack>().release()); });
  }

  bool await_ready() const noexcept { return ready(); }

  void await_suspend(std::coroutine_handle<> waiting) { suspend(waiting); }

  Result<Message> await_resume() { return take(); }
};

}  // namespace internal

Task<Status> ReceiveContext::send_when_room(Ref to, Message message) {
  if (!message) co_return goakt::fail(ErrorCode::invalid_message);
  address(*message.get());
  Reservation place;
  for (;;) {
    auto delivered = internal::deliver_if_room(*cell_of(*this).system, to, message, place);
    if (!delivered) co_return unexpected(std::move(delivered).error());
    if (*delivered) co_return Status();
    auto woken = co_await internal::PendingPlace(*this, place);
    if (!woken) co_return unexpected(std::move(woken).error());
  }
}

void ReceiveContext::check_pipe(Status status) {
  if (status) return;
  if (status.error().code() == ErrorCode::undefined_task) return check(std::move(status));
  const std::string path = self_.path();
  internal::dead_letter(*cell_of(*this).system, path, path, goakt::message_type<NoMessage>().name,
                        status.error());
}

GrainId Context::grain() const {
  const Cell& cell = *internal::PidAccess::cell(self_);
  return cell.has(internal::kGrain) ? internal::grain_id_of(cell) : GrainId();
}

void ReceiveContext::batch_tell(RefView to, std::vector<Message> messages) {
  for (Message& message : messages) send_or_dead_letter(to, message.release());
}

Task<Result<std::vector<Message>>> ReceiveContext::batch_ask(Ref to, std::vector<Message> messages,
                                                             Timespan timeout) {
  std::vector<Message> replies;
  replies.reserve(messages.size());
  for (Message& message : messages) {
    auto pending = ask<Message>(to, std::move(message), timeout);
    auto reply = co_await std::move(pending);
    if (!reply) co_return unexpected(std::move(reply).error());
    replies.push_back(std::move(*reply));
  }
  co_return replies;
}

void ReceiveContext::forward(RefView to) {
  if (envelope_ == nullptr) return err(Error(ErrorCode::invalid_message));
  if (to.is_name()) {
    auto actor = internal::current_receiver(*cell_of(*this).system, to);
    return actor ? forward(*actor) : reject(std::move(actor).error());
  }
  if ((outcome_ & Access::kForward) == 0) {
    outcome_ |= Access::kForward | Access::kAnswered;
    forward_to_ = to.handle() != nullptr ? *to.handle() : Pid();
    forward_to_grain_.reset(to.grain() != nullptr ? new GrainId(*to.grain()) : nullptr);
    return;
  }
  // The first target gets the message itself, further ones get copies.
  Message whole(envelope_);
  auto copy = whole.copy();
  static_cast<void>(whole.release());
  if (!copy) return err(std::move(copy).error());
  Envelope* sent = copy->release();
  const bool is_slot = internal::origin_kind(envelope_->origin) == internal::OriginKind::slot;
  sent->origin = is_slot ? internal::origin_of_actor(sender()) : envelope_->origin;
  internal::deliver_or_dead_letter(*cell_of(*this).system, to, sent);
}

internal::PendingOffload<Pid> ReceiveContext::spawn_on(std::string_view name, std::string_view kind,
                                                       internal::Named<SpawnOnOptions> options) {
  return {*this,
          [&system = system(), name = std::string(name), kind = std::string(kind),
           options = options.copy()]() -> Result<Message> {
            GOAKT_TRY(Pid pid, system.spawn_on(name, kind, options));
            return Message::of(std::move(pid));
          }};
}

void ReceiveContext::stop(const Pid& pid) {
  if (pid && pid.system() != &system()) return err(Error(ErrorCode::actor_not_found));
  check(pid.stop());
}

void ReceiveContext::shutdown() {
  check(self_.stop());
}

void ReceiveContext::watch(const Ref& actor) {
  internal::watch_address(cell_of(*this), actor);
}

void ReceiveContext::unwatch(const Ref& actor) {
  internal::unwatch_address(cell_of(*this), actor);
}

void ReceiveContext::reinstate(const Pid& pid) {
  check(pid.reinstate());
}

void ReceiveContext::reinstate(std::string_view name) {
  auto pid = find_actor(system(), name, NameMatch::exact, ActorScope::user);
  if (!pid) return err(std::move(pid).error());
  reinstate(*pid);
}

std::string ReceiveContext::correlation_id() const {
  if (!is_ask() || !sender()) return {};
  return internal::correlation_text(envelope_->origin);
}

// -- Behaviours

namespace {

// The current behaviour is state that a move loses, so plans must know of it.
void switch_behaviour(Cell& cell, CellExtension& x, const Behaviour* behaviour) {
  cell.behaviour = behaviour;
  x.has_other_behaviour.store(behaviour != x.original, std::memory_order_relaxed);
  std::atomic<bool>& of_kind = cell.kind->has_changed_behaviour;
  if (cell.has(internal::kGrain) && !of_kind.load(std::memory_order_relaxed))
    of_kind.store(true, std::memory_order_relaxed);
}

}  // namespace

void ReceiveContext::become(const Behaviour& behaviour) {
  Cell& cell = cell_of(*this);
  CellExtension& x = extension_of(cell);
  if (x.original == nullptr) x.original = cell.behaviour;
  x.behaviours.clear();
  switch_behaviour(cell, x, &behaviour);
}

void ReceiveContext::become_stacked(const Behaviour& behaviour) {
  Cell& cell = cell_of(*this);
  CellExtension& x = extension_of(cell);
  if (x.original == nullptr) x.original = cell.behaviour;
  x.behaviours.push_back(cell.behaviour);
  switch_behaviour(cell, x, &behaviour);
}

void ReceiveContext::unbecome() {
  Cell& cell = cell_of(*this);
  CellExtension* x = extension_or_null(cell);
  if (x == nullptr || x->original == nullptr) return;
  x->behaviours.clear();
  switch_behaviour(cell, *x, x->original);
}

void ReceiveContext::unbecome_stacked() {
  Cell& cell = cell_of(*this);
  CellExtension* x = extension_or_null(cell);
  if (x == nullptr || x->behaviours.empty())
    return err(Error(ErrorCode::invalid_argument, "there is no behaviour below the current one"));
  switch_behaviour(cell, *x, x->behaviours.back());
  x->behaviours.pop_back();
}

// -- Stash

void ReceiveContext::stash() {
  CellExtension* x = extension_or_null(cell_of(*this));
  if (x == nullptr || !x->stashing) {
    rejection_ = std::make_unique<Error>(ErrorCode::stash_buffer_not_set);
    return err(Error(ErrorCode::stash_buffer_not_set));
  }
  if (envelope_ == nullptr || (outcome_ & Access::kTaken) != 0) return;
  // Senders are not refused instead, because one of them has the message that ends the stashing.
  if (!cell_of(*this).system->backlogs.admits(x->stash.size(), *envelope_))
    return reject(internal::BacklogGuard::refusal());
  if (async_ != nullptr) {
    // A coroutine may use its message after it has been unstashed. Stash a copy, which takes over
    // the ask.
    Message whole(envelope_);
    auto copy = whole.copy();
    static_cast<void>(whole.release());
    if (!copy) return err(std::move(copy).error());
    Envelope* stashed = copy->release();
    stashed->origin = std::exchange(envelope_->origin, 0);
    if ((outcome_ & Access::kReplied) != 0) internal::keep_from_expiring(*stashed);
    x->stash.push_back(stashed);
    x->stash_size.store(static_cast<std::uint32_t>(x->stash.size()), std::memory_order_relaxed);
    outcome_ |= Access::kAnswered;
    return;
  }
  // The handler may still read the message, so the envelope itself moves to the stash.
  x->stash.push_back(envelope_);
  x->stash_size.store(static_cast<std::uint32_t>(x->stash.size()), std::memory_order_relaxed);
  outcome_ |= Access::kTaken | Access::kAnswered;
}

void ReceiveContext::unstash() {
  CellExtension* x = extension_or_null(cell_of(*this));
  if (x == nullptr || !x->stashing) return err(Error(ErrorCode::stash_buffer_not_set));
  if (x->stash.empty())
    return err(Error(ErrorCode::invalid_argument, "stash buffer may be closed"));
  Envelope* message = x->stash.pop_front();
  x->stash_size.store(static_cast<std::uint32_t>(x->stash.size()), std::memory_order_relaxed);
  internal::return_to_mailbox(cell_of(*this), message);
}

void ReceiveContext::unstash_all() {
  CellExtension* x = extension_or_null(cell_of(*this));
  if (x == nullptr || !x->stashing) return err(Error(ErrorCode::stash_buffer_not_set));
  while (Envelope* message = x->stash.pop_front())
    internal::return_to_mailbox(cell_of(*this), message);
  x->stash_size.store(0, std::memory_order_relaxed);
}

std::size_t ReceiveContext::stash_size() const {
  const CellExtension* x = extension_or_null(cell_of(*this));
  return x == nullptr ? 0 : x->stash.size();
}

}  // namespace goakt
