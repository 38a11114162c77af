#include "goakt/durable/transactions/idempotency_keys.h"

#include "goakt/actor/internal/origin.h"
#include "goakt/actor/message/caller.h"
#include "goakt/actor/message/context.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace goakt::internal {

namespace {

constexpr Duration kLeastLastingRetention = std::chrono::days(7);

}  // namespace

// Flows and activities can have high rates, so a kind that declares its retention decides for them.
bool IdempotencyKeys::is_lasting(const Message& keyed) const {
  static const std::string webhooks = Caller::service("webhook:").id();
  const MessageAttributes& attributes = keyed.attributes();
  if (attributes.always_stores_key) return kind_.key_retention.count() <= 0;
  return attributes.caller && attributes.caller.id().starts_with(webhooks);
}

Result<KeyUse> IdempotencyKeys::check(const Message& keyed) {
  GOAKT_TRY(const RequestDigest digest, digest_of_keyed(keyed));
  KeyUse use{stored_key_of(keyed), digest, is_lasting(keyed)};
  if (const auto answer = looked_up_.extract(use.key))
    use.stored = std::move(answer.mapped());
  else
    use.needs_lookup = use.is_lasting || known_.may_contain(use.key);
  return use;
}

std::vector<std::string> IdempotencyKeys::to_look_up(EnvelopeList& waiting) const {
  std::vector<std::string> keys;
  for (std::size_t left = waiting.size(); left > 0; --left) {
    Message message(waiting.pop_front());
    if (keys.size() < storage::Lookups::kMaxKeys && !message.idempotency_key().empty() &&
        check_idempotency_key(message.idempotency_key()))
      if (std::string key = stored_key_of(message); is_lasting(message) || known_.may_contain(key))
        keys.push_back(std::move(key));
    waiting.push_back(message.release());
  }
  return keys;
}

// A message whose key has got no answer causes the next lookup. So does one whose reply was
// pending, and has been completed meanwhile by the handler of a durable message.
void IdempotencyKeys::on_looked_up(const storage::Lookups& lookups,
                                   std::vector<storage::Found> replies,
                                   const storage::Activation& activation) {
  looked_up_.clear();
  for (std::size_t i = 0; i < replies.size(); ++i)
    if (!replies[i] || !activation.will_store_reply(lookups.keys[i]))
      looked_up_.emplace(lookups.keys[i], std::move(replies[i]));
}

void IdempotencyKeys::store(const Result<Message>& result, storage::Transaction& changes) {
  if (std::optional<Key> key = std::exchange(current_, std::nullopt))
    add(*key, encode(key->digest, result), Duration::zero(), changes);
}

void IdempotencyKeys::store_pending(WallTime deadline, storage::Transaction& changes) {
  if (std::optional<Key> key = std::exchange(current_, std::nullopt))
    add(*key, encode_pending(key->digest, deadline), longest_wait(), changes);
}

std::string IdempotencyKeys::encode(std::uint64_t digest, const Result<Message>& result) const {
  return encode_reply(digest, result, options_.max_size);
}

void IdempotencyKeys::overwrite(Key key, std::string stored, storage::Transaction& changes) {
  add(std::move(key), std::move(stored), Duration::zero(), changes);
}

Duration IdempotencyKeys::retention() const {
  return kind_.key_retention.count() > 0 ? kind_.key_retention : options_.key_retention;
}

Duration IdempotencyKeys::longest_wait() const {
  return std::max<Duration>(kind_.max_deferral, {});
}

// A pending key outlasts its deadline, so that a client that keeps retrying gets the error, and
// does not run the handler again.
void IdempotencyKeys::add(Key key, std::string stored, Duration wait,
                          storage::Transaction& changes) {
  looked_up_.erase(key.text);  // A waiting duplicate must not find the key unused, or pending.
  Duration after_wait = retention();
  if (key.is_lasting)
    after_wait = std::max(after_wait, kLeastLastingRetention);
  else
    known_.add(key.text, clock_.now());
  const Duration kept = Timespan(wait + after_wait);
  changes.effects.push_back({storage::Effect::Op::reply, std::move(key.text),
                             std::chrono::ceil<std::chrono::milliseconds>(kept).count(),
                             std::move(stored)});
}

bool replay_result(Message message, Result<KeyUse> use, OutputGate& gate) {
  const bool wraps = message.attributes().reports_replay && is_ask_in_mailbox(*message.get());
  Result<Message> result = use ? (wraps ? wrap_replay : decode_reply)(use->digest, *use->stored)
                               : Result<Message>(unexpected(std::move(use).error()));
  if (const std::uint64_t origin = message.get()->origin; origin_kind(origin) == OriginKind::slot) {
    gate.hold(Reply{origin, std::move(result)});
    return true;
  }
  // These two errors are no rejections, so a tell has no use for them.
  if (result || result.error().code() == ErrorCode::no_reply ||
      result.error().code() == ErrorCode::invalid_response)
    return false;
  gate.hold(OutputGate::Handled{std::move(message), result.error().clone()});
  return true;
}

}  // namespace goakt::internal
