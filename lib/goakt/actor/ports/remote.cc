#include "goakt/actor/ports/remote.h"

#include "goakt/actor/internal/ask.h"
#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/dead_letters.h"
#include "goakt/actor/internal/delivery.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/origin.h"
#include "goakt/actor/internal/reply_slot.h"
#include "goakt/actor/internal/supervision.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/message/flush_grain.h"
#include "goakt/actor/messages.h"
#include "goakt/actor/ports/ask_group.h"
#include "goakt/actor/ports/remote_cell.h"
#include "goakt/base/thread_role.h"

#include <memory>
#include <optional>
#include <utility>

namespace goakt {

RemoteAccess::RemoteAccess(ActorSystem& system)
    : facade_(system), system_(internal::System::of(system)) {}

void RemoteAccess::set_placer(std::shared_ptr<Placer> placer) const {
  remotes_of(system_).placer = std::move(placer);
}

const SystemOptions& RemoteAccess::options() const {
  return system_.options;
}

const ClusterPorts& RemoteAccess::ports() const {
  return system_.ports;
}

Clock& RemoteAccess::clock() const {
  return system_.clock;
}

std::string RemoteAccess::prefix() const {
  return system_.address_prefix();
}

bool RemoteAccess::tell_if_room(const Pid& to, Message& message, const Pid& from,
                                Reservation& place) const {
  const internal::NonBlockingScope non_blocking;
  message.get()->origin = internal::origin_of_actor(from);
  return internal::deliver_if_room_or_dead_letter(system_, to, message, place);
}

void RemoteAccess::flush_tells() const {
  system_.dispatcher.normal().drain_lanes();
}

void RemoteAccess::reject_tell(std::string to, Message message, const Pid& from,
                               const Error& error) const {
  message.get()->origin = internal::origin_of_actor(from);
  reject(std::move(to), std::move(message), error);
}

Status RemoteAccess::tell(RefView to, Message message, const Pid& from) const {
  const internal::NonBlockingScope non_blocking;
  message.get()->origin = internal::origin_of_actor(from);
  // The error does not travel to a sender on another node.
  if (to.grain() != nullptr)
    return system_.hooks.grains->send(*to.grain(), std::move(message),
                                      internal::Refused::dead_letter);
  return internal::deliver(system_, to, message.release());
}

void RemoteAccess::accept_tell(const GrainId& to, Message message, const Pid& from,
                               GrainSource source) const {
  message.get()->origin = internal::origin_of_actor(from);
  static_cast<void>(system_.hooks.grains->route(to, std::move(message), source));
}

std::optional<GrainId> RemoteAccess::held_grain(const Pid& actor) {
  const internal::Cell* const cell = internal::PidAccess::cell(actor);
  if (cell == nullptr || !cell->has(internal::kArrived)) return std::nullopt;
  return internal::grain_of(actor);
}

bool RemoteAccess::is_ended_grain(const Pid& actor) {
  using internal::kGrain;
  constexpr std::uint32_t kAlive =
      internal::kRunning | internal::kSuspended | internal::kStarting | internal::kRestarting;
  const internal::Cell* const cell = internal::PidAccess::cell(actor);
  return cell != nullptr &&
         (cell->flags.load(std::memory_order_acquire) & (kGrain | kAlive)) == kGrain;
}

void RemoteAccess::follow_tells(const Address& grain,
                                const std::set<std::string_view>& senders) const {
  system_.hooks.grains->follow_tells(grain, senders);
}

void RemoteAccess::tell_urgently(const Pid& to, Message message, const Pid& from) const {
  message.get()->origin = internal::origin_of_actor(from);
  if (const auto remote = internal::remote_actor(to))
    return forward(*remote, std::move(message), true);
  static_cast<void>(tell(to, std::move(message), from));
}

namespace {

// An error is the reply.
void deliver_opened_ask(internal::System& system, RefView to, Message message, std::uint64_t origin,
                        TimePoint now, TimePoint limit) {
  const Pid* const actor = to.handle();
  if (actor != nullptr && message.is<PoisonPill>())
    return static_cast<void>(actor->tell(std::move(message)));  // no reply
  if (!message) return;
  message.get()->origin = origin;
  const internal::NonBlockingScope non_blocking;
  if (const auto* flush = message.as<internal::FlushGrain>(); flush && to.grain() != nullptr) {
    const GrainSource source = flush->source;
    return static_cast<void>(system.hooks.grains->route(*to.grain(), std::move(message), source));
  }
  Status sent = system.calls.admit(to, message, limit - now, now);
  if (sent)
    sent = actor != nullptr && internal::is_starting(*actor)
               ? internal::deliver_early(*actor, message)
               : internal::deliver(system, to, message.release());
  if (!sent) internal::complete_with_error(origin, std::move(sent).error());
}

}  // namespace

void RemoteAccess::ask(RefView to, Message message, const Pid& from, TimePoint limit,
                       RemoteAskHandler& handler) const {
  internal::System& system = system_;  // when the reply arrives, the handler may delete this object
  const Pid sender = from ? from : facade_.no_sender();
  internal::ReplySlot* const acquired = internal::acquire_slot();
  if (acquired == nullptr) return handler.on_reply(unexpected(internal::too_many_asks()));
  internal::ReplySlot& slot = *acquired;
  slot.asker.store(internal::PidAccess::cell(sender), std::memory_order_relaxed);
  slot.asker_generation.store(internal::PidAccess::generation(sender), std::memory_order_relaxed);
  slot.waiter = &handler;
  slot.notify = [](internal::ReplySlot& done, std::uint64_t, internal::Cell&, std::uint32_t) {
    auto& waiting = *static_cast<RemoteAskHandler*>(done.waiter);
    if (waiting.group_ != nullptr) internal::clear_ask_group(done);
    Result<Message> reply = internal::take_reply(done);
    waiting.system_->timers.cancel(waiting.timer_);
    waiting.on_reply(std::move(reply));
  };
  internal::set_ask_deadline(slot, limit);
  const std::uint64_t origin = internal::origin_of(slot);
  handler.system_ = &system_;
  // Keep the slot closed for replies until the timer is stored. Afterwards the first reply wins,
  // which may be that of the timer, and the handler may no longer exist.
  const std::uint64_t word = slot.word.load(std::memory_order_relaxed);
  slot.word.store((word & ~std::uint64_t{0xff}) | internal::ReplySlot::writing,
                  std::memory_order_relaxed);
  const auto time_out = [origin] {
    internal::complete_with_error(origin, Error(ErrorCode::request_timeout));
  };
  handler.timer_ = system_.timers.at(limit, time_out);
  std::optional<ErrorCode> refusal;
  if (const AskGroup* const group = handler.group_) {
    internal::set_ask_group(slot, group);
    if (group->is_closed()) refusal = group->why_closed();
  }
  slot.word.store(word, std::memory_order_release);
  if (refusal) return static_cast<void>(internal::complete_with_error(origin, Error(*refusal)));
  if (const TimePoint now = system.clock.now(); now < limit)
    return deliver_opened_ask(system, to, std::move(message), origin, now, limit);
  // The timer may have fired while the slot was closed.
  system.expired_asks.fetch_add(1, std::memory_order_relaxed);
  time_out();
}

void RemoteAccess::forward(const Pid& to, Message message, bool was_held) const {
  if (internal::is_starting(to)) {
    if (const Status sent = internal::deliver_early(to, message); !sent && message)
      reject(to.path(), std::move(message), sent.error());
    return;
  }
  if (was_held)
    internal::deliver_held(system_, to, std::move(message));
  else
    internal::deliver_or_dead_letter(system_, to, message.release());
  // The next message of the same sender may be delivered by another thread.
  if (to.is_local()) system_.dispatcher.normal().flush_lane();
}

void RemoteAccess::forward(const RemoteActor& to, Message message, bool was_held) const {
  static_cast<void>(
      internal::route_or_dead_letter(system_, *to.route, to.address, message.release(), was_held));
}

Status RemoteAccess::try_forward(const Pid& to, Message message) const {
  if (internal::is_starting(to)) return internal::deliver_early(to, message);
  Status sent = internal::deliver(to, message.release());
  system_.dispatcher.normal().flush_lane();
  return sent;
}

void RemoteAccess::reject(std::string to, Message message, const Error& error) const {
  internal::fail_ask(*message.get(), error.clone());
  internal::dead_letter(system_, std::move(to), message.release(), error);
}

crdt::internal::Replica& RemoteAccess::replica(
    const std::function<std::shared_ptr<crdt::internal::Replica>()>& make) const {
  std::call_once(system_.replica_created, [&] { system_.replica = make(); });
  return *system_.replica;
}

void RemoteAccess::publish(Event event) const {
  system_.publish([&] { return std::move(event); });
}

Error RemoteAccess::report_timeout(RefView to, std::string_view type, Duration timeout) const {
  return internal::report_ask_timeout(system_, to, type, timeout);
}

void RemoteAccess::record_dead_letter(std::string_view sender, std::string_view receiver,
                                      std::string_view type, const Error& reason) const {
  const std::string no_sender = sender.empty() ? internal::path_of(*system_.no_sender) : "";
  internal::dead_letter(system_, sender.empty() ? no_sender : sender, receiver, type, reason);
}

Pid RemoteAccess::sender_of(const Envelope& message) const {
  if (message.origin == 0) return {};
  const Pid sender = internal::sender_of(message.origin);
  return sender == facade_.no_sender() ? Pid() : sender;
}

bool RemoteAccess::is_ask(const Envelope& message) {
  return internal::origin_kind(message.origin) == internal::OriginKind::slot;
}

std::optional<TimePoint> RemoteAccess::ask_limit(const Envelope& message) const {
  return internal::ask_deadline(message.origin, system_.clock);
}

void RemoteAccess::answer(std::uint64_t origin, Result<Message> answer) {
  if (answer)
    internal::complete(origin, answer->release());
  else
    internal::complete_with_error(origin, std::move(answer).error());
}

}  // namespace goakt
