#include "goakt/durable/transactions/deferred_replies.h"

#include "goakt/actor/inspection/tap.h"
#include "goakt/base/handler_error.h"
#include "goakt/base/problem/ask_outcome.h"
#include "goakt/durable/transactions/stored_reply.h"
#include "goakt/testkit/cluster/test_cluster.h"
#include "tests/unit/durable/durable_fixture.h"

#include <doctest/doctest.h>

#include <cstddef>
#include <cstdint>
#include <stdexcept>
#include <string>
#include <type_traits>
#include <vector>

namespace durable_test {
namespace {

// Its state is the handle of one call. A text defers its reply, and a number completes that.
class Booking : public Durable<StringValue> {
  Result<Deferred<Int64Value>> book(const StringValue& m) {
    ++runs;
    if (m.value() == "now") return Int64Value();
    const ReplyLater later = defer_reply(handle());
    if (m.value() == "reject") return fail("test.Refused", "no");
    if (m.value() == "throw") throw std::runtime_error("thrown");
    if (m.value() == "reply") return Int64Value();
    if (m.value() == "complete") complete_reply(handle(), number(3));
    if (m.value() == "remind") remind(this, number(4), 10s, "end");
    return later;
  }

  Status confirm(const Int64Value& m) {
    has_completed = complete_reply(handle(), m);
    if (m.value() < 0) return fail("test.Refused", "rolled back");
    return {};
  }

  void refuse(const Note& m) {
    reject_reply(handle(), m.text == "temporary" ? Error(ErrorCode::request_timeout)
                                                 : Error::user("test.SoldOut", m.text));
  }

  std::string* handle() { return change().mutable_value(); }

 public:
  static Int64Value number(std::int64_t value) {
    Int64Value made;
    made.set_value(value);
    return made;
  }

  static inline int runs = 0;
  static inline bool has_completed = false;
  static constexpr std::string_view kind = "journal";
  static constexpr Duration key_retention = 1min;
  static constexpr Duration max_deferral = 5min;
  static constexpr auto handles = handlers(&Booking::book, &Booking::confirm, &Booking::refuse);
};

struct CachedBooking final : Booking {
  static constexpr Reads reads = Reads::cached;
};

struct UnlimitedBooking final : Booking {
  static constexpr Duration max_deferral{};
};

static_assert(std::is_same_v<internal::TypedReply<Booking, StringValue>, Int64Value>);

template <class A>
struct BookingFixtureOf : Fixture {
  BookingFixtureOf() { Booking::runs = 0; }

  // The message has reached the grain when this returns. An empty key is none.
  TestAsk<Int64Value> book(const std::string& key, const std::string& text = "trip",
                           Duration timeout = 1h) {
    return send({.idempotency_key = key}, text, timeout);
  }

  template <class R = Int64Value>
  TestAsk<R> send(MessageAttributes attributes, const std::string& text = "trip",
                  Duration timeout = 1h) {
    auto ask = kit.begin_ask<R>(
        grain, Message::of(text_of(text)).with_attributes(std::move(attributes)), timeout);
    kit.run();
    return ask;
  }

  bool confirm(std::int64_t value) {
    kit.ask(grain, Booking::number(value));
    return Booking::has_completed;
  }

  void crash() {
    kit.crash(grain);
    kit.run();
  }

  const GrainId grain{"journal/a"};
  const Pid actor = start<A>();
};

using BookingFixture = BookingFixtureOf<Booking>;

TEST_CASE_FIXTURE(BookingFixture, "deferred: the caller and its retries get the committed reply") {
  auto first = book("k");
  auto retry = book("k");
  CHECK(book("other", "now").get().value() == 0);
  CHECK(book("k", "another trip").error().is(ErrorCode::idempotency_mismatch));

  database->hold();
  kit.tell(grain, Booking::number(7));
  kit.run();
  CHECK((Booking::has_completed && !first.is_done() && !retry.is_done()));
  database->resume();
  CHECK(first.get().value() == 7);
  CHECK(retry.get().value() == 7);

  CHECK(!confirm(8));
  CHECK(book("k").get().value() == 7);
  CHECK(Booking::runs == 2);
}

TEST_CASE_FIXTURE(BookingFixture, "deferred: a wait is resumed after whatever has ended it") {
  auto first = book("k", "trip", 30s);
  ErrorCode expected = ErrorCode::state_outcome_unknown;
  SUBCASE("a crash") {
    crash();
  }
  SUBCASE("a deactivation") {
    kit.deactivate(grain);
  }
  SUBCASE("the timeout") {
    kit.advance(30s);
    expected = ErrorCode::request_timeout;
  }
  CHECK(first.is_done());
  CHECK(first.error().code() == expected);
  auto retry = book("k");
  CHECK(!retry.is_done());
  CHECK(confirm(7));
  CHECK(retry.get().value() == 7);
  CHECK(Booking::runs == 1);
}

TEST_CASE("deferred: a waiter does not keep its grain from being passivated") {
  TestKit kit;
  kit.register_grain<Booking>({.deactivate_after = 10s});
  const GrainOf<Booking> grain("a");
  auto ask = kit.begin_ask(grain, with_key("k", text_of("trip")), 1h);
  kit.advance(1min);
  CHECK((ask.is_done() && !kit.is_active(grain)));
  CHECK(ask.error().code() == ErrorCode::state_outcome_unknown);
}

TEST_CASE_FIXTURE(BookingFixture, "deferred: a completion that is lost in a crash is not seen") {
  auto first = book("k");
  database->hold();
  auto read = book("", "now");  // Its request keeps the next save from being sent.
  kit.tell(grain, Booking::number(7));
  kit.run();
  crash();
  CHECK(outcome_of(first.error()) == AskOutcome::unknown);
  database->resume();
  auto retry = book("k");
  CHECK(confirm(8));
  CHECK(retry.get().value() == 8);
}

TEST_CASE_FIXTURE(BookingFixture, "deferred: a waiter never hears that it was not applied") {
  auto first = book("k");
  store(stored());  // fences the activation
  CHECK(kit.ask_error(grain, Booking::number(7)).is(ErrorCode::state_conflict));
  CHECK(outcome_of(first.error()) == AskOutcome::unknown);
}

TEST_CASE_FIXTURE(BookingFixtureOf<CachedBooking>,
                  "deferred: a retry does not wait in an activation that is fenced") {
  auto first = book("k");
  store(stored());
  CHECK(book("k").is_done());
  CHECK(first.is_done());
}

TEST_CASE_FIXTURE(BookingFixture, "deferred: a handler that is rolled back defers nothing") {
  CHECK(book("k", "reject").error().type_name() == "test.Refused");
  CHECK(book("k", "reject").error().type_name() == "test.Refused");
  CHECK(Booking::runs == 1);
  kit.allow_failures();
  for (int i = 0; i < 2; ++i) {
    CHECK(book("thrown", "throw").error().is(ErrorCode::panic));
    CHECK(book("replied", "reply").error().is(ErrorCode::invalid_argument));
  }
  CHECK(Booking::runs == 5);
  CHECK(!confirm(7));
}

TEST_CASE_FIXTURE(BookingFixture, "deferred: a handler that is rolled back completes nothing") {
  auto first = book("k");
  CHECK(kit.ask_error(grain, Booking::number(-1)).type_name() == "test.Refused");
  auto retry = book("k");
  CHECK((!first.is_done() && !retry.is_done()));
  CHECK(confirm(7));
  CHECK(first.get().value() == 7);
}

TEST_CASE_FIXTURE(BookingFixture, "deferred: a rejection is stored, and is never temporary") {
  auto first = book("k");
  kit.tell(grain, Note{"no seats"});
  CHECK(first.error().type_name() == "test.SoldOut");
  CHECK(book("k").error().type_name() == "test.SoldOut");

  auto second = book("k2");
  kit.tell(grain, Note{"temporary"});
  const Error error = second.error();
  CHECK((error.code() == ErrorCode::no_reply && is_handler_error(error)));
}

TEST_CASE_FIXTURE(BookingFixture, "deferred: the deferring handler may complete the call itself") {
  CHECK(book("k", "complete").get().value() == 3);
  CHECK(book("k", "complete").get().value() == 3);
  CHECK(Booking::runs == 1);
}

TEST_CASE_FIXTURE(BookingFixture, "deferred: a call whose handle is overwritten fails") {
  auto first = book("k1");
  auto second = book("k2");
  CHECK(first.error().is(ErrorCode::no_reply));
  CHECK(book("k1").error().is(ErrorCode::no_reply));
  CHECK(confirm(7));
  CHECK(second.get().value() == 7);
}

TEST_CASE_FIXTURE(BookingFixture, "deferred: a call without a key waits, and stores no reply") {
  auto first = book("");
  CHECK(!first.is_done());
  CHECK(confirm(7));
  CHECK(first.get().value() == 7);
  CHECK(database->connection->status()->keys == 0);
}

TEST_CASE_FIXTURE(BookingFixture, "deferred: a tell does not wait, but an ask with its key does") {
  const MessageAttributes committed_tell{.idempotency_key = "k", .skips_deferred_reply = true};
  SUBCASE("a plain tell") {
    for (int i = 0; i < 2; ++i) kit.tell(grain, with_key("k", text_of("trip")));
  }
  SUBCASE("a tell that waits for its commit") {
    for (int i = 0; i < 2; ++i) CHECK(send<Message>(committed_tell).get().is<Ack>());
  }
  auto ask = send<Message>({.idempotency_key = "k", .reports_replay = true});
  CHECK(!ask.is_done());
  CHECK(confirm(7));
  Result<Message> reply = ask.get();
  CHECK(internal::is_replay(reply));
  CHECK(internal::unwrap_replay(std::move(reply))->as<Int64Value>()->value() == 7);
  CHECK(Booking::runs == 1);
  CHECK(kit.dead_letters().empty());
}

TEST_CASE_FIXTURE(BookingFixture, "deferred: the key outlasts the deadline, which is final") {
  auto first = book("k");
  kit.advance(4min);  // several times the retention of other keys
  auto retry = book("k");
  CHECK((!first.is_done() && !retry.is_done()));
  kit.advance(1min + 2s);
  CHECK((first.is_done() && retry.is_done()));
  const Error error = first.error();
  CHECK((error.code() == ErrorCode::no_reply && !is_success_without_reply(error)));
  CHECK(!confirm(7));
  CHECK(book("k").error().is(ErrorCode::no_reply));
  CHECK(Booking::runs == 1);

  kit.advance(1min);
  CHECK(!book("k").is_done());
  CHECK(Booking::runs == 2);
}

TEST_CASE_FIXTURE(BookingFixture, "deferred: a retry sees a completion during its lookup") {
  auto first = book("k", "remind");
  database->hold();
  kit.clock().advance(10s);
  wake_durable(kit.system(), "journal/a");
  kit.run();
  auto retry = book("k", "remind");  // Its lookup follows the fetch of the reminder.
  Booking::has_completed = false;
  database->serve();
  kit.run();
  REQUIRE(Booking::has_completed);
  database->resume();
  CHECK(first.get().value() == 4);
  CHECK(retry.get().value() == 4);
}

TEST_CASE_FIXTURE(BookingFixture, "deferred: one waiter too many replaces the oldest") {
  std::vector<TestAsk<Int64Value>> asks;
  for (std::size_t i = 0; i < internal::DeferredReplies::kMaxWaiters; ++i)
    asks.push_back(book("k", "trip", i == 0 ? 10s : 1h));
  kit.advance(10s);
  asks.front() = book("k");  // It takes the place of the one that has timed out.
  CHECK(!asks[1].is_done());
  auto newest = book("k");
  CHECK(asks[1].error().code() == ErrorCode::state_outcome_unknown);
  asks[1] = std::move(newest);
  CHECK(confirm(7));
  for (auto& ask : asks) CHECK(ask.get().value() == 7);
}

TEST_CASE_FIXTURE(BookingFixture,
                  "a tap outlasts the load of its grain, and has the first message") {
  const GrainId inactive("journal/b");
  const auto tap = Tap::open(kit.system(), inactive, {});
  REQUIRE(tap);
  database->hold();
  auto first = kit.begin_ask<Int64Value>(inactive, Message::of(text_of("trip")), 1h);
  kit.run();
  CHECK(!(*tap)->has_ended());
  database->resume();
  kit.run();
  CHECK((*tap)->take().entries.size() == 1);
}

TEST_CASE_FIXTURE(BookingFixtureOf<UnlimitedBooking>, "deferred: a class must declare its limit") {
  kit.allow_failures();
  CHECK(book("k").error().message().find("max_deferral") != std::string::npos);
}

TEST_CASE("deferred: only a handle with a key that the database accepts is read") {
  using internal::DeferredCall;
  const auto reads = [](std::string key) {
    return DeferredCall::of_handle(DeferredCall{WallTime(1h), 5, std::move(key)}.handle());
  };
  CHECK(reads("user:\xc3\xa4\tkey")->key == "user:\xc3\xa4\tkey");
  CHECK(reads("")->deadline == WallTime(1h));
  CHECK(!reads("\xff\tkey"));
  CHECK(!reads(std::string(129, 'k')));
  CHECK(!DeferredCall::of_handle("no handle"));
}

TEST_CASE("deferred: a drain does not wait for a waiter, whose retry follows the grain") {
  Booking::runs = 0;
  TestCluster cluster(1, {}, [](Plugin& plugin) { plugin.grain<Booking>(); });
  const GrainOf<Booking> grain("a");
  cluster.node(0).ask(grain, text_of("now"));
  const std::size_t owner = cluster.node_of(grain).value();
  TestKit& other = cluster.node((owner + 1) % 3);
  auto first = other.begin_ask(grain, with_key("k", text_of("trip")), 1h);
  cluster.advance(1s);
  CHECK(!first.is_done());
  cluster.drain(owner);
  CHECK(first.error().code() == ErrorCode::state_outcome_unknown);

  auto retry = other.begin_ask(grain, with_key("k", text_of("trip")), 1h);
  cluster.advance(1s);
  CHECK(!retry.is_done());
  cluster.node((owner + 2) % 3).ask(grain, Booking::number(7));
  CHECK(retry.get().value() == 7);
  CHECK(Booking::runs == 2);
}

}  // namespace
}  // namespace durable_test
