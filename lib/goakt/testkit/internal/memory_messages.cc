#include "goakt/testkit/internal/memory_messages.h"

#include "goakt/base/checked_time.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <tuple>

namespace goakt::storage {

class MemoryMessages::Polling final : public DueWakeUps {
 public:
  Polling(MemoryMessages& messages, WallTime now) : messages_(messages), now_(now) {}

 private:
  std::vector<DueActor> find(const std::string& kind, Order order, std::size_t limit) override {
    const ByTime& index =
        order == Order::oldest ? messages_.by_time_ : messages_.reminders_by_time_;
    auto first = index.lower_bound({kind, WallTime::min(), std::string()});
    auto last = index.lower_bound({kind, now_ + Duration(1), std::string()});
    std::vector<DueActor> found;
    for (std::size_t left = limit; left != 0 && first != last; --left) {
      const std::string& id = std::get<2>(order == Order::oldest ? *first++ : *--last);
      found.push_back({id, messages_.wake_ups_.at(id).was_taken});
    }
    return found;
  }

  bool postpone(const std::string& id) override {
    const Outlook outlook = messages_.outlook_of(id, now_);
    messages_.store(id, next_wake_up(outlook, {.at = now_ + kWakeInterval, .was_taken = true}));
    return outlook.has_due;
  }

  MemoryMessages& messages_;
  const WallTime now_;
};

MemoryMessages::Place MemoryMessages::place_of(const MessageRow& row) {
  const DueMessage& message = row.message;
  const Queue queue = row.is_dead_letter      ? Queue::dead_letters
                      : message.attempts > 0  ? Queue::retries
                      : message.key.is_sent() ? Queue::sent
                                              : Queue::reminders;
  // A sent message is due even if the clock has stepped back, so that no later one overtakes it.
  return {row.id, queue, queue == Queue::sent ? WallTime::min() : row.due, message.number};
}

void MemoryMessages::add(MessageRow row) {
  queues_.insert(place_of(row));
  if (!row.message.key.is_sent()) reminders_.emplace(row.id, row.message.key, row.message.number);
  changed_.insert(row.id);
  Rows::key_type key{row.id, row.message.number};
  rows_.emplace(std::move(key), std::move(row));
}

std::optional<MessageRow> MemoryMessages::extract(const std::string& id, std::int64_t number) {
  auto node = rows_.extract(Rows::key_type{id, number});
  if (node.empty()) return std::nullopt;
  queues_.erase(place_of(node.mapped()));
  reminders_.erase(std::tuple(id, node.mapped().message.key, number));
  changed_.insert(id);
  return std::move(node.mapped());
}

void MemoryMessages::send(const Effect& effect, WallTime now) {
  add({effect.key, {++last_number_, {}, effect.body}, now});
  wake_now(effect.key, wake_up_of_send(effect, now));
}

void MemoryMessages::remind(const std::string& id, const Effect& effect, bool replaces,
                            WallTime now) {
  const WallTime due = time_after(effect.op == Effect::Op::remind ? now : WallTime(),
                                  std::chrono::milliseconds(effect.number));
  const auto kept = replaces ? postponable(id, effect.row_key(), due, now) : std::nullopt;
  if (replaces) forget(id, effect);
  add({id, {kept ? *kept : ++last_number_, effect.row_key(), effect.body, effect.schedule}, due});
  if (effect.kind == RowKind::expiry) expiries_.insert_or_assign(id, effect.expiry);
  if (due <= now) wake_now(id, {now, true});
}

std::optional<std::int64_t> MemoryMessages::postponable(const std::string& id, const RowKey& key,
                                                        WallTime due, WallTime now) const {
  const auto it = reminders_.lower_bound({id, key, 0});
  if (it == reminders_.end() || std::get<0>(*it) != id || std::get<1>(*it) != key) return {};
  const MessageRow& row = rows_.at({id, std::get<2>(*it)});
  if (row.message.attempts > 0 || row.due <= now || row.due > due) return {};
  return row.message.number;
}

void MemoryMessages::forget(const std::string& id, const Effect& effect) {
  const RowKey key = effect.forgets_all() ? RowKey() : effect.row_key();
  for (auto it = reminders_.lower_bound({id, key, 0});
       it != reminders_.end() && std::get<0>(*it) == id &&
       (effect.forgets_all() || std::get<1>(*it) == key);)
    extract(id, std::get<2>(*it++));
}

void MemoryMessages::remove(const std::string& id, std::int64_t number) {
  extract(id, number);
}

void MemoryMessages::postpone_failed(const std::string& id, const Effect& effect, WallTime now) {
  std::optional<MessageRow> row = extract(id, effect.number);
  if (!row) return;
  row->is_dead_letter = effect.op == Effect::Op::give_up;
  row->due = row->is_dead_letter ? now : now + retry_delay(row->message.attempts);
  ++row->message.attempts;
  row->error = effect.key;
  add(*std::move(row));
}

bool MemoryMessages::retry(const MessageRow& listed, WallTime now) {
  const auto stored = rows_.find({listed.id, listed.message.number});
  if (stored == rows_.end() || stored->second.message.body != listed.message.body ||
      stored->second.is_dead_letter != listed.is_dead_letter)
    return false;
  MessageRow row = *extract(listed.id, listed.message.number);
  row.is_dead_letter = false;
  row.due = now;
  add(std::move(row));
  wake_now(listed.id, {now});
  update_wake_ups(now);
  return true;
}

void MemoryMessages::wake_now(const std::string& id, StoredWakeUp wake_up) {
  const auto stored = wake_ups_.find(id);
  store(id, stored == wake_ups_.end() ? wake_up : merge(stored->second, wake_up));
}

void MemoryMessages::update_wake_ups(WallTime now) {
  for (const std::string& id : std::exchange(changed_, {})) {
    const auto stored = wake_ups_.find(id);
    store(id, next_wake_up(outlook_of(id, now),
                           stored == wake_ups_.end() ? StoredWakeUp{now} : stored->second));
  }
}

// Returns the due time of the first message from that place to the end of its queue.
std::optional<WallTime> MemoryMessages::first_from(const Place& place) const {
  const auto it = queues_.lower_bound(place);
  if (it == queues_.end() || it->id != place.id || it->queue != place.queue) return std::nullopt;
  return it->due;
}

Outlook MemoryMessages::outlook_of(const std::string& id, WallTime now) const {
  const auto has_due = [&](Queue queue) {
    return first_from({id, queue}).value_or(WallTime::max()) <= now;
  };
  return {has_due(Queue::sent) || has_due(Queue::reminders) || has_due(Queue::retries),
          first_from({id, Queue::reminders, now + Duration(1)}),
          first_from({id, Queue::retries, now + Duration(1)})};
}

void MemoryMessages::store(const std::string& id, const std::optional<StoredWakeUp>& wake_up) {
  const std::string kind = wake_up_kind(id);
  if (const auto old = wake_ups_.extract(id))
    for (ByTime* index : {&by_time_, &reminders_by_time_})
      index->erase(std::tuple(kind, old.mapped().at, id));
  if (!wake_up) return;
  wake_ups_.emplace(id, *wake_up);
  by_time_.emplace(kind, wake_up->at, id);
  if (wake_up->is_reminder) reminders_by_time_.emplace(kind, wake_up->at, id);
}

std::vector<DueActor> MemoryMessages::poll(const Poll& poll, WallTime now) {
  return Polling(*this, now).take(poll);
}

std::vector<DueMessage> MemoryMessages::fetch(const Verify& verify, WallTime now) const {
  std::vector<DueMessage> due;
  if (verify.limit == 0) return due;
  std::size_t bytes = 0;
  for (const Queue queue : {Queue::reminders, Queue::sent, Queue::retries}) {
    auto it = queues_.lower_bound({verify.id, queue});
    for (std::size_t left = verify.limit; left != 0 && bytes < kMaxFetchedBytes; --left, ++it) {
      if (it == queues_.end() || it->id != verify.id || it->queue != queue) break;
      if (it->due > now) break;
      due.emplace_back(rows_.at({verify.id, it->number}).message).fetched_at = now;
      bytes += due.back().body.size();
    }
    if (verify.only_reminders) break;
  }
  return due;
}

std::vector<OwnRow> MemoryMessages::own_rows_of(const std::string& id) const {
  std::vector<OwnRow> own;
  std::size_t reminders = kMaxLoadedReminders + 1;
  std::size_t others = kMaxLoadedOthers;
  for (auto it = reminders_.lower_bound({id, RowKey(), 0});
       it != reminders_.end() && std::get<0>(*it) == id; ++it) {
    const MessageRow& row = rows_.at({id, std::get<2>(*it)});
    const RowKind kind = row.message.key.kind;
    std::size_t& room = kind == RowKind::reminder ? reminders : others;
    if (room == 0) continue;
    --room;
    own.push_back({row.message.key, row.due, row.message.schedule, row.is_dead_letter});
    if (kind == RowKind::expiry) own.back().expiry = expiries_.at(id);
    if (kind == RowKind::position) own.back().body = row.message.body;
  }
  return own;
}

std::vector<WaitingMessage> MemoryMessages::waiting_for(const std::string& id) const {
  std::vector<WaitingMessage> waiting;
  for (auto it = rows_.lower_bound({id, 0});
       it != rows_.end() && it->second.id == id && waiting.size() < WaitingMessage::kMaxLoaded;
       ++it)
    if (const MessageRow& row = it->second; !row.is_dead_letter)
      waiting.push_back({row.message.number, row.message.key, row.due, row.message.attempts > 0});
  return waiting;
}

std::vector<MessageRow> MemoryMessages::list(const MessageQuery& query) const {
  if (query.only_positions)
    return list({.kind = RowKind::position, .only_reminders = true, .limit = rows_.size()});
  const auto name_key = [](const MessageRow& row) { return std::tie(row.id, row.message.key); };
  const auto has_selected_name = [&](const MessageRow& row) {
    return query.selects(row.message.key) &&
           (!query.only_reminders || name_key(row) > std::tie(query.after_id, query.after_key));
  };
  std::vector<MessageRow> rows;
  for (auto it = rows_.upper_bound({query.after_id, query.only_reminders ? 0 : query.after_number});
       it != rows_.end() && (query.only_reminders || rows.size() < query.limit); ++it) {
    const MessageRow& row = it->second;
    if ((query.id.empty() || row.id == query.id) &&
        (query.last_id.empty() || row.id <= query.last_id) && has_selected_name(row) &&
        (!query.only_failed || row.message.attempts > 0) &&
        (!query.only_dead_letters || row.is_dead_letter))
      rows.push_back(row);
  }
  if (query.only_reminders) std::ranges::stable_sort(rows, {}, name_key);
  rows.resize(std::min(rows.size(), query.limit));
  return rows;
}

Backlog MemoryMessages::backlog(WallTime now) const {
  Backlog backlog;
  for (const auto& [key, row] : rows_) {
    if (row.is_dead_letter) {
      ++backlog.dead_letters;
      continue;
    }
    if (row.message.attempts > 0) ++backlog.failed;
    backlog.delay = std::max(backlog.delay, now - row.due);
  }
  const std::string* previous = nullptr;
  for (const auto& [kind, at, id] : by_time_) {
    if ((previous == nullptr || *previous != kind) && at <= now)
      backlog.kinds.push_back({id, now - at});
    previous = &kind;
  }
  return backlog;
}

}  // namespace goakt::storage
