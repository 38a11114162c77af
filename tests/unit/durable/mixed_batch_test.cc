// Batches with several types of requests, and the statements that a session prepares for them.

#include "goakt/durable/storage/durable_work.h"
#include "tests/unit/durable/contract.h"

#include <doctest/doctest.h>

namespace engine_test {
namespace {

// One request of each type. Two loads make their results longer than those of the saves.
struct MixedBatch {
  explicit MixedBatch(Connection& db) : saver(db, "a/2"), reader(db, "a/3") {
    Writer(db, "a/1").write("stored");
    reader.commit(
        {{Effect::Op::reply, "key", 3'600'000, "reply"}, {Effect::Op::send, "a/3", 0, "sent"}});
  }

  Responses serve(std::size_t fetch_limit) {
    const std::string_view loads[] = {"a/1", "a/4"};
    const Save save = saver.next();
    const Verify verify{reader.id, reader.row.token, reader.row.version, fetch_limit,
                        reader.row.created};
    const Lookup lookup{reader.id, "key"};
    const Save* const saves[] = {&save};
    const Verify* const verifies[] = {&verify};
    const Lookup* const lookups[] = {&lookup};
    return value_of(saver.db.serve({loads, saves, verifies, lookups}));
  }

  Writer saver, reader;
};

ON_EACH_ENGINE("a mixed batch answers each type of request") {
  MixedBatch batch(db);
  for (const std::size_t limit : {0U, 1U}) {
    const Responses responses = batch.serve(limit);
    CHECK((responses.saved.size() == 1 && responses.saved[0] && batch.saver.is_current()));
    CHECK(responses.loaded.at(0).state.bytes == "stored");
    CHECK(responses.verified.at(0).value().size() == limit);
    CHECK(responses.found.at(0).value() == "reply");
    const Loaded& row = responses.loaded.at(1);
    CHECK(batch.saver.save({"a/4", row.token, row.version + 1, {}, {}, row.created}));
  }
}

TEST_CASE("PostgreSQL: a mixed batch has one commit, and outlasts locks and changed types") {
  if (!PostgresStore::is_installed()) return;
  PostgresStore store;
  const auto db = store.connect();
  MixedBatch batch(*db);

  // The fetch is skipped before it is prepared.
  store.sql("BEGIN; LOCK goakt.replies");
  Responses responses = batch.serve(1);
  store.sql("COMMIT");
  CHECK(responses.saved.at(0).has_value());
  CHECK(responses.loaded.at(0).is_deferred);
  CHECK((!responses.verified.at(0) && responses.verified[0].error() == Refusal::deferred));
  CHECK(responses.found.empty());
  CHECK(store.sql("SELECT count(DISTINCT xmin::text) FROM goakt.actors WHERE id <> 'a/3'") == "1");

  store.sql("BEGIN; SELECT id FROM goakt.actors WHERE id = 'a/2' FOR UPDATE");
  responses = batch.serve(1);
  store.sql("COMMIT");
  CHECK((!responses.saved.at(0) && responses.saved[0].error() == Refusal::locked));
  CHECK(responses.loaded.at(0).state.bytes == "stored");
  CHECK(responses.verified.at(0).has_value());

  // As during a restore. Only a prepared statement has this error, and it must be no rejection.
  store.sql("DROP TYPE goakt.actor_check CASCADE");
  check_error(batch.reader.try_verify(), ErrorCode::state_unavailable, "cache lookup failed");
}

TEST_CASE("PostgreSQL: a load that waits for an insert does not fail the saves of its batch") {
  if (!PostgresStore::is_installed()) return;
  PostgresStore store;
  const auto db = store.connect();
  MixedBatch batch(*db);
  store.sql(
      "BEGIN; INSERT INTO goakt.actors (id, token, created) VALUES ('a/4', gen_random_uuid(), 1)");
  const Responses responses = batch.serve(0);
  store.sql("ROLLBACK");
  CHECK(responses.saved.at(0).has_value());
  CHECK(responses.loaded.at(1).is_deferred);
}

TEST_CASE(
    "PostgreSQL: a load with too many activities is complete although its batch fails later") {
  if (!PostgresStore::is_installed()) return;
  PostgresStore store;
  const auto db = store.connect();
  MixedBatch batch(*db);
  std::vector<Effect> activities;
  for (std::size_t i = 0; i < kMaxLoadedOthers; ++i)
    activities.push_back(add_row({RowKind::activity, std::to_string(i)}, 1h));
  Writer(*db, "a/4").commit(std::move(activities));

  // The lookup follows the read of the loads.
  store.sql("DROP FUNCTION goakt.look_up");
  const Responses responses = batch.serve(0);
  CHECK(responses.saved.at(0).has_value());
  CHECK(!responses.loaded.at(0).is_deferred);
  CHECK(responses.loaded.at(1).own_rows.size() == kMaxLoadedOthers);
  CHECK(!responses.loaded.at(1).is_deferred);
}

}  // namespace
}  // namespace engine_test
