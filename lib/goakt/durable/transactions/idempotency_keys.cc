#include "goakt/durable/transactions/idempotency_keys.h"

#include "goakt/actor/internal/origin.h"
#include "goakt/actor/message/caller.h"
#include "goakt/actor/message/context.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace goakt::internal {

namespace {

// Providers retry for days, and the application cannot make them stop earlier.
constexpr Duration kLeastWebhookRetention = std::chrono::days(7);

// A stored key begins with the id of its caller; see stored_key_of().
bool is_key_of_webhook(std::string_view key) {
  static const std::string prefix = Caller::service("webhook:").id();
  return key.starts_with(prefix);
}

}  // namespace

// The filter forgets keys after the retention of the kind, which those of webhooks outlast.
bool IdempotencyKeys::may_be_stored(std::string_view key) const {
  return is_key_of_webhook(key) || known_.may_contain(key);
}

Result<KeyUse> IdempotencyKeys::check(const Message& keyed) {
  GOAKT_TRY(const RequestDigest digest, digest_of_keyed(keyed));
  KeyUse use{stored_key_of(keyed), digest};
  if (const auto answer = looked_up_.extract(use.key))
    use.stored = std::move(answer.mapped());
  else
    use.needs_lookup = may_be_stored(use.key);
  return use;
}

std::vector<std::string> IdempotencyKeys::to_look_up(EnvelopeList& waiting) const {
  std::vector<std::string> keys;
  for (std::size_t left = waiting.size(); left > 0; --left) {
    Message message(waiting.pop_front());
    if (keys.size() < storage::Lookups::kMaxKeys && !message.idempotency_key().empty() &&
        check_idempotency_key(message.idempotency_key()))
      if (std::string key = stored_key_of(message); may_be_stored(key))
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
    add(std::move(key->text), encode(key->digest, result), Duration::zero(), changes);
}

void IdempotencyKeys::store_pending(WallTime deadline, storage::Transaction& changes) {
  if (std::optional<Key> key = std::exchange(current_, std::nullopt))
    add(std::move(key->text), encode_pending(key->digest, deadline), longest_wait(), changes);
}

std::string IdempotencyKeys::encode(std::uint64_t digest, const Result<Message>& result) const {
  return encode_reply(digest, result, options_.max_size);
}

void IdempotencyKeys::overwrite(std::string key, std::string stored,
                                storage::Transaction& changes) {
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
void IdempotencyKeys::add(std::string key, std::string stored, Duration wait,
                          storage::Transaction& changes) {
  looked_up_.erase(key);  // A waiting duplicate must not find the key unused, or pending.
  Duration after_wait = retention();
  if (is_key_of_webhook(key))
    after_wait = std::max(after_wait, kLeastWebhookRetention);
  else
    known_.add(key, clock_.now());
  const Duration kept = Timespan(wait + after_wait);
  changes.effects.push_back({storage::Effect::Op::reply, std::move(key),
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
  gate.hold(OutputGate::Handled{std::move(message), result.error().message()});
  return true;
}

}  // namespace goakt::internal
