#include "goakt/durable/transactions/deferred_replies.h"

#include "goakt/actor/internal/origin.h"
#include "goakt/actor/internal/reply_slot.h"
#include "goakt/actor/messages.h"
#include "goakt/base/checked_time.h"
#include "goakt/base/formats/msgpack.h"
#include "goakt/base/handler_error.h"
#include "goakt/base/limits.h"
#include "goakt/base/random.h"
#include "goakt/base/text.h"

#include <chrono>
#include <iterator>

namespace goakt::internal {

namespace {

constexpr auto kWaiterCheckInterval = std::chrono::seconds(1);

// For example because of its timeout.
constexpr auto kHasStoppedWaiting = [](const auto& waiter) { return !is_waiting(waiter.origin); };

// A client would retry a temporary error for ever, and get the stored one each time.
Error final_rejection(Error error) {
  if (uses_up_key(error)) return mark_handler_error(std::move(error));
  return mark_handler_error(
      Error(ErrorCode::no_reply, "the deferred reply was rejected: " + error.message()));
}

void tell_to_retry(const DeferredCall& call, std::uint64_t origin, const char* reason) {
  complete_with_error(
      origin,
      Error(ErrorCode::state_outcome_unknown, std::string("the reply is deferred, and ") + reason)
          .with_hint(call.key.empty() ? "only a call with an idempotency key can resume its wait"
                                      : "retry with the same idempotency key to resume the wait"));
}

}  // namespace

// A handle is the deadline, the digest and the key as MessagePack values, in base64url. For a
// lasting key, a 1 follows.
std::string DeferredCall::handle() const {
  std::string bytes;
  msgpack::Writer writer(bytes);
  writer.number(static_cast<std::uint64_t>(deadline.time_since_epoch().count()));
  writer.number(digest);
  writer.raw(key);
  if (is_lasting) writer.number(1);
  return base64url_encode(bytes);
}

Result<DeferredCall> DeferredCall::of_handle(std::string_view handle) {
  const std::string bytes = base64url_decode(handle).value_or("");
  msgpack::Reader reader(bytes);
  const auto next = [&](msgpack::Type type) {
    const std::optional<msgpack::Token> token = reader.next();
    return token && token->type == type ? token : std::nullopt;
  };
  const auto time = next(msgpack::Type::positive);
  const auto hash = next(msgpack::Type::positive);
  const auto text = next(msgpack::Type::bytes);
  if (!time || !hash || !text || !is_storable_key(text->bytes))
    return fail(ErrorCode::invalid_argument,
                "the handle of a deferred reply must be a text that defer_reply() has written");
  return DeferredCall{WallTime(Duration(static_cast<Duration::rep>(time->number))), hash->number,
                      std::string(text->bytes), next(msgpack::Type::positive).has_value()};
}

std::optional<DeferredCall> DeferredCall::of_retry(const Message& retry, const KeyUse& use) {
  const std::optional<WallTime> until = deadline_of_pending(*use.stored);
  if (!until || origin_kind(retry.get()->origin) != OriginKind::slot) return std::nullopt;
  const Result<std::uint64_t> own = matching_digest(use.digest, *use.stored);
  return own ? std::optional(DeferredCall{*until, *own, use.key, use.is_lasting}) : std::nullopt;
}

// -- The running handler

void DeferredReplies::defer(std::string& handle) {
  if (host_.max_deferral <= Duration::zero())
    throw Error(ErrorCode::invalid_argument,
                "a class that calls defer_reply() must declare a positive `static constexpr "
                "goakt::Timespan max_deferral`");
  if (const auto& key = host_.keys.current(); !deferral_)
    deferral_ = DeferredCall{time_after(host_.database_time(), host_.max_deferral),
                             key ? key->digest : Rng::local()(), key ? key->text : std::string(),
                             key && key->is_lasting};
  std::string own = deferral_->handle();
  // Nobody could complete the call whose handle is overwritten.
  if (!handle.empty() && handle != own)
    complete(handle, fail(ErrorCode::no_reply, "a later call has taken the place of this one"));
  handle = std::move(own);
}

bool DeferredReplies::complete(std::string& handle, Result<Message> result) {
  Result<DeferredCall> call = DeferredCall::of_handle(handle);
  if (!call) throw std::move(call).error();
  handle.clear();
  // Callers may have been told that it has failed, and its key may belong to a new call.
  if (call->deadline <= host_.database_time()) return false;
  if (!result) result = unexpected(final_rejection(std::move(result).error()));
  std::string stored = host_.keys.encode(call->digest, result);
  completions_.emplace_back(*std::move(call), std::move(stored));
  return true;
}

void DeferredReplies::commit(const Message& message, storage::Transaction& changes) {
  if (const std::optional<DeferredCall> call = std::exchange(deferral_, std::nullopt)) {
    host_.keys.store_pending(call->deadline, changes);
    const std::uint64_t origin = message.get()->origin;
    const bool is_ask = origin_kind(origin) == OriginKind::slot;
    if (is_ask && message.attributes().skips_deferred_reply)
      host_.gate.hold(Reply{origin, Message::make<Ack>()});
    else if (is_ask)
      add_waiter(*call, {origin, false});
  }
  for (auto& [call, stored] : std::exchange(completions_, {})) {
    if (const auto entry = waiters_.extract(call))
      for (const Waiter waiter : entry.mapped()) answer(waiter, call, stored);
    if (!call.key.empty())
      host_.keys.overwrite({std::move(call.key), call.digest, call.is_lasting}, std::move(stored),
                           changes);
  }
}

void DeferredReplies::roll_back() {
  deferral_.reset();
  completions_.clear();
}

// -- The waiting asks

void DeferredReplies::resume(const Message& retry, const DeferredCall& call) {
  const Waiter waiter{retry.get()->origin, retry.attributes().reports_replay};
  if (retry.attributes().skips_deferred_reply)
    answer(waiter, call, host_.keys.encode(call.digest, Message::make<Ack>()));
  else if (call.deadline <= host_.database_time())
    answer(waiter, call, encode_pending(call.digest, call.deadline));
  else
    add_waiter(call, waiter);
  host_.end_verified_step();
}

void DeferredReplies::dismiss_waiters() {
  for (const auto& [call, waiters] : std::exchange(waiters_, {}))
    for (const Waiter waiter : waiters)
      tell_to_retry(call, waiter.origin, "the grain was deactivated, moved or restarted");
}

// If too many wait for that call, the oldest is told to retry. Its client has probably given up,
// which the grain cannot see.
void DeferredReplies::add_waiter(const DeferredCall& call, Waiter waiter) {
  std::vector<Waiter>& waiters = waiters_[call];
  std::erase_if(waiters, kHasStoppedWaiting);
  if (at_limit(Limit::reply_waiters, waiters.size() >= kMaxWaiters)) {
    tell_to_retry(call, waiters.front().origin, "too many later retries wait for it");
    waiters.erase(waiters.begin());
  }
  // Whatever ends the wait, the caller must not hear that its message was not applied.
  note_effect(waiter.origin);
  waiters.push_back(waiter);
  watch_deadlines();
}

void DeferredReplies::answer(Waiter waiter, const DeferredCall& call, std::string_view stored) {
  const auto read = waiter.wants_replay ? wrap_replay : decode_reply;
  host_.gate.hold(Reply{waiter.origin, read({call.digest, call.digest}, stored)});
}

// Forgets the asks that have ended, and answers those whose calls are overdue.
void DeferredReplies::watch_deadlines() {
  timer_.start(host_.cell, kWaiterCheckInterval, [this] {
    const WallTime now = host_.database_time();
    bool has_answered = false;
    for (auto entry = waiters_.begin(); entry != waiters_.end();) {
      auto& [call, waiters] = *entry;
      std::erase_if(waiters, kHasStoppedWaiting);
      if (call.deadline <= now)
        for (const Waiter waiter : std::exchange(waiters, {})) {
          answer(waiter, call, encode_pending(call.digest, call.deadline));
          has_answered = true;
        }
      entry = waiters.empty() ? waiters_.erase(entry) : std::next(entry);
    }
    if (!waiters_.empty()) watch_deadlines();
    if (has_answered) host_.end_verified_step();
  });
}

}  // namespace goakt::internal
