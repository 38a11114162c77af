#include "goakt/durable/storage/projections.h"

#include "durable_fixture.h"
#include "goakt/durable/projections/projection.h"
#include "goakt/durable/storage/repair.h"
#include "goakt/durable/storage/stable_id.h"
#include "goakt/durable/storage/storage_client.h"

#include <google/protobuf/unknown_field_set.h>

#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>

namespace projections_test {

using namespace durable_test;
using google::protobuf::BytesValue;

// Its state is the concatenation of the recorded texts. Some of them make it do more.
class Digest final : public Projection<StringValue> {
  Status add(const Recorded<StringValue>& text, ReceiveContext& ctx) {
    last = text;
    last_id = ctx.request_id();
    if (text->value() == "erase") erase();
    change().mutable_value()->append(text->value());
    if (text->value() == "send") send<Journal>("copy", *text);
    if (text->value() == "!" && refuses) return fail("test.Refused", "not now");
    if (text->value() == "throw" && refuses) throw std::runtime_error("thrown");
    return {};
  }

  Note read(const Read&) const { return {state().value()}; }

  Status clear(const Note&) {
    erase();
    return {};
  }

 public:
  static inline bool refuses = true;
  static inline EventInfo last;
  static inline std::string last_id;
  static constexpr std::string_view kind = "digest";
  static constexpr auto handles = handlers(&Digest::add, &Digest::read, &Digest::clear);

  Result<Message> upgrade_message(std::string_view type, std::string_view) override {
    if (type != "google.protobuf.BytesValue") return fail(ErrorCode::unhandled);
    return Message::of(text_of("upgraded"));
  }
};

struct Following {
  explicit Following(const storage::EngineOptions& options = {})
      : engine(storage::open_memory(clock, options)), kit(1, {.state = {.engine = engine}}) {
    Digest::refuses = true;
    kit.register_grain<Journal>();
    kit.register_grain<Digest>();
  }

  template <class M>
  void record(const M& event, int times = 1) {
    kit.ask(GrainOf<Journal>("a"), script([&](Journal& self, ReceiveContext&) {
              for (int i = 0; i < times; ++i) self.record(event);
            }));
  }

  void record_texts(std::initializer_list<const char*> texts) {
    for (const char* const text : texts) record(text_of(text));
  }

  // Lets the time pass for the node and for the database.
  void advance(std::chrono::seconds time) {
    for (; time > 0s; --time) {
      clock->advance(1s);
      kit.advance(1s);
    }
  }

  std::string text() { return kit.ask(projection_of<Digest>(), Read{}).text; }

  std::int64_t version() const { return (*database->get_actor(id))->version; }

  storage::ProjectionStatus status() const {
    return *storage::read_projection(*database, id, clock->wall());
  }

  void repair(const storage::Repair& change) {
    REQUIRE(*storage::apply_repair(*database, change));
    advance(5s);
  }

  const std::string id = "digest/main";
  const std::shared_ptr<FakeClock> clock = std::make_shared<FakeClock>();
  const std::shared_ptr<storage::Engine> engine;
  const std::unique_ptr<storage::Connection> database = engine->connect();
  TestKit kit;
};

TEST_CASE_FIXTURE(Following, "a projection starts by itself, and gets its events in order") {
  record_texts({"a", "b"});
  record(Int64Value());
  record_texts({"c"});
  kit.catch_up<Digest>();
  CHECK(text() == "abc");
  CHECK(Digest::last.source == GrainId("journal/a"));
  CHECK(Digest::last.number == 4);
  CHECK(Digest::last.time == clock->wall());
}

TEST_CASE_FIXTURE(Following, "an event keeps its id in a replay, and numbers outlast an erasure") {
  record_texts({"a"});
  kit.catch_up<Digest>();
  const EventInfo first = std::exchange(Digest::last, {});
  repair(storage::delete_state(id));
  CHECK(Digest::last.id == first.id);

  REQUIRE(database->delete_events("journal/a"));
  record_texts({"a"});
  kit.catch_up<Digest>();
  CHECK(Digest::last.number > first.number);
  CHECK(Digest::last.id != first.id);
  // A restore gives the same number to an event with another tag.
  CHECK(storage::event_id({1, "a/1", {}, {}, 1, 7}) != storage::event_id({1, "a/1", {}, {}, 1, 8}));
}

TEST_CASE("another event at the same position, as after a restore, has another request id") {
  const auto id_of_first_event = [](const char* source) {
    Following following;
    following.kit.ask(GrainOf<Journal>(source),
                      script([](Journal& self, ReceiveContext&) { self.record(text_of("x")); }));
    following.kit.catch_up<Digest>();
    CHECK(following.status().next() == 2);
    return Digest::last_id;
  };
  CHECK(id_of_first_event("a") != id_of_first_event("b"));
}

TEST_CASE_FIXTURE(Following, "an event reaches an idle projection within half a second") {
  advance(10s);
  record_texts({"a"});
  kit.advance(500ms);
  CHECK(status().next() == 2);
}

TEST_CASE_FIXTURE(Following, "an idle projection writes nothing, and is no waiting message") {
  record_texts({"a"});
  advance(2s);
  const std::int64_t before = version();
  advance(200s);
  CHECK(version() == before);
  CHECK(database->backlog()->delay == 0s);
  CHECK(kit.is_active(projection_of<Digest>()));
}

TEST_CASE_FIXTURE(Following, "events without a handler cost one write for each page") {
  record_texts({"a"});
  kit.catch_up<Digest>();
  const std::int64_t before = version();
  record(Int64Value(), 2'000);
  kit.catch_up<Digest>();
  CHECK(status().next() == 2'002);
  CHECK(version() <= before + 5);
}

TEST_CASE_FIXTURE(Following, "each event takes effect once, wherever the projection crashes") {
  record(text_of("x"), 1'500);
  for (const std::int64_t number : {1, 300, 513, 1'400}) {
    Digest::last = {};
    kit.run_until([&] { return Digest::last.number >= number; });
    kit.crash(projection_of<Digest>());
  }
  kit.catch_up<Digest>();
  CHECK(text() == std::string(1'500, 'x'));
  CHECK(database->list_messages({.id = id})->size() == 1);
}

TEST_CASE_FIXTURE(Following, "a projection continues after a deactivation without a message") {
  record_texts({"a"});
  kit.catch_up<Digest>();
  kit.deactivate(projection_of<Digest>());
  record_texts({"send"});
  advance(6s);
  CHECK(status().next() == 3);
  CHECK(kit.ask(GrainOf<Journal>("copy"), Read{}).text == "send");
}

TEST_CASE_FIXTURE(Following, "erase() keeps the position of a projection") {
  record_texts({"a", "erase", "b"});
  kit.catch_up<Digest>();
  CHECK(text() == "eraseb");
  kit.ask(projection_of<Digest>(), Note{});
  kit.deactivate(projection_of<Digest>());
  advance(6s);
  CHECK(text() == "");
  CHECK(status().next() == 4);
}

TEST_CASE_FIXTURE(Following, "a projection stops at an event that fails, and retries it") {
  std::string failing = "!";
  SUBCASE("a rejection") {}
  SUBCASE("an exception") {
    failing = "throw";
    kit.allow_failures();
  }
  record_texts({"a", failing.c_str(), "b"});
  CHECK_THROWS_AS(kit.catch_up<Digest>(), TestFailure);
  advance(25s);
  CHECK(text() == "a");
  const storage::ProjectionStatus stopped = status();
  REQUIRE(stopped.failure() != nullptr);
  CHECK(stopped.next() == 2);
  CHECK(stopped.lag == 2);
  CHECK(stopped.lag_time == 25s);
  CHECK(stopped.failure()->event_type == "google.protobuf.StringValue");
  CHECK(stopped.failure()->attempts == 5);
  CHECK(state_client(kit.system())->projections().observed().front().problem() ==
        stopped.describe_failure());

  Digest::refuses = false;
  advance(20s);
  CHECK(text() == "a" + failing + "b");
  CHECK(status().failure() == nullptr);
}

TEST_CASE_FIXTURE(Following, "a skip passes one event, and a reset replays all") {
  record_texts({"!", "a", "!", "b"});
  advance(1s);
  const storage::Repair skip = storage::skip_failure(status());
  repair(skip);
  CHECK(text() == "a");
  CHECK(status().next() == 3);
  CHECK_FALSE(*storage::apply_repair(*database, skip));

  Digest::refuses = false;
  repair(storage::delete_state(id));
  CHECK(text() == "!a!b");
}

TEST_CASE_FIXTURE(Following, "an operator cannot remove the position and keep the state") {
  record_texts({"a"});
  kit.catch_up<Digest>();
  const storage::DueMessage row = database->list_messages({.id = id})->front().message;
  for (const storage::Repair& removal :
       {storage::drop_message(id, row.number), storage::cancel_row(id, row.key)}) {
    const auto refused = storage::apply_repair(*database, removal);
    REQUIRE_FALSE(refused);
    CHECK(refused.error().is(ErrorCode::invalid_argument));
  }
  repair(storage::put_state(id, version(),
                            {"google.protobuf.StringValue", text_of("put").SerializeAsString()}));
  record_texts({"b"});
  kit.catch_up<Digest>();
  CHECK(text() == "putb");
}

TEST_CASE_FIXTURE(Following, "a projection stops at an event with a field that it does not know") {
  auto extended = text_of("b");
  extended.GetReflection()->MutableUnknownFields(&extended)->AddVarint(2, 1);
  record_texts({"a"});
  record(extended);
  CHECK_THROWS_WITH_AS(kit.catch_up<Digest>(), doctest::Contains("marks its number as reserved"),
                       TestFailure);
  CHECK(text() == "a");
  CHECK(status().next() == 2);
}

TEST_CASE_FIXTURE(Following, "an actor cannot use the names of the runtime's reminders") {
  int refusals = 0;
  kit.ask(GrainOf<Journal>("a"), script([&](Journal& self, ReceiveContext&) {
            for (const char* const name : {".position", ".expiry", "activity:a"}) {
              CHECK_THROWS_AS(self.cancel_reminder(name), Error);
              CHECK_THROWS_AS(self.remind(&self, text_of("x"), 1s, name), Error);
              ++refusals;
            }
          }));
  CHECK(refusals == 3);
}

TEST_CASE("the error of a projection is cut between characters, and is valid UTF-8") {
  const std::string start(1'022, 'x');
  storage::ProjectionPosition position;
  position.stop("type", Error(ErrorCode::invalid_argument, start + "\xff\xc3\xa4 and more"));
  CHECK(position.failure->error == start + "?\xc3\xa4");
}

TEST_CASE_FIXTURE(Following, "a projection upgrades old events, and stops at a corrupt one") {
  record(BytesValue());
  const std::string_view source = "journal/b";
  const storage::Loaded row = database->load({&source, 1})->front();
  const storage::Effect corrupt{storage::Effect::Op::event, "google.protobuf.StringValue", 1,
                                "\n\x7f"};
  const storage::Save save{std::string(source), row.token, 1, {}, {corrupt}, row.created};
  const storage::Save* const saves = &save;
  REQUIRE(database->save({&saves, 1})->front().has_value());
  advance(1s);
  CHECK(text() == "upgraded");
  CHECK(status().failure() != nullptr);
  CHECK(status().next() == 2);
}

TEST_CASE("events are kept beyond their retention until the projection has read them") {
  Following test({.event_retention = 10s});
  const storage::Client& client = *state_client(test.kit.system());
  test.record_texts({"a", "!", "b"});
  test.advance(20s);
  CHECK(test.status().expired == 1);
  CHECK(client.metrics().retaining_projections == std::vector{test.id});
  Digest::refuses = false;
  test.advance(25s);
  CHECK(test.text() == "a!b");
  CHECK(test.status().expired == 3);
  CHECK(client.metrics().retaining_projections.empty());
}

TEST_CASE("a projection stops if its next event has expired, and a skip passes the gap") {
  Following test({.event_retention = 5s, .event_max_age = 10s});
  test.record_texts({"!", "lost"});
  test.advance(20s);
  Digest::refuses = false;
  test.advance(20s);
  test.record_texts({"kept"});
  const storage::ProjectionStatus stopped = test.status();
  REQUIRE(stopped.failure() != nullptr);
  CHECK(stopped.failure()->error.find("have expired") != std::string::npos);
  CHECK(stopped.expired == 2);
  test.repair(storage::skip_failure(stopped));
  CHECK(test.text() == "kept");
}

TEST_CASE_FIXTURE(Following, "a projection stops if the feed is not the one that it has read") {
  record_texts({"a", "b"});
  kit.catch_up<Digest>();
  storage::ProjectionPosition other = *status().position;
  ++*other.after->tag;
  repair({id,
          [](storage::Connection&) { return Result<bool>(true); },
          {},
          {storage::ProjectionPosition::removal(), other.reminder()}});
  record_texts({"c"});
  advance(1s);
  REQUIRE(status().failure() != nullptr);
  CHECK(text() == "ab");
  repair(storage::skip_failure(status()));
  CHECK(text() == "abc");
}

TEST_CASE_FIXTURE(Following, "a projection takes no event as a message, and has only one grain") {
  CHECK(kit.ask_error(projection_of<Digest>(), text_of("forged")).is(ErrorCode::unhandled));
  const Error error = kit.ask_error(GrainOf<Digest>("other"), Read{});
  CHECK(error.message().find("digest/main") != std::string::npos);
}

struct NoProjection final : Durable<StringValue> {
  void add(const Recorded<StringValue>&) {}

  static constexpr std::string_view kind = "no-projection";
  static constexpr auto handles = handlers(&NoProjection::add);
};

TEST_CASE("a class that would never get its events is refused") {
  TestKit kit;
  const Status registered = kit.system().register_grain<NoProjection>();
  REQUIRE_FALSE(registered);
  CHECK(registered.error().message().find("goakt::Projection") != std::string::npos);
}

}  // namespace projections_test
