#include "goakt/durable/storage/repair.h"

#include "goakt/base/formats/percent_encoding.h"
#include "goakt/durable/storage/durable_work.h"
#include "goakt/durable/storage/message_body.h"

#include <algorithm>
#include <string_view>
#include <utility>

namespace goakt::storage {

namespace {

// A busy actor loads again as soon as it notices the fence. It backs off if that happens
// repeatedly.
constexpr int kRepairAttempts = 8;

// Returns true if the actor has set a row for itself. Without a kind, any row will do.
Result<bool> has_own_row(Connection& database, const std::string& id,
                         std::optional<RowKind> kind = {}, const std::string& name = {}) {
  const MessageQuery query{
      .id = id, .kind = kind, .name = name, .only_reminders = true, .after_id = id, .limit = 1};
  GOAKT_TRY(const auto rows, database.list_messages(query));
  return !rows.empty();
}

Result<std::string> refuse_repair(std::string message, std::string hint) {
  return unexpected(
      Error(ErrorCode::invalid_argument, std::move(message)).with_hint(std::move(hint)));
}

std::string quoted_work(std::string_view name, const std::string& id) {
  return '"' + std::string(name) + "\" of " + id;
}

}  // namespace

Result<std::string> check_retry(const MessageRow& row, const std::string& message_id,
                                bool is_forced) {
  // Only a sender that has limited the attempts gets DeliveryFailed.
  const auto body = decode_message_body(row.message.body);
  if (row.is_dead_letter && body && body->max_attempts > 0 && !is_forced)
    return refuse_repair("the sender of " + message_id +
                             " was told of its failure, and may have undone or repeated it",
                         "drop the message; if the sender has done neither, add --force");
  const RowKey& key = row.message.key;
  switch (key.kind) {
    case RowKind::message:
      break;
    case RowKind::reminder:
      return "would deliver the reminder " + quoted_work(key.name, row.id) + " now";
    case RowKind::activity:
      return "would continue the activity " + quoted_work(key.name, row.id) +
             " now, unless it runs or waits for a slot";
    case RowKind::expiry:
      // A load erases the state if this row is due. One that has failed was due before.
      if (row.message.attempts == 0)
        return refuse_repair(
            message_id + " is the end of a time to live, and a retry would erase the state of " +
                row.id,
            "to delete the state now, use goaktctl state delete " + hint_word("grain", row.id));
      return "would erase the state of " + row.id + ", whose time to live has ended";
    case RowKind::position:
      return "would let the projection " + row.id + " continue from its position now";
  }
  return "would deliver the message " + message_id + " now";
}

Result<std::string> check_removal(const std::string& id, const RowKey& key,
                                  const std::string& message_id) {
  switch (key.kind) {
    case RowKind::message:
      break;
    case RowKind::reminder:
      return "would cancel the reminder " + quoted_work(key.name, id);
    case RowKind::activity:
      return "would drop the activity " + quoted_work(key.name, id) +
             ", and the grain would get no outcome";
    case RowKind::expiry:
      // The next load would begin the time to live again.
      return refuse_repair(
          "the expiry of " + id + " cannot be removed, because its kind sets the time to live",
          "each change of the state restarts that time; to delete the state now, use goaktctl "
          "state delete " +
              hint_word("grain", id));
    case RowKind::position:
      // A projection that kept its state would count each event again.
      return refuse_repair("the position of a projection cannot be removed alone",
                           "use goaktctl projection skip, or goaktctl projection reset");
  }
  return "would drop the message " + message_id;
}

Result<std::optional<MessageRow>> find_message(Connection& database, const std::string& id,
                                               std::int64_t number) {
  const MessageQuery query{.id = id, .after_id = id, .after_number = number - 1, .limit = 1};
  GOAKT_TRY(auto rows, database.list_messages(query));
  if (rows.empty() || rows.front().message.number != number) return std::nullopt;
  return std::move(rows.front());
}

Repair put_state(const std::string& id, std::int64_t version, Value state) {
  const auto has_version = [id, version](Connection& database) -> Result<bool> {
    GOAKT_TRY(const auto row, database.get_actor(id));
    return (row ? row->version : 0) == version;
  };
  // The next load begins the time to live again.
  return {id, has_version, std::move(state), {remove_row({RowKind::expiry})}};
}

Repair delete_state(const std::string& id) {
  const auto exists = [id](Connection& database) -> Result<bool> {
    GOAKT_TRY(const auto row, database.get_actor(id));
    return row ? true : has_own_row(database, id);
  };
  return {id, exists, Value(), {{Effect::Op::forget}}};
}

Repair drop_message(const std::string& id, std::int64_t number) {
  const auto is_waiting = [id, number](Connection& database) -> Result<bool> {
    GOAKT_TRY(const auto row, find_message(database, id, number));
    if (!row) return false;
    GOAKT_CHECK(check_removal(id, row->message.key));
    return true;
  };
  return {id, is_waiting, {}, {{Effect::Op::done, {}, number}}};
}

Repair cancel_row(const std::string& id, const RowKey& key) {
  const auto is_waiting = [id, key](Connection& database) -> Result<bool> {
    GOAKT_CHECK(check_removal(id, key));
    return key.is_sent() ? false : has_own_row(database, id, key.kind, key.name);
  };
  return {id, is_waiting, {}, {remove_row(key)}};
}

Result<std::optional<std::int64_t>> apply_repair(Connection& database, const Repair& repair) {
  Save save{repair.id, {}, 0, repair.state};
  const std::string_view ids[] = {repair.id};
  const Save* const saves[] = {&save};
  GOAKT_TRY(bool applies, repair.condition(database));
  for (int attempt = 0; applies; ++attempt) {
    if (attempt == kRepairAttempts)
      return fail(
          ErrorCode::state_conflict,
          repair.id + " was activated again during each attempt to change its state; retry");
    GOAKT_TRY(const auto rows, database.load(ids));
    // The actor could write until the load. If it writes later, the save is refused.
    GOAKT_TRY(applies, repair.condition(database));
    if (!applies) break;
    save.effects = repair.effects;
    if (repair.find_effects) {
      GOAKT_TRY(const std::vector<Effect> found, repair.find_effects(database));
      save.effects.insert(save.effects.end(), found.begin(), found.end());
    }
    // The load creates the row of an actor that has none.
    save.effects.push_back({Effect::Op::release});
    save.token = rows.front().token;
    save.created = rows.front().created;
    save.version = rows.front().version + 1;
    GOAKT_TRY(const auto saved, database.save(saves));
    if (saved.front()) return save.version;
  }
  return std::nullopt;
}

Result<std::int64_t> remove_empty_rows(Connection& database, std::span<const EmptyRow> rows) {
  if (rows.empty()) return 0;
  std::vector<Save> releases;
  for (const EmptyRow& row : rows)
    releases.push_back(
        {row.id, row.token, row.version + 1, {}, {Effect{Effect::Op::release}}, row.created});
  std::vector<const Save*> batch;
  for (const Save& release : releases) batch.push_back(&release);
  GOAKT_TRY(const std::vector<Saved> results, database.save(batch));
  return std::ranges::count_if(results, [](const Saved& saved) { return saved.has_value(); });
}

Status Erasure::step() {
  if (phase_ == Phase::state_and_messages) return erase_state_and_messages();
  return phase_ == Phase::events ? erase_events() : erase_replies();
}

// Each step removes the state, because the remaining messages may have made a new one.
Status Erasure::erase_state_and_messages() {
  std::vector<Effect> removals;
  bool has_more = false;
  Repair repair{id_, [](Connection&) -> Result<bool> { return true; }, Value()};
  repair.find_effects = [&](Connection& database) -> Result<std::vector<Effect>> {
    GOAKT_TRY(const auto state, database.get_actor(id_));
    if (state) counts_.states = 1;
    const MessageQuery query{.id = id_, .after_id = id_, .limit = kRowsPerStep};
    GOAKT_TRY(const std::vector<MessageRow> rows, database.list_messages(query));
    has_more = rows.size() == kRowsPerStep || (!rows.empty() && rows.back().ends_scan);
    removals.clear();
    for (const MessageRow& row : rows)
      removals.push_back({Effect::Op::done, {}, row.message.number});
    return removals;
  };
  GOAKT_CHECK(apply_repair(database_, repair));
  counts_.messages += std::ssize(removals);
  if (!has_more) phase_ = Phase::events;
  return {};
}

Status Erasure::erase_events() {
  GOAKT_TRY(const std::int64_t count, database_.delete_events(id_));
  counts_.events += count;
  if (count < kMaxDeletedEvents) phase_ = Phase::replies;
  return {};
}

Status Erasure::erase_replies() {
  GOAKT_TRY(ErasedReplies erased, database_.erase_replies(id_, last_key_, kRowsPerStep));
  counts_.replies += erased.count;
  last_key_ = std::move(erased.last_key);
  if (last_key_.empty()) phase_ = Phase::done;
  return {};
}

}  // namespace goakt::storage
