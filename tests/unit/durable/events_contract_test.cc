// The feed and the histories of actors, on all engines.

#include "goakt/durable/storage/durable_work.h"
#include "goakt/durable/storage/projection_position.h"
#include "tests/unit/durable/contract.h"

#include <doctest/doctest.h>

#include <atomic>
#include <map>
#include <string>
#include <string_view>
#include <thread>

namespace engine_test {
namespace {

// Returns the events of an actor as NUMBER=BODY. It does not poll.
std::string history(Connection& db, const EventQuery& query) {
  const EventPage page = value_of(read_events(db, query));
  std::string text;
  for (const EventRow& row : page.events)
    text += (text.empty() ? "" : " ") + std::to_string(row.number) + "=" + row.event.bytes;
  return text;
}

void check_expired(Connection& db, const EventQuery& query, std::string_view text) {
  check_error(read_events(db, query), ErrorCode::cursor_expired, text);
}

TEST_CASE("a cursor has one text form, and those of release 2.0 stay valid") {
  for (const std::string text : {"0", "p00000029", "e9f3a07c29f3a07eb", "e00000000100000007"})
    CHECK(value_of(EventCursor::parse(text)).text() == text);
  CHECK(value_of(EventCursor::parse("41")).text() == "p00000029");
  CHECK(value_of(EventCursor::parse("41-9f3a07c2")).text() == "e9f3a07c29f3a07eb");
  for (const char* text :
       {"", "x", "-1", "+1", "1-", "1-9f", "1-9f3a07c2a", "1--9f3a07c", " 1", "1-9f3a07cg",
        "-9f3a07c2", "99999999999999999999", "p", "p-0000001", "q00000029", "e9f3a07c29f"})
    check_error(EventCursor::parse(text), ErrorCode::invalid_argument, "malformed");
}

ON_EACH_ENGINE("events are listed by position") {
  const WallTime begin = store.now();
  Writer(db, "a/2").commit({event("x"), event("y")});
  Writer(db, "a/1").commit({event("z")});
  CHECK(feed(db) == "1=x 2=y 3=z");
  CHECK(feed(db, EventCursor{1}, 1) == "2=y");
  CHECK(feed(db, EventCursor{3}) == "");
  const EventRow row = value_of(db.list_events({.after = 2})).rows.at(0);
  CHECK(row.id == "a/1");
  CHECK(row.event.type == "test.Event");
  check_time(store, row.at, begin, 0s);

  CHECK(value_of(db.delete_events("a/1")) == 1);
  CHECK(value_of(db.status()).last_event == 3);
  Writer(db, "a/1").commit({event("w")});
  CHECK(feed(db) == "1=x 2=y 4=w");
}

ON_EACH_ENGINE("events expire, and their positions are not used again") {
  Writer actor(db, "a/1");
  actor.commit({event("x"), event("y")});
  store.pass(kRetention - 1h);
  actor.commit({event("z")});
  CHECK(feed(db) == "1=x 2=y 3=z");
  store.pass(2h);
  CHECK(feed(db) == "3=z");
  store.pass(kRetention);
  CHECK(feed(db) == "");
  actor.commit({event("w")});
  CHECK(feed(db) == "4=w");
}

ON_EACH_ENGINE("retention stops at the slowest projection, up to the maximum age") {
  const auto move_to = [&](const char* id, std::int64_t position) {
    Writer(db, id).commit(
        {ProjectionPosition::removal(), ProjectionPosition{EventCursor{position}}.reminder()});
  };
  Writer(db, "a/1").commit({{Effect::Op::remind, "no-position"}});
  for (const char* const body : {"w", "x", "y", "z"}) {
    Writer(db, "a/1").commit({event(body)});
    store.pass(1min);
  }
  store.pass(2 * kRetention);
  value_of(db.poll({.projections = {"a-slow/main"}}));
  move_to("a-slow/main", 1);
  move_to("a0/main", 3);
  CHECK(feed(db) == "2=x 3=y 4=z");
  Writer(db, "a-slow/main").commit({ProjectionPosition::removal()});
  CHECK(feed(db) == "4=z");
  store.pass(9 * kRetention);
  CHECK(feed(db) == "");
}

ON_EACH_ENGINE("the load of an expiring state returns the messages that wait for it") {
  Writer(db, "a/2").commit(
      {add_row({RowKind::expiry}, 1h), {Effect::Op::send, "a/2"}, {Effect::Op::send, "a/1"}});
  const std::string_view ids[] = {"a/1", "a/2"};
  CHECK(value_of(db.load(ids)).at(1).waiting.empty());
  store.pass(2h);
  const std::vector<Loaded> rows = value_of(db.load(ids));
  CHECK(rows.at(0).waiting.empty());
  REQUIRE(rows.at(1).waiting.size() == 2);
  const WaitingMessage &expiry = rows[1].waiting[0], &sent = rows[1].waiting[1];
  CHECK(expiry.key.kind == RowKind::expiry);
  CHECK((sent.key.is_sent() && sent.due < expiry.due && !sent.has_failed));
}

TEST_CASE("engine: without a retention, events stay") {
  const auto check = [](TestStore&& store) {
    const auto db = store.connect();
    Writer(*db, "a/1").commit({event("x")});
    store.pass(std::chrono::years(10));
    CHECK(feed(*db) == "1=x");
  };
  check(MemoryStore());
  check(SqliteStore());
  if (PostgresStore::is_installed()) check(PostgresStore());
}

ON_EACH_ENGINE("a reader of the feed misses nothing while several nodes write and poll") {
  constexpr int kWriters = 4, kSaves = 40;
  const std::shared_ptr<Engine> nodes[] = {store.open(kPatient), store.open(kPatient)};
  std::atomic<int> running = kWriters;
  std::vector<std::jthread> threads;
  for (int i = 0; i < kWriters; ++i) {
    std::shared_ptr<Connection> connection = nodes[i % 2]->connect();
    threads.emplace_back(
        [&running, connection, actor = Writer(*connection, "a/" + std::to_string(i))]() mutable {
          for (int n = 0; n < 2 * kSaves; n += 2) {
            commit_beside_others(actor, {event(std::to_string(n)), event(std::to_string(n + 1))});
            CHECK(connection->poll({}).has_value());
          }
          --running;
        });
  }

  std::int64_t position = 0;
  std::map<std::string, int> counts;
  for (bool is_last = false; !is_last;) {
    is_last = running == 0;
    value_of(db.poll({}));
    const EventPage page =
        value_of(read_events(db, {.after = EventCursor{position}, .limit = 1000}));
    for (const EventRow& row : page.events) {
      REQUIRE(row.position == ++position);
      REQUIRE(row.event.bytes == std::to_string(counts[row.id]++));
      REQUIRE(row.number == counts[row.id]);
    }
  }
  CHECK(position == 2 * kWriters * kSaves);
}

ON_EACH_ENGINE("a history counts for its actor, and can be read as soon as it is committed") {
  Writer a(db, "a/1"), b(db, "a/2");
  a.commit({event("x", 7), event("y", 0xffff'ffff)});
  b.commit({event("other")});
  const Save repeated = a.next({event("z", 9)});
  CHECK(a.save(repeated));
  CHECK(value_of(a.try_save(repeated)));
  CHECK(history(db, {.id = "a/1"}) == "1=x 2=y 3=z");
  CHECK(history(db, {.id = "a/2"}) == "1=other");
  CHECK(history(db, {.id = "a/3", .after = EventCursor()}) == "");
  CHECK(history(db, {.id = "a/1", .omits_bodies = true}) == "1= 2= 3=");
  CHECK(history(db, {.id = "a/1", .last = 2}) == "2=y 3=z");
  CHECK(history(db, {.id = "a/1", .last = 9}) == "1=x 2=y 3=z");
  CHECK(value_of(read_events(db, {.id = "a/1", .last = 0})).next == EventCursor{3, 9});

  const EventPage first = value_of(read_events(db, {.id = "a/1", .limit = 2}));
  CHECK((first.next == EventCursor{2, 0xffff'ffff} && first.has_more));
  const EventPage rest = value_of(read_events(db, {.id = "a/1", .after = first.next}));
  CHECK((rest.events.size() == 1 && rest.next == EventCursor{3, 9} && !rest.has_more));
}

ON_EACH_ENGINE("a history outlives its actor's row and its own events") {
  Writer(db, "a/1").commit({event("x", 1), event("y", 2), {Effect::Op::release}});
  CHECK(value_of(db.status()).empty_rows == 0);
  store.pass(2 * kRetention);
  CHECK(feed(db) == "");
  const EventCursor last{2, 2};
  CHECK(value_of(read_events(db, {.id = "a/1"})).next == last);
  CHECK(history(db, {.id = "a/1", .after = last}) == "");

  Writer(db, "a/1").commit({event("z", 3)});
  CHECK(history(db, {.id = "a/1", .after = last}) == "3=z");
  CHECK(history(db, {.id = "a/1", .last = 9}) == "3=z");
  CHECK(feed(db, last) == "3=z");
  for (const std::string id : {"", "a/1"}) {
    check_expired(db, {.id = id, .after = EventCursor{1, 1}}, "have expired");
    check_expired(db, {.id = id, .after = EventCursor()}, "have expired");
    check_expired(db, {.id = id, .after = EventCursor{2, 9}}, "may have been restored");
  }
}

ON_EACH_ENGINE("a cursor from before a restore is refused, however far the store has come") {
  Writer actor(db, "a/1");
  actor.commit({event("kept", 1)});
  const EventCursor of_lost_event{2, 2};
  CHECK(feed(db) == "1=kept");
  for (const std::string id : {"", "a/1"})
    check_expired(db, {.id = id, .after = of_lost_event}, "may have been restored");
  actor.commit({event("new", 3), event("next", 4)});
  CHECK(feed(db, EventCursor{2}) == "3=next");
  for (const std::string id : {"", "a/1"})
    check_expired(db, {.id = id, .after = of_lost_event}, "may have been restored");
}

ON_EACH_ENGINE("deleting a history stops its readers, and not those of the feed") {
  Writer(db, "a/1").commit({event("expired", 1)});
  store.pass(2 * kRetention);
  Writer(db, "a/1").commit({event("x", 2), event("y", 3)});
  Writer(db, "a/2").commit({event("z", 4)});
  CHECK(feed(db) == "2=x 3=y 4=z");
  CHECK(value_of(db.delete_events("")) == 0);
  CHECK(value_of(db.delete_events("a/1")) == 2);
  CHECK(feed(db, EventCursor{1, 1}, 1) == "4=z");
  CHECK(feed(db, EventCursor{3, 3}) == "4=z");
  const EventRow emptied = value_of(db.list_events({})).rows.at(0);
  CHECK(emptied.id + emptied.event.type + emptied.event.bytes == "");
  check_expired(db, {.id = "a/1", .after = EventCursor{3, 3}}, "the history deleted");
  Writer(db, "a/1").commit({event("w")});
  CHECK(history(db, {.id = "a/1"}) == "4=w");
  CHECK(history(db, {.id = "a/1", .after = EventCursor()}) == "4=w");
}

ON_EACH_ENGINE("the hint for a cursor of a lost future skips no event") {
  Writer(db, "a/1").commit({event("expired", 1)});
  store.pass(2 * kRetention);
  Writer(db, "a/1").commit({event("x", 2), event("y", 3)});
  value_of(db.poll({}));
  for (const std::string id : {"", "a/1"})
    for (const EventCursor lost : {EventCursor{3, 9}, EventCursor{100, 9}}) {
      const Result<EventPage> refused = read_events(db, {.id = id, .after = lost});
      REQUIRE(!refused);
      const std::string hint(refused.error().hint());
      const EventCursor safe = value_of(EventCursor::parse(hint.substr(hint.rfind(' ') + 1)));
      CHECK(history(db, {.id = id, .after = safe}) == "2=x 3=y");
    }
}

ON_EACH_ENGINE("a long history is deleted in pages") {
  Writer(db, "a/1").commit(std::vector<Effect>(kMaxDeletedEvents + 1, event("x")));
  CHECK(value_of(db.delete_events("a/1")) == kMaxDeletedEvents);
  check_expired(db, {.id = "a/1", .after = EventCursor()}, "were deleted");
  CHECK(history(db, {.id = "a/1"}) == "1001=x");
  CHECK(value_of(db.delete_events("a/1")) == 1);
  CHECK(value_of(db.list_events({"a/1"})).before == EventCursor());
}

ON_EACH_ENGINE("polls forget abandoned histories, whose numbers still increase") {
  const auto horizon_of = [&](const char* id) {
    return value_of(db.list_events({id})).before.position;
  };
  Writer(db, "a/row").commit({event("x")});
  for (const char* id : {"a/gone", "a/events"})
    Writer(db, id).commit({event("x"), event("y"), {Effect::Op::release}});
  store.pass(2 * kRetention);
  CHECK(feed(db) == "");
  CHECK(horizon_of("a/gone") == 2);

  Writer(db, "a/other").commit({event("x")});
  store.pass(2 * kRetention);
  Writer(db, "a/events").commit({event("z"), {Effect::Op::release}});
  CHECK(feed(db) == "7=z");
  CHECK(horizon_of("a/gone") == 0);
  CHECK(horizon_of("a/row") == 1);
  CHECK(horizon_of("a/events") == 2);
  Writer(db, "a/gone").commit({event("z")});
  CHECK(history(db, {.id = "a/gone"}) == "3=z");
}

ON_EACH_ENGINE("one request reads many histories, up to its size") {
  Writer(db, "a/1").commit({event("x", 1), event("y", 2)});
  Writer(db, "a/large").commit({event(std::string(kMaxFetchedBytes / 2, 'x'))});
  std::vector<EventQuery> queries = {{.id = "a/none", .last = 5},
                                     {.id = "a/1", .after = EventCursor{1, 9}},
                                     {.id = "a/1", .last = 1}};
  queries.resize(10, {.id = "a/large"});
  EventPages pages = value_of(read_event_pages(db, queries));
  REQUIRE(pages.size() == 5);
  CHECK(value_of(std::move(pages[0])).next == EventCursor());
  check_error(pages[1], ErrorCode::cursor_expired, "restored");
  CHECK(value_of(std::move(pages[2])).events.at(0).event.bytes == "y");
  CHECK(value_of(std::move(pages[4])).events.size() == 1);
}

TEST_CASE("postgres: a store with messages but without their sequence is refused until setval()") {
  if (!PostgresStore::is_installed()) return;
  PostgresStore store;
  const auto db = store.connect();
  Writer(*db, "a/1").commit({{Effect::Op::send, "a/2", 0, "-"}});
  store.sql("ALTER SEQUENCE goakt.messages_number_seq RESTART");  // as on a logical replica
  const std::string_view ids[] = {"a/2"};
  check_error(store.connect()->load(ids), ErrorCode::state_unavailable, "setval()");
  store.sql("SELECT setval('goakt.messages_number_seq', max(number)) FROM goakt.messages");
  CHECK(store.connect()->load(ids).has_value());
}

TEST_CASE("postgres: the feed neither waits for an event that commits late, nor misses it") {
  if (!PostgresStore::is_installed()) return;
  PostgresStore store;
  const auto db = store.connect();
  Writer actor(*db, "a/1");
  store.sql("SET search_path = goakt; SELECT nextval('events_serial_seq')");  // a failed save
  store.sql("BEGIN; SELECT pg_current_xact_id(); SELECT append_event('a/2', 't', 'late', 0)");
  for (const char* body : {"x", "y", "z"}) {
    actor.commit({event(body)});
    CHECK(feed(*db).ends_with(body));
  }
  store.sql("COMMIT");
  CHECK(feed(*db) == "1=x 2=y 3=z 4=late");
  store.wait_until("SELECT gaps FROM feed_progress, publish_events()", "{}");
}

TEST_CASE("postgres: an idle poll does not read the dead rows of the feed") {
  if (!PostgresStore::is_installed()) return;
  PostgresStore store;
  value_of(store.connect()->store_id());
  // As under an old snapshot, no row that dies in this transaction can be removed or skipped.
  store.sql(R"(
    SET search_path = goakt; SET enable_seqscan = off; SET enable_bitmapscan = off;
    SET plan_cache_mode = force_generic_plan;
    BEGIN;
    DO $$ BEGIN FOR round IN 1..500 LOOP
      INSERT INTO events (id, number, at, body)
        SELECT 'a/1', 10 * round + i, 'epoch', repeat('x', 200)::bytea FROM generate_series(1, 10) i;
      PERFORM publish_events(), expire_events(1, 0, 4990);
    END LOOP; END $$)");
  const auto pages = [&] {
    return std::stoi(
        store.sql("SELECT sum(pg_stat_get_xact_blocks_fetched(oid)) FROM pg_class "
                  "WHERE relnamespace = 'goakt'::regnamespace"));
  };
  CHECK(store.sql("SELECT count(*) FROM events") == "10");
  const int before = pages();
  store.sql("SELECT publish_events(), expire_events(1, 0, 4990)");
  CHECK(pages() - before < 20);
  store.sql("ROLLBACK");
}

ON_EACH_ENGINE("a reader of some kinds passes over the others, with bounded work") {
  Writer(db, "Room/1").commit({event("x")});
  Writer(db, "rooms/1").commit(std::vector<Effect>(1'400, event("other")));
  Writer(db, "b/1").commit({event("y")});
  value_of(db.poll({}));
  EventQuery query{.kinds = {"room", "B"}, .limit = 1};
  std::string pages;
  for (bool has_more = true; has_more;) {
    const EventPage page = value_of(read_events(db, query));
    pages += page.events.empty() ? "-" : page.events.at(0).event.bytes;
    query.after = page.next;
    has_more = page.has_more;
  }
  CHECK(pages == "x-y-");
  CHECK(query.after->position == 1'402);
}

ON_EACH_ENGINE("a page of events ends at its size") {
  Writer actor(db, "a/1");
  actor.commit(std::vector<Effect>(3, event(std::string(kMaxFetchedBytes / 2, 'x'))));
  value_of(db.poll({}));
  for (const std::string id : {"", "a/1"}) {
    CHECK(value_of(db.list_events({id})).rows.size() == 2);
    CHECK(value_of(db.list_events({.id = id, .omits_bodies = true})).rows.size() == 3);
    CHECK(value_of(read_events(db, {.id = id})).has_more);
  }
}

}  // namespace
}  // namespace engine_test
