#include "goakt/durable/storage/expiry.h"

#include "goakt/base/checked_time.h"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <string>

namespace goakt::storage {

namespace {

constexpr std::chrono::milliseconds kLongestTimeToLive = std::chrono::years(100);

// The schedule of the reminder is the time to live with which it was set, in milliseconds.
std::chrono::milliseconds time_to_live_of(const StoredReminder& reminder) {
  const std::string& text = reminder.schedule;
  std::int64_t count = 0;
  std::from_chars(text.data(), text.data() + text.size(), count);
  return std::chrono::milliseconds(std::clamp<std::int64_t>(count, 0, kLongestTimeToLive.count()));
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
  const StoredReminder* const stored =
      !row.reminders.empty() && row.reminders.front().name == kReminder ? &row.reminders.front()
                                                                        : nullptr;
  Transaction changes;
  if (!applies_to(row.state)) {
    if (stored != nullptr) changes.effects.push_back(forget_expiry());
    return changes;
  }
  // Nothing says when a state without the reminder was changed, so its time begins now.
  const std::chrono::milliseconds promised =
      stored ? time_to_live_of(*stored) : std::chrono::milliseconds::zero();
  const Duration age = stored ? saturated_sum(promised, row.now - stored->due) : Duration::zero();
  // During an update, a longer time may be that of a newer version, and an erasure is final.
  const Duration lifetime = std::max(time_to_live_, promised);
  if (age >= lifetime) {
    row.state = {};
    return {.state = Value(), .effects = {Effect{Effect::Op::forget}}};
  }
  const Duration left = saturated_sum(lifetime, -age);
  deadline_ = time_after(now, left);
  if (promised < time_to_live_) set_reminder(changes.effects, left);
  return changes;
}

void Expiry::on_write(const Value& state, const Clock& clock) {
  deadline_ = applies_to(state) ? time_after(clock.now(), time_to_live_) : TimePoint::max();
}

// Whatever erases a state also removes all reminders.
void Expiry::renew(Save& save) const {
  if (save.state && applies_to(*save.state)) set_reminder(save.effects, time_to_live_);
}

void Expiry::set_reminder(std::vector<Effect>& effects, Duration left) const {
  effects.push_back(forget_expiry());
  effects.push_back({.op = Effect::Op::remind,
                     .key = std::string(kReminder),
                     .number = std::chrono::ceil<std::chrono::milliseconds>(left).count(),
                     .schedule = std::to_string(time_to_live_.count())});
}

}  // namespace goakt::storage
