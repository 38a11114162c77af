#include "goakt/durable/storage/expiry.h"

#include "goakt/base/checked_time.h"

#include <algorithm>
#include <cstdint>

namespace goakt::storage {

namespace {

// Returns null if the state has none.
const OwnRow* row_of_expiry(const Loaded& row) {
  const bool has_one = !row.own_rows.empty() && row.own_rows[0].key.kind == RowKind::expiry;
  return has_one ? row.own_rows.data() : nullptr;
}

// A message that is sent at the very end of a state is one for the next state.
bool was_due_by(const WaitingMessage& message, WallTime end) {
  return message.key.is_sent() ? message.due < end : message.due <= end;
}

bool is_owed_at(const WaitingMessage& message, WallTime end) {
  return message.key.kind != RowKind::expiry &&
         (was_due_by(message, end) || message.has_failed || message.key.kind == RowKind::activity);
}

// Returns the changes that remove a state and its reminders. Those that were owed to it in vain
// stay as dead letters. Sent messages are never removed.
Transaction erasure_of(const Loaded& row, WallTime end) {
  Transaction changes{.state = Value()};
  std::set<RowKey> kept;
  for (const OwnRow& own : row.own_rows)
    if (own.is_dead_letter && own.due > end) kept.insert(own.key);
  for (const WaitingMessage& message : row.waiting) {
    if (message.key.is_sent() || !is_owed_at(message, end)) continue;
    kept.insert(message.key);
    changes.effects.push_back(
        {Effect::Op::give_up, "the state of the grain has expired", message.number});
  }
  if (kept.empty() || count_rows(row.own_rows, RowKind::reminder) > kMaxLoadedReminders ||
      count_rows(row.own_rows, RowKind::activity) > kMaxLoadedActivities)
    return {.state = Value(), .effects = {Effect{Effect::Op::forget}}};
  for (const OwnRow& own : row.own_rows)
    if (!kept.contains(own.key)) changes.effects.push_back(remove_row(own.key));
  return changes;
}

}  // namespace

bool Expiry::is_due(const Loaded& row) {
  const OwnRow* const stored = row_of_expiry(row);
  if (stored == nullptr) return false;
  return stored->due <= row.now || stored->expiry.delay.has_value();
}

Expiry::Expiry(Duration time_to_live)
    : time_to_live_(std::chrono::ceil<std::chrono::milliseconds>(
          std::clamp<Duration>(time_to_live, Duration::zero(), kLongestTimeToLive))) {}

Transaction Expiry::on_load(Loaded& row, TimePoint now) {
  deadline_ = TimePoint::max();
  delay_.reset();
  const OwnRow* const stored = row_of_expiry(row);
  Transaction changes;
  if (!applies_to(row.state)) {
    if (stored != nullptr) changes.effects.push_back(remove_row({RowKind::expiry}));
    return changes;
  }
  // Nothing says when a state without the row was changed, so its time begins now.
  const auto [stored_time, stored_delay] = stored ? stored->expiry : StoredExpiry{};
  const auto promised = std::clamp(stored_time, std::chrono::milliseconds(0), kLongestTimeToLive);
  const WallTime promised_end = stored_delay ? stored_delay->end : stored ? stored->due : row.now;
  const Duration age = saturated_sum(promised, row.now - promised_end);
  // During an update, a longer time may be that of a newer version, and an erasure is final.
  const std::chrono::milliseconds lifetime = std::max(time_to_live_, promised);
  if (age >= lifetime) {
    const WallTime end = promised_end + (lifetime - promised);
    const WallTime limit = stored_delay ? stored_delay->limit : row.now + kLongestDelay;
    if (row.now < limit) begin_delay(row, {lifetime, StoredExpiry::Delay{end, limit}});
    if (!delay_) {
      row.state = {};
      return erasure_of(row, end);
    }
    deadline_ = time_after(now, limit - row.now);
    if (stored->due < limit) set_row(changes.effects, limit - row.now);
    return changes;
  }
  const Duration left = saturated_sum(lifetime, -age);
  deadline_ = time_after(now, left);
  if (promised < time_to_live_) set_row(changes.effects, left);
  return changes;
}

// Has no effect unless work is owed.
void Expiry::begin_delay(const Loaded& row, const StoredExpiry& stored) {
  const WallTime end = stored.delay->end;
  Delay delay{stored, {}, {}};
  for (const WaitingMessage& message : row.waiting) {
    if (!is_owed_at(message, end)) continue;
    const WorkKey key = key_of(message.key, message.number);
    delay.owed.insert(key);
    if (was_due_by(message, end) && !message.has_failed) delay.untried.insert(key);
  }
  if (!delay.owed.empty()) delay_ = std::make_unique<Delay>(std::move(delay));
}

void Expiry::settle(const DueMessage& message, Effect::Op how) {
  if (!delay_) return;
  const WorkKey key = key_of(message.key, message.number);
  delay_->untried.erase(key);
  if (how != Effect::Op::fail) delay_->owed.erase(key);
}

bool Expiry::is_last_attempt(const DueMessage& message, TimePoint now) const {
  return delay_ && delay_->owed.contains(key_of(message.key, message.number)) &&
         now + retry_delay(message.attempts) >= deadline_;
}

void Expiry::follow_owed_work(std::vector<Effect>& effects) {
  for (const Effect& effect : effects) {
    if (effect.op == Effect::Op::forget) settle({.key = effect.row_key()}, Effect::Op::done);
    if (effect.op == Effect::Op::remind && effect.kind == RowKind::activity)
      delay_->owed.insert(key_of(effect.row_key(), 0));
  }
  if (!delay_->owed.empty()) return;
  set_row(effects, Duration::zero());
  deadline_ = TimePoint::min();
  delay_.reset();
}

void Expiry::on_write(const Value& state, const Clock& clock) {
  delay_.reset();
  deadline_ = applies_to(state) ? time_after(clock.now(), time_to_live_) : TimePoint::max();
}

// Whatever erases a state also removes all reminders.
void Expiry::renew(Save& save) const {
  if (save.state && applies_to(*save.state)) set_row(save.effects, time_to_live_);
}

void Expiry::set_row(std::vector<Effect>& effects, Duration left) const {
  effects.push_back(remove_row({RowKind::expiry}));
  effects.push_back(add_row({RowKind::expiry}, left));
  effects.back().expiry = delay_ ? delay_->stored : StoredExpiry{time_to_live_};
}

}  // namespace goakt::storage
