// What durable/storage/engine.h promises, on each engine.

#include "goakt/durable/storage/durable_work.h"
#include "goakt/durable/storage/repair.h"
#include "tests/unit/durable/contract.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <atomic>
#include <limits>
#include <map>
#include <set>
#include <thread>

namespace engine_test {
namespace {

using Op = Effect::Op;
using Ids = std::vector<std::string>;

Effect send_to(std::string id, std::string body) {
  return {Op::send, std::move(id), 0, std::move(body)};
}

Effect reminder(std::string name, std::chrono::milliseconds delay, std::string body) {
  return {Op::remind, std::move(name), delay.count(), std::move(body)};
}

Effect reply(std::string key, std::string body, std::chrono::milliseconds retention = 1h) {
  return {Op::reply, std::move(key), retention.count(), std::move(body)};
}

Ids sorted(Ids ids) {
  std::ranges::sort(ids);
  return ids;
}

Ids polled(Connection& db, const Poll& poll = {{"a", "b"}, 100}) {
  Ids ids;
  for (const storage::DueActor& wake_up : value_of(db.poll(poll))) ids.push_back(wake_up.id);
  return sorted(ids);
}

// Returns one send for each of `count` actors of a kind.
std::vector<Effect> sends_to_many(const std::string& kind, int count) {
  std::vector<Effect> sends;
  for (int i = 0; i < count; ++i) sends.push_back(send_to(kind + "/" + std::to_string(i), "x"));
  return sends;
}

// Checks that no poll returns what one after `since` has taken. The clock of a real database runs
// on, and the machine may have been so slow that the wake-ups are due again.
void check_taken(TestStore& store, Connection& db, WallTime since) {
  const Ids ids = polled(db);
  CHECK((ids.empty() || store.now() - since >= kWakeInterval));
}

std::string listed(Connection& db, const MessageQuery& query = {}) {
  std::string bodies;
  for (const MessageRow& row : value_of(db.list_messages(query))) bodies += row.message.body;
  return bodies;
}

std::int64_t prune(Connection& db) {
  return value_of(remove_empty_rows(db, value_of(db.list_empty_rows("", 100))));
}

ON_EACH_ENGINE("a load returns what was saved") {
  Writer first(db, "a/1");
  CHECK(first.row.version == 0);
  CHECK(first.row.state.type.empty());
  first.write("one");
  first.commit({});

  Writer second(db, "a/1");
  CHECK(second.row.version == 2);
  CHECK(second.row.state.type == "test.State");
  CHECK(second.row.state.bytes == "one");

  const std::string large(1 << 20, 'x');
  second.write(large);
  CHECK((Writer(db, "a/1").row.state.bytes == large));
  Writer(db, "a/1").write("");
  const Writer empty(db, "a/1");
  CHECK(empty.row.state.type == "test.State");
  CHECK(empty.row.state.bytes.empty());
}

ON_EACH_ENGINE("a load fences earlier activations") {
  Writer old(db, "a/1");
  const Save applied = old.next({}, Value{"test.State", "one"});
  REQUIRE(old.save(applied));
  CHECK(old.is_current());

  const auto other_node = store.connect();
  Writer current(*other_node, "a/1");
  CHECK(!old.is_current());
  CHECK(!old.save(applied));
  CHECK(!old.save(old.next({send_to("a/1", "x"), event("x")}, Value{"test.State", "two"})));
  CHECK(current.due() == "");
  CHECK(feed(db) == "");
  CHECK(value_of(db.get_actor("a/1")).value().state.bytes == "one");
}

ON_EACH_ENGINE("a repeated save has no effects, and a late or early one is refused") {
  Writer actor(db, "a/1");
  const Save first = actor.next({send_to("a/1", "x"), event("x")}, Value{"test.State", "one"});
  CHECK(actor.save(first));
  CHECK(actor.save(first));
  CHECK(actor.due() == "x");

  const Effect done{Op::done, {}, actor.fetch().at(0).number};
  CHECK(actor.save(actor.next({done}, Value{"test.State", "two"})));
  CHECK(!actor.save(first));
  CHECK(actor.due() == "");

  ++actor.row.version;
  CHECK(!actor.is_current());
  CHECK(!actor.save(actor.next({event("y")})));
  CHECK(feed(db) == "1=x");
  CHECK(value_of(db.get_actor("a/1")).value().state.bytes == "two");
}

ON_EACH_ENGINE("a fetch is limited in bytes") {
  Writer actor(db, "a/1");
  actor.commit(std::vector(4, send_to("a/1", std::string(kMaxFetchedBytes / 2, 'x'))));
  CHECK(actor.fetch().size() == 2);
}

ON_EACH_ENGINE("the results of a batch have the order of its requests") {
  Ids names;
  for (int i = 1000; i < 2000; ++i) names.push_back("a/" + std::to_string(i));
  const std::vector<std::string_view> ids(names.begin(), names.end());
  const std::vector<Loaded> rows = value_of(db.load(ids));
  REQUIRE(rows.size() == names.size());

  std::vector<Save> saves;
  std::vector<Verify> verifies;
  std::vector<bool> accepted;
  for (std::size_t i = 0; i < names.size(); ++i) {
    accepted.push_back(i % 3 != 0);
    const Uuid token = accepted[i] ? rows[i].token : rows[i ^ 1].token;
    saves.push_back({names[i], token, 1, Value{"t", names[i]}, {send_to(names[i], names[i])}});
    verifies.push_back({names[i], token, 1, i % 2});
  }
  const auto pointers = []<class T>(const std::vector<T>& requests) {
    std::vector<const T*> result;
    for (const T& request : requests) result.push_back(&request);
    return result;
  };
  const std::vector<Saved> saved = value_of(db.save(pointers(saves)));

  const std::vector<Verified> verified = value_of(db.verify(pointers(verifies)));
  const std::vector<Loaded> again = value_of(db.load(ids));
  for (std::size_t i = 0; i < names.size(); ++i) {
    REQUIRE(again.at(i).state.bytes == (accepted[i] ? names[i] : ""));
    REQUIRE(saved.at(i).has_value() == accepted[i]);
    REQUIRE(verified.at(i).has_value() == accepted[i]);
    if (!accepted[i]) continue;
    REQUIRE(verified[i]->size() == i % 2);
    for (const DueMessage& message : *verified[i]) REQUIRE(message.body == names[i]);
  }
}

ON_EACH_ENGINE("messages wait in order until their receiver is done with them") {
  Writer sender(db, "a/1");
  sender.commit({send_to("b/1", "x"), send_to("b/2", "-"), send_to("b/1", "y")});
  sender.commit({send_to("b/1", "z")});
  Writer receiver(db, "b/1");
  CHECK(receiver.due() == "xyz");
  CHECK(receiver.due(2) == "xy");
  CHECK(receiver.due(0) == "");

  const std::vector<DueMessage> due = receiver.fetch();
  CHECK(due.at(0).key.is_sent());
  sender.commit({{Op::done, {}, due.at(0).number}, {Op::fail, "not mine", due.at(1).number}});
  CHECK(receiver.due() == "xyz");
  receiver.commit({{Op::done, {}, due.at(0).number}, {Op::done, {}, due.at(2).number}});
  CHECK(receiver.due() == "y");

  sender.commit({send_to("b/1", "w")});
  CHECK(receiver.fetch().at(1).number > due.at(2).number);
}

ON_EACH_ENGINE("messages keep their order if the clock steps back") {
  Writer actor(db, "a/1");
  actor.commit({send_to("a/1", "x")});
  store.pass(-1h);
  CHECK(value_of(db.backlog()).delay == 0s);
  actor.commit({send_to("a/1", "y")});
  CHECK(actor.due() == "xy");
}

ON_EACH_ENGINE("a fetch takes reminders, new messages and retries, each up to the limit") {
  Writer actor(db, "a/1");
  actor.commit(std::vector(200, send_to("a/1", "f")));
  std::vector<Effect> failures;
  for (const DueMessage& message : actor.fetch())
    failures.push_back({Op::fail, "no", message.number});
  actor.commit(failures);
  Writer(db, "a/2").commit({send_to("a/1", "x"), send_to("a/1", "y"), send_to("a/1", "z")});
  actor.commit({reminder("c", 3min, "3"), reminder("a", 1min, "1"), reminder("b", 2min, "2")});
  store.pass(1h);
  CHECK(actor.due(2) == "12xyff");

  const WallTime begin = store.now();
  const std::vector<DueMessage> due = actor.fetch(1);
  CHECK(due.at(1).attempts == 0);
  CHECK(due.at(2).attempts == 1);
  check_time(store, due.at(0).fetched_at, begin, 0s);

  const Verify reminders{actor.id, actor.row.token, actor.row.version, 10, actor.row.created, true};
  const Verify* const requests[] = {&reminders};
  CHECK(value_of(db.verify(requests)).at(0).value().size() == 3);
}

ON_EACH_ENGINE("a message that is given up is a dead letter until it is retried") {
  Writer actor(db, "a/1");
  actor.commit({reminder("r", 0s, "x")});
  const std::int64_t number = actor.fetch().at(0).number;
  const WallTime begin = store.now();
  actor.commit({{Op::give_up, "never", number}, send_to("c/1", "notice")});
  const MessageRow row = value_of(db.list_messages({.only_dead_letters = true})).at(0);
  CHECK(row.is_dead_letter);
  CHECK(row.error == "never");
  CHECK(row.message.attempts == 1);
  check_time(store, row.due, begin, 0s);
  CHECK(listed(db, {.only_dead_letters = true}) == "x");
  CHECK(listed(db, {.only_failed = true}) == "x");
  Writer sender(db, "c/1");
  sender.commit({{Op::done, {}, sender.fetch().at(0).number}});

  store.pass(24h);
  CHECK(actor.due() == "");
  CHECK(polled(db).empty());
  const Backlog backlog = value_of(db.backlog());
  CHECK(backlog.dead_letters == 1);
  CHECK(backlog.failed == 0);
  CHECK(backlog.delay == 0s);
  Writer again(db, "a/1");
  CHECK(again.row.own_rows.at(0).is_dead_letter);

  CHECK(value_of(db.retry_message(row)));
  CHECK(listed(db, {.only_dead_letters = true}) == "");
  CHECK(polled(db) == Ids{"a/1"});
  CHECK(again.due() == "x");
}

ON_EACH_ENGINE("a retry leaves a message alone that has changed since it was listed") {
  Writer actor(db, "a/1");
  const auto only_row = [&] { return value_of(db.list_messages({})).at(0); };
  actor.commit({reminder("r", 1h, "first")});
  const MessageRow replaced = only_row();
  actor.commit({{Op::forget, "r"}, reminder("r", 2h, "second")});
  CHECK(!value_of(db.retry_message(replaced)));
  CHECK(actor.due() == "");

  const MessageRow waiting = only_row();
  const std::int64_t number = waiting.message.number;
  actor.commit(std::vector<Effect>(11, {Op::fail, "no", number}));
  CHECK(value_of(db.retry_message(waiting)));
  CHECK(actor.due() == "second");

  actor.commit({{Op::give_up, "never", number}});
  CHECK(!value_of(db.retry_message(waiting)));
  const MessageRow dead = only_row();
  CHECK(dead.is_dead_letter);

  actor.commit({{Op::done, {}, number}});
  CHECK(!value_of(db.retry_message(dead)));
  CHECK(listed(db) == "");
}

ON_EACH_ENGINE("a failed message is due again after a growing delay") {
  Writer actor(db, "a/1");
  actor.commit({send_to("a/1", "x"), send_to("a/1", "y")});
  const std::int64_t number = actor.fetch().at(0).number;
  for (int failures = 0; failures < 70; ++failures) {
    const WallTime begin = store.now();
    const std::string error = "error " + std::to_string(failures);
    actor.commit({{Op::fail, error, number}});
    const MessageRow row = value_of(db.list_messages({})).at(0);
    REQUIRE(row.message.attempts == failures + 1);
    CHECK(row.error == error);
    check_time(store, row.due, begin, retry_delay(failures));
  }
  CHECK(actor.due() == "y");
  actor.commit({{Op::done, {}, actor.fetch().at(0).number}});
  store.pass(1min);
  CHECK(polled(db).empty());
  store.pass(9min);
  CHECK(actor.due() == "x");
  CHECK(polled(db) == Ids{"a/1"});
}

ON_EACH_ENGINE("a reminder is due after its delay") {
  Writer actor(db, "a/1");
  const WallTime begin = store.now();
  actor.commit(
      {reminder("later", 1h, "x"), reminder("now", 0s, "y"),
       reminder("never", std::chrono::floor<std::chrono::milliseconds>(Duration::max()), "z")});
  check_time(store, value_of(db.list_messages({})).at(0).due, begin, 1h);
  CHECK(value_of(db.list_messages({})).at(2).due > begin + std::chrono::years(100));
  CHECK(actor.due() == "y");
  CHECK(actor.fetch().at(0).key.name == "now");
  CHECK(polled(db) == Ids{"a/1"});
  store.pass(1h);
  CHECK(actor.due() == "yx");
  CHECK(polled(db) == Ids{"a/1"});
}

ON_EACH_ENGINE("a load lists the reminders with their times and schedules") {
  const auto at = std::chrono::floor<std::chrono::milliseconds>(store.now() + 1h);
  Writer(db, "a/1").commit({{Op::remind_at, "b", at.time_since_epoch().count(), "x", "hourly"},
                            reminder("B", 2h, "y"),
                            {Op::remind_at, ".past", 1'000},
                            send_to("a/1", "m"),
                            reply("k", "kept")});
  Writer(db, "a/2").commit({reminder("other", 1h, "z")});
  CHECK(polled(db, {{"a"}, 1}) == Ids{"a/1"});

  const WallTime begin = store.now();
  Writer actor(db, "a/1");
  check_time(store, actor.row.now, begin, 0s);
  CHECK(actor.row.keys == Ids{"k"});
  Ids listing;
  for (const OwnRow& each : actor.row.own_rows)
    listing.push_back(each.key.name + "=" + each.schedule);
  CHECK(listing == Ids{".past=", "B=", "b=hourly"});
  CHECK(actor.row.own_rows.at(2).due == at);
  store.pass(1h);
  CHECK(actor.fetch().at(1).schedule == "hourly");
}

ON_EACH_ENGINE("an actor forgets only its own reminders") {
  Writer actor(db, "a/1");
  Writer(db, "a/2").commit({reminder("one", 1h, "-"), send_to("a/1", "m")});
  actor.commit({reminder("one", 1h, "x"), reminder("two", 1h, "y"), reminder("three", 1h, "z")});
  actor.commit({{Op::forget, "one"}, reminder("one", 1h, "X"), {Op::forget, "two"}});
  CHECK(listed(db) == "mXz-");
  actor.commit({{Op::forget, ""}});
  CHECK(listed(db) == "m-");
}

ON_EACH_ENGINE("a release removes only a row without a state") {
  Writer actor(db, "a/1");
  actor.write("one");
  actor.commit({{Op::release}});
  CHECK(actor.is_current());

  const Save erase = actor.next({send_to("a/1", "x"), {Op::release}}, Value{});
  CHECK(actor.save(erase));
  CHECK(!actor.save(erase));
  CHECK(value_of(db.status()).empty_rows == 0);

  Writer again(db, "a/1");
  CHECK(again.row.version == 0);
  CHECK(again.row.token != actor.row.token);
  CHECK(again.due() == "x");
}

ON_EACH_ENGINE("a row that was fenced, released or pruned does not count as lost") {
  const auto written = [&](const char* id) {
    Writer actor(db, id);
    actor.write("one");
    actor.write("two");
    return actor;
  };
  Writer fenced = written("a/1"), deleted = written("a/2"), recreated = written("a/3"),
         pruned = written("a/4");
  Writer(db, "a/1").write("three");
  for (const char* id : {"a/2", "a/3"}) CHECK(value_of(apply_repair(db, delete_state(id))));
  Writer(db, "a/3").write("again");
  REQUIRE(pruned.save(pruned.next({}, Value{})));
  Writer empty(db, "a/5"), released(db, "a/6");
  Writer(db, "a/6").commit({{Op::release}});
  CHECK(prune(db) == 2);

  for (const bool have_expired : {false, true}) {
    CAPTURE(have_expired);
    for (Writer* actor : {&fenced, &deleted, &recreated, &pruned, &empty, &released}) {
      CAPTURE(actor->id);
      CHECK(actor->refusal() == Refusal::fenced);
    }
    store.pass(2 * kTombstoneTime);
    value_of(db.poll({}));
  }
  CHECK(value_of(db.backlog()).lost_actors == 0);
}

ON_EACH_ENGINE("a missing version or row is a loss, which is recorded until it is acknowledged") {
  Writer behind(db, "a/1"), fenced(db, "a/2"), missing(db, "a/3");
  for (Writer* actor : {&behind, &fenced}) actor->write("one");
  const Writer other(db, "a/2");
  CHECK(prune(db) == 1);
  // This is what the activations remember if the database has lost one save of each.
  for (Writer* actor : {&behind, &fenced, &missing}) ++actor->row.version;

  CHECK(!behind.is_current());
  CHECK(value_of(db.backlog()).lost_actors == 1);
  for (Writer* actor : {&behind, &fenced, &missing}) CHECK(actor->refusal() == Refusal::lost);
  const Backlog backlog = value_of(store.connect()->backlog());
  CHECK(backlog.lost_actors == 3);
  CHECK(backlog.first_lost == "a/1");
  CHECK(value_of(db.acknowledge_losses()) == 3);
  CHECK(!behind.save(behind.next()));
  CHECK(value_of(db.backlog()).lost_actors == 1);
}

ON_EACH_ENGINE("replies are stored with their save, by actor and key") {
  const std::string binary("\0\xff", 2);
  Writer first(db, "a/1");
  const Save save = first.next({reply("k1", "one"), reply("k2", binary)});
  CHECK((first.save(save) && first.save(save)));
  Writer(db, "a/3").commit({reply("k1", "other")});
  CHECK(first.reply("k2") == binary);

  const std::string_view ids[] = {"a/1", "a/2", "a/3"};
  const auto rows = value_of(db.load(ids));
  CHECK(sorted(rows.at(0).keys) == Ids{"k1", "k2"});
  CHECK(rows.at(1).keys.empty());
  CHECK(rows.at(2).keys == Ids{"k1"});
  CHECK(!first.save(first.next({reply("k3", "fenced")})));

  const Lookup lookups[] = {{"a/1", "k1"}, {"a/2", "k1"}, {"a/3", "k1"}};
  const Lookup* const requests[] = {&lookups[0], &lookups[1], &lookups[2]};
  CHECK(value_of(db.look_up(requests)) == std::vector<Found>{"one", std::nullopt, "other"});
  CHECK(value_of(db.status()).keys == 3);
}

ON_EACH_ENGINE("the response to lookups is limited in bytes") {
  Writer(db, "a/1").commit({reply("k", std::string(kMaxFetchedBytes / 2, 'x'))});
  const Lookup large{"a/1", "k"}, unknown{"a/1", "other"};
  const Lookup* const requests[] = {&large, &unknown, &large, &large};
  CHECK(value_of(db.look_up(requests)).size() == 3);
}

ON_EACH_ENGINE("a key expires, can be used again, and is removed by a poll") {
  Writer(db, "a/1").commit({reply("k1", "old"), reply("k2", "old"), reply("k3", "kept", 3h)});
  store.pass(2h);
  Writer actor(db, "a/1");
  CHECK(actor.row.keys == Ids{"k3"});
  CHECK(actor.reply("k1") == "(none)");
  actor.commit({reply("k1", "new")});
  value_of(db.poll({}));
  CHECK(value_of(db.status()).keys == 2);
  CHECK(actor.reply("k1") == "new");
}

ON_EACH_ENGINE("a reply replaces a pending one and its retention, also within one save") {
  Writer actor(db, "a/1");
  actor.commit(
      {reply("k1", "pending", 9h), reply("k2", "pending", 9h), reply("k3", "pending", 9h)});
  actor.commit({reply("k1", "one")});
  actor.commit({reply("k4", "pending", 9h), reply("k4", "four")});
  actor.commit({reply("k5", "pending", 9h), reply("k2", "two"), reply("k5", "five")});
  CHECK(Ids{actor.reply("k1"), actor.reply("k2"), actor.reply("k4"), actor.reply("k5")} ==
        Ids{"one", "two", "four", "five"});
  store.pass(2h);
  CHECK(Writer(db, "a/1").row.keys == Ids{"k3"});
}

ON_EACH_ENGINE("a load says if it returns only some of the keys") {
  Writer(db, "a/1").commit({reply("k1", "x"), reply("k2", "x"), reply("k3", "x")});
  Writer actor(db, "a/1");
  CHECK(!actor.row.has_more_keys);
  actor.commit({reply("k4", "x"), reply("k5", "x")});
  const Loaded row = Writer(db, "a/1").row;
  CHECK(row.has_more_keys);
  CHECK(row.keys.size() == 3);
}

ON_EACH_ENGINE("keys remain when the state of their actor is deleted") {
  Writer actor(db, "a/1");
  actor.write("one");
  actor.commit({reply("k", "kept")});
  CHECK(value_of(apply_repair(db, delete_state("a/1"))));
  prune(db);
  CHECK(Writer(db, "a/1").row.keys == Ids{"k"});
}

TEST_CASE("PostgreSQL: a lock on any table or row refuses only the saves that need it") {
  if (!PostgresStore::is_installed()) return;
  PostgresStore store;
  const auto db = store.connect();
  Writer records(*db, "a/1"), handles(*db, "a/2"), bystander(*db, "a/3");
  bystander.commit({send_to("a/2", "x")});
  const Save saves[] = {records.next({{Op::event, "type", 0, "x"}}),
                        handles.next({{Op::done, {}, handles.fetch().at(0).number}}),
                        bystander.next({send_to("a/3", "y")})};
  const Save* const requests[] = {&saves[0], &saves[1], &saves[2]};
  store.sql("BEGIN; LOCK goakt.events; SELECT id FROM goakt.messages FOR UPDATE");
  for (const bool is_locked : {true, false}) {
    const std::vector<Saved> saved = value_of(db->save(requests));
    for (const std::size_t i : {0U, 1U})
      CHECK((is_locked ? !saved.at(i) && saved[i].error() == Refusal::locked : bool(saved.at(i))));
    CHECK(saved.at(2));
    if (is_locked) store.sql("COMMIT");
  }
  CHECK(value_of(db->status()).messages == 1);
}

TEST_CASE("PostgreSQL: a load returns the keys of the save that it has waited for") {
  if (!PostgresStore::is_installed()) return;
  PostgresStore store;
  const auto db = store.connect();
  const Writer first(*db, "a/1");
  store.sql(
      "BEGIN; UPDATE goakt.actors SET version = 1; "
      "INSERT INTO goakt.replies VALUES ('a/1', 'k', '', 'infinity')");
  Result<std::vector<Loaded>> rows;
  std::jthread loader([&](const std::stop_token& stop) {
    const std::string_view ids[] = {"a/1"};
    do rows = db->load(ids);
    while (!rows && rows.error().is(ErrorCode::request_timeout) && !stop.stop_requested());
  });
  store.wait_until(
      "SELECT count(*) FROM pg_locks WHERE NOT granted AND pg_backend_pid() = "
      "ANY (pg_blocking_pids(pid))",
      "1");
  store.sql("COMMIT");
  loader.join();
  CHECK(value_of(std::move(rows)).at(0).keys == Ids{"k"});
}

ON_EACH_ENGINE("a receiver has one wake-up, which a poll repeats at intervals") {
  Writer sender(db, "a/1");
  for (int i = 0; i < 3; ++i) sender.commit(std::vector(100, send_to("b/1", "x")));
  for (const bool is_repeated : {false, true}) {
    const WallTime begin = store.now();
    const std::vector<storage::DueActor> wake_ups = value_of(db.poll({{"b"}, 100}));
    REQUIRE(wake_ups.size() == 1);
    CHECK(wake_ups[0].id == "b/1");
    CHECK(wake_ups[0].is_repeated == is_repeated);
    check_taken(store, db, begin);
    store.pass(kWakeInterval);
  }

  Writer receiver(db, "b/1");
  std::vector<Effect> all;
  for (const DueMessage& message : receiver.fetch(300))
    all.push_back({Op::done, {}, message.number});
  receiver.commit(all);
  CHECK(value_of(db.backlog()).kinds.empty());
  sender.commit({send_to("b/1", "x")});
  CHECK(!value_of(db.poll({{"b"}, 1})).at(0).is_repeated);
}

ON_EACH_ENGINE("a wake-up that its sender has taken is repeated by the first poll") {
  Writer sender(db, "a/1");
  Effect taken = send_to("b/1", "x");
  taken.number = std::chrono::milliseconds(kWakeInterval).count();
  const WallTime begin = store.now();
  sender.commit({taken, taken, send_to("c/1", "x")});
  CHECK(!value_of(db.poll({{"c"}, 1})).at(0).is_repeated);
  const std::vector<storage::DueActor> early = value_of(db.poll({{"b"}, 1}));
  CHECK((early.empty() || store.now() >= begin + kWakeInterval));
  store.pass(kWakeInterval);
  CHECK(value_of(db.poll({{"b"}, 1})).at(0).is_repeated);
}

ON_EACH_ENGINE("a wake-up that was taken is due again as soon as another message is") {
  Writer actor(db, "a/1");
  actor.commit({send_to("a/1", "x"), send_to("a/1", "y"), send_to("a/1", "z")});
  const std::vector<DueMessage> due = actor.fetch();
  const WallTime begin = store.now();
  CHECK(polled(db) == Ids{"a/1"});
  actor.commit({{Op::done, {}, due.at(0).number}});
  check_taken(store, db, begin);

  for (const Effect& effect : {send_to("a/1", "w"), reminder("now", 0s, "r")}) {
    actor.commit({effect});
    CHECK(polled(db) == Ids{"a/1"});
  }
  for (const Effect& effect :
       {reminder("soon", 1s, "r"), Effect{Op::fail, "no", due.at(1).number}}) {
    actor.commit({effect});
    store.pass(1s);
    CHECK(polled(db) == Ids{"a/1"});
  }
}

ON_EACH_ENGINE("a save does not postpone the wake-up of a message that it has not seen") {
  Writer actor(db, "a/1");
  actor.commit({send_to("a/1", "x"), reminder("r", 1min, "y")});
  const std::int64_t number = actor.fetch().at(0).number;
  CHECK(polled(db) == Ids{"a/1"});
  store.pass(1min);
  actor.commit({{Op::done, {}, number}});
  CHECK(polled(db) == Ids{"a/1"});
}

ON_EACH_ENGINE("a poll takes only its kinds, up to its limit, and the next one the others") {
  Writer sender(db, "a/1");
  sender.commit(sends_to_many("Big", 30));
  sender.commit({send_to("other/1", "x")});
  CHECK(polled(db, {{"big"}, 0}).empty());
  CHECK(polled(db, {{}, 10}).empty());
  const Ids first = polled(db, {{"big"}, 20});
  CHECK(first.size() == 20);
  std::set<std::string> all(first.begin(), first.end());
  for (const std::string& id : polled(db, {{"BIG"}, 10})) all.insert(id);
  CHECK(all.size() == 30);
  CHECK(!all.contains("other/1"));
}

ON_EACH_ENGINE("the kinds share the limit of a poll") {
  Writer sender(db, "a/1");
  sender.commit(sends_to_many("b", 30));
  store.pass(1h);
  sender.commit(sends_to_many("c", 30));
  sender.commit(sends_to_many("d", 2));
  std::string kinds;
  for (const std::string& id : polled(db, {{"a", "b", "c", "d"}, 11})) kinds += id.front();
  CHECK(kinds == "bbbbbccccdd");
}

ON_EACH_ENGINE("a reminder that has just become due passes a backlog of its kind") {
  for (int i = 0; i < 4; ++i)
    Writer(db, "a/old" + std::to_string(i)).commit({reminder("r", 1min * (i + 1), "x")});
  Writer(db, "a/new").commit({reminder("r", 1h, "x")});
  store.pass(2h);
  Writer(db, "b/1").commit(sends_to_many("a", 10));
  CHECK(polled(db, {{"a"}, 2}) == Ids{"a/new", "a/old0"});
}

ON_EACH_ENGINE("the backlog names the kinds whose wake-ups no poll takes") {
  Writer sender(db, "a/1");
  sender.commit({send_to("Missing/2", "x"), reminder("r", 24h, "x")});
  store.pass(1h);
  sender.commit({send_to("Missing/1", "x"), send_to("b/1", "x")});
  const Backlog backlog = value_of(db.backlog());
  REQUIRE(backlog.kinds.size() == 2);
  CHECK(backlog.kinds[0].first_id == "b/1");
  CHECK(backlog.kinds[1].first_id == "Missing/2");
  CHECK(backlog.kinds[1].delay >= 1h);
}

ON_EACH_ENGINE("no wake-up is lost while senders, the receiver and polls overlap") {
  constexpr int kSenders = 3, kSaves = 25;
  std::atomic<int> running = kSenders;
  std::vector<std::jthread> threads;
  for (int i = 0; i < kSenders; ++i) {
    std::shared_ptr<Connection> connection = store.connect();
    threads.emplace_back(
        [&running, connection, i, actor = Writer(*connection, "a/" + std::to_string(i))]() mutable {
          // In both orders, so that locks on the receivers would deadlock.
          for (int n = 0; n < kSaves; ++n)
            commit_beside_others(actor, {send_to("b/" + std::to_string(i % 2), "x"),
                                         send_to("b/" + std::to_string(1 - i % 2), "x")});
          --running;
        });
  }

  // The receivers fetch only when a poll returns them, and no wake-up has the time to lapse.
  int received = 0;
  for (bool is_last = false; !is_last;) {
    is_last = running == 0;
    for (const std::string& id : polled(db)) {
      Writer receiver(db, id);
      std::vector<Effect> all;
      for (const DueMessage& message : receiver.fetch())
        all.push_back({Op::done, {}, message.number});
      received += static_cast<int>(all.size());
      commit_beside_others(receiver, all);
    }
    std::this_thread::sleep_for(1ms);
  }
  CHECK(received == 2 * kSenders * kSaves);
}

TEST_CASE("PostgreSQL: a sender waits for no row of its receiver") {
  if (!PostgresStore::is_installed()) return;
  PostgresStore store;
  const auto db = store.connect();
  Writer sender(*db, "a/1"), receiver(*db, "b/1");
  sender.commit({send_to("b/1", "x")});
  // This is what a save of the receiver has done before its commit.
  store.sql(
      "BEGIN; SELECT id FROM goakt.actors WHERE id = 'b/1' FOR UPDATE; "
      "DELETE FROM goakt.messages; DELETE FROM goakt.wake_ups");
  sender.commit({send_to("b/1", "y")});
  sender.commit({send_to("b/1", "z")});
  store.sql("COMMIT");
  CHECK(polled(*db) == Ids{"b/1"});
  CHECK(store.sql("SELECT count(*) FROM goakt.wake_ups") == "1");
  CHECK(receiver.due() == "yz");
}

TEST_CASE("PostgreSQL: a locked row is left out of its batch, but a single request waits for it") {
  if (!PostgresStore::is_installed()) return;
  PostgresStore store;
  const auto db = store.connect();
  Writer locked(*db, "a/1"), other(*db, "a/2");
  store.sql("BEGIN; SELECT id FROM goakt.actors WHERE id = 'a/1' FOR UPDATE");
  const Save first = locked.next({send_to("b/1", "x"), event("x")});
  const Save second = other.next({send_to("b/1", "y")});
  const Save* const saves[] = {&first, &second};
  const std::vector<Saved> saved = value_of(db->save(saves));
  CHECK((!saved.at(0) && saved.at(0).error() == Refusal::locked));
  CHECK(saved.at(1).has_value());
  CHECK(listed(*db) == "y");
  check_error(locked.try_save(first), ErrorCode::request_timeout, "lock timeout");

  const std::string_view ids[] = {"a/1", "a/2", "a/3"};
  const std::vector<Loaded> rows = value_of(db->load(ids));
  CHECK((rows.at(0).is_locked && !rows.at(1).is_locked && !rows.at(2).is_locked));
  CHECK(rows.at(1).version == 1);
  check_error(db->load({ids, 1}), ErrorCode::request_timeout, "lock timeout");

  store.sql("ROLLBACK");
  CHECK(locked.save(first));
  CHECK(listed(*db) == "yx");
  CHECK(feed(*db) == "1=x");
}

ON_EACH_ENGINE("ids, names, types, bodies and errors may contain any bytes") {
  std::string bytes;
  for (int byte = 0; byte < 256; ++byte) bytes += static_cast<char>(byte);
  Writer actor(db, "a/" + bytes);
  REQUIRE(actor.save(actor.next(
      {send_to(actor.id, bytes), reminder(bytes, 0s, bytes), {Op::event, bytes, 0, bytes}},
      Value{bytes, bytes})));
  CHECK(polled(db) == Ids{actor.id});
  CHECK(actor.due() == bytes + bytes);
  CHECK(actor.fetch().at(0).key.name == bytes);

  actor.commit({{Op::fail, bytes, actor.fetch().at(1).number}, {Op::forget, bytes}});
  const std::vector<MessageRow> messages = value_of(db.list_messages({.id = actor.id}));
  REQUIRE(messages.size() == 1);
  CHECK(messages[0].id == actor.id);
  CHECK(messages[0].error == bytes);
  const EventRow row = value_of(db.list_events({actor.id})).rows.at(0);
  CHECK(row.id + row.event.type + row.event.bytes == actor.id + bytes + bytes);
  const Value loaded = Writer(db, actor.id).row.state;
  CHECK(loaded.type + loaded.bytes == bytes + bytes);

  for (const char byte : bytes) Writer(db, std::string("b/") + byte).write("x");
  std::string order;
  for (const ActorRow& each : value_of(db.list_actors("b/", "", 1000))) order += each.id.substr(2);
  CHECK(order == bytes);
}

ON_EACH_ENGINE("operators list and read actors without fencing them") {
  for (const char* id : {"b/2", "a/1", "b/10", "b_/1", "B/1", "c/1"}) Writer(db, id).write("x");
  Writer actor(db, "b/1");
  actor.write("four");
  const Writer empty(db, "b/0");

  const auto list = [&](std::string_view prefix, std::string_view after, std::size_t limit) {
    Ids ids;
    for (const ActorRow& row : value_of(db.list_actors(prefix, after, limit)))
      ids.push_back(row.id);
    return ids;
  };
  CHECK(list("", "", std::numeric_limits<std::size_t>::max()) ==
        Ids{"B/1", "a/1", "b/1", "b/10", "b/2", "b_/1", "c/1"});
  CHECK(list("b/", "", 2) == Ids{"b/1", "b/10"});
  CHECK(list("b/", "b/10", 2) == Ids{"b/2"});
  CHECK(list("b/1", "a/1", 9) == Ids{"b/1", "b/10"});
  CHECK(list("b_", "", 9) == Ids{"b_/1"});
  CHECK(list("b/", "c", 9).empty());

  const ActorRow summary = value_of(db.list_actors("b/", "", 1)).at(0);
  const ActorRow full = value_of(db.get_actor("b/1")).value();
  for (const ActorRow& row : {summary, full}) {
    CHECK(row.id == "b/1");
    CHECK(row.version == 1);
    CHECK(row.size == 4);
    CHECK(row.state.type == "test.State");
  }
  CHECK(summary.state.bytes.empty());
  CHECK(full.state.bytes == "four");
  CHECK(!value_of(db.get_actor("b/0")));
  CHECK(!value_of(db.get_actor("b/3")));
  CHECK(actor.is_current());
}

ON_EACH_ENGINE("operators list and retry messages") {
  Writer actor(db, "a/2");
  actor.commit({send_to("a/3", "z"), send_to("a/2", "x"), send_to("a/1", "w")});
  actor.commit({reminder("r", 1h, "y")});
  const std::int64_t number = actor.fetch().at(0).number;
  actor.commit(std::vector<Effect>(11, {Op::fail, "no", number}));

  CHECK(listed(db) == "wxyz");
  CHECK(listed(db, {.limit = 2}) == "wx");
  CHECK(listed(db, {.after_id = "a/2", .after_number = number}) == "yz");
  CHECK(listed(db, {.id = "a/2"}) == "xy");
  CHECK(listed(db, {.id = "a/2", .after_id = "a/2", .after_number = number}) == "y");
  CHECK(listed(db, {.id = "a/1", .after_id = "a/2"}) == "");
  CHECK(listed(db, {.last_id = "a/2"}) == "wxy");
  CHECK(listed(db, {.only_failed = true}) == "x");
  CHECK(listed(db, {.only_reminders = true}) == "y");

  const MessageRow failed = value_of(db.list_messages({.only_failed = true})).at(0);
  CHECK(!value_of(db.retry_message({"a/1", failed.message})));
  CHECK(actor.due() == "");
  CHECK(value_of(db.retry_message(failed)));
  CHECK(actor.due() == "x");
  CHECK(std::ranges::count(polled(db), "a/2") == 1);
}

ON_EACH_ENGINE("failed messages and dead letters are listed in one order, and in pages") {
  Writer first(db, "a/1");
  Writer second(db, "a/2");
  second.commit({send_to("a/2", "d"), reminder("z", 0s, "e"), reminder("y", 0s, "F"),
                 reminder("x", 0s, "-")});
  first.commit(
      {send_to("a/1", "A"), send_to("a/1", "-"), send_to("a/1", "b"), send_to("a/1", "C")});
  // The capitals become dead letters.
  for (const MessageRow& row : value_of(db.list_messages({})))
    if (const char letter = row.message.body.at(0); letter != '-')
      (row.id == "a/1" ? first : second)
          .commit({{letter < 'a' ? Op::give_up : Op::fail, "no", row.message.number}});

  CHECK(listed(db, {.only_failed = true, .only_sent = true}) == "AbCd");
  CHECK(listed(db, {.only_failed = true, .only_reminders = true}) == "Fe");
  CHECK(listed(db, {.only_sent = true, .only_dead_letters = true}) == "AC");
  CHECK(listed(db, {.only_reminders = true, .only_dead_letters = true}) == "F");
  CHECK(listed(db, {.id = "a/1", .only_failed = true}) == "AbC");
  CHECK(listed(db, {.only_failed = true, .last_id = "a/1"}) == "AbC");
  const auto page = value_of(db.list_messages({.only_failed = true, .limit = 2}));
  REQUIRE(page.size() == 2);
  CHECK(listed(db, {.only_failed = true,
                    .only_sent = true,
                    .after_id = "a/1",
                    .after_number = page[1].message.number}) == "Cd");
  CHECK(listed(db, {.only_failed = true,
                    .only_reminders = true,
                    .after_id = "a/2",
                    .after_key = {RowKind::reminder, "y"}}) == "e");
}

ON_EACH_ENGINE("reminders are listed by name, so one that is set again keeps its place") {
  Writer first(db, "a/1");
  Writer second(db, "a/2");
  first.commit({reminder("x", 1h, "3"), reminder("a", 1h, "2"), reminder("Z", 1h, "1")});
  second.commit({add_row({RowKind::activity, "a"}, 1h, "4"), send_to("a/1", "s")});
  first.commit({Effect{Op::forget, "Z"}, reminder("Z", 1h, "1")});

  CHECK(listed(db, {.only_reminders = true}) == "1234");
  CHECK(listed(db, {.only_reminders = true, .limit = 2}) == "12");
  CHECK(listed(db, {.only_reminders = true,
                    .after_id = "a/1",
                    .after_key = {RowKind::reminder, "Z"}}) == "234");
  CHECK(listed(db, {.id = "a/2", .only_reminders = true}) == "4");
  CHECK(listed(db, {.kind = RowKind::activity, .only_reminders = true}) == "4");
  CHECK(listed(db, {.id = "a/1", .name = "a", .only_reminders = true}) == "2");
  CHECK(listed(db, {.only_sent = true}) == "s");
}

ON_EACH_ENGINE("the status counts rows, and pruning fences actors without a state") {
  const StoreStatus blank = value_of(db.status());
  CHECK(!blank.store.is_none());
  CHECK(blank.store == value_of(store.connect()->store_id()));
  CHECK(!blank.version.empty());
  CHECK(blank.actors + blank.empty_rows + blank.messages + blank.reminders + blank.last_event == 0);
  CHECK(value_of(db.backlog()).delay == 0s);

  Writer full(db, "a/1"), empty(db, "a/2"), also_empty(db, "a/3");
  full.write("x");
  full.commit({send_to("a/1", "x"), send_to("a/2", "x"), send_to("a/2", "x")});
  full.commit(std::vector<Effect>(4, reminder("r", 24h, "x")));
  full.commit({{Op::fail, "no", full.fetch().at(0).number}});
  store.pass(1h);
  const StoreStatus status = value_of(db.status());
  CHECK(status.actors == 1);
  CHECK(status.empty_rows == 2);
  CHECK(status.messages == 3);
  CHECK(status.reminders == 4);
  CHECK(polled(db).size() == 2);  // That postpones the wake-ups, but not the messages.
  const Backlog backlog = value_of(db.backlog());
  CHECK(backlog.failed == 1);
  CHECK(backlog.delay >= 1h);
  CHECK(backlog.delay < 2h);

  CHECK(prune(db) == 2);
  CHECK(full.is_current());
  CHECK(!empty.is_current());
  CHECK(Writer(db, "a/2").due() == "xx");
}

}  // namespace
}  // namespace engine_test
