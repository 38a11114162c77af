#include "goakt/base/formats/msgpack.h"
#include "goakt/base/handler_error.h"
#include "goakt/base/hash.h"
#include "goakt/durable/storage/known_keys.h"
#include "goakt/durable/transactions/state_access.h"
#include "goakt/durable/transactions/stored_reply.h"
#include "tests/unit/durable/durable_fixture.h"

#include <doctest/doctest.h>
#include <google/protobuf/any.pb.h>
#include <google/protobuf/struct.pb.h>

#include <cstdint>
#include <functional>
#include <set>
#include <stdexcept>
#include <string>
#include <type_traits>
#include <vector>

namespace durable_test {
namespace {

using google::protobuf::BytesValue;

// Appends each text to its state. Then it does what `then` says, or replies with the state.
class Register : public Durable<StringValue> {
  void write(const StringValue& m, ReceiveContext& ctx) {
    ++runs;
    if (m.value() != "read") change().mutable_value()->append(m.value());
    if (then)
      then(ctx);
    else
      ctx.response(state());
  }

  Task<> reply_then_wait(const Int64Value&, ReceiveContext& ctx) {
    ctx.response(text_of("run " + std::to_string(++runs)));
    const Status slept = co_await ctx.sleep(1min);
    static_cast<void>(slept);
  }

  void peek(const BytesValue&, ReceiveContext& ctx) const {
    ++runs;
    if (then)
      then(ctx);
    else
      ctx.response(state());
  }

  StringValue get(const Read&) const { return state(); }

 public:
  static inline int runs = 0;
  static inline std::function<void(ReceiveContext&)> then;
  static constexpr std::string_view kind = "journal";
  static constexpr auto handles =
      handlers(&Register::write, &Register::reply_then_wait, &Register::peek, &Register::get);
};

struct BriefRegister final : Register {
  static constexpr std::string_view kind = "brief";
  static constexpr Duration key_retention = 10s;
};

struct CachedRegister final : Register {
  static constexpr std::string_view kind = "cached-register";
  static constexpr Reads reads = Reads::cached;
};

static_assert(internal::takes<Journal, Keyed<StringValue>>());
static_assert(!internal::takes<Journal, Keyed<Int64Value>>());
static_assert(std::is_same_v<internal::SentMessage<Keyed<StringValue>>::type, StringValue>);

struct KeyFixture : Fixture {
  explicit KeyFixture(std::size_t max_size = 1 << 20) : Fixture(max_size) {
    Register::runs = 0;
    Register::then = nullptr;
  }

  TestAsk<StringValue> begin(const std::string& key, const std::string& text) {
    return kit.begin_ask<StringValue>(actor, with_key(key, text_of(text)), 1min);
  }

  TestAsk<StringValue> peek(const std::string& key, const Caller& caller = {}) {
    return kit.begin_ask<StringValue>(
        actor, Message::of(BytesValue()).with_idempotency_key(key).with_caller(caller), 1min);
  }

  std::string ask(const std::string& key, const std::string& text) {
    return begin(key, text).get().value();
  }

  Error error(const std::string& key, const std::string& text) { return begin(key, text).error(); }

  void crash() {
    REQUIRE(discard_activation(actor));
    kit.run();
  }

  Pid actor = start<Register>();
};

TEST_CASE_FIXTURE(KeyFixture, "a repetition gets the first reply, also from a later activation") {
  CHECK(ask("k1", "a") == "a");
  CHECK(ask("k2", "b") == "ab");
  CHECK(ask("k1", "a") == "a");
  crash();
  CHECK(ask("k2", "b") == "ab");
  CHECK(ask("k3", "c") == "abc");
  CHECK(ask("k4", "a") == "abca");
  CHECK(ask("k3", "c") == "abc");
  CHECK(Register::runs == 4);
  CHECK(actor.processed_count() == 7);

  actor = start<Register>("another");
  CHECK(ask("k1", "z") == "z");
}

TEST_CASE_FIXTURE(KeyFixture, "a read stores nothing, and its retry reads again") {
  CHECK(peek("k").get().value() == "");
  CHECK(database->connection->status()->keys == 0);
  ask("other", "a");
  CHECK(peek("k").get().value() == "a");
}

TEST_CASE_FIXTURE(KeyFixture,
                  "a command that is declined with data is not run by a late duplicate") {
  CHECK(ask("k", "read") == "");
  ask("other", "a");
  CHECK(ask("k", "read") == "");
  CHECK(Register::runs == 2);
}

TEST_CASE_FIXTURE(KeyFixture,
                  "a message that does more than read runs once, even without a change") {
  MessageAttributes attributes{.idempotency_key = "k"};
  std::function<void(ReceiveContext&)> act = [](ReceiveContext&) {};
  SUBCASE("a tell") {
    act = [](ReceiveContext& ctx) { ctx.tell(ctx.self(), Read{}); };
  }
  SUBCASE("a timer") {
    act = [](ReceiveContext& ctx) { ctx.schedule_once(Read{}, 1h, "later"); };
  }
  SUBCASE("the cancellation of a timer that was never set") {
    act = [](ReceiveContext& ctx) { ctx.cancel_schedule("later"); };
  }
  SUBCASE("a rejection") {
    act = [](ReceiveContext& ctx) { ctx.reject(Error::user("test.No", "no")); };
  }
  SUBCASE("an acknowledgement") {
    act = [](ReceiveContext& ctx) { ctx.response(Ack()); };
  }
  SUBCASE("a message of a flow") {
    attributes.always_stores_key = true;
  }
  Register::then = [&](ReceiveContext& ctx) {
    act(ctx);
    ctx.response(text_of("data"));
  };
  for (int i = 0; i < 2; ++i) {
    auto asked = kit.begin_ask<StringValue>(
        actor, Message::of(BytesValue()).with_attributes(attributes), 1min);
    kit.run();
    REQUIRE(asked.is_done());
  }
  CHECK(Register::runs == 1);
}

TEST_CASE_FIXTURE(KeyFixture, "a fenced activation does not answer a retry from its cache") {
  actor = start<CachedRegister>("c");
  ask("other", "a");
  const std::string_view id = "cached-register/c";
  REQUIRE(database->connection->load({&id, 1}));
  CHECK(peek("k").error().is(ErrorCode::state_conflict));
}

TEST_CASE_FIXTURE(KeyFixture, "stored replies use up the budget of their end user, which refills") {
  const auto call = [&](const Caller& caller, const std::string& key, const std::string& text) {
    return kit.begin_ask<StringValue>(
        actor, Message::of(text_of(text)).with_idempotency_key(key).with_caller(caller), 1min);
  };
  const Caller alice = Caller::user("alice");
  ask("", std::string(1'000'000, 'x'));
  // Neither reading a large state nor writing it again adds to the database.
  for (int i = 0; i < 17; ++i) call(alice, "", "a").get();
  for (int i = 0; i < 17; ++i) peek(std::to_string(i), alice).get();
  for (int i = 0; i < 17; ++i) call(alice, std::to_string(i), "a").get();
  const int runs = Register::runs;
  CHECK(call(alice, "new", "a").error().is(ErrorCode::budget_exhausted));
  call(alice, "16", "a").get();
  CHECK(Register::runs == runs);
  call(Caller::user("bob"), "new", "a").get();
  kit.advance(1min);
  call(alice, "new", "a").get();
  CHECK(call(alice, "next", "a").error().is(ErrorCode::budget_exhausted));
}

TEST_CASE_FIXTURE(KeyFixture, "only a durable grain handles a tell whose key is unchecked") {
  int runs = 0;
  const Pid plain = *kit.system().spawn_function("plain", [&](ReceiveContext& ctx) {
    if (ctx.context()) ++runs;
    return Status();
  });
  for (const Pid& to : {plain, actor})
    REQUIRE(kit.system().tell(
        to, Message::of(text_of("a"))
                .with_attributes({.idempotency_key = "k", .is_key_unchecked = true})));
  kit.run();
  CHECK(runs == 0);
  CHECK(Register::runs == 1);
}

TEST_CASE_FIXTURE(KeyFixture, "another message with the same key is refused") {
  ask("k", "a");
  CHECK(error("k", "b").is(ErrorCode::idempotency_mismatch));
  CHECK(kit.ask_error(actor, with_key("k", Int64Value())).is(ErrorCode::idempotency_mismatch));
  kit.tell(actor, with_key("k", text_of("b")));
  CHECK(kit.expect_dead_letter<StringValue>().reason ==
        error_text(ErrorCode::idempotency_mismatch));
  CHECK(ask("k", "a") == "a");
  CHECK(Register::runs == 1);
}

TEST_CASE_FIXTURE(KeyFixture, "a rejection is repeated with its type, causes and hint") {
  Register::then = [](ReceiveContext& ctx) {
    ctx.reject(
        Error::user("test.No", "no").with_hint("ask nicely").and_also(Error(ErrorCode::dead)));
  };
  const Error first = error("k", "a");
  Register::then = nullptr;
  crash();
  const Error again = error("k", "a");
  CHECK(again.message() == first.message());
  CHECK(again.type_name() == "test.No");
  CHECK(again.hint() == "ask nicely");
  CHECK(again.is(ErrorCode::dead));
  CHECK(stored() == "(none)");
}

TEST_CASE_FIXTURE(KeyFixture, "a message without a reply is applied once") {
  Register::then = [](ReceiveContext&) {};
  for (int i = 0; i < 2; ++i) CHECK(error("k", "a").is(ErrorCode::no_reply));
  kit.tell(actor, with_key("k", text_of("a")));
  kit.run();
  CHECK(stored() == "a");
  CHECK(kit.dead_letters().empty());
}

TEST_CASE_FIXTURE(KeyFixture, "an ask that repeats a tell gets the result of the tell") {
  for (int i = 0; i < 2; ++i) kit.tell(actor, with_key("k1", text_of("a")));
  CHECK(ask("k1", "a") == "a");

  actor = start<Diary>("b");
  kit.tell(actor, with_key("k1", text_of("a")));
  kit.ask<Ack>(actor, with_key("k1", text_of("a")));
  CHECK(stored("b", "diary") == "a");
  kit.tell(actor, with_key("k2", text_of("!")));
  kit.expect_dead_letter<StringValue>();
  Journal::refuses = false;
  CHECK(error("k2", "!").type_name() == "test.Refused");
}

TEST_CASE_FIXTURE(KeyFixture, "a retry before the first commit waits for it, and keeps its place") {
  database->hold();
  auto earlier = begin("k1", "a");
  auto first = begin("k2", "b");
  auto retry = begin("k2", "b");
  auto later = begin("k3", "c");
  kit.advance(1s);
  CHECK_FALSE((first.is_done() || retry.is_done()));
  CHECK(Register::runs == 2);
  SUBCASE("the first attempt is committed") {
    database->resume();
    CHECK(first.get().value() == "ab");
  }
  SUBCASE("the first attempt is lost") {
    database->serve_without_responding();
    crash();
    database->resume();
    CHECK(first.error().is(ErrorCode::state_unavailable));
  }
  CHECK(retry.get().value() == "ab");
  CHECK(later.get().value() == "abc");
}

TEST_CASE_FIXTURE(KeyFixture, "a grain with more keys than it loads keeps its group commit") {
  const std::size_t old_keys = storage::EngineOptions().max_loaded_keys + 1;
  for (std::size_t i = 0; i < old_keys; ++i) ask("old" + std::to_string(i), "");
  crash();
  Register::runs = 0;
  const auto version = [&] { return (*database->connection->get_actor("journal/a"))->version; };
  const std::int64_t before = version();
  database->hold();
  for (int i = 0; i < 100; ++i) kit.tell(actor, with_key(std::to_string(i), text_of("a")));
  auto duplicate = begin("50", "a");
  auto retry = begin("old7", "");
  for (int round_trip = 0; round_trip < 12; ++round_trip) {
    kit.run();
    database->serve();
  }
  CHECK(retry.is_done());
  database->resume();
  CHECK(duplicate.get().value() == std::string(51, 'a'));
  CHECK(retry.get().value() == "");
  CHECK(Register::runs == 100);
  CHECK(version() - before <= 10);
}

TEST_CASE_FIXTURE(KeyFixture, "retries get their replies although one lookup cannot return all") {
  const std::string large(storage::kMaxFetchedBytes / 2, 'x');
  ask("", large);
  for (const char* key : {"1", "2", "3", "4"}) ask(key, key);
  database->hold();
  for (const char* key : {"1", "2", "3"}) kit.tell(actor, with_key(key, text_of(key)));
  auto last = begin("4", "4");
  kit.run();
  database->resume();
  CHECK(last.get().value().substr(large.size()) == "1234");
  CHECK(Register::runs == 5);
}

TEST_CASE_FIXTURE(KeyFixture, "a retry settles an unknown outcome") {
  database->hold();
  auto first = begin("k", "a");
  kit.run();
  database->serve_without_responding();
  crash();
  database->resume();
  CHECK(first.error().is(ErrorCode::state_outcome_unknown));
  CHECK(ask("k", "a") == "a");
  CHECK(Register::runs == 1);
}

TEST_CASE_FIXTURE(KeyFixture, "asks behind a lookup fail at once while the database is down") {
  ask("k", "a");
  database->hold();
  kit.tell(actor, with_key("k", text_of("a")));
  kit.tell(actor, text_of("b"));
  auto early = begin("other", "c");
  kit.advance(6s);
  CHECK(early.error().is(ErrorCode::state_unavailable));
  CHECK(kit.ask_error(actor, Read{}).is(ErrorCode::state_unavailable));
  database->resume();
  kit.advance(1s);
  CHECK(stored() == "ab");
}

TEST_CASE("an attempt that is not applied does not use up its key") {
  KeyFixture f(200);
  SUBCASE("an exception") {
    Register::then = [](ReceiveContext&) { throw std::runtime_error("broken"); };
    CHECK(f.error("k", "x").is(ErrorCode::panic));
  }
  SUBCASE("a state that is too large") {
    CHECK(f.error("k", std::string(200, 'x')).is(ErrorCode::state_too_large));
  }
  SUBCASE("a message that is not handled") {
    CHECK(f.kit.ask_error(f.actor, with_key("k", google::protobuf::BoolValue()))
              .is(ErrorCode::unhandled));
  }
  SUBCASE("a rejection that asks for a retry") {
    Register::then = [](ReceiveContext& ctx) { ctx.reject(Error(ErrorCode::request_timeout)); };
    CHECK(f.error("k", "x").is(ErrorCode::request_timeout));
  }
  SUBCASE("a conflict") {
    f.store("");
    CHECK(f.error("k", "x").is(ErrorCode::state_conflict));
  }
  Register::then = nullptr;
  CHECK(f.ask("k", "a") == "a");
}

TEST_CASE("a message whose reply cannot be stored is still applied once") {
  KeyFixture f(200);
  SUBCASE("too large") {
    Register::then = [](ReceiveContext& ctx) { ctx.response(text_of(std::string(200, 'x'))); };
  }
  SUBCASE("not protobuf") {
    Register::then = [](ReceiveContext& ctx) { ctx.response(Note{"x"}); };
  }
  f.kit.ask(f.actor, with_key("k", text_of("a")));
  CHECK(f.error("k", "a").is(ErrorCode::invalid_response));
  CHECK(f.stored() == "a");
}

TEST_CASE_FIXTURE(KeyFixture, "a reply before a wait is stored before it leaves") {
  CHECK(kit.ask<StringValue>(actor, with_key("k", Int64Value())).value() == "run 1");
  crash();
  CHECK(kit.ask<StringValue>(actor, with_key("k", Int64Value())).value() == "run 1");
}

TEST_CASE_FIXTURE(KeyFixture, "a forwarded message keeps its key") {
  const Pid target = start<Diary>("b");
  Register::then = [&](ReceiveContext& ctx) { ctx.forward(target); };
  for (int i = 0; i < 2; ++i) kit.ask<Ack>(actor, with_key("k1", text_of("read")));
  CHECK(Register::runs == 2);
  CHECK(stored("b", "diary") == "read");

  kit.ask<Ack>(actor, with_key("k2", text_of("a")));
  CHECK(error("k2", "a").is(ErrorCode::no_reply));
  CHECK(stored() == "a");
}

TEST_CASE_FIXTURE(KeyFixture, "a key expires after the retention of its kind") {
  Duration retention = 1h;
  SUBCASE("the default") {}
  SUBCASE("its own") {
    actor = start<BriefRegister>("brief");
    retention = 10s;
  }
  // The polls of an hour would take long, so the database is silent meanwhile.
  const auto pass = [&](Duration time) {
    database->hold();
    kit.advance(time);
    database->resume();
    kit.advance(500ms);
  };
  CHECK(ask("k", "a") == "a");
  pass(retention - 2s);
  CHECK(ask("k", "a") == "a");
  pass(2s);
  CHECK(database->connection->status()->keys == 0);
  CHECK(ask("k", "b") == "ab");
  CHECK(ask("k", "b") == "ab");
}

TEST_CASE_FIXTURE(KeyFixture, "the key of a webhook lasts for seven days, whatever its kind says") {
  SUBCASE("the default retention") {}
  SUBCASE("a shorter one") {
    actor = start<BriefRegister>("brief");
  }
  const auto deliver = [&](const std::string& key, const std::string& text) {
    Message event = Message::of(text_of(text))
                        .with_idempotency_key(key)
                        .with_caller(Caller::service("webhook:pay"));
    return kit.begin_ask<StringValue>(actor, std::move(event), 1min).get().value();
  };
  const auto pass = [&](Duration time) {
    database->hold();
    kit.advance(time);
    database->resume();
    kit.advance(500ms);
  };
  CHECK(deliver("evt-1", "a") == "a");
  pass(3h);
  CHECK(ask("other", "b") == "ab");
  CHECK(deliver("evt-1", "a") == "a");
  crash();
  pass(3h);
  CHECK(deliver("evt-1", "a") == "a");
  pass(161h);
  CHECK(deliver("evt-1", "a") == "a");
  CHECK(Register::runs == 2);
  pass(1h);
  CHECK(database->connection->status()->keys == 0);
}

TEST_CASE_FIXTURE(KeyFixture,
                  "the key of a flow outlasts a long outage, unless its kind says otherwise") {
  std::string after_outage = "a";
  SUBCASE("the default retention") {}
  SUBCASE("that of the kind") {
    actor = start<BriefRegister>("brief");
    after_outage = "aa";
  }
  const auto deliver = [&] {
    Message order =
        Message::of(text_of("a"))
            .with_attributes({.idempotency_key = "orders/1", .always_stores_key = true});
    return kit.begin_ask<StringValue>(actor, std::move(order), 1min).get().value();
  };
  CHECK(deliver() == "a");
  database->hold();
  kit.advance(72h);
  database->resume();
  kit.advance(500ms);
  CHECK(deliver() == after_outage);
}

TEST_CASE_FIXTURE(KeyFixture, "a key outlives the state and the row of its actor") {
  Register::then = [](ReceiveContext&) {};
  error("k", "read");
  REQUIRE(actor.stop_blocking());
  kit.run();
  CHECK(database->connection->status()->empty_rows == 0);
  actor = start<Register>();
  error("k", "read");
  CHECK(Register::runs == 1);
}

TEST_CASE_FIXTURE(KeyFixture, "a key is short and printable, and its message is protobuf") {
  CHECK(error(std::string(129, 'k'), "a").is(ErrorCode::invalid_argument));
  CHECK(error("k\n", "a").is(ErrorCode::invalid_argument));
  CHECK(kit.ask_error(actor, Message::of(Read{}).with_idempotency_key("k"))
            .is(ErrorCode::invalid_message));
  CHECK(ask(std::string(128, 'k'), "a") == "a");
}

TEST_CASE_FIXTURE(KeyFixture, "messages inherit the values of a context, but not its key") {
  std::vector<std::string> seen;
  const Pid next = *kit.system().spawn_function("next", [&](ReceiveContext& ctx) {
    if (const ContextRef context = ctx.context())
      seen.push_back(std::to_string(context->values.size()) + context->idempotency_key);
    return Status();
  });
  Register::then = [&](ReceiveContext& ctx) {
    ctx.tell(next, text_of("inherits"));
    ctx.tell("next", with_key("own", text_of("inherits the values")));
    ctx.tell(next, Message::of(Read{}).with_context(ctx.context()));
  };
  SUBCASE("in a durable actor") {}
  SUBCASE("in another actor") {
    actor = *kit.system().spawn_function("plain", [](ReceiveContext& ctx) {
      if (ctx.message<StringValue>() != nullptr) Register::then(ctx);
      return Status();
    });
  }
  // As remoting creates it.
  Message message =
      Message::of(text_of("a"))
          .with_context(make_context({{"trace", "1"}, {std::string(kIdempotencyKeyHeader), "k"}}));
  CHECK(message.idempotency_key() == "k");
  CHECK(message.copy()->idempotency_key() == "k");
  kit.tell(actor, std::move(message));
  kit.run();
  CHECK(seen == std::vector<std::string>{"1", "1own", "1"});
}

TEST_CASE("the digest of a message does not depend on the order of its maps") {
  std::set<std::uint64_t> digests;
  for (int first = 0; first < 16; ++first) {
    google::protobuf::Struct message;
    for (int i = 0; i < 64; ++i)
      (*message.mutable_fields())[std::to_string((first + i) % 64)].set_bool_value(true);
    digests.insert(internal::digest_of_keyed(with_key("k", message))->canonical);
  }
  CHECK(digests.size() == 1);
}

TEST_CASE("a key that release 2.0 has stored for an Any still matches") {
  google::protobuf::Any any;
  CHECK(any.PackFrom(Int64Value()));
  any.set_value("\x08\x01\x08\x02");
  const std::uint64_t old = stable_hash("google.protobuf.Any " + any.SerializeAsString());
  const internal::RequestDigest digest = *internal::digest_of_keyed(with_key("k", any));
  REQUIRE(digest.canonical != old);
  CHECK(
      internal::decode_reply(digest, internal::encode_reply(old, Message::of(text_of("a")), 100)));
}

TEST_CASE("a stored error keeps the mark of its handler, also if release 3.1 has stored it") {
  const auto is_marked = [](const std::string& stored) {
    return is_handler_error(internal::decode_reply({7, 7}, stored).error());
  };
  const auto encoded = [](Error error) {
    return internal::encode_reply(7, unexpected(std::move(error)), 1'000);
  };
  CHECK(is_marked(encoded(mark_handler_error(Error(ErrorCode::no_reply)).with_hint(""))));
  CHECK_FALSE(is_marked(encoded(Error(ErrorCode::no_reply).with_hint(std::string(kHandlerHint)))));

  std::string old;
  msgpack::Writer writer(old);
  writer.array(4);
  writer.number(std::uint64_t{7});
  writer.raw("");
  writer.raw("");
  writer.array(4);
  writer.raw(error_name(ErrorCode::no_reply));
  writer.raw("errors.errorString");
  writer.raw("no reply");
  writer.raw("the receiver's handler has ended with this error");
  CHECK(is_marked(old));
}

TEST_CASE("a stored result that is cut off is an error") {
  for (const std::string& stored :
       {internal::encode_reply(7, Message::of(text_of("reply")), 100),
        internal::encode_reply(7, unexpected(Error::user("test.No", "no")), 100)})
    for (std::size_t size = 0; size < stored.size(); ++size)
      CHECK(internal::decode_reply({7, 7}, stored.substr(0, size))
                .error()
                .is(ErrorCode::invalid_response));
}

TEST_CASE("known keys are kept for the retention, and dropped within two more") {
  const TimePoint start(1h);
  for (const Duration step : {1s, 7s, 10s, 25s}) {
    storage::KnownKeys keys({.token = {}, .keys = {"loaded"}}, 10s, start);
    keys.add("added", start + 9s);
    CHECK_FALSE(keys.may_contain("other"));
    for (TimePoint now = start + 9s; now < start + 90s; now += step) {
      keys.expire(now);
      if (now < start + 10s) CHECK(keys.may_contain("loaded"));
      if (now < start + 19s) CHECK(keys.may_contain("added"));
      if (now >= start + 39s) CHECK(keys.empty());
    }
  }
}

TEST_CASE("a filter of keys misses none, rarely errs, and stops growing") {
  storage::KeyFilter filter;
  const auto count = [&](int from, int to) {
    int found = 0;
    for (int i = from; i < to; ++i) found += filter.may_contain(std::to_string(i)) ? 1 : 0;
    return found;
  };
  for (int i = 0; i < 170'000; ++i) filter.add(std::to_string(i));
  CHECK(count(170'000, 180'000) < 100);
  for (int i = 170'000; i < 200'000; ++i) filter.add(std::to_string(i));
  CHECK(count(0, 200'000) == 200'000);
  CHECK(filter.memory() < 700'000);
}

TEST_CASE("after a load with too many keys, any key may be stored until they have expired") {
  storage::KnownKeys keys({.token = {}, .has_more_keys = true}, 10s, TimePoint(0s));
  keys.expire(TimePoint(9s));
  CHECK(keys.may_contain("any"));
  keys.expire(TimePoint(10s));
  CHECK_FALSE(keys.may_contain("any"));
}

}  // namespace
}  // namespace durable_test
