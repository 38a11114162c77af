#include "goakt/durable/storage/expiry.h"

#include "goakt/base/checked_time.h"
#include "goakt/durable/storage/activity_row.h"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <optional>
#include <string>

namespace goakt::storage {

namespace {

constexpr std::chrono::milliseconds kLongestTimeToLive = std::chrono::years(100);

// What the reminder says. Its schedule is the time to live with which it was set, in milliseconds.
// During a delay, `end` and `limit` follow, in nanoseconds since 1970.
struct StoredExpiry {
  std::chrono::milliseconds promised{};
  WallTime end{};                      // of that time
  std::optional<WallTime> limit = {};  // of the delay

  static StoredExpiry of(const StoredReminder& reminder) {
    std::string_view text = reminder.schedule;
    const auto next_number = [&text] {
      std::int64_t number = 0;
      const char* const rest = std::from_chars(text.data(), text.data() + text.size(), number).ptr;
      text.remove_prefix(std::min(text.size(), static_cast<std::size_t>(rest - text.data()) + 1));
      return std::max<std::int64_t>(number, 0);
    };
    const auto promised = std::min(std::chrono::milliseconds(next_number()), kLongestTimeToLive);
    if (text.empty()) return {promised, reminder.due};
    const WallTime end{Duration(next_number())};
    return {promised, end, WallTime(Duration(next_number()))};
  }

  // Requires a limit.
  std::string schedule() const {
    return std::to_string(promised.count()) + " " + std::to_string(end.time_since_epoch().count()) +
           " " + std::to_string(limit->time_since_epoch().count());
  }
};

bool names_activity(std::string_view reminder) {
  return !internal::activity_of_reminder(reminder).empty();
}

// A message that is sent at the very end of a state is one for the next state.
bool was_due_by(const WaitingMessage& message, WallTime end) {
  return message.reminder.empty() ? message.due < end : message.due <= end;
}

bool is_owed_at(const WaitingMessage& message, WallTime end) {
  return message.reminder != Expiry::kReminder &&
         (was_due_by(message, end) || message.has_failed || names_activity(message.reminder));
}

// Returns the changes that remove a state and its reminders. Those that were owed to it in vain
// stay as dead letters. Sent messages are never removed.
Transaction erasure_of(const Loaded& row, WallTime end) {
  Transaction changes{.state = Value()};
  std::set<std::string_view> kept;
  for (const StoredReminder& reminder : row.reminders)
    if (reminder.is_dead_letter && reminder.due > end) kept.insert(reminder.name);
  for (const WaitingMessage& message : row.waiting) {
    if (message.reminder.empty() || !is_owed_at(message, end)) continue;
    kept.insert(message.reminder);
    changes.effects.push_back(
        {Effect::Op::give_up, "the state of the grain has expired", message.number});
  }
  if (kept.empty() || row.reminders.size() > kMaxLoadedReminders)
    return {.state = Value(), .effects = {Effect{Effect::Op::forget}}};
  for (const StoredReminder& reminder : row.reminders)
    if (!kept.contains(reminder.name))
      changes.effects.push_back({Effect::Op::forget, reminder.name});
  return changes;
}

Effect forget_expiry() {
  return {Effect::Op::forget, std::string(Expiry::kReminder)};
}

}  // namespace

Expiry::Expiry(Duration time_to_live)
    : time_to_live_(std::chrono::ceil<std::chrono::milliseconds>(
          std::clamp<Duration>(time_to_live, Duration::zero(), kLongestTimeToLive))) {}

Transaction Expiry::on_load(Loaded& row, TimePoint now) {
  deadline_ = TimePoint::max();
  delay_.reset();
  const StoredReminder* const stored = reminder_in(row);
  Transaction changes;
  if (!applies_to(row.state)) {
    if (stored != nullptr) changes.effects.push_back(forget_expiry());
    return changes;
  }
  // Nothing says when a state without the reminder was changed, so its time begins now.
  const auto [promised, promised_end, stored_limit] =
      stored ? StoredExpiry::of(*stored) : StoredExpiry{.end = row.now};
  const Duration age = saturated_sum(promised, row.now - promised_end);
  // During an update, a longer time may be that of a newer version, and an erasure is final.
  const std::chrono::milliseconds lifetime = std::max(time_to_live_, promised);
  if (age >= lifetime) {
    const WallTime end = promised_end + (lifetime - promised);
    const WallTime limit = stored_limit.value_or(row.now + kLongestDelay);
    if (row.now < limit) begin_delay(row, end, StoredExpiry{lifetime, end, limit}.schedule());
    if (!delay_) {
      row.state = {};
      return erasure_of(row, end);
    }
    deadline_ = time_after(now, limit - row.now);
    if (stored->due < limit) set_reminder(changes.effects, limit - row.now);
    return changes;
  }
  const Duration left = saturated_sum(lifetime, -age);
  deadline_ = time_after(now, left);
  if (promised < time_to_live_) set_reminder(changes.effects, left);
  return changes;
}

// Has no effect unless work is owed.
void Expiry::begin_delay(const Loaded& row, WallTime end, std::string schedule) {
  Delay delay{std::move(schedule), {}, {}};
  for (const WaitingMessage& message : row.waiting) {
    if (!is_owed_at(message, end)) continue;
    const WorkKey key = key_of(message.reminder, message.number);
    delay.owed.insert(key);
    if (was_due_by(message, end) && !message.has_failed) delay.untried.insert(key);
  }
  if (!delay.owed.empty()) delay_ = std::make_unique<Delay>(std::move(delay));
}

void Expiry::settle(const DueMessage& message, Effect::Op how) {
  if (!delay_) return;
  const WorkKey key = key_of(message.reminder, message.number);
  delay_->untried.erase(key);
  if (how != Effect::Op::fail) delay_->owed.erase(key);
}

bool Expiry::is_last_attempt(const DueMessage& message, TimePoint now) const {
  return delay_ && delay_->owed.contains(key_of(message.reminder, message.number)) &&
         now + retry_delay(message.attempts) >= deadline_;
}

void Expiry::follow_owed_work(std::vector<Effect>& effects) {
  for (const Effect& effect : effects) {
    if (effect.op == Effect::Op::forget) settle({.reminder = effect.key}, Effect::Op::done);
    if (effect.op == Effect::Op::remind && names_activity(effect.key))
      delay_->owed.insert(key_of(effect.key, 0));
  }
  if (!delay_->owed.empty()) return;
  set_reminder(effects, Duration::zero());
  deadline_ = TimePoint::min();
  delay_.reset();
}

void Expiry::on_write(const Value& state, const Clock& clock) {
  delay_.reset();
  deadline_ = applies_to(state) ? time_after(clock.now(), time_to_live_) : TimePoint::max();
}

// Whatever erases a state also removes all reminders.
void Expiry::renew(Save& save) const {
  if (save.state && applies_to(*save.state)) set_reminder(save.effects, time_to_live_);
}

void Expiry::set_reminder(std::vector<Effect>& effects, Duration left) const {
  effects.push_back(forget_expiry());
  effects.push_back(
      {.op = Effect::Op::remind,
       .key = std::string(kReminder),
       .number = std::chrono::ceil<std::chrono::milliseconds>(left).count(),
       .schedule = delay_ ? delay_->schedule : std::to_string(time_to_live_.count())});
}

}  // namespace goakt::storage
