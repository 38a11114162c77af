// The shortcuts of the queues lose no work: postponements, lower bounds, and bounded responses.

#include "tests/unit/durable/contract.h"

#include <doctest/doctest.h>

#include <set>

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

ON_EACH_ENGINE("a load returns a reminder if nothing else is due, but a save never does") {
  Writer actor(db, "a/1"), sender(db, "a/0");
  actor.commit({{Op::remind, "r", 0, "body", "rule"}, {Op::remind, "later", 3'600'000, "-"}});
  const Save sent = sender.next({{Op::send, "a/1", 5'000, "x"}});
  REQUIRE(sender.save(sent));
  CHECK(!Writer(db, "a/1").row.lone_message);

  Writer receiver(db, "a/1");
  receiver.commit({{Op::done, {}, receiver.fetch().at(1).number}});
  const Save* const repeated[] = {&sent};
  CHECK(value_of(db.save(repeated)).at(0).value().empty());
  Writer again(db, "a/1");
  const LoneMessage lone = again.row.lone_message.value();
  CHECK(lone.number == again.fetch().at(0).number);
  CHECK((lone.key == RowKey{RowKind::reminder, "r"}));
  CHECK(lone.body == "body");
  CHECK(lone.schedule == "rule");

  again.commit({{Op::fail, "error", lone.number}});
  store.pass(2s);
  const Loaded failed = Writer(db, "a/1").row;
  CHECK((failed.has_due_messages && !failed.lone_message));
}

ON_EACH_ENGINE("the actors of a batch keep their own queues and wake-ups") {
  std::vector<Writer> actors;
  for (int i = 0; i < 8; ++i) {
    Writer& actor = actors.emplace_back(db, "a/" + std::to_string(i));
    actor.commit({{Op::remind, "r", 7'200'000, "old"}, {Op::send, actor.id, 0, "sent"}});
  }
  const auto woken = [&] {
    std::set<char> names;
    for (const DueActor& due : value_of(db.poll({{"a"}, 100}))) names.insert(due.id.back());
    return std::string(names.begin(), names.end());
  };
  const auto save_of = [&](std::size_t i, std::vector<Effect> effects) {
    effects.push_back({Op::done, {}, actors[i].fetch().at(0).number});
    return actors[i].next(std::move(effects));
  };
  const auto replace = [](std::chrono::milliseconds delay) {
    return std::vector<Effect>{{Op::forget, "r"}, {Op::remind, "r", delay.count(), "new"}};
  };
  CHECK(woken() == "01234567");
  const Save saves[] = {save_of(0, replace(4h)),
                        save_of(1, replace(1h)),
                        save_of(2, replace(0h)),
                        save_of(3, {{Op::forget, "r"}}),
                        save_of(4, {{Op::forget}}),
                        save_of(5, {}),
                        save_of(6, replace(4h)),
                        actors[7].next({{Op::fail, "error", actors[7].fetch().at(0).number}})};
  actors[6].row = Writer(db, "a/6").row;
  std::vector<const Save*> requests;
  for (const Save& save : saves) requests.push_back(&save);
  const std::vector<Saved> saved = value_of(db.save(requests));
  for (std::size_t i = 0; i < actors.size(); ++i) CHECK(saved.at(i).has_value() == (i != 6));

  CHECK(woken().starts_with('2'));
  store.pass(90min);
  CHECK(woken() == "1267");
  store.pass(1h);
  CHECK(woken() == "12567");
  store.pass(2h);
  CHECK(woken() == "012567");

  std::vector<std::string_view> ids;
  for (const Writer& actor : actors) ids.emplace_back(actor.id);
  std::string loaded;
  for (const Loaded& row : value_of(db.load(ids)))
    loaded += (row.lone_message       ? row.lone_message->body
               : row.has_due_messages ? "more"
                                      : "-") +
              " ";
  CHECK(loaded == "new new new - - old more more ");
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

TEST_CASE("PostgreSQL: a load is deferred when the response has no room for its reminders") {
  if (!PostgresStore::is_installed()) return;
  PostgresStore store;
  const auto db = store.connect();
  Writer(*db, "a/1").commit({{Op::remind, "r", 60'000, "", std::string(kMaxResponseBytes, 'x')}});
  Writer(*db, "a/2").commit({{Op::remind, "r", 60'000}});
  const std::string_view ids[] = {"a/1", "a/2", "a/3"};
  const std::vector<Loaded> rows = value_of(db->load(ids));
  CHECK((!rows.at(0).is_deferred && rows[0].own_rows.size() == 1));
  CHECK(rows.at(1).is_deferred);
  CHECK(!rows.at(2).is_deferred);
}

TEST_CASE("loads and fetches are deferred when the response to their batch is full") {
  run_on<SqliteStore>(check_bounded_responses);
  if (PostgresStore::is_installed()) run_on<PostgresStore>(check_bounded_responses);
}

}  // namespace
}  // namespace engine_test::queues
