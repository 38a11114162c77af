#include "goakt/durable/durable.h"

#include "goakt/actor/grains/grain_access.h"
#include "goakt/actor/held_message.h"
#include "goakt/base/async/poll_loop.h"
#include "goakt/durable/storage/pool.h"
#include "goakt/durable/storage/storage_client.h"
#include "goakt/durable/transactions/state_access.h"
#include "goakt/testkit/memory_engine.h"
#include "goakt/testkit/testkit.h"
#include "tests/unit/durable/durable_fixture.h"
#include "tests/unit/durable/stores.h"

#include <doctest/doctest.h>
#include <google/protobuf/unknown_field_set.h>
#include <google/protobuf/wrappers.pb.h>

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <thread>
#include <utility>
#include <vector>

namespace durable_test {

TEST_CASE_FIXTURE(Fixture, "the state is back after a stop, a restart and a deactivation") {
  const auto actor = start();
  kit.tell(actor, text_of("1"));
  kit.run();
  REQUIRE(actor.restart_blocking());
  CHECK(read(actor) == "1");
  REQUIRE(actor.stop_blocking());
  kit.ask(grain_a, text_of("2"));
  kit.deactivate(grain_a);
  CHECK(read(start()) == "12");
}

TEST_CASE_FIXTURE(Fixture, "no output leaves before the commit, and the actor continues") {
  const auto actor = start();
  TestProbe probe = kit.probe("probe");
  const auto subscriber = *kit.system().spawn_function("subscriber", [&](ReceiveContext& ctx) {
    ctx.subscribe("news");
    if (ctx.message<Note>() != nullptr) ctx.forward(probe.pid());
    return Status();
  });
  kit.tell(subscriber, Read{});
  kit.run();
  database->hold();
  bool task_has_run = false;
  auto written = kit.begin_ask(actor, script([&](Journal& self, ReceiveContext& ctx) {
                                 self.append("x");
                                 ctx.tell(probe.pid(), Note{"by handle"});
                                 ctx.tell("probe", Note{"by name"});
                                 CHECK(probe.pid().tell(Note{"without the context"}));
                                 ctx.publish("news", Note{"published"});
                                 ctx.pipe_to(probe.pid(), [&] {
                                   task_has_run = true;
                                   return Note{"piped"};
                                 });
                               }));
  kit.tell(actor, Script{[&](Journal&, ReceiveContext& ctx) {
             ctx.forward(probe.pid());
             return Status();
           }});
  auto rejected = kit.begin_ask(actor, text_of("!"));
  probe.expect_none(100ms);
  CHECK(actor.processed_count() == 3);
  CHECK_FALSE((written.is_done() || rejected.is_done() || task_has_run));

  database->resume();
  written.get();
  CHECK(stored() == "x");
  CHECK(rejected.error().type_name() == "test.Refused");
  for (const char* text : {"by handle", "by name", "without the context"})
    CHECK(probe.expect<Note>()->text == text);
  kit.run();
  CHECK(probe.pid().processed_count() == 6);
}

TEST_CASE_FIXTURE(Fixture, "no verb activates a grain before the commit") {
  const auto actor = start();
  const auto next = [](const char* name) { return GrainOf<Journal>(name); };
  kit.run();
  database->hold();
  kit.tell(actor, script([&](Journal& self, ReceiveContext& ctx) {
             self.append("x");
             CHECK(ctx.try_tell(next("told"), Read{}));
             ctx.pipe_to(next("piped"), [] { return Read{}; });
             ctx.watch(next("watched"));
           }));
  kit.tell(actor, script([&](Journal&, ReceiveContext& ctx) {
             if (ctx.grain().name() != "forwarded") ctx.forward(next("forwarded"));
           }));
  kit.run();
  const GrainAccess grains(kit.system());
  CHECK(grains.count() == 1);
  database->resume();
  kit.run();
  CHECK(grains.count() == 5);
}

TEST_CASE_FIXTURE(Fixture, "the watch of a grain is discarded with the changes of its handler") {
  const auto actor = start();
  const GrainOf<Journal> watched("watched");
  const auto watch = [&](bool rejects) {
    kit.tell(actor, script([&, rejects](Journal& self, ReceiveContext& ctx) {
               self.append("x");
               ctx.watch(watched);
               if (rejects) ctx.reject(Error(ErrorCode::invalid_argument));
             }));
    kit.run();
    return kit.is_active(watched);
  };
  CHECK_FALSE(watch(true));
  CHECK(watch(false));
}

TEST_CASE_FIXTURE(Fixture,
                  "a reply to a message that another actor has held waits for the commit") {
  const auto actor = start();
  std::optional<HeldMessage> held;
  const auto holder = *kit.system().spawn_function("holder", [&](ReceiveContext& ctx) {
    if (ctx.message<Read>() != nullptr) held.emplace(ctx);
    return Status();
  });
  auto asked = kit.begin_ask<Note>(holder, Read{});
  kit.run();
  database->hold();
  kit.tell(actor, script([&](Journal& self, ReceiveContext&) {
             self.append("x");
             CHECK(held->reply(Note{"x"}));
             held.reset();
           }));
  kit.run();
  CHECK_FALSE(asked.is_done());
  SUBCASE("it is committed") {
    database->resume();
    CHECK(asked.get().text == "x");
  }
  SUBCASE("it is refused") {
    store("new");
    database->resume();
    CHECK(asked.error().code() == ErrorCode::state_outcome_unknown);
  }
}

TEST_CASE_FIXTURE(Fixture, "messages that arrive during a save share the next one") {
  const auto actor = start();
  database->hold();
  for (int i = 0; i < 100; ++i) kit.tell(actor, text_of("x"));
  kit.run();
  database->resume();
  CHECK(read(actor).size() == 100);
  CHECK((*database->connection->get_actor("journal/a"))->version == 2);
}

TEST_CASE_FIXTURE(Fixture, "a rejection or a failure after a change discards it and its tells") {
  const auto actor = start();
  TestProbe probe = kit.probe();
  const auto change = [&](Journal& self, ReceiveContext& ctx) {
    self.append("lost");
    self.record(text_of("lost"));
    self.send<Journal>("b", text_of("lost"));
    ctx.tell(probe.pid(), Note{"lost"});
  };
  kit.tell(actor, text_of("kept"));
  const Error rejection = kit.ask_error(actor, Script{[&](Journal& self, ReceiveContext& ctx) {
                                          change(self, ctx);
                                          return Status(fail("test.No", "no"));
                                        }});
  CHECK(rejection.type_name() == "test.No");
  const Error failure = kit.ask_error(actor, script([&](Journal& self, ReceiveContext& ctx) {
                                        change(self, ctx);
                                        ctx.response(Note{"too early"});
                                        throw std::runtime_error("broken");
                                      }));
  CHECK(failure.is(ErrorCode::panic));
  CHECK(read(actor) == "kept");
  CHECK(stored() == "kept");
  CHECK(messages().empty());
  CHECK(database->connection->list_events({})->rows.empty());
  probe.expect_none();
}

TEST_CASE_FIXTURE(Fixture,
                  "a crash leaves all changes of the first messages, and none of the rest") {
  const auto actor = start();
  database->hold();
  for (const std::string text : {"1", "2", "3"})
    kit.tell(actor, script([text](Journal& self, ReceiveContext&) {
               self.append(text);
               self.send<Journal>("b", text_of(text));
               self.remind(&self, text_of(text), 1h, text);
               self.record(text_of(text));
             }));
  kit.run();
  std::string expected = "1";
  SUBCASE("during the first save") {}
  SUBCASE("during the second save") {
    database->serve();
    kit.run();
    expected = "123";
  }
  database->serve_without_responding();
  REQUIRE(discard_activation(actor));
  kit.run();
  database->resume();

  CHECK(read(actor) == expected);
  CHECK(database->connection->status()->reminders == std::ssize(expected));
  start("b");
  CHECK(stored("b") == expected);
  const auto events = database->connection->list_events({})->rows;
  REQUIRE(events.size() == expected.size());
  for (std::size_t i = 0; i < events.size(); ++i)
    CHECK(events[i].event.bytes == text_of(expected.substr(i, 1)).SerializeAsString());
}

TEST_CASE("a message whose changes are too large is rejected") {
  Fixture f(100);
  const auto actor = f.start();
  f.kit.tell(actor, text_of("kept"));
  CHECK(f.kit.ask_error(actor, text_of(std::string(100, 'x'))).is(ErrorCode::state_too_large));
  CHECK(f.read(actor) == "kept");
}

TEST_CASE_FIXTURE(Fixture, "a restart after a failure keeps the changes of earlier messages") {
  const auto actor = start("a", Directive::restart);
  kit.allow_failures();
  database->hold();
  auto first = kit.begin_ask(actor, text_of("1"), 1min);
  auto second = kit.begin_ask(actor, text_of("2"), 1min);
  kit.tell(actor, script([](Journal&, ReceiveContext&) { throw std::runtime_error("broken"); }));
  kit.advance(20s);
  database->resume();
  first.get();
  second.get();
  CHECK(read(actor) == "12");
  CHECK(actor.restart_count() == 1);
}

TEST_CASE_FIXTURE(Fixture, "a fenced activation commits nothing, shows nothing, and loads again") {
  const auto actor = start();
  kit.ask(actor, text_of("old"));
  store("new");
  SUBCASE("write") {
    CHECK(kit.ask_error(actor, text_of("x")).is(ErrorCode::state_conflict));
  }
  SUBCASE("read") {
    CHECK(kit.ask_error(actor, Read{}).is(ErrorCode::state_conflict));
  }
  SUBCASE("rejection") {
    CHECK(kit.ask_error(actor, text_of("!")).is(ErrorCode::state_conflict));
  }
  SUBCASE("tell") {
    kit.tell(actor, text_of("x"));
    CHECK(kit.expect_dead_letter<StringValue>().reason.starts_with("durable state conflict"));
  }
  CHECK(read(actor) == "new");
  CHECK(state_client(kit.system())->metrics().conflicts == 1);
  CHECK(state_client(kit.system())->metrics().pending_bytes == 0);
}

TEST_CASE_FIXTURE(Fixture, "the outcome is unknown once a handler's ask has left") {
  const auto actor = start();
  TestProbe oracle = kit.probe();
  auto asked = kit.begin_ask(actor, AskThenWrite{oracle.pid()}, 1min);
  auto question = oracle.expect<Read>();
  SUBCASE("it is fenced") {
    store("new");
    question.reply(Note{"answer"});
  }
  SUBCASE("it restarts without its open commits") {
    REQUIRE(discard_activation(actor));
  }
  SUBCASE("it stops during an outage") {
    database->hold();
    wake_durable(kit.system(), "journal/a");  // Its save waits behind this fetch.
    question.reply(Note{"answer"});
    kit.run();
    REQUIRE(actor.stop());
  }
  const Error error = asked.error();
  CHECK(error.code() == ErrorCode::state_outcome_unknown);
  CHECK_FALSE((error.is(ErrorCode::state_conflict) || error.is(ErrorCode::state_unavailable)));
  database->resume();
}

TEST_CASE_FIXTURE(Fixture, "a tell without a key is not replayed if it may have been committed") {
  const auto actor = start();
  database->hold();
  for (const char* text : {"in flight", "unsent"}) {
    kit.tell(actor, text_of(text));
    kit.run();
  }
  REQUIRE(discard_activation(actor));
  kit.run();
  database->resume();
  kit.run();
  REQUIRE(kit.system().dead_letters().size() == 2);
  CHECK(kit.system().replay_dead_letters({}) == 1);
  CHECK(read(actor).ends_with("unsent"));
}

TEST_CASE_FIXTURE(Fixture, "a message is not applied if its handler's ask has never left") {
  const auto actor = start();
  TestProbe oracle = kit.probe();
  store("new");
  CHECK(kit.ask_error(actor, AskThenWrite{oracle.pid()}).is(ErrorCode::state_conflict));
  oracle.expect_none();
}

TEST_CASE_FIXTURE(Fixture, "the outcome is unknown after an effect that waits for no commit") {
  const auto actor = start();
  const Pid other = start("b");
  ActorSystem& system = kit.system();
  std::function<bool()> effect;
  SUBCASE("spawn") {
    effect = [&] {
      return system.spawn_function("new", [](ReceiveContext&) { return Status(); }).has_value();
    };
  }
  SUBCASE("stop") {
    effect = [&] { return other.stop().has_value(); };
  }
  SUBCASE("schedule") {
    effect = [&] { return system.schedule_once(other, Message::of(Read{}), 1h).has_value(); };
  }
  store("new");
  const Script act = script([&](Journal&, ReceiveContext&) { CHECK(effect()); });
  CHECK(kit.ask_error(actor, act).code() == ErrorCode::state_outcome_unknown);
}

struct Forwarder final : Journal {
  void pass_on(const Read&, ReceiveContext& ctx) {
    if (writes) append("x");
    ctx.forward(next);
  }

  static inline bool writes = false;
  static inline Pid next;
  static constexpr std::string_view kind = "forwarder";
  static constexpr auto handles = handlers(&Forwarder::pass_on);
};

TEST_CASE_FIXTURE(Fixture, "the refusal of a forwarded ask does not deny the forwarder's change") {
  const auto fenced = start();
  const auto forwarder = start<Forwarder>("b");
  Forwarder::next = fenced;
  for (const bool writes : {false, true}) {
    Forwarder::writes = writes;
    store("new");
    const Error error = kit.ask_error(forwarder, Read{});
    CHECK(error.code() == (writes ? ErrorCode::state_outcome_unknown : ErrorCode::state_conflict));
    CHECK(read(fenced) == "new");
  }
  CHECK(stored("b", "forwarder") == "x");
}

TEST_CASE_FIXTURE(Fixture, "a read is not confirmed by a save that was sent before it") {
  const auto actor = start();
  database->hold();
  auto written = kit.begin_ask(actor, text_of("old"));
  kit.run();
  database->serve_without_responding();
  store("new");
  auto outdated = kit.begin_ask(actor, Read{});
  kit.run();
  database->resume();
  written.get();
  CHECK(outdated.error().is(ErrorCode::state_conflict));
}

TEST_CASE_FIXTURE(Fixture, "a cached read needs no request, but waits for earlier changes") {
  const auto actor = start<CachedJournal>();
  database->hold();
  CHECK(read(actor) == "");
  kit.tell(actor, text_of("x"));
  auto later = kit.begin_ask(actor, Read{});
  kit.run();
  CHECK_FALSE(later.is_done());
  database->serve();
  CHECK(later.get().text == "x");
}

TEST_CASE_FIXTURE(Fixture, "while the database is down, asks fail at once and tells wait") {
  const auto actor = start();
  database->hold();
  kit.advance(6s);
  CHECK_FALSE(state_client(kit.system())->health());
  kit.tell(actor, text_of("1"));
  const TimePoint asked = kit.clock().now();
  CHECK(kit.ask_error(actor, text_of("x")).is(ErrorCode::state_unavailable));
  CHECK(kit.clock().now() == asked);
  kit.tell(actor, text_of("2"));
  kit.run();
  database->resume();
  kit.run();
  kit.tell(actor, text_of("3"));
  CHECK(read(actor) == "123");
}

TEST_CASE_FIXTURE(Fixture, "a grain whose work waits for the database is not idle") {
  kit.register_grain<Journal>({.deactivate_after = 10s});
  const auto actor = start();
  database->hold();
  SUBCASE("a change is unconfirmed") {}
  SUBCASE("a tell is set aside") {
    kit.advance(6s);
  }
  kit.tell(actor, text_of("1"));
  kit.advance(1min);
  CHECK(actor.is_running());
  database->resume();
  kit.advance(1min);
  CHECK_FALSE(kit.is_active(grain_a));
  CHECK(stored() == "1");
}

TEST_CASE_FIXTURE(Fixture, "an actor takes no messages while too many are unconfirmed") {
  const auto actor = start();
  database->hold();
  for (int i = 0; i < 1'100; ++i) kit.tell(actor, text_of("x"));
  kit.run();
  CHECK(actor.processed_count() == 1'024);
  database->resume();
  CHECK(read(actor).size() == 1'100);
}

TEST_CASE_FIXTURE(Fixture, "a stop waits for open commits, but not for ever") {
  const auto actor = start();
  database->hold();
  auto sent = kit.begin_ask(actor, text_of("1"), 1min);
  auto unsent = kit.begin_ask(actor, text_of("2"), 1min);
  kit.run();
  REQUIRE(actor.stop());
  kit.advance(4s);
  CHECK_FALSE(sent.is_done());
  SUBCASE("the database responds") {
    database->resume();
    sent.get();
    unsent.get();
    CHECK(stored() == "12");
  }
  SUBCASE("it does not") {
    CHECK(sent.error().is(ErrorCode::state_outcome_unknown));
    CHECK(unsent.error().is(ErrorCode::state_unavailable));
    database->resume();
    kit.run();
    CHECK(stored() == "1");
  }
  CHECK(read(start()) == stored());
}

TEST_CASE_FIXTURE(Fixture, "tells that a deactivation cannot commit become dead letters") {
  const auto actor = start();
  database->hold();
  for (const char* text : {"1", "2"}) kit.tell(actor, text_of(text));
  kit.deactivate(grain_a);
  kit.run();
  CHECK(kit.dead_letters().size() == 2);
  database->resume();
}

TEST_CASE_FIXTURE(Fixture, "a handler may wait before its first change, but not after it") {
  const auto actor = start();
  TestProbe oracle = kit.probe();
  auto asked = kit.begin_ask(actor, AskThenWrite{oracle.pid()});
  oracle.expect<Read>().reply(Note{"answer"});
  asked.get();
  const Error error = kit.ask_error(actor, AskThenWrite{oracle.pid(), true});
  CHECK(error.message() ==
        "a durable grain must not co_await after a change; wait first and then call change(), or "
        "use an activity");
  oracle.expect_none();
  CHECK(read(actor) == "answer");
}

TEST_CASE_FIXTURE(Fixture, "a reply that has left before a wait is not followed by a change") {
  const auto actor = start();
  TestProbe oracle = kit.probe();
  auto asked = kit.begin_ask(actor, AskThenWrite{.oracle = oracle.pid(), .replies_first = true});
  oracle.expect<Read>().reply(Note{"answer"});
  CHECK(kit.expect_failure(actor).message().ends_with("a co_await; reply after the change"));
  CHECK(read(actor) == "");
}

TEST_CASE_FIXTURE(Fixture, "nothing is stored that could not be read again") {
  const auto actor = start();
  kit.ask(actor, text_of("kept"));
  CHECK(kit.ask_error(actor, text_of("\xff")).is(ErrorCode::invalid_argument));
  kit.ask_error(actor, script([](Journal& self, ReceiveContext&) {
                  self.send<Journal>("b", text_of("\xff"));
                }));
  CHECK(read(actor) == "kept");
  CHECK(stored() == "kept");
  CHECK(messages().empty());
}

TEST_CASE_FIXTURE(Fixture, "a write through an earlier reference is stored after an erasure") {
  kit.ask(start(), script([](Journal& self, ReceiveContext&) {
            StringValue& state = self.change();
            self.erase();
            state.set_value("new");
          }));
  CHECK(stored() == "new");
}

TEST_CASE_FIXTURE(Fixture, "large durable messages arrive without waiting for a poll") {
  const auto sender = start();
  const std::string large(storage::kMaxFetchedBytes / 4, 'x');
  // The field is encoded twice, and the receiver gets only the second value.
  StringValue padded = text_of(large);
  padded.GetReflection()->MutableUnknownFields(&padded)->AddLengthDelimited(1, "x");
  for (int i = 0; i < 9; ++i)
    kit.ask(sender, script([&](Journal& self, ReceiveContext&) { self.send<Diary>("b", padded); }));
  start<Diary>("b");
  CHECK(stored("b", "diary") == "xxxxxxxxx");
}

struct Hasty final : Journal {
  Status pre_start(Context&) override {
    append("x");
    return {};
  }

  static constexpr std::string_view kind = "hasty";
};

TEST_CASE_FIXTURE(Fixture, "what would bypass the gate is refused") {
  kit.register_grain<Hasty>();
  CHECK(kit.ask_error(GrainOf<Hasty>("a"), Read{}, 1min).message().ends_with("only in a handler"));
  CHECK_FALSE(kit.system().register_grain<Diary>({.actor = {.stashing = true}}));
  CHECK_FALSE(kit.system().register_grain<Diary>(
      {.actor = {.reentrancy = Reentrancy{ReentrancyMode::allow_all}}}));
  CHECK(kit.system().register_grain<Diary>());
  const auto actor = start();
  TestProbe probe = kit.probe();
  kit.ask(actor, script([&](Journal&, ReceiveContext& ctx) {
            CHECK_FALSE(ctx.enable_reentrancy({ReentrancyMode::allow_all}));
            CHECK(probe.pid().ask(Read{}, 1s).error().is(ErrorCode::invalid_argument));
            CHECK(ctx.system()
                      .ask(GrainId("journal", "inactive"), Read{}, 1s)
                      .error()
                      .is(ErrorCode::invalid_argument));
            CHECK_THROWS_AS(HeldMessage{ctx}, const Error&);
          }));
  probe.expect_none();
}

TEST_CASE_FIXTURE(Fixture, "an actor whose state cannot be read does not start") {
  storage::Value value;
  SUBCASE("corrupt") {
    value = {"google.protobuf.StringValue", "\xff\xff"};
  }
  SUBCASE("of another type") {
    value = {"google.protobuf.Int64Value", ""};
  }
  store(value);
  kit.register_grain<Journal>();
  CHECK(kit.ask_error(grain_a, text_of("x")).is(ErrorCode::state_unreadable));
  kit.run();
  const auto row = *database->connection->get_actor("journal/a");
  CHECK((row && row->state.type == value.type && row->state.bytes == value.bytes));
}

TEST_CASE_FIXTURE(Fixture, "an actor does not start while its state cannot be loaded") {
  engine_test::SqliteStore sqlite;
  database->connection = sqlite.connect();
  store("kept");
  sqlite.sql(
      "UPDATE meta SET layout = layout + 1, oldest_version = layout + 1");  // The engine refuses
                                                                            // all requests.
  kit.register_grain<Journal>();
  CHECK(kit.ask_error(grain_a, text_of("x"), 1min).is(ErrorCode::state_unavailable));
  sqlite.sql("UPDATE meta SET layout = layout - 1, oldest_version = layout - 1");
  kit.advance(1s);
  CHECK(read(start()) == "kept");
}

TEST_CASE_FIXTURE(Fixture, "upgrade converts a state of another type") {
  struct Upgraded final : Journal {
    Result<StringValue> upgrade(std::string_view, std::string_view bytes) override {
      Int64Value old;
      CHECK(old.ParseFromString(std::string(bytes)));
      return text_of(std::to_string(old.value()));
    }
  };

  Int64Value old;
  old.set_value(42);
  store({"google.protobuf.Int64Value", old.SerializeAsString()});
  const auto actor = start<Upgraded>();
  kit.ask_error(actor, text_of("!"));
  kit.ask(actor, text_of("x"));
  CHECK(stored() == "42x");
}

TEST_CASE_FIXTURE(Fixture, "durable messages wait for their kind, and keep their order") {
  kit.ask(start(), script([](Journal& self, ReceiveContext&) {
            for (int i = 0; i < 600; ++i) self.send<Diary>("b", text_of(i % 2 == 0 ? "x" : "y"));
          }));
  kit.advance(1min);
  CHECK(kit.dead_letters().empty());
  kit.register_grain<Diary>();
  kit.advance(6s);
  std::string expected;
  for (int i = 0; i < 300; ++i) expected += "xy";
  CHECK(stored("b", "diary") == expected);
  CHECK(messages().empty());
}

TEST_CASE_FIXTURE(Fixture, "a durable message that is fetched again takes effect once") {
  const auto sender = start();
  const auto receiver = start("b");
  database->hold();
  kit.tell(sender, script([](Journal& self, ReceiveContext&) {
             for (const char* text : {"x", "y"}) self.send<Journal>("b", text_of(text));
           }));
  // With these wake-ups, a fetch precedes the save that removes the second message.
  for (int i = 0; i < 6; ++i) {
    kit.run();
    database->serve();
    wake_durable(kit.system(), "journal/b");
  }
  database->resume();
  CHECK(read(receiver) == "xy");
  CHECK(messages().empty());
}

TEST_CASE_FIXTURE(Fixture, "a rejected durable message is retried, and later ones overtake it") {
  start("b");
  kit.ask(start(), script([](Journal& self, ReceiveContext&) {
            self.send<Journal>("b", text_of("!"));
            self.send<Journal>("b", text_of("x"));
          }));
  kit.advance(2s);
  CHECK(stored("b") == "x");
  REQUIRE(messages().size() == 1);
  CHECK(messages()[0].message.attempts == 2);
  CHECK(messages()[0].error == "not now");
  Journal::refuses = false;
  kit.advance(2s);
  CHECK(stored("b") == "x!");
  CHECK(messages().empty());
}

TEST_CASE_FIXTURE(Fixture, "a reminder fires once and not early, unless it is cancelled") {
  const auto actor = start();
  kit.ask(actor, script([](Journal& self, ReceiveContext&) {
            self.remind(&self, text_of("old"), 1s, "replaced");
            self.remind(&self, text_of("new"), 10s, "replaced");
            self.remind(&self, text_of("cancelled"), 1s, "cancelled");
            self.cancel_reminder("cancelled");
          }));
  kit.crash(grain_a);
  kit.advance(9'999ms);
  CHECK(read(actor) == "");
  kit.advance(1s);
  CHECK(read(actor) == "new");
  CHECK(messages().empty());
}

TEST_CASE_FIXTURE(Fixture, "a reminder that becomes due during an outage fires afterwards") {
  const auto actor = start();
  kit.ask(actor, script([](Journal& self, ReceiveContext&) {
            self.remind(&self, text_of("x"), 10s, "r");
          }));
  database->hold();
  kit.advance(1min);
  database->resume();
  kit.advance(1s);
  CHECK(stored() == "x");
  CHECK(messages().empty());
}

TEST_CASE_FIXTURE(Fixture, "a reminder that is cancelled during its fetch has no effect") {
  const auto actor = start();
  kit.ask(actor, script([](Journal& self, ReceiveContext&) {
            self.remind(&self, text_of("x"), {}, "r");
          }));
  database->hold();
  wake_durable(kit.system(), "journal/a");
  kit.tell(actor, script([](Journal& self, ReceiveContext&) { self.cancel_reminder("r"); }));
  kit.run();
  database->resume();
  kit.advance(10s);
  CHECK(read(actor) == "");
}

TEST_CASE_FIXTURE(Fixture, "an erased actor leaves only its events") {
  const auto actor = start();
  kit.ask(actor, script([](Journal& self, ReceiveContext&) {
            self.append("x");
            self.remind(&self, text_of("x"), 1h, "r");
            self.record(text_of("event"));
          }));
  kit.ask(actor, script([](Journal& self, ReceiveContext&) { self.erase(); }));
  CHECK(read(actor) == "");
  REQUIRE(actor.stop());
  kit.run();
  const storage::StoreStatus status = *database->connection->status();
  CHECK(status.actors + status.empty_rows + status.reminders == 0);
  CHECK(status.last_event == 1);
}

TEST_CASE("a crash in the test kit loses no acknowledged change") {
  int lost = 0;
  with_seeds(50, [&](TestKit& kit) {
    kit.register_grain<Journal>();
    const GrainOf<Journal> actor("a");
    kit.ask(actor, text_of("acknowledged"));
    for (int i = 0; i < 5; ++i) kit.tell(actor, text_of("x"));
    kit.run_until([&] { return GrainAccess(kit.system()).find(actor).processed_count() == 6; });
    kit.crash(actor);
    const std::string text = kit.ask(actor, Read{}).text;
    CHECK(text.starts_with("acknowledged"));
    if (!text.ends_with("xxxxx")) ++lost;
  });
  CHECK(lost > 0);
}

TEST_CASE("durable messages take effect once while threads restart the actors") {
  constexpr int kMessages = 300;
  constexpr int kRounds = 10;
  const auto engine = storage::open_memory();
  const auto system = *ActorSystem::create("test", {.workers = 2, .state = {.engine = engine}});
  REQUIRE(system->start());
  REQUIRE(system->register_grain<Journal>());
  const auto activate = [&](const GrainId& grain) {
    REQUIRE(system->ask(grain, ActivateGrain(), 1min));
    return PidOf<Journal>(GrainAccess(*system).find(grain));
  };
  const auto sender = activate(GrainOf<Journal>("a"));
  const auto receiver = activate(GrainOf<Journal>("b"));
  {
    const std::jthread restarts([&](const std::stop_token& stopped) {
      while (!stopped.stop_requested()) {
        CHECK(sender.restart_blocking());
        CHECK(receiver.restart_blocking());
      }
    });
    const Script send =
        script([](Journal& self, ReceiveContext&) { self.send<Journal>("b", text_of("x")); });
    for (int round = 0; round < kRounds; ++round) {
      const auto of_sender = sender.restart_count();
      const auto of_receiver = receiver.restart_count();
      for (int i = 0; i < kMessages / kRounds; ++i) CHECK(sender.ask(send, 1min));
      goakt::PollLoop poll(1ms, 1min);
      while (sender.restart_count() <= of_sender || receiver.restart_count() <= of_receiver)
        REQUIRE_MESSAGE(poll.pause(), "an actor was not restarted during this round");
    }
  }
  const auto connection = engine->connect();
  for (goakt::PollLoop poll(1ms, 1min); !connection->list_messages({})->empty();)
    REQUIRE_MESSAGE(poll.pause(), "a message was not delivered");
  CHECK(receiver.ask(Read{}, 1min)->text.size() == kMessages);
}

}  // namespace durable_test
