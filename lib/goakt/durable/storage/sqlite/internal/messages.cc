#include "goakt/durable/storage/sqlite/internal/messages.h"

#include "goakt/base/checked_time.h"
#include "goakt/base/text.h"
#include "goakt/durable/storage/wake_ups/prefetch.h"

#include <algorithm>
#include <chrono>
#include <tuple>
#include <utility>

namespace goakt::storage::sqlite {

namespace {

std::int64_t ticks_of(WallTime time) {
  return time.time_since_epoch().count();
}

WallTime time_in(const Database::Rows& row, int column) {
  return WallTime(Duration(row.number(column)));
}

// The name follows the kind.
RowKey key_in(const Database::Rows& row, int column) {
  return {static_cast<RowKind>(row.number(column)), row.bytes(column + 1)};
}

DueMessage message_in(const Database::Rows& row) {
  return {row.number(0), key_in(row, 1), row.bytes(3), row.bytes(4),
          static_cast<int>(row.number(5))};
}

}  // namespace

void Messages::send(const Effect& effect) {
  db_.run("messages.send", effect.key, ticks_of(now_), Blob{effect.body});
  wake_now(effect.key, wake_up_of_send(effect, now_));
}

void Messages::remind(const std::string& id, const Effect& effect, bool replaces) {
  const WallTime due = time_after(effect.op == Effect::Op::remind ? now_ : WallTime(),
                                  std::chrono::milliseconds(effect.number));
  const StoredExpiry::Delay delay = effect.expiry.delay.value_or(StoredExpiry::Delay{});
  const auto write = [&](const char* statement, auto... further) {
    return db_.run(statement, id, stored_kind(effect.kind), effect.key, ticks_of(due),
                   Blob{effect.body}, effect.schedule, effect.expiry.time_to_live.count(),
                   ticks_of(delay.end), ticks_of(delay.limit), further...);
  };
  if (replaces) {
    if (write("messages.postpone_reminder", ticks_of(now_)) != 0) return;
    forget(id, effect);
  }
  write("messages.remind");
  changed_.try_emplace(id);
  if (due <= now_) wake_now(id, {.at = now_, .is_reminder = true});
}

void Messages::forget(const std::string& id, const Effect& effect) {
  if (effect.forgets_all())
    db_.run("messages.cancel_all_reminders", id);
  else
    db_.run("messages.cancel_reminder", id, stored_kind(effect.kind), effect.key);
  changed_.try_emplace(id);
}

void Messages::remove(const std::string& id, std::int64_t number) {
  db_.run("messages.remove", id, number);
  changed_.try_emplace(id);
}

void Messages::postpone_failed(const std::string& id, const Effect& effect) {
  const auto attempts = db_.number("messages.attempts", effect.number);
  const bool is_dead = effect.op == Effect::Op::give_up;
  const WallTime due = is_dead ? now_ : now_ + retry_delay(static_cast<int>(attempts));
  db_.run("messages.record_failure", effect.key, ticks_of(due), is_dead, id, effect.number);
  changed_.try_emplace(id);
}

bool Messages::retry(const MessageRow& listed) {
  if (db_.run("messages.retry", ticks_of(now_), listed.id, listed.message.number,
              Blob{listed.message.body}, std::int64_t{listed.is_dead_letter}) == 0)
    return false;
  wake_now(listed.id, {now_});
  return true;
}

void Messages::wake_now(const std::string& id, StoredWakeUp wake_up) {
  std::optional<StoredWakeUp>& added = changed_[id];
  added = merge(added, wake_up);
}

void Messages::update_wake_ups() {
  for (const auto& [id, added] : std::exchange(changed_, {})) {
    std::optional<StoredWakeUp> stored;
    if (auto row = db_.query("wake_ups.of_actor", id); row.next())
      stored = StoredWakeUp{time_in(row, 0), row.number(1) != 0, row.number(2) != 0};
    const auto next = next_wake_up(
        outlook_of(id), added ? merge(stored, *added) : stored.value_or(StoredWakeUp{now_}));
    if (next != stored) store(id, next);
  }
}

Outlook Messages::outlook_of(const std::string& id) {
  auto row = db_.query("wake_ups.outlook", id, ticks_of(now_));
  if (!row.next()) return {};
  const auto time_if_any = [&](int column) {
    return row.number(column) == 0 ? std::nullopt : std::optional(time_in(row, column));
  };
  return {row.number(0) != 0, time_if_any(1), time_if_any(2)};
}

void Messages::store(const std::string& id, const std::optional<StoredWakeUp>& wake_up) {
  if (wake_up)
    db_.run("wake_ups.set", id, wake_up_kind(id), ticks_of(wake_up->at), wake_up->is_reminder,
            wake_up->was_taken);
  else
    db_.run("wake_ups.remove", id);
}

std::vector<DueActor> Messages::find(const std::string& kind, Order order, std::size_t limit) {
  std::vector<DueActor> found;
  for (auto row =
           db_.query(order == Order::oldest ? "wake_ups.oldest" : "wake_ups.newest_reminders", kind,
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
  std::vector<DueMessage> due;
  std::size_t bytes = 0;
  const auto append = [&](Database::Rows row) {
    for (; bytes < kMaxFetchedBytes && row.next(); bytes += due.back().body.size())
      due.emplace_back(message_in(row)).fetched_at = now_;
  };
  const std::int64_t most = row_limit(verify.limit);
  append(db_.query("messages.due_reminders", verify.id, ticks_of(now_), most));
  if (verify.only_reminders) return due;
  append(db_.query("messages.sent", verify.id, most));
  append(db_.query("messages.due_retries", verify.id, ticks_of(now_), most));
  return due;
}

std::optional<LoneMessage> Messages::lone_message_of(const std::string& id) {
  return lone_message_in(fetch({.id = id, .token = {}, .limit = 2}));
}

void Messages::add_prefetch(const std::string& id, std::vector<Prefetch>& prefetches) {
  if (db_.number("messages.has_one_sent", id) == 0) return;
  std::optional<LoneMessage> message = lone_message_of(id);
  if (!message) return;
  auto row = db_.query("actors.token", id);
  const Uuid token = row.next() ? Uuid::parse(row.bytes(0)).value_or(Uuid()) : Uuid();
  prefetches.push_back({id, token, *std::move(message)});
}

std::vector<OwnRow> Messages::own_rows_of(std::string_view id) {
  std::vector<OwnRow> rows;
  const auto read = [&](RowKind first, RowKind last, std::size_t most) {
    auto row = db_.query("messages.own_rows", id, stored_kind(first), stored_kind(last),
                         stored_kind(RowKind::position), row_limit(most));
    while (row.next()) {
      StoredExpiry expiry{std::chrono::milliseconds(row.number(5))};
      if (row.number(7) != 0) expiry.delay = StoredExpiry::Delay{time_in(row, 6), time_in(row, 7)};
      rows.push_back({key_in(row, 0), time_in(row, 2), row.bytes(3), row.number(4) != 0, expiry,
                      row.bytes(8)});
    }
  };
  read(RowKind::expiry, RowKind::activity, kMaxLoadedOthers);
  read(RowKind::reminder, RowKind::reminder, kMaxLoadedReminders + 1);
  return rows;
}

std::vector<WaitingMessage> Messages::waiting_for(std::string_view id) {
  std::vector<WaitingMessage> waiting;
  for (auto row = db_.query("messages.waiting_for", id, row_limit(WaitingMessage::kMaxLoaded));
       row.next();)
    waiting.push_back({row.number(0), key_in(row, 1), time_in(row, 3), row.number(4) != 0});
  return waiting;
}

std::vector<MessageRow> Messages::positions() {
  std::vector<MessageRow> rows;
  auto row = db_.query("messages.projection_positions", stored_kind(RowKind::position));
  while (row.next()) rows.push_back({row.bytes(6), message_in(row), time_in(row, 7)});
  return rows;
}

std::vector<MessageRow> Messages::list(const MessageQuery& query) {
  if (query.only_positions) return positions();
  const bool of_failed = query.only_failed || query.only_dead_letters;
  const RowKey wanted{query.kind.value_or(RowKind::message), query.name};
  const RowKey& after = query.after_key;
  const bool seeks_wanted = std::tie(query.id, wanted) > std::tie(query.after_id, after);
  const std::string& first_id = seeks_wanted ? query.id : query.after_id;
  const RowKey& first = seeks_wanted ? wanted : after;
  auto key =
      of_failed ? db_.query("messages.list_failed", query.id, query.after_id, query.after_number,
                            stored_kind(after.kind), after.name, std::int64_t{query.only_reminders},
                            std::int64_t{query.only_dead_letters}, MessageQuery::kMaxExamined)
      : query.only_reminders && query.id.empty() && query.kind == RowKind::activity
          ? db_.query("messages.list_activities", query.after_id, stored_kind(after.kind),
                      after.name)
      : query.only_reminders
          ? db_.query("messages.list_by_key", query.id, first_id, stored_kind(first.kind),
                      first.name, query.after_id, stored_kind(after.kind), after.name)
          : db_.query("messages.list_by_number", query.id, query.after_id, query.after_number);
  // The scan begins at the rows of one actor and kind, which are neighbours in the index.
  const bool is_one_range = query.only_reminders && !of_failed && query.kind && !query.id.empty();
  std::vector<MessageRow> rows;
  std::size_t bytes = 0;
  for (auto left = MessageQuery::kMaxExamined;
       left > 0 && rows.size() < query.limit && key.next();) {
    if (!query.last_id.empty() && key.bytes(0) > query.last_id) break;
    const bool is_selected = query.selects(key_in(key, 1));
    if (is_one_range && !is_selected) break;
    if (--left > 0 && !is_selected) continue;
    auto row = db_.query("messages.listed_row", key.number(3));
    if (!row.next()) break;
    rows.push_back(
        {row.bytes(6), message_in(row), time_in(row, 7), row.bytes(8), row.number(9) != 0});
    bytes += rows.back().message.body.size();
    if (bytes >= kMaxResponseBytes) left = 0;
    rows.back().ends_scan = left <= 0;
  }
  return rows;
}

Backlog Messages::backlog() {
  Backlog backlog{.failed = db_.number("messages.count_failed", Backlog::kMaxRows),
                  .dead_letters = db_.number("messages.count_dead_letters", Backlog::kMaxRows)};
  std::string kind;
  for (std::int64_t i = 0; i < Backlog::kMaxKinds; ++i) {
    {
      auto next = db_.query("wake_ups.first_of_next_kind", kind);
      if (!next.next()) break;
      if (time_in(next, 2) <= now_)
        backlog.kinds.push_back({next.bytes(1), now_ - time_in(next, 2)});
      kind = next.bytes(0);
    }
    const Duration delay(db_.number("wake_ups.longest_delay", ticks_of(now_), kind,
                                    ticks_of(now_ + kWakeInterval), Backlog::kMaxActors));
    backlog.delay = std::max(backlog.delay, delay);
  }
  return backlog;
}

}  // namespace goakt::storage::sqlite
