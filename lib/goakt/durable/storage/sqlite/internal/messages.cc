#include "goakt/durable/storage/sqlite/internal/messages.h"

#include "goakt/base/checked_time.h"
#include "goakt/base/text.h"
#include "goakt/durable/storage/projection_position.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace goakt::storage::sqlite {

namespace {

std::int64_t ticks_of(WallTime time) {
  return time.time_since_epoch().count();
}

WallTime time_in(const Database::Rows& row, int column) {
  return WallTime(Duration(row.number(column)));
}

DueMessage message_in(const Database::Rows& row) {
  return {row.number(0), row.bytes(1), row.bytes(2), row.bytes(3), static_cast<int>(row.number(4))};
}

}  // namespace

void Messages::send(const Effect& effect) {
  db_.run("INSERT INTO messages (id, name, due, body) VALUES (?, '', ?, ?)", effect.key,
          ticks_of(now_), Blob{effect.body});
  wake_now(effect.key, wake_up_of_send(effect, now_));
}

void Messages::remind(const std::string& id, const Effect& effect) {
  const WallTime due = time_after(effect.op == Effect::Op::remind ? now_ : WallTime(),
                                  std::chrono::milliseconds(effect.number));
  db_.run("INSERT INTO messages (id, name, due, body, schedule) VALUES (?, ?, ?, ?, ?)", id,
          effect.key, ticks_of(due), Blob{effect.body}, effect.schedule);
  changed_.try_emplace(id);
  if (due <= now_) wake_now(id, {.at = now_, .is_reminder = true});
}

void Messages::forget(const std::string& id, const Effect& effect) {
  if (effect.key.empty())
    db_.run("DELETE FROM messages INDEXED BY reminders WHERE id = ? AND name <> ''", id);
  else
    db_.run("DELETE FROM messages WHERE id = ? AND name <> '' AND name = ?", id, effect.key);
  changed_.try_emplace(id);
}

void Messages::remove(const std::string& id, std::int64_t number) {
  db_.run("DELETE FROM messages WHERE id = ? AND n = ?", id, number);
  changed_.try_emplace(id);
}

void Messages::postpone_failed(const std::string& id, const Effect& effect) {
  const auto attempts = db_.number("SELECT attempts FROM messages WHERE n = ?", effect.number);
  const bool is_dead = effect.op == Effect::Op::give_up;
  const WallTime due = is_dead ? now_ : now_ + retry_delay(static_cast<int>(attempts));
  db_.run(
      "UPDATE messages SET attempts = attempts + 1, error = ?, due = ?, dead = ? "
      "WHERE id = ? AND n = ?",
      effect.key, ticks_of(due), is_dead, id, effect.number);
  changed_.try_emplace(id);
}

bool Messages::retry(const std::string& id, std::int64_t number) {
  if (db_.run("UPDATE messages SET due = ?, dead = 0 WHERE id = ? AND n = ?", ticks_of(now_), id,
              number) == 0)
    return false;
  wake_now(id, {now_});
  return true;
}

void Messages::wake_now(const std::string& id, StoredWakeUp wake_up) {
  std::optional<StoredWakeUp>& added = changed_[id];
  added = merge(added, wake_up);
}

void Messages::update_wake_ups() {
  for (const auto& [id, added] : std::exchange(changed_, {})) {
    std::optional<StoredWakeUp> stored;
    if (auto row = db_.query("SELECT at, is_reminder, was_taken FROM wake_ups WHERE id = ?", id);
        row.next())
      stored = StoredWakeUp{time_in(row, 0), row.number(1) != 0, row.number(2) != 0};
    const auto next = next_wake_up(
        outlook_of(id), added ? merge(stored, *added) : stored.value_or(StoredWakeUp{now_}));
    if (next != stored) store(id, next);
  }
}

Outlook Messages::outlook_of(const std::string& id) {
  auto row = db_.query(R"(
    SELECT EXISTS (SELECT 1 FROM messages INDEXED BY sent_queue
        WHERE id = ?1 AND name = '' AND attempts = 0)
      OR EXISTS (SELECT 1 FROM messages INDEXED BY reminder_queue
        WHERE id = ?1 AND name <> '' AND attempts = 0 AND due <= ?2)
      OR EXISTS (SELECT 1 FROM messages INDEXED BY retry_queue
        WHERE id = ?1 AND attempts > 0 AND dead = 0 AND due <= ?2),
      (SELECT min(due) FROM messages INDEXED BY reminder_queue
        WHERE id = ?1 AND name <> '' AND attempts = 0 AND due > ?2),
      (SELECT min(due) FROM messages INDEXED BY retry_queue
        WHERE id = ?1 AND attempts > 0 AND dead = 0 AND due > ?2))",
                       id, ticks_of(now_));
  if (!row.next()) return {};
  const auto time_if_any = [&](int column) {
    return row.number(column) == 0 ? std::nullopt : std::optional(time_in(row, column));
  };
  return {row.number(0) != 0, time_if_any(1), time_if_any(2)};
}

void Messages::store(const std::string& id, const std::optional<StoredWakeUp>& wake_up) {
  if (wake_up)
    db_.run(
        "INSERT OR REPLACE INTO wake_ups (id, kind, at, is_reminder, was_taken) "
        "VALUES (?, ?, ?, ?, ?)",
        id, wake_up_kind(id), ticks_of(wake_up->at), wake_up->is_reminder, wake_up->was_taken);
  else
    db_.run("DELETE FROM wake_ups WHERE id = ?", id);
}

std::vector<DueActor> Messages::find(const std::string& kind, Order order, std::size_t limit) {
  constexpr const char* kOldest =
      "SELECT id, was_taken FROM wake_ups WHERE kind = ? AND at <= ? ORDER BY at LIMIT ?";
  constexpr const char* kNewestReminders =
      "SELECT id, was_taken FROM wake_ups INDEXED BY wake_ups_of_reminders "
      "WHERE kind = ? AND is_reminder AND at <= ? ORDER BY at DESC LIMIT ?";
  std::vector<DueActor> found;
  for (auto row = db_.query(order == Order::oldest ? kOldest : kNewestReminders, kind,
                            ticks_of(now_), row_limit(limit));
       row.next();)
    found.push_back({row.bytes(0), row.number(1) != 0});
  return found;
}

bool Messages::postpone(const std::string& id) {
  const Outlook outlook = outlook_of(id);
  store(id, next_wake_up(outlook, {.at = now_ + kWakeInterval, .was_taken = true}));
  return outlook.has_due;
}

bool Messages::has_due_wake_up(const Poll& poll) {
  return poll.limit != 0 && std::ranges::any_of(poll.kinds, [&](const std::string& kind) {
           return !find(lower_case(kind), Order::oldest, 1).empty();
         });
}

std::vector<DueMessage> Messages::fetch(const Verify& verify) {
  // A sent message is due even if the clock has stepped back, so that no later one overtakes it.
  constexpr const char* kQueues[] = {
      "SELECT n, name, body, schedule, attempts FROM messages INDEXED BY reminder_queue "
      "WHERE id = ?1 AND name <> '' AND attempts = 0 AND due <= ?2 ORDER BY due, n LIMIT ?3",
      "SELECT n, name, body, schedule, attempts FROM messages INDEXED BY sent_queue "
      "WHERE id = ?1 AND name = '' AND attempts = 0 ORDER BY n LIMIT ?3",
      "SELECT n, name, body, schedule, attempts FROM messages INDEXED BY retry_queue "
      "WHERE id = ?1 AND attempts > 0 AND dead = 0 AND due <= ?2 ORDER BY due, n LIMIT ?3"};
  std::vector<DueMessage> due;
  std::size_t bytes = 0;
  for (const char* queue : kQueues) {
    auto row = db_.query(queue, verify.id, ticks_of(now_), row_limit(verify.limit));
    for (; bytes < kMaxFetchedBytes && row.next(); bytes += due.back().body.size())
      due.emplace_back(message_in(row)).fetched_at = now_;
    if (verify.only_reminders) break;
  }
  return due;
}

std::vector<StoredReminder> Messages::reminders_of(std::string_view id) {
  std::vector<StoredReminder> reminders;
  for (auto row = db_.query("SELECT name, due, schedule, dead FROM messages INDEXED BY reminders "
                            "WHERE id = ? AND name <> '' ORDER BY name LIMIT ?",
                            id, row_limit(kMaxLoadedReminders + 1));
       row.next();)
    reminders.push_back({row.bytes(0), time_in(row, 1), row.bytes(2), row.number(3) != 0});
  return reminders;
}

std::vector<WaitingMessage> Messages::waiting_for(std::string_view id) {
  std::vector<WaitingMessage> waiting;
  for (auto row = db_.query("SELECT n, name, due, attempts FROM messages INDEXED BY messages_by_id "
                            "WHERE id = ? AND dead = 0 ORDER BY n LIMIT ?",
                            id, row_limit(WaitingMessage::kMaxLoaded));
       row.next();)
    waiting.push_back({row.number(0), row.bytes(1), time_in(row, 2), row.number(3) != 0});
  return waiting;
}

// No index begins with the name, so this skips from kind to kind: '0' is the character after '/'.
std::vector<MessageRow> Messages::positions() {
  std::vector<MessageRow> rows;
  auto row = db_.query(R"(
    WITH RECURSIVE kinds (kind) AS (
      SELECT '' UNION
      SELECT (SELECT substr(id, 1, instr(id, '/') - 1) FROM messages INDEXED BY reminders
        WHERE name <> '' AND id >= kind || '0' ORDER BY id LIMIT 1) FROM kinds)
    SELECT n, name, body, schedule, attempts, id, due
    FROM kinds CROSS JOIN messages INDEXED BY reminders
    WHERE name <> '' AND id = kind || '/main' AND name = ?)",
                       ProjectionPosition::kReminder);
  while (row.next()) rows.push_back({row.bytes(5), message_in(row), time_in(row, 6)});
  return rows;
}

std::vector<MessageRow> Messages::list(const MessageQuery& query) {
  if (query.only_positions) return positions();
  std::vector<MessageRow> rows;
  // A BLOB sorts behind every TEXT.
  constexpr const char* kByNumber =
      "SELECT n, name, body, schedule, attempts, id, due, error, dead FROM messages "
      "WHERE id BETWEEN max(?1, ?2) AND iif(?1 = '', x'', ?1) AND (id > ?2 OR n > ?3) "
      "AND (name = '' OR NOT ?4) AND (attempts > 0 OR NOT ?8) AND (dead OR NOT ?9) "
      "ORDER BY id, n LIMIT ?10";
  constexpr const char* kByName =
      "SELECT n, name, body, schedule, attempts, id, due, error, dead FROM messages "
      "INDEXED BY reminders WHERE name <> '' "
      "AND id BETWEEN max(?1, ?2) AND iif(?1 = '', x'', ?1) AND (id > ?2 OR name > ?5) "
      "AND (?6 = '' OR name = ?6) AND substr(name, 1, length(?7)) = ?7 "
      "AND (attempts > 0 OR NOT ?8) AND (dead OR NOT ?9) ORDER BY id, name LIMIT ?10";
  auto row = db_.query(query.only_reminders ? kByName : kByNumber, query.id, query.after_id,
                       query.after_number, query.only_sent, query.after_reminder, query.reminder,
                       query.reminder_prefix, query.only_failed, query.only_dead_letters,
                       row_limit(query.limit));
  while (row.next())
    rows.push_back(
        {row.bytes(5), message_in(row), time_in(row, 6), row.bytes(7), row.number(8) != 0});
  return rows;
}

Backlog Messages::backlog() {
  Backlog backlog{
      .failed = db_.number("SELECT count(*) FROM (SELECT 1 FROM messages INDEXED BY retry_queue "
                           "WHERE attempts > 0 AND dead = 0 LIMIT ?)",
                           Backlog::kMaxRows),
      .dead_letters = db_.number("SELECT count(*) FROM (SELECT 1 FROM messages WHERE dead LIMIT ?)",
                                 Backlog::kMaxRows)};
  std::string kind;
  for (std::int64_t i = 0; i < Backlog::kMaxKinds; ++i) {
    {
      auto next = db_.query(
          "SELECT kind, id, at FROM wake_ups WHERE kind > ? ORDER BY kind, at LIMIT 1", kind);
      if (!next.next()) break;
      if (time_in(next, 2) <= now_)
        backlog.kinds.push_back({next.bytes(1), now_ - time_in(next, 2)});
      kind = next.bytes(0);
    }
    const Duration delay(db_.number(R"(
      SELECT ?1 - min(min(
        coalesce((SELECT due FROM messages INDEXED BY sent_queue
          WHERE id = w.id AND name = '' AND attempts = 0 ORDER BY n LIMIT 1), ?1),
        coalesce((SELECT min(due) FROM messages INDEXED BY reminder_queue
          WHERE id = w.id AND name <> '' AND attempts = 0), ?1),
        coalesce((SELECT min(due) FROM messages INDEXED BY retry_queue
          WHERE id = w.id AND attempts > 0 AND dead = 0), ?1)))
      FROM (SELECT id FROM wake_ups WHERE kind = ?2 AND at <= ?3 ORDER BY at LIMIT ?4) w)",
                                    ticks_of(now_), kind, ticks_of(now_ + kWakeInterval),
                                    Backlog::kMaxActors));
    backlog.delay = std::max(backlog.delay, delay);
  }
  return backlog;
}

}  // namespace goakt::storage::sqlite
