#include "goakt/actor/internal/delivery.h"

#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/dead_letters.h"
#include "goakt/actor/internal/delivery_steps.h"
#include "goakt/actor/internal/origin.h"
#include "goakt/actor/internal/output.h"
#include "goakt/actor/internal/reply_slot.h"
#include "goakt/actor/internal/supervision.h"
#include "goakt/actor/lookup.h"
#include "goakt/actor/messages.h"

#include <utility>

namespace goakt::internal {

namespace {

Status refuse(const Pid& to, Envelope* message, Error error, Refused then) {
  if (follow_grain(to, message, error)) return {};
  System& system = *PidAccess::cell(to)->system;
  if (then != Refused::destroyed || error.code() == ErrorCode::system_shutting_down) {
    fail_ask(*message, error.clone());
    dead_letter(system, to.path(), message, error, then);
  } else {
    delete_envelope(message);
  }
  return unexpected(std::move(error));
}

[[gnu::noinline]] Status refuse_for_memory(const Pid& to, Envelope* message, Refused then) {
  return refuse(to, message, BacklogGuard::refusal(), then);
}

// A sender that can wait for memory has called has_memory_for() itself.
enum class MemoryCheck : std::uint8_t { due, passed };

// Delivers control messages, and messages for remote actors and for forwarders.
Status deliver_specially(const Pid& to, std::uint32_t flags, Envelope* message, Refused then,
                         MemoryCheck memory) {
  Cell& cell = *PidAccess::cell(to);
  const std::uint32_t generation = PidAccess::generation(to);
  if ((flags & kRemote) != 0 && cell.is(generation))
    return cell.system->hooks.remote->deliver(to, message, then);
  if (!message->type->is_control) {
    if ((flags & kAcceptMask) != kRunning || !cell.is(generation))
      return refuse(to, message, Error(refusal_of(cell, generation)), then);
    // A lane would schedule the forwarder on the workers. It may still have earlier messages of
    // this thread, which kDirectTell would let this one overtake.
    cell.system->dispatcher.normal().flush_lane();
    if (memory == MemoryCheck::due && !has_memory_for(cell, *message))
      return refuse_for_memory(to, message, then);
    if (Status sent = enqueue_admitted(cell, generation, message); !sent)
      return refuse(to, message, std::move(sent).error(), then);
    return {};
  }
  // A suspended actor takes control messages; that is how it comes back.
  if ((flags & kRunning) == 0 || !cell.is(generation)) {
    delete_envelope(message);
    return fail(ErrorCode::dead);
  }
  if (!post_control(cell, generation, message, nullptr)) return fail(ErrorCode::dead);
  return {};
}

[[gnu::always_inline]] inline Status deliver_now(const Pid& to, Envelope* message, Refused then,
                                                 MemoryCheck memory) {
  Cell* cell = PidAccess::cell(to);
  const std::uint32_t generation = PidAccess::generation(to);
  const std::uint32_t flags = cell->flags.load(std::memory_order_acquire);
  if (GOAKT_UNLIKELY((flags & (kAcceptMask | kMoved)) != kRunning || !cell->is(generation) ||
                     message->type->is_control))
    return deliver_specially(to, flags, message, then, memory);
  if (memory == MemoryCheck::due && GOAKT_UNLIKELY(!has_memory_for(*cell, *message)))
    return refuse_for_memory(to, message, then);
  if (this_thread.worker == nullptr && (flags & kDirectTell) == 0) {
    WorkerPool& pool = cell->system->dispatcher.normal();
    if (SubmissionLane* lane = pool.lane()) {
      if (GOAKT_UNLIKELY((flags & kAdmission) != 0)) {
        bool accepted;
        if (Status room = reserve_room(*cell, generation, message, accepted); !room)
          return refuse(to, message, std::move(room).error(), then);
        if (!accepted) return {};  // the overflow policy made it a dead letter
      }
      while (GOAKT_UNLIKELY(!lane->append(message, cell, generation)))
        pool.wait_for_lane_space(*lane);
      pool.lane_filled();
      return {};
    }
  } else if ((flags & kAdmission) == 0 && enqueue_if_idle(*cell, generation, message)) {
    return {};
  }
  if (Status sent = enqueue_admitted(*cell, generation, message); GOAKT_UNLIKELY(!sent))
    return refuse(to, message, std::move(sent).error(), then);
  return {};
}

[[gnu::always_inline]] inline Status deliver_or(const Pid& to, Envelope* message, Refused then) {
  const auto now = [&]() __attribute__((always_inline)) {
    return deliver_now(to, message, then, MemoryCheck::due);
  };
  return emit(now, [&to, message] { return Outgoing{to, Message(message)}; });
}

// Returns true if the sender can wait for the mailbox of the target, whatever its policy is.
bool may_wait_for(const Pid& to, const Message& message) {
  const Cell* cell = PidAccess::cell(to);
  return cell != nullptr && cell->accepts(PidAccess::generation(to)) &&
         !message.type().is_control && !is_gated();
}

// Requires may_wait_for(). Takes the message unless it returns false.
Result<bool> deliver_if_memory(const Pid& to, Message& message, Reservation& place, Refused then) {
  const Cell& cell = *PidAccess::cell(to);
  if (!has_memory_for(cell, *message.get())) {
    cell.system->backlogs.prepare_wait(place, to);
    return false;
  }
  GOAKT_CHECK(deliver_now(to, message.release(), then, MemoryCheck::passed));
  return true;
}

// Returns true if the message would wait for room while the target's mailbox is full.
bool may_block(const Pid& to, const Message& message) {
  const CellExtension* x =
      may_wait_for(to, message) ? extension_or_null(*PidAccess::cell(to)) : nullptr;
  return x != nullptr && x->admission != nullptr && x->admission->overflow == Overflow::block;
}

// Requires may_block(). Takes the message only if it returns true.
Result<bool> enqueue_if_room(const Pid& to, Message& message, Reservation& place) {
  Cell& cell = *PidAccess::cell(to);
  if (!place.take(extension_or_null(cell)->admission, to)) return false;
  Status sent = push_to_inbox(cell, PidAccess::generation(to), message.get());
  if (!sent && !follow_grain(to, message.get(), sent.error()))
    return unexpected(std::move(sent).error());
  static_cast<void>(message.release());
  return true;
}

void deliver_by_name(System& system, std::string_view name, Message message) {
  Status sent;
  if (system.hooks.names)
    sent = system.hooks.names->deliver(name, message);
  else if (auto to = find_by_name(system, name, NameUse::route))
    deliver_or_dead_letter(system, *to, message.release());
  else
    sent = unexpected(std::move(to).error());
  if (!sent) dead_letter(system, path_of(system, name), message.release(), sent.error());
}

Status deliver_early_now(const Pid& to, Message& message) {
  Cell& cell = *PidAccess::cell(to);
  const std::uint32_t generation = PidAccess::generation(to);
  if (message.type().is_control)
    return post_control(cell, generation, message.release(), nullptr) ? Status()
                                                                      : fail(ErrorCode::dead);
  GOAKT_CHECK(enqueue(cell, generation, message.get()));
  static_cast<void>(message.release());
  return {};
}

}  // namespace

Status deliver_early(const Pid& to, Message& message) {
  const auto later = [to](Message held) {
    if (const Status sent = deliver_early_now(to, held); !sent && held)
      static_cast<void>(refuse(to, held.release(), sent.error().clone(), Refused::dead_letter));
  };
  return emit([&] { return deliver_early_now(to, message); },
              [&] {
                return Dispatch{std::move(message), later};
              });
}

std::shared_ptr<const void> pin(const Pid& actor) {
  const Cell* const cell = PidAccess::cell(actor);
  return cell != nullptr && cell->has(kRemote) ? cell->system->hooks.remote->pin(actor) : nullptr;
}

Result<Pid> keep_handle(const Pid& actor) {
  const Cell* const cell = PidAccess::cell(actor);
  if (cell != nullptr && cell->has(kRemote)) GOAKT_CHECK(cell->system->hooks.remote->keep(actor));
  return actor;
}

Result<Pid> find_by_name(const System& system, std::string_view name, NameUse use) {
  if (system.hooks.names) return system.hooks.names->find(name, use);
  return find_actor(*system.facade, name, NameMatch::unambiguous, ActorScope::user);
}

Status deliver(const Pid& to, Envelope* message, Refused then) {
  return deliver_or(to, message, then);
}

bool follow_grain(const Pid& to, Envelope* message, const Error& refusal) {
  const bool is_ending =
      refusal.code() == ErrorCode::dead || refusal.code() == ErrorCode::suspended;
  const auto grain = is_ending ? grain_of(to) : std::nullopt;
  if (!grain) return false;
  static_cast<void>(PidAccess::cell(to)->system->hooks.grains->route(*grain, Message(message),
                                                                     GrainSource::left_over));
  return true;
}

ErrorCode refusal_of(const Cell& cell, std::uint32_t generation) {
  if (!cell.is(generation)) return ErrorCode::dead;
  if (!cell.system->running()) return ErrorCode::system_shutting_down;
  return cell.has(kSuspended) && !cell.has(kStopping) ? ErrorCode::suspended : ErrorCode::dead;
}

Status deliver(const Pid& to, Envelope* message) {
  if (GOAKT_UNLIKELY(!to)) {
    delete_envelope(message);
    return fail(ErrorCode::undefined_actor);
  }
  return deliver_or(to, message, Refused::destroyed);
}

void deliver_or_dead_letter(System& system, const Pid& to, Envelope* message) {
  if (GOAKT_LIKELY(static_cast<bool>(to))) {
    static_cast<void>(deliver_or(to, message, Refused::dead_letter));
    return;
  }
  fail_ask(*message, Error(ErrorCode::undefined_actor));
  dead_letter(system, path_of(*system.no_sender), message, Error(ErrorCode::undefined_actor));
}

void deliver_held(System& system, const Pid& to, Message message) {
  Cell* const cell = PidAccess::cell(to);
  if (may_block(to, message) && take_place_for_held(*extension_or_null(*cell)->admission) &&
      push_to_inbox(*cell, PidAccess::generation(to), message.get()))
    return static_cast<void>(message.release());
  const NonBlockingScope non_blocking;
  // The message has its memory already, and its sender can no longer wait.
  if (may_wait_for(to, message))
    return static_cast<void>(
        deliver_now(to, message.release(), Refused::dead_letter, MemoryCheck::passed));
  deliver_or_dead_letter(system, to, message.release());
}

Result<bool> deliver_if_room(const Pid& to, Message& message, Reservation& place) {
  if (may_block(to, message)) return enqueue_if_room(to, message, place);
  if (may_wait_for(to, message)) return deliver_if_memory(to, message, place, Refused::destroyed);
  GOAKT_CHECK(deliver(to, message.release()));
  return true;
}

bool deliver_if_room_or_dead_letter(System& system, const Pid& to, Message& message,
                                    Reservation& place) {
  Result<bool> sent = true;
  if (GOAKT_UNLIKELY(is_starting(to)))
    sent = deliver_early(to, message).map([] { return true; });
  else if (may_block(to, message))
    sent = enqueue_if_room(to, message, place);
  else if (may_wait_for(to, message))
    sent = deliver_if_memory(to, message, place, Refused::dead_letter);
  else
    deliver_or_dead_letter(system, to, message.release());
  if (sent) return *sent;
  if (message) dead_letter(system, to.path(), message.release(), sent.error());
  return true;
}

Result<Pid> current_receiver(System& system, RefView to) {
  if (to.grain() != nullptr) return system.hooks.grains->find_active(*to.grain());
  return to.is_name() ? find_by_name(system, to.name(), NameUse::route) : *to.handle();
}

std::string path_of(const System& system, RefView to) {
  if (to.grain() != nullptr) return system.address_prefix() + to.grain()->path();
  return to.is_name() ? system.address_prefix() + std::string(to.name()) : to.handle()->path();
}

Status deliver(System& system, RefView to, Envelope* message) {
  if (to.handle() != nullptr) return deliver(*to.handle(), message);
  Message owned(message);
  if (to.grain() != nullptr)
    return system.hooks.grains->send(*to.grain(), std::move(owned), Refused::reported);
  GOAKT_TRY(const Pid actor, current_receiver(system, to));
  return deliver(actor, owned.release());
}

Result<bool> deliver_if_room(System& system, RefView to, Message& message, Reservation& place) {
  GOAKT_TRY(const Pid actor, current_receiver(system, to));
  if (actor || to.grain() == nullptr) return deliver_if_room(actor, message, place);
  GOAKT_CHECK(deliver(system, to, message.release()));
  return true;
}

void deliver_or_dead_letter(System& system, RefView to, Envelope* envelope) {
  if (to.handle() != nullptr) return deliver_or_dead_letter(system, *to.handle(), envelope);
  Message message(envelope);
  if (to.grain() != nullptr)
    return static_cast<void>(
        system.hooks.grains->send(*to.grain(), std::move(message), Refused::dead_letter));
  emit([&] { deliver_by_name(system, to.name(), std::move(message)); },
       [&] {
         return Outgoing{Ref(to), std::move(message)};
       });
}

Status send(const Pid& to, Envelope* message, const Pid& from) {
  message->origin = origin_of_actor(from);
  return deliver(to, message);
}

}  // namespace goakt::internal
