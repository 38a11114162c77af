// The requests that calls, durable messages and followers need, and the limits of a prefetch.

#include "goakt/actor/messages.h"
#include "goakt/durable/storage/activation.h"
#include "goakt/durable/storage/message_body.h"
#include "goakt/durable/storage/wake_ups/prefetch.h"
#include "goakt/stream/feed.h"
#include "tests/unit/durable/durable_fixture.h"

#include <doctest/doctest.h>

#include <cstdint>
#include <string>
#include <utility>

namespace round_trips_test {

using namespace durable_test;

class Follower final : public Actor {
  Task<void> follow(const Read&, ReceiveContext& ctx) {
    Stream<StoredEvent> events = stream::history<Journal>("a");
    while (const StoredEvent* event = co_await events.next(ctx))
      seen_ += event->message.as<StringValue>()->value();
  }

  std::string& seen_;

 public:
  explicit Follower(std::string* seen) : seen_(*seen) {}

  static constexpr auto handles = handlers(&Follower::follow);
};

// Time stands still, so there are no polls.
struct RoundTrips : Fixture {
  // Returns the requests of an ask, and of all that follows from it.
  int requests_of(const std::string& name, auto message) {
    kit.run();
    database->requests = 0;
    kit.ask(GrainOf<Journal>(name), std::move(message));
    kit.run();
    return database->requests;
  }

  const PidOf<Journal> actor = start();
};

TEST_CASE_FIXTURE(RoundTrips, "a first call takes two round trips, and a later one takes one") {
  CHECK(requests_of("plain", text_of("x")) == 2);
  CHECK(requests_of("absent", Read{}) == 2);
  CHECK(requests_of("keyed", with_key("first", text_of("x"))) == 2);
  CHECK(requests_of("keyed", with_key("second", text_of("x"))) == 1);
}

TEST_CASE_FIXTURE(RoundTrips, "the receiver of a single durable message does not fetch it") {
  const Script send =
      script([](Journal& self, ReceiveContext&) { self.send<Journal>("b", text_of("x")); });
  CHECK(requests_of("a", send) == 3);  // two saves and a load
  CHECK(requests_of("a", send) == 2);
  CHECK(stored("b") == "xx");
  CHECK(messages().empty());
}

TEST_CASE_FIXTURE(RoundTrips, "a grain that is activated for a reminder does not fetch it") {
  kit.ask(actor, script([](Journal& self, ReceiveContext&) {
            self.remind(&self, text_of("x"), {}, "r");
          }));
  GrainAccess(kit.system()).deactivate(grain_a, 1s);
  kit.run();
  REQUIRE(stored() == "(none)");
  database->requests = 0;
  start();
  CHECK(database->requests == 2);  // a load and a save
  CHECK(stored() == "x");
  CHECK(messages().empty());
}

TEST_CASE_FIXTURE(RoundTrips, "a grain fetches if it is woken after its load has read the queues") {
  database->hold();
  wake_durable(kit.system(), "journal/b");
  kit.run();
  database->serve_without_responding();
  const std::string_view id = "journal/c";
  const storage::Loaded row = database->connection->load({&id, 1})->front();
  const storage::Value text{"google.protobuf.StringValue", text_of("x").SerializeAsString()};
  const storage::Effect send{storage::Effect::Op::send, "journal/b", 0,
                             encode(storage::MessageBody{text})};
  const storage::Save save{std::string(id), row.token, 1, {}, {send}, row.created};
  const storage::Save* const saves = &save;
  REQUIRE(database->connection->save({&saves, 1})->front().has_value());
  REQUIRE(GrainAccess(kit.system()).find(GrainOf<Journal>("b")).tell(internal::WakeUp()));
  kit.run();
  database->resume();
  kit.run();
  CHECK(stored("b") == "x");
}

TEST_CASE_FIXTURE(RoundTrips, "a follower reads a history once for each commit") {
  std::string seen;
  kit.tell(kit.spawn<Follower>("follower", {}, &seen), Read{});
  const Script record = script([](Journal& self, ReceiveContext&) { self.record(text_of("x")); });
  CHECK(requests_of("a", record) == 2);
  CHECK(requests_of("a", record) == 2);
  CHECK(seen == "xx");
}

TEST_CASE("an activation takes a prefetch only in place of a fetch of its own") {
  const Uuid token(~std::uint64_t{0}, 2);
  const auto prefetch = [](Uuid of, std::int64_t number) {
    return storage::decode_prefetch(storage::encode(storage::Prefetch{"k/a", of, {number, "x"}}))
        .value();
  };
  storage::Activation activation("k/a", {.token = token}, true);
  CHECK_FALSE(activation.accept(prefetch(token, 5)));  // before a fetch
  REQUIRE(activation.next_request());
  CHECK_FALSE(activation.accept(prefetch(token, 5)));  // during it
  activation.on_success({{.number = 5}});
  CHECK(activation.take_message().number == 5);

  CHECK(activation.accept(prefetch(token, 5)));             // a duplicate
  CHECK_FALSE(activation.accept(prefetch(token, 4)));       // late
  CHECK_FALSE(activation.accept(prefetch(Uuid(1, 2), 6)));  // forged, or for another activation
  CHECK_FALSE(activation.has_message());
  REQUIRE(activation.accept(prefetch(token, 6)));
  CHECK(activation.take_message().body == "x");
  CHECK_FALSE(activation.next_request());
  CHECK_FALSE(storage::decode_prefetch("\x01\x02\x03"));
}

}  // namespace round_trips_test
