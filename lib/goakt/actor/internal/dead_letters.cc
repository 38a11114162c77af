#include "goakt/actor/internal/dead_letters.h"

#include "goakt/actor/internal/hooks.h"
#include "goakt/actor/internal/named_watches.h"
#include "goakt/actor/internal/origin.h"
#include "goakt/actor/internal/reply_slot.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/lookup.h"
#include "goakt/actor/message/borrowed_message.h"
#include "goakt/actor/message/flush_grain.h"
#include "goakt/actor/messages.h"
#include "goakt/base/errors.h"
#include "goakt/base/limits.h"
#include "goakt/base/names.h"

#include <algorithm>

namespace goakt::internal {

namespace {

struct Cause {
  std::string_view name;
  ErrorCode code;
};

constexpr std::array<Cause, DeadLetters::kCauses - 1> kNamedCauses{{
    {"dead", ErrorCode::dead},
    {"unhandled", ErrorCode::unhandled},
    {"mailbox-full", ErrorCode::mailbox_full},
    {"timeout", ErrorCode::request_timeout},
    {"shutting-down", ErrorCode::system_shutting_down},
    {"unreachable", ErrorCode::remote_send_failure},
    {"backpressure", ErrorCode::remote_send_backpressure},
}};
constexpr std::string_view kOtherCause = "refused";

std::size_t cause_of(ErrorCode code) {
  std::size_t i = 0;
  while (i < kNamedCauses.size() && kNamedCauses[i].code != code) ++i;
  return i;
}

}  // namespace

std::vector<std::pair<std::string_view, std::uint64_t>> DeadLetters::by_cause() const {
  std::vector<std::pair<std::string_view, std::uint64_t>> counts;
  MutexLock lock(mutex_);
  for (std::size_t i = 0; i < kCauses; ++i)
    counts.push_back({i < kNamedCauses.size() ? kNamedCauses[i].name : kOtherCause, by_cause_[i]});
  return counts;
}

void DeadLetters::add(DeadLetter letter) {
  MutexLock lock(mutex_);
  total_.store(ring_.last_id() + 1, std::memory_order_relaxed);
  ++by_cause_[cause_of(letter.code)];
  if (const auto it = by_receiver_.find(letter.receiver); it != by_receiver_.end())
    ++it->second;
  else if (!at_limit(Limit::dead_letter_receivers, by_receiver_.size() >= kMaxReceivers))
    by_receiver_.emplace(letter.receiver, 1);
  if (ring_.add(std::move(letter))) count_limit(Limit::dead_letters);
}

void DeadLetters::put_back(Numbered<DeadLetter> letter) {
  MutexLock lock(mutex_);
  if (ring_.put_back(std::move(letter))) count_limit(Limit::dead_letters);
}

RingPage<DeadLetter> DeadLetters::after(std::uint64_t id, std::size_t most) const {
  MutexLock lock(mutex_);
  return ring_.after(id, most);
}

std::uint64_t DeadLetters::count_for(std::string_view receiver) const {
  MutexLock lock(mutex_);
  const auto it = by_receiver_.find(receiver);
  return it == by_receiver_.end() ? 0 : it->second;
}

namespace {

// An empty query matches everything.
bool matches_path(std::string_view path, std::string_view wanted) {
  return wanted.empty() || path == wanted || exact_name(path) == wanted;
}

bool matches(const DeadLetter& letter, const DeadLetterQuery& query) {
  return matches_path(letter.receiver, query.receiver) &&
         matches_path(letter.sender, query.sender) &&
         (query.type.empty() || letter.type == query.type) &&
         letter.reason.find(query.reason) != std::string::npos;
}

bool is_too_large(const System& system, const Message& message) {
  const MessageType& type = message.type();
  if (type.size > DeadLetters::kMaxBody) return true;
  // A C++ value may own any amount of memory, which a refused flood must not fill after all.
  if (type.codec == nullptr && !message.is<UnknownMessage>())
    return type.destroy != nullptr && system.backlogs.is_strict();
  const auto bytes = message.serialize();
  return !bytes || bytes->size() > DeadLetters::kMaxBody;
}

void record(System& system, DeadLetter letter, const Error& reason) {
  // Nothing is lost with these, because replicators repair their differences.
  if (letter.receiver.ends_with("/" + std::string(names::kReplicator))) return;
  letter.reason = errors::in_one_line(reason.message());
  letter.code = reason.code();
  if (const Logger& log = system.options.logger; log.enabled(LogLevel::info)) {
    // The address of an actor on another node says which node that is.
    const auto text_of = [own = system.address_prefix()](const std::string& address) {
      return address.starts_with(own) ? text_form(address) : address;
    };
    log.info("dead letter", {{"receiver", text_of(letter.receiver)},
                             {"sender", text_of(letter.sender)},
                             {"type", letter.type},
                             {"reason", letter.reason}});
  }
  system.publish([&] { return letter; });
  system.dead_letters.add(std::move(letter));
}

}  // namespace

std::vector<Numbered<DeadLetter>> DeadLetters::take_if(
    const std::function<bool(const DeadLetter&)>& chosen) {
  MutexLock lock(mutex_);
  return ring_.take_if(chosen);
}

std::vector<DeadLetter> DeadLetters::kept(const DeadLetterQuery& query) const {
  std::vector<DeadLetter> found;
  {
    MutexLock lock(mutex_);
    const auto& all = ring_.entries();
    for (auto it = all.rbegin(); it != all.rend() && found.size() < query.limit; ++it)
      if (matches(it->value, query)) found.push_back(it->value);
  }
  std::reverse(found.begin(), found.end());
  return found;
}

std::vector<Numbered<DeadLetter>> DeadLetters::take(const DeadLetterQuery& query) {
  MutexLock lock(mutex_);
  // The limit selects the newest of the matching letters.
  std::size_t left = 0;
  for (const auto& entry : ring_.entries())
    if (matches(entry.value, query)) ++left;
  return ring_.take_if(
      [&](const DeadLetter& letter) { return matches(letter, query) && left-- <= query.limit; });
}

// A flow repeats its commands itself. The core does not know their type.
constexpr std::string_view kDeliveryCommand = "goakt::wire::DeliveryCommand";

bool is_exempt(const MessageType& type) {
  return &type == &message_type<PostStart>() || &type == &message_type<Terminated>() ||
         &type == &message_type<PoisonPill>() || &type == &message_type<TimerFired>() ||
         &type == &message_type<WakeUp>() || &type == &message_type<WatchGrainReply>() ||
         &type == &message_type<Confirmed>() || &type == &message_type<FlowFailed>() ||
         &type == &message_type<FlushGrain>() || type.name == kDeliveryCommand;
}

void dead_letter(Cell& cell, Envelope* message, const Error& reason) {
  dead_letter(*cell.system, path_of(cell), message, reason);
}

void dead_letter(System& system, std::string receiver, Envelope* message, const Error& reason,
                 Refused then) {
  if (origin_kind(message->origin) == OriginKind::slot)
    complete_with_error(message->origin,
                        Error(reason.code() == ErrorCode::unhandled ? ErrorCode::unhandled
                              : system.running()                    ? ErrorCode::dead
                                                 : ErrorCode::system_shutting_down));
  if (is_exempt(*message->type)) return delete_envelope(message);
  const Pid sender = sender_of(message->origin);
  if (message->type == &message_type<WatchGrain>()) fail_grain_lookup(sender, receiver);
  DeadLetter letter;
  letter.sender = sender ? sender.path() : path_of(*system.no_sender);
  letter.receiver = std::move(receiver);
  message->next = nullptr;
  // A tell that has returned its error is kept like an ask that is over; see was_reported().
  if (then != Refused::dead_letter) message->origin = static_cast<std::uint64_t>(OriginKind::slot);
  auto kept = std::make_shared<Message>(message);
  letter.type = kept->type_name();
  if (is_too_large(system, *kept)) kept = std::make_shared<Message>(Message::make<NoMessage>());
  letter.message = std::move(kept);
  letter.send_time = system.clock.wall();
  record(system, std::move(letter), reason);
}

void dead_letter(System& system, std::string_view sender, std::string_view receiver,
                 std::string_view type, const Error& reason) {
  // The second is its name on the wire (remote/internal/payloads.cc).
  if (type == message_type<WakeUp>().name || type == "goakt::WakeUp") return;
  DeadLetter letter;
  letter.sender = sender;
  letter.receiver = receiver;
  letter.message = std::make_shared<Message>(Message::make<NoMessage>());
  letter.type = type;
  letter.send_time = system.clock.wall();
  record(system, std::move(letter), reason);
}

bool would_be_replayable(const System& system, const Envelope& tell) {
  return tell.type->copy_construct != nullptr && !is_too_large(system, BorrowedMessage(tell).get());
}

bool was_reported(const DeadLetter& letter) {
  return origin_kind(letter.message->get()->origin) == OriginKind::slot;
}

}  // namespace goakt::internal
