#include "goakt/state/activation.h"

#include "goakt/base/assert.h"

#include <algorithm>
#include <iterator>
#include <utility>

namespace goakt::state {

Activation::Activation(std::string id, const Loaded& row, bool verifies_reads)
    : id_(std::move(id)),
      token_(row.token),
      created_(row.created),
      verifies_reads_(verifies_reads),
      version_(row.version),
      has_state_(!row.state.type.empty()) {}

Activation::Step Activation::add_step(Transaction changes) {
  const Step step = ++last_step_;
  if (unsent_.empty()) first_unsent_ = step;
  if (changes.state) {
    has_state_ = !changes.state->type.empty();
    unsent_.state = std::move(changes.state);
  }
  effect_bytes_ += size_of(std::nullopt, changes.effects);
  for (Effect& effect : changes.effects) {
    if (effect.op == Effect::Op::forget) forget_reminders(effect);
    unsent_.effects.push_back(std::move(effect));
  }
  if (!verifies_reads_ && unsent_.empty())
    (in_flight_ && in_flight_->is_save ? in_flight_->covers : confirmed_) = step;
  return step;
}

std::size_t Activation::pending_bytes() const {
  return effect_bytes_ + (unsent_.state ? unsent_.state->bytes.size() : 0) +
         (in_flight_ ? in_flight_->bytes : 0);
}

bool Activation::has_messages_left() const {
  return may_have_messages_ || !unsettled_.empty();
}

DueMessage Activation::take_message() {
  DueMessage message = std::move(fetched_.front());
  fetched_.pop_front();
  return message;
}

void Activation::forget_reminders(const Effect& effect) {
  std::erase_if(fetched_, [&](const DueMessage& message) {
    return forgets(effect, message) && unsettled_.erase(message.number) != 0;
  });
}

bool Activation::is_forgotten(const DueMessage& message) const {
  return std::ranges::any_of(unsent_.effects,
                             [&](const Effect& effect) { return forgets(effect, message); });
}

std::optional<Activation::Request> Activation::next_request() {
  if (in_flight_) return {};
  const bool wants_fetch =
      fetched_.empty() ? may_have_messages_ : may_have_reminders_ && fetched_[0].reminder.empty();
  // Saves and fetches take turns, so that neither keeps the other waiting.
  if (!unsent_.empty() && (has_just_fetched_ || !wants_fetch)) return begin_save();
  if (lookup_ && unsent_.empty()) return begin_lookup();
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
  return {id_, token_, ++version_, std::move(changes.state), std::move(changes.effects), created_};
}

Verify Activation::begin_verify(bool fetches) {
  has_just_fetched_ = fetches;
  const bool only_reminders = fetches && !fetched_.empty();
  if (fetches) {
    may_have_reminders_ = false;
    may_have_messages_ = may_have_messages_ && only_reminders;
  }
  in_flight_ = InFlight{.covers = unsent_.empty() ? last_step_ : first_unsent_ - 1};
  return {id_, token_, version_, fetches ? kMaxFetched : 0, created_, only_reminders};
}

// It does not check the token, so it confirms nothing.
Lookup Activation::begin_lookup() {
  in_flight_ = InFlight{.covers = confirmed_, .is_lookup = true};
  return {id_, *std::exchange(lookup_, std::nullopt)};
}

void Activation::on_success(std::vector<DueMessage> fetched) {
  GOAKT_ASSERT(in_flight_);
  confirmed_ = std::max(confirmed_, in_flight_->covers);
  for (const std::int64_t number : in_flight_->settled) unsettled_.erase(number);
  in_flight_.reset();
  std::size_t bytes = 0;
  for (const DueMessage& message : fetched) bytes += message.body.size();
  if (fetched.size() >= kMaxFetched || bytes >= kMaxFetchedBytes) may_have_messages_ = true;
  // Messages remain only if this has been a fetch of reminders.
  auto place = std::inserter(fetched_, fetched_.begin());
  for (DueMessage& message : fetched)
    if (!is_forgotten(message) && unsettled_.insert(message.number).second)
      place = std::move(message);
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

}  // namespace goakt::state
