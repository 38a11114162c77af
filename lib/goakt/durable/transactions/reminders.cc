#include "goakt/durable/transactions/reminders.h"

#include "goakt/actor/message/trace_parent.h"
#include "goakt/actor/span.h"
#include "goakt/base/checked_time.h"
#include "goakt/base/limits.h"
#include "goakt/durable/storage/recurrence.h"
#include "goakt/durable/storage/stable_id.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace goakt::internal {

Reminders::Reminders(const storage::Loaded& row, TimePoint now) {
  observe_clock(row.now, now);
  for (const storage::OwnRow& stored : row.own_rows)
    if (stored.key.kind == storage::RowKind::reminder)
      add(stored.key.name, {stored.due, stored.schedule, stored.is_dead_letter});
}

void Reminders::add(const std::string& name, Entry entry) {
  if (!is_complete_) return;
  entries_.insert_or_assign(name, std::move(entry));
  is_complete_ = !at_limit(Limit::listed_reminders, entries_.size() > storage::kMaxLoadedReminders);
  if (!is_complete_) entries_.clear();
}

// Each run has a trace of its own, if it is sampled. Otherwise a reminder that sets itself again
// would extend one trace for ever.
Status Reminders::begin_run(const ActorSystem& system, std::string_view kind,
                            const storage::DueMessage& run, storage::MessageBody& body) {
  if (const auto rule = storage::Recurrence::decode(run.schedule)) {
    GOAKT_CHECK(rule->check_zone());
  }
  body.context.erase(std::string(TraceParent::kHeader));
  body.context.erase(std::string(TraceParent::kStateHeader));
  const Span root = Span::of_request(system, "remind " + std::string(kind), {});
  if (const ContextRef& trace = root.context())
    body.context.insert(trace->values.begin(), trace->values.end());
  return {};
}

bool Reminders::skips_failed_run(const storage::DueMessage& run) {
  const auto rule = storage::Recurrence::decode(run.schedule);
  return rule && rule->skip_after > 0 && run.attempts >= rule->skip_after - 1 && rule->check_zone();
}

void Reminders::end_run(std::string_view grain, const storage::DueMessage& run,
                        std::vector<storage::Effect>& effects, TimePoint now) {
  if (run.key.kind != storage::RowKind::reminder) return;
  entries_.erase(run.key.name);
  std::optional<storage::Effect> next = next_run(run, effects, now);
  if (!next) return;
  // A recurring reminder that release 2.0 has stored gets its nonce with its next run.
  if (auto body = storage::decode_message_body(run.body); body && body->nonce.empty()) {
    body->nonce =
        storage::derived_nonce(storage::message_id(grain, run), run.key.name, body->message);
    next->body = encode(*body);
  }
  effects.push_back(*std::move(next));
}

void Reminders::on_failure(const storage::DueMessage& run, storage::Effect::Op how, TimePoint now) {
  const auto found = entries_.find(run.key.name);
  if (run.key.kind != storage::RowKind::reminder || found == entries_.end()) return;
  found->second.due = database_time(now) + storage::retry_delay(run.attempts);
  found->second.is_dead_letter = how == storage::Effect::Op::give_up;
}

void Reminders::apply(std::span<const storage::Effect> effects, const Clock& clock) {
  using Op = storage::Effect::Op;
  for (const storage::Effect& effect : effects) {
    if (effect.kind != storage::RowKind::reminder) continue;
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
  const auto ends_it = [&](const storage::Effect& effect) { return forgets(effect, message.key); };
  const auto run = storage::Recurrence::decode(message.schedule);
  if (!run || std::ranges::any_of(effects, ends_it)) return std::nullopt;
  const auto next = run->next(database_time(now));
  if (!next) return std::nullopt;
  return storage::Effect{storage::Effect::Op::remind_at, message.key.name,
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

std::vector<ReminderInfo> Reminders::list_after(const storage::DueMessage* run,
                                                std::span<const storage::Effect> effects,
                                                const Clock& clock) const {
  if (run == nullptr && effects.empty()) return list(clock.now());
  Reminders after = *this;
  if (run != nullptr && run->key.kind == storage::RowKind::reminder) {
    after.entries_.erase(run->key.name);
    if (const auto next = next_run(*run, effects, clock.now())) after.apply({&*next, 1}, clock);
  }
  after.apply(effects, clock);
  return after.list(clock.now());
}

}  // namespace goakt::internal
