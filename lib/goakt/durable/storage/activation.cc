#include "goakt/durable/storage/activation.h"

#include "goakt/base/assert.h"

#include <algorithm>
#include <cstddef>
#include <utility>

namespace goakt::storage {

Activation::Activation(std::string id, const Loaded& row, bool verifies_reads)
    : id_(std::move(id)),
      token_(row.token),
      created_(row.created),
      verifies_reads_(verifies_reads),
      version_(row.version),
      has_state_(!row.state.type.empty()),
      may_have_messages_(row.has_due_messages && !row.lone_message) {
  if (row.lone_message) add_lone(*row.lone_message);
}

Activation::Step Activation::add_step(Transaction changes) {
  const Step step = ++last_step_;
  if (unsent_.empty()) first_unsent_ = step;
  if (changes.state) {
    has_state_ = !changes.state->type.empty();
    unsent_.state = std::move(changes.state);
    unsent_.indexed = std::move(changes.indexed);
  }
  effect_bytes_ += size_of(std::nullopt, changes.effects);
  for (Effect& effect : changes.effects) {
    if (effect.op == Effect::Op::forget) forget_reminders(effect);
    unsent_.effects.push_back(std::move(effect));
  }
  if (!verifies_reads_ && unsent_.empty() && confirmed_ >= must_verify_)
    (in_flight_ && in_flight_->is_save ? in_flight_->covers : confirmed_) = step;
  return step;
}

std::size_t Activation::pending_bytes() const {
  return effect_bytes_ + (unsent_.state ? unsent_.state->bytes.size() : 0) +
         (in_flight_ ? in_flight_->bytes : 0);
}

bool Activation::accept(Prefetch prefetch) {
  if (prefetch.message.number == highest_sent_) return true;
  // With another token, an earlier activation or an operator may have removed the message.
  if (prefetch.token != token_ || prefetch.message.number < highest_sent_) return false;
  // The messages of a fetch would overtake it, and a series of prefetches must not put off a fetch.
  const bool is_fetching = in_flight_ && has_just_fetched_;
  if (is_fetching || has_message() || needs_fetch()) return false;
  add_lone(std::move(prefetch.message));
  return true;
}

void Activation::add_lone(LoneMessage message) {
  const std::int64_t number = message.number;
  if (message.key.is_sent()) highest_sent_ = number;
  unsettled_.insert(number);
  fetched_.push_back({.number = number,
                      .key = std::move(message.key),
                      .body = std::move(message.body),
                      .schedule = std::move(message.schedule)});
}

bool Activation::has_messages_left() const {
  return may_have_messages_ || may_have_retries_ || !unsettled_.empty();
}

DueMessage Activation::take_message() {
  DueMessage message = std::move(fetched_.front());
  fetched_.pop_front();
  return message;
}

void Activation::forget_reminders(const Effect& effect) {
  std::erase_if(fetched_, [&](const DueMessage& message) {
    return forgets(effect, message.key) && unsettled_.erase(message.number) != 0;
  });
}

// An expiry gives up rows at the load, and the first fetch precedes that save.
bool Activation::is_forgotten(const DueMessage& message) const {
  return std::ranges::any_of(unsent_.effects, [&](const Effect& effect) {
    return forgets(effect, message.key) ||
           (effect.op == Effect::Op::give_up && effect.number == message.number);
  });
}

// Returns true if the database may have something that goes before all fetched messages.
bool Activation::needs_fetch() const {
  if (fetched_.empty()) return may_have_messages_ || may_have_retries_;
  if (fetched_[0].attempts > 0) return may_have_messages_;
  return may_have_reminders_ && fetched_[0].key.is_sent();
}

bool Activation::has_unsent_key() const {
  return std::ranges::count(unsent_.effects, Effect::Op::reply, &Effect::op) != 0;
}

bool Activation::will_store_reply(std::string_view key) const {
  return std::ranges::any_of(unsent_.effects, [&](const Effect& effect) {
    return effect.op == Effect::Op::reply && effect.key == key;
  });
}

std::optional<Activation::Request> Activation::next_request() {
  if (in_flight_) return {};
  if (wants_lookup_ && !has_unsent_key()) return begin_lookup();
  const bool wants_fetch = needs_fetch();
  // Saves and fetches take turns, so that neither keeps the other waiting.
  if (!unsent_.empty() && (has_just_fetched_ || !wants_fetch)) return begin_save();
  if (wants_fetch || unconfirmed() != 0) return begin_verify(wants_fetch);
  return {};
}

Save Activation::begin_save() {
  has_just_fetched_ = false;
  in_flight_ = InFlight{.covers = last_step_, .is_save = true, .bytes = pending_bytes()};
  Transaction changes = std::exchange(unsent_, {});
  effect_bytes_ = 0;
  for (const Effect& effect : changes.effects)
    if (effect.op == Effect::Op::done || effect.op == Effect::Op::fail ||
        effect.op == Effect::Op::give_up)
      in_flight_->settled.push_back(effect.number);
  return {.id = id_,
          .token = token_,
          .version = ++version_,
          .state = std::move(changes.state),
          .effects = std::move(changes.effects),
          .created = created_,
          .indexed = std::move(changes.indexed)};
}

Verify Activation::begin_verify(bool fetches) {
  has_just_fetched_ = fetches;
  const bool only_reminders = fetches && !fetched_.empty() && fetched_[0].attempts == 0;
  if (fetches) may_have_reminders_ = false;
  if (fetches && !only_reminders) may_have_messages_ = may_have_retries_ = false;
  in_flight_ = InFlight{.covers = unsent_.empty() ? last_step_ : first_unsent_ - 1};
  return {id_, token_, version_, fetches ? fetch_limit_ : 0, created_, only_reminders};
}

// It does not check the token, so it confirms nothing.
Lookups Activation::begin_lookup() {
  in_flight_ = InFlight{.covers = confirmed_, .is_lookup = true};
  wants_lookup_ = false;
  return {id_};
}

void Activation::on_success(std::vector<DueMessage> fetched) {
  GOAKT_ASSERT(in_flight_);
  confirmed_ = std::max(confirmed_, in_flight_->covers);
  for (const std::int64_t number : in_flight_->settled) unsettled_.erase(number);
  in_flight_.reset();
  std::size_t bytes = 0, retries = 0;
  for (const DueMessage& message : fetched) {
    bytes += message.body.size();
    if (message.attempts > 0) ++retries;
    if (message.key.is_sent()) highest_sent_ = std::max(highest_sent_, message.number);
  }
  const bool is_cut_off = bytes >= kMaxFetchedBytes;
  may_have_messages_ |= fetched.size() - retries >= fetch_limit_ || (is_cut_off && retries == 0);
  may_have_retries_ |= retries >= fetch_limit_ || is_cut_off;
  if (fetched.size() >= fetch_limit_) fetch_limit_ = std::min(4 * fetch_limit_, kMaxFetched);
  std::ptrdiff_t new_ones = 0;
  for (DueMessage& message : fetched) {
    if (!is_forgotten(message) && unsettled_.insert(message.number).second) {
      const auto place = message.attempts > 0 ? fetched_.end() : fetched_.begin() + new_ones++;
      fetched_.insert(place, std::move(message));
    }
  }
}

ErrorCode Activation::error_of(Step step, ErrorCode cause) const {
  const bool was_sent = in_flight_ && in_flight_->is_save && step <= in_flight_->covers;
  return cause == ErrorCode::state_outcome_unknown && !was_sent ? ErrorCode::state_unavailable
                                                                : cause;
}

std::optional<Save> Activation::release() const {
  if (has_state_ || unconfirmed() != 0) return {};
  return Save{id_, token_, version_ + 1, {}, {Effect{Effect::Op::release}}, created_};
}

}  // namespace goakt::storage
