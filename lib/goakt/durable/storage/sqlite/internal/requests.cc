#include "goakt/durable/storage/sqlite/internal/requests.h"

#include "goakt/base/checked_time.h"
#include "goakt/durable/storage/expiry.h"
#include "goakt/durable/storage/net_effects.h"
#include "goakt/durable/storage/sqlite/internal/events.h"
#include "goakt/durable/storage/sqlite/internal/indexes.h"
#include "goakt/durable/storage/sqlite/internal/messages.h"
#include "goakt/durable/storage/wake_ups/prefetch.h"

#include <optional>
#include <span>
#include <string>
#include <vector>

namespace goakt::storage::sqlite {
namespace {

void apply_effect(Database& db, Messages& messages, const std::string& id, const NetEffect& net) {
  const Effect& effect = *net.effect;
  switch (effect.op) {
    case Effect::Op::send:
      return messages.send(effect);
    case Effect::Op::done:
      return messages.remove(id, effect.number);
    case Effect::Op::fail:
    case Effect::Op::give_up:
      return messages.postpone_failed(id, effect);
    case Effect::Op::forget:
      return messages.forget(id, effect);
    case Effect::Op::remind:
    case Effect::Op::remind_at:
      return messages.remind(id, effect, net.replaces);
    case Effect::Op::event:
      return Events(db).add(id, effect, stored_time());
    case Effect::Op::reply:
      db.run("replies.store", id, effect.key,
             stored_time(saturated(std::chrono::milliseconds(effect.number))), Blob{effect.body});
      return;
    case Effect::Op::release:
      db.run("losses.add_tombstone", id, stored_time(kTombstoneTime));
      db.run("actors.release", id);
      return;
  }
}

bool has_version(Database& db, const std::string& id, Uuid token, std::int64_t version) {
  return db.number("actors.has_version", id, token.to_string(), version) != 0;
}

// Refuses the request of an activation that has seen that version of that row committed.
tl::unexpected<Refusal> refuse_request(Database& db, const std::string& id, std::int64_t created,
                                       std::int64_t seen) {
  const bool is_lost = db.number("losses.is_lost", id, created, seen) != 0;
  return tl::unexpected(is_lost ? Refusal::lost : Refusal::fenced);
}

void record_loss(Database& db, const std::string& id, std::int64_t seen) {
  db.run("losses.record", id, seen, stored_time());
}

// Writes the version and the state, if the row has the token and the version before.
bool update_row(Database& db, const Save& save) {
  const std::string token = save.token.to_string();
  if (!save.state) return db.run("actors.write_version", save.id, token, save.version) != 0;
  const auto update = [&, digest = save.indexed.digest()](const char* sql) {
    return db.run(sql, save.id, token, save.version, Blob{save.state->bytes}, save.state->type,
                  save.indexed.stamp, digest) != 0;
  };
  if (update("actors.write_state")) return true;
  if (!update("actors.write_state_and_digest") && !update("actors.write_all")) return false;
  write_entries(db, save.id, save.indexed.entries);
  return true;
}

Saved save_one(Database& db, Messages& messages, const Save& save) {
  if (update_row(db, save)) {
    if (save.state && save.state->type.empty()) db.run("failures.remove_all", save.id);
    for (const NetEffect& effect : net_effects(save.effects))
      apply_effect(db, messages, save.id, effect);
  } else if (!has_version(db, save.id, save.token, save.version)) {
    const auto refusal = refuse_request(db, save.id, save.created, save.version - 1);
    if (refusal.value() == Refusal::lost) record_loss(db, save.id, save.version - 1);
    return refusal;
  }
  return {};
}

// `bytes` counts the response to the batch.
Verified verify_one(Database& db, const Verify& verify, std::size_t& bytes) {
  if (!has_version(db, verify.id, verify.token, verify.version))
    return refuse_request(db, verify.id, verify.created, verify.version);
  if (verify.limit == 0) return {};
  if (bytes >= kMaxResponseBytes) return tl::unexpected(Refusal::deferred);
  std::vector<DueMessage> due = Messages(db).fetch(verify);
  for (const DueMessage& message : due) bytes += message.body.size();
  return due;
}

std::size_t size_of_response(const Loaded& row) {
  std::size_t bytes = row.state.bytes.size() + row.waiting.size() * sizeof(WaitingMessage);
  if (row.lone_message) bytes += row.lone_message->body.size();
  for (const std::string& key : row.keys) bytes += sizeof(std::string) + key.size();
  for (const OwnRow& own : row.own_rows)
    bytes += sizeof(own) + own.key.name.size() + own.schedule.size() + own.body.size();
  return bytes;
}

void read_keys(Database& db, std::string_view id, std::size_t limit, Loaded& loaded) {
  auto row = db.query("replies.keys", id, stored_time());
  while (!loaded.has_more_keys && row.next()) {
    loaded.has_more_keys = loaded.keys.size() == limit;
    if (!loaded.has_more_keys) loaded.keys.push_back(row.bytes(0));
  }
}

Found look_up_one(Database& db, const Lookup& lookup) {
  auto row = db.query("replies.look_up", lookup.id, lookup.key, stored_time());
  return row.next() ? Found(row.bytes(0)) : std::nullopt;
}

std::vector<Loaded> load_all(Database& db, std::span<const std::string_view> ids,
                             std::size_t max_keys) {
  std::vector<Loaded> rows;
  std::size_t bytes = 0;
  for (const std::string_view id : ids) {
    if (bytes >= kMaxResponseBytes) {
      rows.emplace_back().is_deferred = true;
      continue;
    }
    const Uuid token = Uuid::random();
    db.run("actors.fence", id, token.to_string(), stored_time());
    auto row = db.query("actors.read", id);
    if (!row.next()) continue;
    rows.push_back({.token = token,
                    .version = row.number(0),
                    .state = {row.bytes(1), row.bytes(2)},
                    .created = row.number(3),
                    .own_rows = Messages(db).own_rows_of(id),
                    .now = SystemClock::instance().wall(),
                    .has_due_messages = Messages(db).outlook_of(std::string(id)).has_due});
    if (rows.back().has_due_messages)
      rows.back().lone_message = Messages(db).lone_message_of(std::string(id));
    read_keys(db, id, max_keys, rows.back());
    if (Expiry::is_due(rows.back())) rows.back().waiting = Messages(db).waiting_for(id);
    bytes += size_of_response(rows.back());
  }
  return rows;
}

std::vector<Saved> save_all(Database& db, std::span<const Save* const> saves) {
  if (saves.empty()) return {};
  std::vector<Saved> saved;
  Messages messages(db);
  for (const Save* request : saves) saved.push_back(save_one(db, messages, *request));
  messages.update_wake_ups();
  for (const auto& [receiver, sender] : receivers_of_prefetches(saves))
    if (saved[sender]) messages.add_prefetch(std::string(receiver), *saved[sender]);
  return saved;
}

std::vector<Verified> verify_all(Database& db, std::span<const Verify* const> verifies,
                                 std::vector<const Verify*>& lost) {
  std::vector<Verified> all;
  std::size_t bytes = 0;
  for (const Verify* request : verifies) {
    all.push_back(verify_one(db, *request, bytes));
    if (!all.back() && all.back().error() == Refusal::lost) lost.push_back(request);
  }
  return all;
}

std::vector<Found> look_up_all(Database& db, std::span<const Lookup* const> lookups) {
  std::vector<Found> results;
  std::size_t bytes = 0;
  for (const Lookup* request : lookups) {
    const Found& body = results.emplace_back(look_up_one(db, *request));
    bytes += body ? body->size() : 0;
    if (bytes >= kMaxFetchedBytes) break;
  }
  return results;
}

}  // namespace

Result<Responses> serve_requests(Transactions& transactions, const Requests& requests,
                                 std::size_t max_keys) {
  std::vector<const Verify*> lost;
  const auto respond = [&](Database& db) {
    return Responses{save_all(db, requests.saves), load_all(db, requests.loads, max_keys),
                     verify_all(db, requests.verifies, lost), look_up_all(db, requests.lookups)};
  };
  if (!requests.writes()) {
    Result<Responses> responses = transactions.read<Responses>(respond);
    if (!responses || lost.empty()) return responses;
    lost.clear();  // Only a writer can record them.
  }
  return transactions.commit<Responses>(requests.changes_data(), [&](Database& db) {
    Responses responses = respond(db);
    for (const Verify* request : lost) record_loss(db, request->id, request->version);
    return responses;
  });
}

}  // namespace goakt::storage::sqlite
