#include "goakt/durable/transactions/reminders.h"

#include "goakt/base/checked_time.h"
#include "goakt/base/limits.h"
#include "goakt/durable/storage/durable_work.h"
#include "goakt/durable/storage/recurrence.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace goakt::internal {

Reminders::Reminders(const storage::Loaded& row, TimePoint now) {
  observe_clock(row.now, now);
  for (const storage::StoredReminder& stored : row.reminders)
    add(stored.name, {stored.due, stored.schedule, stored.is_dead_letter});
}

void Reminders::add(const std::string& name, Entry entry) {
  if (!is_complete_ || !storage::is_row_of<storage::work::Reminder>(name)) return;
  entries_.insert_or_assign(name, std::move(entry));
  is_complete_ = !at_limit(Limit::listed_reminders, entries_.size() > storage::kMaxLoadedReminders);
  if (!is_complete_) entries_.clear();
}

void Reminders::settle(const storage::DueMessage& message, storage::Effect::Op how, TimePoint now) {
  const auto found = entries_.find(message.reminder);
  if (found == entries_.end()) return;
  if (how == storage::Effect::Op::done) return static_cast<void>(entries_.erase(found));
  found->second.due = database_time(now) + storage::retry_delay(message.attempts);
  found->second.is_dead_letter = how == storage::Effect::Op::give_up;
}

void Reminders::apply(std::span<const storage::Effect> effects, const Clock& clock) {
  using Op = storage::Effect::Op;
  for (const storage::Effect& effect : effects) {
    if (effect.op == Op::remind || effect.op == Op::remind_at) {
      const WallTime from = effect.op == Op::remind ? database_time(clock.now()) : WallTime();
      add(effect.key,
          {time_after(from, std::chrono::milliseconds(effect.number)), effect.schedule});
    } else if (effect.op == Op::forget && !effect.key.empty()) {
      entries_.erase(effect.key);
    } else if (effect.op == Op::forget) {
      entries_.clear();
      is_complete_ = true;
    }
  }
}

std::optional<storage::Effect> Reminders::next_run(const storage::DueMessage& message,
                                                   std::span<const storage::Effect> effects,
                                                   TimePoint now) const {
  const auto ends_it = [&](const storage::Effect& effect) { return forgets(effect, message); };
  const auto run = storage::Recurrence::decode(message.schedule);
  if (!run || std::ranges::any_of(effects, ends_it)) return std::nullopt;
  const auto next = run->next(database_time(now));
  if (!next) return std::nullopt;
  return storage::Effect{storage::Effect::Op::remind_at, message.reminder,
                         next->planned.time_since_epoch().count(), message.body, next->encode()};
}

std::vector<ReminderInfo> Reminders::list(TimePoint now) const {
  if (!is_complete_)
    throw Error(ErrorCode::invalid_argument, "reminders() cannot list more than " +
                                                 std::to_string(storage::kMaxLoadedReminders) +
                                                 " reminders; keep their names in the state");
  std::vector<ReminderInfo> all;
  for (const auto& [name, entry] : entries_) {
    ReminderInfo& info = all.emplace_back();
    info.name = name;
    info.is_dead_letter = entry.is_dead_letter;
    if (!entry.is_dead_letter)
      info.due_in = std::max<Duration>(entry.due - database_time(now), Duration::zero());
    if (auto rule = storage::Recurrence::decode(entry.schedule)) {
      info.interval = rule->interval;
      info.cron = std::move(rule->cron);
      info.zone = std::move(rule->zone);
    }
  }
  return all;
}

}  // namespace goakt::internal
