#include "clerk.h"
#include "goakt/durable/storage/expiry.h"
#include "goakt/durable/storage/message_body.h"
#include "goakt/durable/storage/repair.h"
#include "stores.h"

#include <algorithm>
#include <string>
#include <utility>

namespace time_to_live_test {

using namespace durable_test;

struct Session final : Clerk {
  Status pre_start(Context&) override {
    seen_at_start = state().value();
    return {};
  }

  static inline std::string seen_at_start;
  static constexpr Duration time_to_live = 20s;
};

struct Expiring : ClerkFixture {
  void append(const std::string& more) {
    run([&](Clerk& self) { self.append(more); });
  }

  // Stores the state as a version of the class with that time to live does.
  void store_with(Duration time_to_live,
                  storage::Value value = {"google.protobuf.StringValue",
                                          text_of("old").SerializeAsString()}) {
    storage::Save save{.id = "clerk/a", .token = {}, .state = value};
    storage::Expiry(time_to_live).renew(save);
    storage::Repair repair = storage::put_state("clerk/a", 0, value);
    repair.effects = save.effects;
    REQUIRE(*storage::apply_repair(*database->connection, repair));
  }

  std::string in_database() const { return stored("a", "clerk"); }
};

TEST_CASE_FIXTURE(Expiring, "a state expires after its last change, whether it is active or not") {
  kit.register_grain<Session>();
  append("a");
  kit.advance(10'100ms);  // No poll is at the time of the expiry.
  append("b");
  kit.advance(10s);
  run([](Clerk& self) {
    self.record(text_of("These are no changes of the state."));
    self.remind(&self, text_of("late"), 15s, "late");
    CHECK(self.agenda() == "late=15 ");
  });
  kit.advance(9'999ms);
  CHECK(text() == "ab");
  SUBCASE("active") {}
  SUBCASE("inactive") {
    kit.deactivate(clerk);
  }
  kit.advance(1ms);
  append("c");
  CHECK(Session::seen_at_start == "");
  CHECK(agenda() == "");
  kit.advance(19s);
  CHECK(text() == "c");
  CHECK(database->connection->backlog()->lost_actors == 0);
}

TEST_CASE_FIXTURE(Expiring, "an expired state is removed without a message, and leaves no grain") {
  kit.register_grain<Session>();
  append("a");
  kit.deactivate(clerk);
  kit.advance(19s);
  CHECK(in_database() == "a");
  kit.advance(2s);
  CHECK(!kit.is_active(clerk));
  const storage::StoreStatus status = *database->connection->status();
  CHECK(status.actors + status.empty_rows + status.reminders + status.expiries == 0);
}

TEST_CASE_FIXTURE(Expiring, "a grain that stays active loses its state, too") {
  start<Session>();
  append("a");
  kit.advance(21s);
  CHECK(in_database() == "(none)");
  CHECK(kit.is_active(clerk));
  CHECK(messages().empty());
}

TEST_CASE_FIXTURE(Expiring, "changes that share a save set the expiry only once") {
  start<Session>();
  database->hold();
  for (int i = 0; i < 100; ++i) kit.tell(clerk, text_of("x"));
  kit.run();
  database->resume();
  CHECK(text().size() == 100);
  CHECK(messages().at(0).message.number <= 2);
}

TEST_CASE_FIXTURE(Expiring, "the time to live does not count against the limit of reminders") {
  kit.register_grain<Session>();
  run([](Clerk& self) {
    self.append("a");
    for (std::size_t i = 0; i < storage::kMaxLoadedReminders; ++i)
      self.remind(&self, text_of(""), 1h, std::to_string(i));
  });
  kit.deactivate(clerk);
  run([](Clerk& self) { CHECK(self.reminders().size() == storage::kMaxLoadedReminders); });
}

TEST_CASE("an expiry keeps owed work as dead letters while no type of rows exceeds its limit") {
  const WallTime end(1h), now = end + storage::Expiry::kLongestDelay;
  const storage::StoredExpiry expiry{20s, storage::StoredExpiry::Delay{end, now}};
  storage::Loaded row{.token = {}, .state = {"test.State", ""}, .now = now};
  row.own_rows.push_back({.key = {storage::RowKind::expiry}, .due = now, .expiry = expiry});
  for (std::size_t i = 0; i < storage::kMaxLoadedActivities; ++i) {
    const storage::RowKey key{storage::RowKind::activity, std::to_string(i)};
    row.own_rows.push_back({key, now});
    row.waiting.push_back({std::ssize(row.own_rows), key, now});
  }
  const storage::Transaction erasure = storage::Expiry(20s).on_load(row, TimePoint());
  const auto given_up =
      std::ranges::count(erasure.effects, storage::Effect::Op::give_up, &storage::Effect::op);
  CHECK(std::cmp_equal(given_up, storage::kMaxLoadedActivities));
}

TEST_CASE_FIXTURE(Expiring, "an erased state has no time to live") {
  kit.register_grain<Session>();
  append("a");
  run([](Clerk& self) {
    self.erase();
    self.remind(&self, text_of("x"), 30s, "later");
  });
  kit.advance(31s);
  CHECK(text() == "x");
}

TEST_CASE_FIXTURE(Expiring, "a state from before the time to live gets it at its next activation") {
  store_with(0s);
  kit.register_grain<Session>();
  kit.advance(30s);
  CHECK(text() == "old");
  kit.deactivate(clerk);
  kit.advance(19s);
  CHECK(in_database() == "old");
  kit.advance(2s);
  CHECK(in_database() == "(none)");
}

TEST_CASE_FIXTURE(Expiring, "a longer time to live counts from the last change") {
  kit.register_grain<Session>();
  store_with(5s);
  kit.advance(19s);
  CHECK(in_database() == "old");
  kit.advance(2s);
  CHECK(in_database() == "(none)");
}

TEST_CASE_FIXTURE(Expiring, "a shorter time to live applies only from the next change") {
  kit.register_grain<Session>();
  store_with(1min);
  kit.advance(30s);
  CHECK(text() == "old");
  SUBCASE("the state is only read") {
    kit.advance(29s);
  }
  SUBCASE("it is changed") {
    append("er");
    kit.advance(19s);
  }
  CHECK(in_database().starts_with("old"));
  kit.advance(2s);
  CHECK(in_database() == "(none)");
}

TEST_CASE_FIXTURE(Expiring, "a kind that no longer has a time to live keeps its states") {
  store_with(5s);
  kit.register_grain<Clerk>();
  kit.advance(10s);
  CHECK(text() == "old");
  CHECK(messages().empty());
}

TEST_CASE_FIXTURE(Expiring, "a state expires even if the class cannot read it") {
  store_with(20s, {"test.Unknown", "\xff"});
  kit.register_grain<Session>();
  kit.advance(21s);
  CHECK(!*database->connection->get_actor("clerk/a"));
}

TEST_CASE_FIXTURE(Expiring, "a state that an operator replaces begins its time again") {
  kit.register_grain<Session>();
  append("a");
  kit.deactivate(clerk);
  kit.advance(15s);
  const storage::ActorRow row = **database->connection->get_actor("clerk/a");
  REQUIRE(*apply_repair(*database->connection, put_state(row.id, row.version, row.state)));
  wake_durable(kit.system(), row.id);
  kit.advance(19s);
  CHECK(in_database() == "a");
  kit.advance(2s);
  CHECK(in_database() == "(none)");
}

// Notes the state that each text has met, and leaves it unchanged.
struct Witness final : Durable<StringValue> {
  Status see(const StringValue& text) {
    seen += text.value() + ":" + state().value() + " ";
    if (text.value() == "!") return fail("test.Refused", "no");
    return {};
  }

  static inline std::string seen;
  static constexpr std::string_view kind = "clerk";
  static constexpr Duration time_to_live = 6s;
  static constexpr auto handles = handlers(&Witness::see);
};

// Until the kind is registered, the database is that of a stopped node.
struct Stopped : Expiring {
  using Op = storage::Effect::Op;

  Stopped() {
    Witness::seen.clear();
    store_with(6s);
  }

  void store_text(Op op, const std::string& key, const std::string& text, Duration delay = {}) {
    const storage::MessageBody body{
        {"google.protobuf.StringValue", text_of(text).SerializeAsString()}};
    engine_test::Writer(*database->connection, "clerk/a")
        .commit({{op, key, delay / 1ms, encode(body)}});
  }
};

TEST_CASE_FIXTURE(Stopped, "what was due before an expiry runs before it, and nothing else does") {
  SUBCASE("a reminder") {
    store_text(Op::remind, "early", "owed", 3s);
    store_text(Op::remind, "late", "late", 6'500ms);
  }
  SUBCASE("a durable message") {
    store_text(Op::send, "clerk/a", "owed");
  }
  kit.advance(1h);
  kit.register_grain<Witness>();
  kit.ask(GrainOf<Witness>("a"), text_of("call"));
  CHECK(Witness::seen == "owed:old call: ");
  CHECK(messages().empty());
}

TEST_CASE_FIXTURE(Stopped, "work that keeps failing delays an expiry, and becomes a dead letter") {
  store_text(Op::remind, "failing", "!", 3s);
  store_text(Op::send, "clerk/a", "!");
  store_text(Op::remind, "late", "late", 1h);
  kit.advance(7s);
  kit.register_grain<Witness>();
  kit.advance(5min);
  CHECK(in_database() == "old");
  kit.advance(5min);
  CHECK(in_database() == "(none)");
  CHECK(messages().size() == 2);
  CHECK(database->connection->backlog()->dead_letters == 2);
}

}  // namespace time_to_live_test
