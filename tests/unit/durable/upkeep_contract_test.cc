// Erasure, empty rows, sizes and old snapshots, on all engines.

#include "goakt/durable/storage/repair.h"
#include "tests/unit/durable/contract.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <string>
#include <vector>

namespace engine_test {
namespace {

using Op = Effect::Op;

ON_EACH_ENGINE("the replies that expire last are listed, if they are small") {
  Writer writer(db, "a/1"), other(db, "a/10");
  writer.commit({{Op::reply, "k1", 1'000'000, "first"},
                 {Op::reply, "k2", 4'000'000, "last"},
                 {Op::reply, "k3", 3'000'000, std::string(kMaxListedReplyBytes + 1, 'x')},
                 {Op::reply, "k4", 2'000'000, "second"}});
  other.commit({{Op::reply, "k1", 5'000'000, "other"}});
  using Bodies = std::vector<std::string>;
  CHECK(value_of(db.list_last_replies(writer.id, 3)) == Bodies{"last", "second"});
  CHECK(value_of(db.list_last_replies(writer.id, 9)) == Bodies{"last", "second", "first"});
}

ON_EACH_ENGINE("an erasure removes all of one actor, in steps, and keeps only its keys") {
  constexpr std::int64_t kRows = Erasure::kRowsPerStep + 10;
  Writer gone(db, "a/1"), other(db, "a/10");
  for (Writer* actor : {&gone, &other}) {
    std::vector<Effect> effects = {{Op::remind, "pay", 3'600'000, "secret", "", RowKind::activity},
                                   {Op::event, "test.Event", 1, "secret"}};
    for (std::int64_t i = 0; i < (actor == &gone ? kRows : 1); ++i) {
      effects.push_back({Op::send, actor->id, 0, "secret"});
      effects.push_back({Op::reply, "k" + std::to_string(i), 3'600'000, "secret"});
    }
    Save save = actor->next(effects, Value{"test.State", "secret"});
    save.indexed.stamp = stamp_of(std::vector<std::string>{"name"});
    save.indexed.entries = {{"name", "secret"}};
    REQUIRE(actor->save(save));
    actor->commit({{Op::give_up, "secret", actor->fetch(1).at(0).number}});
  }

  Erasure interrupted(db, gone.id), erasure(db, gone.id);
  REQUIRE(interrupted.step());
  CHECK(interrupted.counts().states == 1);
  CHECK(interrupted.counts().messages == Erasure::kRowsPerStep);
  while (!erasure.is_done()) REQUIRE(erasure.step());
  CHECK(erasure.counts().messages == 11);
  CHECK(erasure.counts().events == 1);
  CHECK(erasure.counts().replies == kRows);

  CHECK(gone.refusal() == Refusal::fenced);
  CHECK(!value_of(db.get_actor(gone.id)));
  CHECK(value_of(db.list_messages({.id = gone.id})).empty());
  CHECK(value_of(db.list_events({gone.id})).rows.empty());
  CHECK(value_of(db.query({.kind = "a", .equal = {{"name", "secret"}}})).rows.size() == 1);
  CHECK(gone.reply("k99") == "");
  CHECK(other.reply("k0") == "secret");
  CHECK(value_of(db.list_messages({})).size() == 2);
  CHECK(other.is_current());
}

ON_EACH_ENGINE("an empty row stays if it was loaded or saved after it was listed") {
  Writer left(db, "a/1"), loaded(db, "a/2"), saved(db, "a/3");
  CHECK(value_of(db.list_empty_rows("a/1", 1)).at(0).id == "a/2");
  const std::vector<EmptyRow> rows = value_of(db.list_empty_rows("", 10));
  CHECK(std::chrono::abs(rows.at(0).age) < 1h);
  Writer again(db, "a/2");
  saved.commit({});
  value_of(remove_empty_rows(db, rows));
  CHECK(left.refusal() == Refusal::fenced);
  CHECK(again.is_current());
  CHECK(saved.is_current());
}

// `values` has the expressions of the name, the due time and the body of a reminder.
template <class Store>
void check_large_table(Store& store, const std::string& table, const std::string& values,
                       const std::string& megabyte) {
  constexpr std::int64_t kRows = 25'000;
  const auto db = store.connect();
  CHECK(!value_of(db->status()).is_estimate);
  store.sql(
      "WITH RECURSIVE counter (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM counter WHERE i < " +
      std::to_string(kRows) + ") INSERT INTO " + table +
      " (id, kind, name, due, body) SELECT 'a/' || (100000 + i), " + values +
      " FROM counter; ANALYZE " + table);
  const auto is_close = [](std::int64_t rows) { return rows > kRows / 2 && rows < kRows * 2; };
  const StoreStatus status = value_of(db->status());
  CHECK(status.is_estimate);
  CHECK(is_close(status.reminders));
  const std::vector<TableSize> tables = value_of(db->vitals()).tables;
  const auto size = std::ranges::find(tables, "messages", &TableSize::name);
  REQUIRE(size != tables.end());
  CHECK(size->rows > kRows / 2);
  CHECK(size->bytes > kRows * 20);

  const std::vector<MessageRow> rows = value_of(db->list_messages({.only_sent = true}));
  REQUIRE(rows.size() == 1);
  CHECK(rows[0].ends_scan);
  CHECK(rows[0].id == "a/110000");

  // These examine none of the rows, so nothing ends their scans.
  for (const MessageQuery& query :
       {MessageQuery{.only_failed = true, .only_sent = true},
        MessageQuery{.only_failed = true, .only_reminders = true},
        MessageQuery{.only_reminders = true, .only_dead_letters = true},
        MessageQuery{.kind = RowKind::activity, .only_reminders = true}})
    CHECK(value_of(db->list_messages(query)).empty());

  store.sql("UPDATE " + table + " SET body = " + megabyte + " WHERE id <= 'a/100012'");
  const std::vector<MessageRow> large = value_of(db->list_messages({}));
  REQUIRE(large.size() == kMaxResponseBytes >> 20);
  CHECK(large.back().ends_scan);
}

TEST_CASE("SQLite: no request of an operator reads all of a large table") {
  SqliteStore store;
  check_large_table(store, "messages", "4, hex(zeroblob(20)), 0, x''", "zeroblob(1 << 20)");
}

TEST_CASE("PostgreSQL: no request of an operator reads all of a large table") {
  if (!PostgresStore::is_installed()) return;
  PostgresStore store;
  check_large_table(store, "goakt.messages", "'reminder', 'r', now(), repeat('x', 300)::bytea",
                    "repeat('x', 1 << 20)::bytea");
}

TEST_CASE("a snapshot is old sooner if it has lasted since the previous reading") {
  const Snapshot held{"a session", 7, 5'000};
  CHECK(!held.is_old(std::nullopt));
  CHECK(!held.is_old(Snapshot{"a session", 6, 5'000}));
  CHECK(held.is_old(Snapshot{"a session", 7, 1}));
  CHECK(!Snapshot{"a session", 7, 10}.is_old(held));
}

}  // namespace
}  // namespace engine_test
