// The shortcuts of the queues lose no work: postponements, lower bounds, and bounded responses.

#include "tests/unit/durable/contract.h"

#include <doctest/doctest.h>

namespace engine_test::queues {
namespace {

using Op = Effect::Op;

void set_reminder(Writer& actor, const std::string& name, std::chrono::milliseconds delay) {
  actor.commit({{Op::forget, name}, {Op::remind, name, delay.count(), name}});
}

std::size_t count_woken(Connection& db) {
  return value_of(db.poll({{"a"}, 100})).size();
}

// Sends and handles enough messages to move the fronts of the actor's queues several times.
void use_queues(Writer& actor) {
  for (int i = 0; i < 13; ++i) {
    actor.commit({{Op::send, actor.id, 0, "-"}});
    actor.commit({{Op::done, {}, actor.fetch().back().number}});
  }
}

// Sends a message whose receiver the sender will wake.
std::vector<Prefetch> send_and_wake(Writer& sender, const std::string& receiver, std::string body) {
  const Save request{sender.id,
                     sender.row.token,
                     ++sender.row.version,
                     {},
                     {{Op::send, receiver, 5'000, std::move(body)}},
                     sender.row.created};
  const Save* const requests[] = {&request};
  return value_of(sender.db.save(requests)).at(0).value();
}

ON_EACH_ENGINE("a save and a load return a message only if a fetch would return nothing else") {
  Writer sender(db, "a/0"), receiver(db, "a/1");
  const Prefetch first = send_and_wake(sender, "a/1", "x").at(0);
  CHECK(first.receiver == "a/1");
  CHECK((first.token == receiver.row.token));
  CHECK(first.message.number == receiver.fetch().at(0).number);
  CHECK(first.message.body == "x");
  CHECK(send_and_wake(sender, "a/1", "y").empty());
  CHECK(!Writer(db, "a/1").row.lone_message);

  CHECK(send_and_wake(sender, "a/2", "z").at(0).token.is_none());
  Writer activated(db, "a/2");
  CHECK(activated.row.lone_message.value().body == "z");
  set_reminder(activated, "r", 1h);
  store.pass(2h);
  CHECK(!Writer(db, "a/2").row.lone_message);

  CHECK(send_and_wake(sender, "a/3", std::string(LoneMessage::kMaxSize + 1, 'x')).empty());
  CHECK(!Writer(db, "a/3").row.lone_message);
  CHECK(send_and_wake(sender, "a/4", std::string(LoneMessage::kMaxSize, 'x')).size() == 1);
}

ON_EACH_ENGINE("a postponed reminder keeps its row, and is due at its new time") {
  Writer actor(db, "a/1");
  set_reminder(actor, "r", 1h);
  const std::int64_t number = value_of(db.list_messages({})).at(0).message.number;
  set_reminder(actor, "r", 3h);
  store.pass(2h);
  CHECK(actor.due() == "");
  CHECK(!Writer(db, "a/1").row.has_due_messages);
  CHECK(count_woken(db) == 0);
  store.pass(1h);
  CHECK(count_woken(db) == 1);
  Writer again(db, "a/1");
  CHECK(again.row.has_due_messages);
  CHECK(again.fetch().at(0).number == number);
}

ON_EACH_ENGINE("reminders that are postponed or brought forward run in the order of their times") {
  Writer actor(db, "a/1");
  set_reminder(actor, "z", 1h);
  set_reminder(actor, "y", 3h);
  set_reminder(actor, "x", 9h);
  set_reminder(actor, "z", 4h);
  set_reminder(actor, "x", 2h);
  store.pass(5h);
  CHECK(actor.due(1) == "x");
  CHECK(actor.due() == "xyz");
}

ON_EACH_ENGINE("a reminder can set itself again although the clock has stepped back") {
  Writer actor(db, "a/1");
  use_queues(actor);
  set_reminder(actor, "r", 0s);
  const std::int64_t number = actor.fetch().at(0).number;
  store.pass(-1h);
  actor.commit({{Op::forget, "r"}, {Op::remind, "r", 7'200'000, "r"}, {Op::done, {}, number}});
  set_reminder(actor, "s", 0s);
  CHECK(actor.due() == "s");
  store.pass(2h);
  CHECK(actor.due() == "sr");
}

TEST_CASE("PostgreSQL: neither a poll nor a receiver passes a message that commits late") {
  if (!PostgresStore::is_installed()) return;
  PostgresStore store;
  const auto db = store.connect();
  Writer actor(*db, "a/1");
  store.sql(
      "BEGIN; SET LOCAL search_path = goakt; SELECT pg_current_xact_id(); "
      "SELECT send_messages(ARRAY[('a/1', 'late', 0)::new_message])");
  CHECK(count_woken(*db) == 0);
  use_queues(actor);
  CHECK(count_woken(*db) == 0);
  store.sql("COMMIT");
  CHECK(count_woken(*db) == 1);
  use_queues(actor);
  CHECK(actor.due() == "late");
}

void check_bounded_responses(TestStore&, Connection& db) {
  const std::string large(kMaxResponseBytes, 'x');
  Writer first(db, "a/1"), second(db, "a/2"), third(db, "a/3");
  REQUIRE(first.save(first.next({{Op::send, "a/1", 0, large}}, Value{"t", large})));

  const Verify verifies[] = {{first.id, first.row.token, 1, 1},
                             {second.id, second.row.token, 0, 1},
                             {third.id, third.row.token, 0, 0}};
  const Verify* const requests[] = {&verifies[0], &verifies[1], &verifies[2]};
  const std::vector<Verified> verified = value_of(db.verify(requests));
  CHECK(verified.at(0).value().size() == 1);
  CHECK((!verified.at(1) && verified[1].error() == Refusal::deferred));
  CHECK(verified.at(2).has_value());

  const std::string_view ids[] = {"a/1", "a/2"};
  const std::vector<Loaded> rows = value_of(db.load(ids));
  CHECK(rows.at(0).state.bytes.size() == large.size());
  CHECK((!rows[0].is_deferred && rows.at(1).is_deferred));
}

TEST_CASE("loads and fetches are deferred when the response to their batch is full") {
  run_on<SqliteStore>(check_bounded_responses);
  if (PostgresStore::is_installed()) run_on<PostgresStore>(check_bounded_responses);
}

}  // namespace
}  // namespace engine_test::queues
