// Ids across a restore, the removal of empty rows, and retries after an erasure.

#include "durable_fixture.h"
#include "goakt/durable/activities/activity.h"
#include "goakt/durable/storage/message_body.h"
#include "goakt/durable/storage/repair.h"
#include "goakt/durable/storage/stable_id.h"
#include "goakt/durable/transactions/pruning.h"
#include "stores.h"

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace upkeep_test {

using namespace durable_test;
using Op = storage::Effect::Op;

struct Bill {
  static constexpr std::string_view kind = "bill";

  Result<StringValue> run(const StringValue& request, ActivityContext&) const { return request; }
};

// Notes the id of each message under its text.
class Clerk : public Durable<StringValue> {
  Status on(const StringValue& message, ReceiveContext& ctx) {
    const std::string& text = message.value();
    ids[text].insert(ctx.request_id());
    if (text == "plan") remind(this, text_of("work"), 1s, "work");
    if (text == "recur") remind_every(this, text_of("run"), 1s, "run");
    if (text == "work") work();
    return {};
  }

  void work() {
    if (!extra.empty()) send<Clerk>("b", text_of(extra));
    send<Clerk>("b", text_of("twice"));
    send<Clerk>("b", text_of("twice"));
    remind(this, text_of("later"), 1s, "later");
    remind(this, text_of("renamed"), 1s, "name" + extra);
    start<Bill>(this, "fixed", text_of("paid"));
    start<Bill>(this, "varying", text_of("other" + extra));
  }

  void accepted(const ActivityAccepted&) {}

  void failed(const ActivityFailed&) {}

 public:
  static inline std::map<std::string, std::set<std::string>> ids;
  static inline std::string extra;
  static constexpr std::string_view kind = "clerk";
  static constexpr auto handles = handlers(&Clerk::on, &Clerk::accepted, &Clerk::failed);
};

struct Office : Fixture {
  Office() {
    Clerk::ids.clear();
    Clerk::extra.clear();
    start<Clerk>("a", Directive::restart);
    kit.stub<Bill>([](const StringValue& request, ActivityContext& ctx) -> Result<StringValue> {
      Clerk::ids["activity"].insert(ctx.id());
      return request;
    });
  }

  void restore(const storage::DueMessage& reminder) {
    engine_test::Writer(*database->connection, "clerk/a")
        .commit(
            {{Op::forget}, {Op::remind, reminder.key.name, 0, reminder.body, reminder.schedule}});
  }

  const GrainOf<Clerk> clerk{"a"};
};

TEST_CASE_FIXTURE(Office, "restored work keeps its ids where cause, name and content are equal") {
  kit.ask(clerk, text_of("plan"));
  const storage::DueMessage backup = messages().at(0).message;
  kit.advance(10s);
  const auto first = std::exchange(Clerk::ids, {});
  CHECK(first.at("twice").size() == 2);

  Clerk::extra = "x";
  restore(backup);
  kit.advance(10s);
  auto second = std::exchange(Clerk::ids, {});
  for (const char* text : {"work", "twice", "later", "paid"})
    CHECK(second.at(text) == first.at(text));
  CHECK(second.at("renamed") != first.at("renamed"));
  second.at("activity").insert(first.at("activity").begin(), first.at("activity").end());
  CHECK(second.at("activity").size() == 3);

  // A new call is another cause, even if its reminder gets the number of a lost one.
  kit.ask(clerk, text_of("plan"));
  storage::DueMessage fresh = messages().at(0).message;
  fresh.number = backup.number;
  CHECK(storage::message_id("clerk/a", fresh) != storage::message_id("clerk/a", backup));
  kit.advance(10s);
  for (const char* text : {"work", "twice", "later", "paid"})
    CHECK(Clerk::ids.at(text) != first.at(text));
}

TEST_CASE_FIXTURE(Office, "each run of a reminder has its own id, also if 2.0 has stored it") {
  kit.ask(clerk, text_of("recur"));
  kit.advance(3500ms);
  CHECK(std::exchange(Clerk::ids, {}).at("run").size() == 3);

  storage::DueMessage old = messages().at(0).message;
  old.body = encode(storage::MessageBody{storage::decode_message_body(old.body)->message});
  old.body.front() = '\x95';  // an array of five fields
  old.body.pop_back();
  restore(old);
  const std::string id = storage::message_id("clerk/a", messages().at(0).message);
  kit.advance(10s);
  CHECK(Clerk::ids.at("run").contains(id));
  CHECK(Clerk::ids.at("run").size() > 3);
  CHECK(!storage::decode_message_body(messages().at(0).message.body)->nonce.empty());
  // The formula of release 2.0.
  CHECK(storage::message_id("clerk/a", {.number = 7, .body = "x"}) ==
        "e330521736a1d9129f492e40e97721d3");
}

TEST_CASE_FIXTURE(Office, "a node removes the empty rows of inactive grains, and no others") {
  storage::Connection& db = *database->connection;
  const Uuid token = db.list_empty_rows("", 1)->at(0).token;
  engine_test::Writer outbox(db, std::string(internal::kOutboxKind) + "/orders");
  for (int i = 0; i < 300; ++i) engine_test::Writer(db, "clerk/crashed" + std::to_string(i));
  kit.advance(2 * internal::kPruneInterval + 10s);
  CHECK(db.status()->empty_rows == 2);
  CHECK(db.list_empty_rows("clerk/", 1)->at(0).token == token);
  CHECK(outbox.is_current());
}

TEST_CASE_FIXTURE(Office, "the retry of an erased key runs no handler") {
  kit.ask(clerk, with_key("k", text_of("plan")));
  for (storage::Erasure erasure(*database->connection, "clerk/a"); !erasure.is_done();)
    REQUIRE(erasure.step());
  Clerk::ids.clear();
  wake_durable(kit.system(), "clerk/a");
  kit.advance(10s);
  const Error error = kit.ask_error(clerk, with_key("k", text_of("plan")));
  CHECK(error.message() == "the message was handled before, but its result was erased");
  CHECK(Clerk::ids.empty());
}

}  // namespace upkeep_test
