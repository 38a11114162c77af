#include "durable_fixture.h"
#include "goakt/actor/inspection/running_actor.h"
#include "goakt/base/limits.h"
#include "goakt/durable/activities/activity.h"
#include "goakt/durable/activities/activity_metrics.h"
#include "goakt/durable/activities/error_marks.h"
#include "goakt/durable/storage/message_body.h"
#include "stores.h"

#include <algorithm>
#include <atomic>
#include <future>
#include <set>
#include <stdexcept>
#include <string>
#include <thread>
#include <vector>

namespace activities_test {

using namespace durable_test;

struct Charge {
  static constexpr std::string_view kind = "charge";

  Task<Result<StringValue>> run(const StringValue& request, ActivityContext& ctx) const {
    auto begin = [&](const std::function<void(Result<StringValue>)>& done) { done(request); };
    const Result<StringValue> echo = co_await ctx.call<StringValue>(begin);
    const auto sign = [text = prefix + echo->value()] { return text_of(text); };
    Result<StringValue> receipt = co_await ctx.offload(sign);
    co_return receipt;
  }

  std::string prefix = {};
};

// Blocks until the gate opens, and has no result.
struct Mail {
  static constexpr std::string_view kind = "mail";

  Status run(const StringValue&, ActivityContext&) const {
    ++*calls;
    if (gate.valid()) gate.wait();
    return {};
  }

  std::atomic<int>* calls;
  std::shared_future<void> gate = {};
};

class Buyer;

struct Order {
  std::function<Status(Buyer&, ReceiveContext&)> run;
};

// Its state lists the outcomes that it has accepted.
class Buyer : public Durable<StringValue> {
  Status paid(const StringValue& receipt, ReceiveContext& ctx) {
    append(std::string(activity_name()) + "=" + receipt.value() + ";");
    return on_result ? on_result(*this, ctx) : Status();
  }

  void accepted(const ActivityAccepted& m) {
    append(m.name() + "?" + m.reason() + "|" + std::to_string(m.status()) + "|" + m.body() + ";");
  }

  void failed(const ActivityFailed& m) {
    StringValue request;
    CHECK(m.request().UnpackTo(&request));
    CHECK(m.name() == activity_name());
    append(m.name() + "!" + m.kind() + "|" + request.value() + "|" + m.error_type() + "|" +
           m.error() + "|" + std::to_string(m.attempts()) + ";");
  }

  Note read(const Read&) const { return {state().value()}; }

  Note identify(const Int64Value&, ReceiveContext& ctx) {
    ids.push_back(ctx.request_id());
    throw std::runtime_error("so that its key stays unused");
  }

  Status order(const Order& m, ReceiveContext& ctx) { return m.run(*this, ctx); }

 public:
  using Durable::cancel_activity, Durable::erase, Durable::remind, Durable::reminders;

  void charge(std::string_view name, const std::string& what) {
    start<Charge>(this, name, text_of(what));
  }

  void mail(std::string_view name) { start<Mail>(this, name, StringValue()); }

  void append(const std::string& text) { change().mutable_value()->append(text); }

  static inline std::function<Status(Buyer&, ReceiveContext&)> on_result;
  static inline std::vector<std::string> ids;
  static constexpr std::string_view kind = "buyer";
  static constexpr auto handles = handlers(&Buyer::paid, &Buyer::accepted, &Buyer::failed,
                                           &Buyer::read, &Buyer::identify, &Buyer::order);
};

struct ShortLivedBuyer final : Buyer {
  static constexpr Duration time_to_live = 3s;
};

Order order_of(std::function<void(Buyer&)> job) {
  return {[job = std::move(job)](Buyer& self, ReceiveContext&) {
    job(self);
    return Status();
  }};
}

struct Shop : Fixture {
  Shop() {
    Buyer::on_result = nullptr;
    Buyer::ids.clear();
  }

  // The service fails with `error` if that is set, and else echoes the request.
  void open(const StubOptions& how = {}) {
    if (GrainAccess(kit.system()).options_of(Buyer::kind) == nullptr)
      start<Buyer>("a", Directive::restart);
    kit.stub<Charge>(
        [this](const StringValue& request, ActivityContext& ctx) -> Result<StringValue> {
          calls.push_back({ctx.id(), ctx.attempt(), ctx.stop_token()});
          if (error) return unexpected(error->clone());
          return request;
        },
        how);
  }

  void run(std::function<void(Buyer&)> job) { kit.ask(buyer, order_of(std::move(job))); }

  void charge(const std::string& what = "x", const std::string& name = "pay") {
    run([&](Buyer& self) { self.charge(name, what); });
    kit.run();
  }

  std::string text() { return kit.ask(buyer, Read{}).text; }

  ActivityMetric metric() { return activity_metrics(kit.system()).at(0); }

  std::uint64_t ended(AttemptEnd end) { return metric().ended[static_cast<std::size_t>(end)]; }

  StoredActivity stored_activity() const {
    const auto rows = messages();
    REQUIRE(rows.size() == 1);
    StoredActivity row;
    REQUIRE(row.ParseFromString(storage::decode_message_body(rows[0].message.body)->message.bytes));
    return row;
  }

  // The stub uses the members below, so the kit must end first.
  ~Shop() { static_cast<void>(kit.system().stop()); }

  struct Call {
    std::string id;
    int attempt;
    std::stop_token stop;
  };

  std::vector<Call> calls;
  std::optional<Error> error;
  const GrainOf<Buyer> buyer{"a"};
};

// -- Start and result

TEST_CASE_FIXTURE(Shop, "an activity starts after the commit, and its result needs no poll") {
  open();
  database->hold();
  auto ordered = kit.begin_ask(buyer, order_of([](Buyer& self) { self.charge("pay", "x"); }));
  kit.run();
  CHECK(calls.empty());
  database->resume();
  kit.run();
  CHECK(ordered.is_done());
  CHECK(calls.size() == 1);
  CHECK(stored("a", "buyer") == "pay=x;");
  CHECK(messages().empty());
  CHECK(ended(AttemptEnd::succeeded) == 1);
  CHECK(metric().running == 0);
}

TEST_CASE_FIXTURE(Shop, "a handler that is rolled back starts and cancels nothing") {
  open({.delay = 1s});
  charge("kept");
  kit.ask_error(buyer, Order{[](Buyer& self, ReceiveContext&) -> Status {
                  self.charge("pay", "replacement");
                  self.charge("other", "new");
                  return fail("test.Refused", "no");
                }});
  kit.advance(1min);
  CHECK(calls.size() == 1);
  CHECK(text() == "pay=kept;");
}

TEST_CASE_FIXTURE(Shop, "the actor handles messages and reminders while an attempt runs") {
  open({.delay = 20s});
  charge();
  run([](Buyer& self) {
    CHECK(self.reminders().empty());
    self.remind(&self, text_of("alarm"), 1s, "pay");
  });
  kit.advance(2s);
  CHECK(text() == "=alarm;");
  const std::int64_t number = messages().at(0).message.number;
  kit.advance(7s);
  CHECK(messages().at(0).message.number == number);  // It has not been written again.
  kit.advance(13s);
  CHECK(calls.size() == 1);
  CHECK(text() == "=alarm;pay=x;");
}

TEST_CASE_FIXTURE(Shop, "a result whose handler fails is kept, and the service is called once") {
  open();
  kit.allow_failures();
  Buyer::on_result = [](Buyer&, ReceiveContext& ctx) -> Status {
    Buyer::ids.push_back(ctx.request_id());
    if (Buyer::ids.size() == 1) throw std::runtime_error("planned");
    if (Buyer::ids.size() == 2) return fail("test.Refused", "no");
    return {};
  };
  charge();
  kit.advance(10s);
  CHECK(text() == "pay=x;");
  CHECK(calls.size() == 1);
  CHECK(Buyer::ids == std::vector<std::string>(3, Buyer::ids.at(0)));
}

TEST_CASE_FIXTURE(Shop, "the handler of a result can start the next activity of that name") {
  open();
  Buyer::on_result = [this](Buyer& self, ReceiveContext&) {
    if (calls.size() == 1) self.charge("pay", "y");
    return Status();
  };
  charge();
  CHECK(text() == "pay=x;pay=y;");
  CHECK(calls.at(0).id != calls.at(1).id);
}

TEST_CASE_FIXTURE(Shop, "a step from one activity to the next is one request, and keeps the row") {
  open({.delay = 1ms});
  Buyer::on_result = [](Buyer& self, ReceiveContext&) {
    self.charge("pay", "y");
    return Status();
  };
  charge();
  const auto version = [this] { return (*database->connection->get_actor("buyer/a"))->version; };
  const std::int64_t number = messages().at(0).message.number;
  database->hold();
  for (std::size_t step = 2; step <= 4; ++step) {
    kit.advance(1ms);
    CHECK(calls.size() == step - 1);
    database->serve();
    kit.run();
    CHECK(calls.size() == step);
  }
  CHECK(version() == 4);
  CHECK(messages().at(0).message.number == number);
  database->resume();
}

TEST_CASE_FIXTURE(Shop, "after an interruption, an outcome is stored before its handler runs") {
  open({.delay = 1s});
  std::string stored_type;
  Buyer::on_result = [&](Buyer&, ReceiveContext&) {
    stored_type = storage::decode_message_body(messages().at(0).message.body)->message.type;
    return Status();
  };
  charge();
  kit.crash(buyer);
  kit.advance(20s);
  CHECK(stored_type == "google.protobuf.StringValue");
}

TEST_CASE("if the database rejects the changes of its handler, a result is kept") {
  engine_test::SqliteStore store;
  Shop shop;
  shop.database->connection = store.connect();
  shop.open();
  store.sql(
      "CREATE TRIGGER rejects BEFORE UPDATE ON actors WHEN length(NEW.state) > 0 "
      "BEGIN SELECT raise(ABORT, 'no state'); END");
  int runs = 0;
  Buyer::on_result = [&](Buyer&, ReceiveContext&) {
    if (++runs == 2) store.sql("DROP TRIGGER rejects");
    return Status();
  };
  shop.charge();
  shop.kit.advance(3s);
  CHECK(runs == 2);
  CHECK(shop.calls.size() == 1);
  CHECK(shop.text() == "pay=x;");
}

TEST_CASE_FIXTURE(Shop, "an outcome does not overtake the fetch that follows a load") {
  kit.allow_failures();
  open({.delay = 1ms});
  charge();
  const storage::MessageBody body{
      {"google.protobuf.StringValue", text_of("sent").SerializeAsString()}};
  const storage::Effect send{storage::Effect::Op::send, "buyer/a", 0, encode(body)};
  engine_test::Writer(*database->connection, "buyer/b").commit({send, send});
  database->hold();
  auto restarts = kit.begin_ask(buyer, Int64Value());
  kit.run();
  database->serve();  // the check of the failed handler's read
  kit.run();
  database->serve();  // the load
  kit.run();
  kit.advance(1ms);
  database->resume();
  kit.run();
  CHECK(restarts.is_done());
  CHECK(text() == "=sent;=sent;pay=x;");
}

// -- Failures

TEST_CASE_FIXTURE(Shop, "failed attempts have one id, and end with one ActivityFailed") {
  open({.options = {.attempts = 3}});
  error = Error::user("pay.Down", "try later");
  charge();
  CHECK(stored_activity().error() == "try later");
  kit.advance(1min);
  REQUIRE(calls.size() == 3);
  CHECK(calls[2].id == calls[0].id);
  CHECK(calls[2].attempt == 3);
  CHECK(text() == "pay!charge|x|pay.Down|try later|3;");
  CHECK(messages().empty());
}

TEST_CASE_FIXTURE(Shop, "a final error is not retried") {
  open();
  error = final_error(Error::user("pay.Declined", "no funds")).with_hint("use another card");
  charge();
  CHECK(text() == "pay!charge|x|pay.Declined|no funds|1;");
  CHECK(ended(AttemptEnd::refused) == 1);
}

TEST_CASE_FIXTURE(Shop,
                  "an exception is a failed attempt, and a result that is too large is accepted") {
  open();
  kit.stub<Charge>([](const StringValue&, ActivityContext& ctx) -> Result<StringValue> {
    if (ctx.attempt() == 1) throw std::runtime_error("planned");
    return text_of(std::string(2 << 20, 'x'));
  });
  charge();
  kit.advance(5s);
  CHECK(text() == "pay?the result has 2097157 bytes, and the limit is 1048576|0|;");
  CHECK(ended(AttemptEnd::failed) == 1);
  CHECK(ended(AttemptEnd::accepted) == 1);
}

TEST_CASE_FIXTURE(Shop, "an accepted request is no failure, however its error is wrapped") {
  open();
  error =
      final_error(accepted_error(Error::user("pay.Odd", "odd"), 201, "7")).while_doing("paying");
  charge();
  kit.advance(1min);
  CHECK(calls.size() == 1);
  CHECK(text() == "pay?paying: odd|201|7;");
}

TEST_CASE_FIXTURE(Shop, "an answer after the timeout is ignored") {
  open({.delay = 3s, .options = {.timeout = 1s}});
  charge();
  kit.advance(1s);
  CHECK(calls.at(0).stop.stop_requested());
  CHECK(ended(AttemptEnd::timed_out) == 1);
  open();
  kit.advance(1min);
  CHECK(calls.size() == 2);
  CHECK(text() == "pay=x;");
}

TEST_CASE_FIXTURE(Shop, "an error without a type of its own has the name of its code") {
  open({.delay = 3s, .options = {.timeout = 1s, .attempts = 1}});
  charge();
  kit.advance(2s);
  CHECK(text().starts_with("pay!charge|x|request_timeout|"));
}

TEST_CASE_FIXTURE(Shop, "a lack of room on the node uses no attempt, and opens no breaker") {
  const CircuitBreaker::Options breaker{.min_requests = 2, .open_timeout = 1h};
  open({.options = {.attempts = 1, .backoff = {1s, 2s}, .breaker = breaker}});
  error = internal::postponement(Error(ErrorCode::overloaded, "no room"));
  charge();
  kit.advance(30s);
  CHECK(ended(AttemptEnd::postponed) > 2);
  CHECK(stored_activity().error() == "no room");
  error.reset();
  kit.advance(10s);
  CHECK(text() == "pay=x;");
}

TEST_CASE_FIXTURE(Shop, "a kind whose attempts keep failing is reported until one succeeds") {
  open({.options = {.attempts = 0, .backoff = {1s, 2s}}});
  error = Error::user("pay.Down", "try later");
  charge();
  kit.advance(50s);
  CHECK(metric().lasting_error == "");
  kit.advance(20s);
  CHECK(metric().lasting_error == "try later");
  error.reset();
  kit.advance(5s);
  CHECK(metric().lasting_error == "");
}

TEST_CASE_FIXTURE(Shop,
                  "an activity waits for its kind as a failed message, and loses no attempt") {
  start<Buyer>();
  charge();
  kit.advance(10s);
  CHECK(messages().at(0).error.find("no kind of activity \"charge\"") != std::string::npos);
  CHECK(database->connection->backlog()->failed == 1);
  open({.options = {.attempts = 1}});
  kit.advance(20s);
  CHECK(calls.at(0).attempt == 1);
  CHECK(text() == "pay=x;");
}

TEST_CASE_FIXTURE(Shop, "a row that cannot run is recorded as a failure of its activity") {
  start<Buyer>();
  charge();
  kit.advance(10s);
  const auto rows = *database->connection->list_failures("buyer/a");
  REQUIRE(rows.size() == 1);
  CHECK(rows[0].failure.kind == storage::Failure::Kind::activity);
  CHECK(rows[0].failure.name == "pay");
}

TEST_CASE_FIXTURE(Shop, "waiting activities do not keep a grain from listing its reminders") {
  open({.delay = 1h, .options = {.timeout = 2h}});
  run([](Buyer& self) { self.remind(&self, text_of(""), 1h, "later"); });
  // The changes of one message have a limit.
  for (std::size_t started = 0; started < storage::kMaxLoadedReminders;)
    run([&](Buyer& self) {
      for (int i = 0; i < 1'000; ++i) self.charge(std::to_string(started++), "x");
    });
  run([](Buyer& self) { CHECK(self.reminders().size() == 1); });
  kit.crash(buyer);
  run([](Buyer& self) { CHECK(self.reminders().size() == 1); });
}

// -- Cancellation

TEST_CASE_FIXTURE(Shop, "an activity that is removed while it runs is stopped, and sends nothing") {
  open({.delay = 5s});
  charge();
  std::string expected;
  SUBCASE("cancelled") {
    run([](Buyer& self) { self.cancel_activity("pay"); });
  }
  SUBCASE("erased") {
    run([](Buyer& self) { self.erase(); });
  }
  SUBCASE("replaced") {
    charge("y");
    expected = "pay=y;";
  }
  CHECK(calls.at(0).stop.stop_requested());
  kit.advance(1min);
  CHECK(text() == expected);
  CHECK(messages().empty());
  CHECK(ended(AttemptEnd::canceled) == 1);
  CHECK(metric().running == 0);
}

TEST_CASE_FIXTURE(Shop, "an activity delays the expiry of the state, but not for ever") {
  start<ShortLivedBuyer>();
  const auto order_with = [&](Duration delay) {
    open({.delay = delay, .options = {.timeout = 1h}});
    run([](Buyer& self) {
      self.append("ordered;");
      self.charge("pay", "x");
    });
  };
  SUBCASE("it ends in time") {
    order_with(10s);
    kit.advance(11s);
    CHECK(text() == "ordered;pay=x;");
    kit.advance(3s);
  }
  SUBCASE("it takes too long") {
    order_with(11min);
    kit.advance(11min + 1s);
    CHECK(messages().at(0).is_dead_letter);
  }
  CHECK(calls.size() == 1);
  CHECK(text() == "");
}

// -- Restarts, deactivations and crashes

TEST_CASE_FIXTURE(Shop, "an attempt outlasts a restart of its grain") {
  open({.delay = 5s});
  charge();
  kit.ask_error(buyer, Int64Value());
  kit.advance(6s);
  CHECK(calls.size() == 1);
  CHECK(text() == "pay=x;");
}

TEST_CASE_FIXTURE(Shop, "an attempt does not outlast what another activation has written") {
  open({.delay = 5s});
  charge();
  engine_test::Writer(*database->connection, "buyer/a").commit({{storage::Effect::Op::forget}});
  REQUIRE(GrainAccess(kit.system()).find(buyer).restart());
  kit.advance(1min);
  CHECK(text() == "");
}

TEST_CASE_FIXTURE(Shop, "an attempt keeps an idle grain active") {
  kit.register_grain<Buyer>({.deactivate_after = 1s});
  open({.delay = 10s});
  charge();
  kit.advance(20s);
  CHECK(calls.size() == 1);
  CHECK(!kit.is_active(buyer));
  CHECK(text() == "pay=x;");
}

TEST_CASE_FIXTURE(Shop, "a deactivation hands the activity to the next activation at once") {
  open({.delay = 5s, .options = {.attempts = 1}});
  charge();
  GrainAccess(kit.system()).deactivate(buyer, 1s);
  kit.advance(1s);
  REQUIRE(calls.size() == 2);
  CHECK(calls[0].stop.stop_requested());
  CHECK(calls[1].id == calls[0].id);
  CHECK(stored_activity().interruptions() == 0);
  kit.advance(5s);
  CHECK(text() == "pay=x;");
}

TEST_CASE_FIXTURE(Shop, "after a crash an attempt is repeated long before its timeout") {
  open({.delay = 5s, .options = {.timeout = 1h, .attempts = 1}});
  charge();
  kit.crash(buyer);
  kit.advance(9s);
  CHECK(calls.size() == 1);
  kit.advance(3s);
  REQUIRE(calls.size() == 2);
  CHECK(calls[1].id == calls[0].id);
  CHECK(stored_activity().interruptions() == 1);
  kit.advance(5s);
  CHECK(text() == "pay=x;");
}

TEST_CASE_FIXTURE(Shop, "an activity whose attempts are always interrupted fails if it may") {
  int limit = 0;
  SUBCASE("without a limit") {}
  SUBCASE("with a limit") {
    limit = 3;
  }
  open({.delay = 5s, .options = {.timeout = 10s, .attempts = limit}});
  charge();
  for (std::size_t attempt = 1; attempt <= 10; ++attempt) {
    kit.run_until([&] { return calls.size() == attempt; }, 20s);
    kit.crash(buyer);
  }
  kit.advance(1min);
  CHECK(calls.size() == (limit == 0 ? 11 : 10));
  CHECK(text().starts_with(limit == 0 ? "pay=x;" : "pay!charge|x|interrupted|10 attempts"));
  CHECK(messages().empty());
}

// Names the actor that a signal would be blamed on.
struct BlockingWitness {
  static constexpr std::string_view kind = Charge::kind;

  static Result<StringValue> run(const StringValue&, ActivityContext&) {
    return text_of(std::string(running_actor().root));
  }
};

struct OffloadingWitness {
  static constexpr std::string_view kind = Charge::kind;

  Task<Result<StringValue>> run(const StringValue&, ActivityContext& ctx) const {
    const auto witness = [] { return text_of(std::string(running_actor().root)); };
    Result<StringValue> blamed = co_await ctx.offload(witness);
    co_return blamed;
  }
};

TEST_CASE_FIXTURE(Shop, "a signal in an attempt is blamed on its grain") {
  start<Buyer>();
  SUBCASE("coroutine") {
    kit.stub<Charge>(BlockingWitness::run);
  }
  SUBCASE("blocking") {
    REQUIRE(kit.system().register_activity<BlockingWitness>({}));
  }
  SUBCASE("offloaded") {
    REQUIRE(kit.system().register_activity<OffloadingWitness>({}));
  }
  charge();
  CHECK(text() == "pay=" + buyer.text() + ";");
}

// -- Concurrency

TEST_CASE_FIXTURE(Shop,
                  "waiting for a slot uses neither attempts nor time, and delays no other kind") {
  open({.delay = 10s, .options = {.timeout = 11s, .attempts = 1, .concurrency = 2}});
  std::atomic<int> mails = 0;
  REQUIRE(kit.system().register_activity<Mail>({}, &mails));
  for (int i = 0; i < 20; ++i) charge("x", "pay" + std::to_string(i));
  run([](Buyer& self) { self.mail("receipt"); });
  kit.run();
  CHECK(mails == 1);
  CHECK(metric().running == 2);
  CHECK(metric().waiting == 18);
  kit.advance(95s);
  CHECK(ended(AttemptEnd::succeeded) == 18);
  kit.advance(6s);
  CHECK(calls.size() == 20);
  CHECK(text().find('!') == std::string::npos);
  CHECK(messages().empty());
  // Each one takes four saves, and at most five more while it waits for up to 90 seconds.
  CHECK((*database->connection->get_actor("buyer/a"))->version < 20 * (4 + 5));
}

TEST_CASE_FIXTURE(Shop, "activities that have waited long continue within a minute of a crash") {
  open({.delay = 1h, .options = {.timeout = 2h, .concurrency = 1}});
  for (int i = 0; i < 10; ++i) charge("x", "pay" + std::to_string(i));
  kit.advance(6min);
  kit.crash(buyer);
  kit.advance(70s);
  CHECK(calls.size() == 2);
  CHECK(metric().waiting == 9);
}

TEST_CASE_FIXTURE(Shop, "activities beyond the line wait in the database") {
  open({.delay = 1s, .options = {.concurrency = 1}});
  kit.stub<Charge>([](const StringValue&, ActivityContext&) { return text_of("x"); },
                   {.delay = 1s});
  const std::uint64_t before = times_reached(Limit::waiting_activities);
  for (int i = 0; i < 70; ++i) charge(std::string(1'000'000, 'x'), "pay" + std::to_string(i));
  CHECK(times_reached(Limit::waiting_activities) > before);
  CHECK(metric().waiting < 69);
  kit.run_until([&] { return ended(AttemptEnd::succeeded) == 70; }, 5min);
}

TEST_CASE_FIXTURE(Shop, "a grain that cannot commit gives up its slots, and continues later") {
  open({.options = {.concurrency = 1}});
  database->hold();
  kit.tell(buyer, order_of([](Buyer& self) {
             self.charge("a", "x");
             self.charge("b", "y");
           }));
  kit.run();
  CHECK(metric().running == 1);
  kit.advance(11s);
  CHECK(metric().running == 0);
  CHECK(metric().waiting == 0);
  database->resume();
  kit.advance(1min);
  CHECK(calls.size() == 2);
  CHECK(messages().empty());
}

TEST_CASE_FIXTURE(Shop, "an attempt that has ended frees its slot before its outcome is stored") {
  open({.delay = 1s});
  charge();
  database->hold();
  kit.allow_failures();
  kit.tell(buyer, order_of([](Buyer& self) { self.append("before;"); }));
  kit.tell(buyer, Int64Value());  // The restart waits for that commit.
  kit.advance(2s);
  CHECK(ended(AttemptEnd::succeeded) == 1);
  CHECK(metric().running == 0);
  database->resume();
  kit.advance(1s);
  CHECK(calls.size() == 1);
  CHECK(text() == "before;pay=x;");
}

TEST_CASE_FIXTURE(Shop, "an open breaker spares the service and the attempts") {
  const CircuitBreaker::Options breaker{.min_requests = 2, .open_timeout = 30s};
  open({.options = {.attempts = 2, .breaker = breaker}});
  error = Error::user("pay.Down", "try later");
  for (const char* const name : {"a", "b", "c", "d"}) charge("x", name);
  kit.advance(25s);
  CHECK(calls.size() == 2);
  CHECK(metric().waiting == 4);
  error.reset();
  kit.advance(10s);
  CHECK(ended(AttemptEnd::succeeded) == 4);
  CHECK(messages().empty());
}

// -- Registration, ids and spans

TEST_CASE_FIXTURE(Shop, "invalid kinds and names of activities are refused") {
  ActorSystem& system = kit.system();
  CHECK(!system.register_activity<Charge>({.timeout = 0s}));
  CHECK(!system.register_activity<Charge>({.attempts = -1}));
  CHECK(!system.register_activity<Charge>({.concurrency = 0}));
  CHECK(!system.register_activity<Charge>({.backoff = {2s, 1s}}));
  CHECK(system.register_activity<Charge>({}));
  CHECK(!system.register_activity<Charge>({}));
  open();
  CHECK(kit.ask_error(buyer, order_of([](Buyer& self) { self.charge("", "x"); })).message() ==
        "\"\" is not a valid name of an activity");
}

TEST_CASE_FIXTURE(Shop, "the runs of one keyed message have one request id, which no other has") {
  open();
  for (int run = 0; run < 2; ++run) kit.ask_error(buyer, with_key("k", Int64Value()));
  CHECK(Buyer::ids.at(0) == Buyer::ids.at(1));
  CHECK(Buyer::ids.at(0).size() == 32);
  kit.ask_error(buyer, with_key("l", Int64Value()));
  kit.ask_error(GrainOf<Buyer>("b"), with_key("k", Int64Value()));
  kit.ask_error(buyer, with_caller(Caller::user("alice"), with_key("k", Int64Value())));
  for (int run = 0; run < 2; ++run) kit.ask_error(buyer, Int64Value());
  CHECK(std::set(Buyer::ids.begin(), Buyer::ids.end()).size() == 6);
}

struct SpanList final : Tracer {
  bool should_sample() noexcept override { return true; }

  void record(SpanRecord span) noexcept override {
    if (span.name == "activity charge") spans.push_back(std::move(span));
  }

  std::vector<SpanRecord> spans;
};

TEST_CASE("each attempt is a span in the trace of the message that has started the activity") {
  Buyer::on_result = nullptr;
  const auto tracer = std::make_shared<SpanList>();
  std::vector<std::uint64_t> parents;
  TestKit kit(1, {.tracer = tracer});
  kit.register_grain<Buyer>();
  kit.stub<Charge>([&](const StringValue& request, ActivityContext& ctx) -> Result<StringValue> {
    parents.push_back(TraceParent::of(ctx.context().get())->span_id);
    if (ctx.attempt() == 1) return fail("pay.Down", "try later");
    return request;
  });
  const Span request = Span::of_request(kit.system(), "test", {});
  kit.tell(GrainId("buyer/a"), Message::of(order_of([](Buyer& self) {
                                 self.charge("pay", "x");
                               })).with_context(request.context()));
  kit.advance(5s);
  const std::vector<SpanRecord>& spans = tracer->spans;
  REQUIRE(spans.size() == 2);
  CHECK(spans[0].error == "try later");
  CHECK(!spans[1].error);
  CHECK(spans[1].id.trace_id == TraceParent::of(request.context().get())->trace_id);
  CHECK(parents == std::vector{spans[0].id.span_id, spans[1].id.span_id});
}

// -- With threads and real databases

template <class Condition>
void eventually(const Condition& is_true) {
  const auto deadline = std::chrono::steady_clock::now() + 60s;
  while (!is_true()) {
    REQUIRE(std::chrono::steady_clock::now() < deadline);
    std::this_thread::sleep_for(5ms);
  }
}

void check_blocked_kind_delays_no_other(engine_test::TestStore& store) {
  Buyer::on_result = nullptr;
  std::atomic<int> mails = 0;
  SystemOptions options;
  options.blocking_threads = 1;
  options.state = {.engine = store.open(engine_test::kPatient), .timeout = 60s};
  const auto system = engine_test::value_of(ActorSystem::create("shop", std::move(options)));
  std::promise<void> gate;  // Its destruction opens it, too.
  REQUIRE(system->start());
  REQUIRE(system->register_activity<Mail>({.timeout = 10min, .concurrency = 3}, &mails,
                                          gate.get_future().share()));
  REQUIRE(system->register_activity<Charge>({.timeout = 10min}, "paid "));
  REQUIRE(system->register_grain<Buyer>());

  const GrainOf<Buyer> buyer("a");
  const auto start_all = [](Buyer& self) {
    for (int i = 0; i < 10; ++i) self.mail("mail" + std::to_string(i));
    self.charge("pay", "x");
  };
  REQUIRE(system->ask(buyer, order_of(start_all), 60s));
  eventually([&] {
    return mails == 3 &&
           engine_test::value_of(system->ask(buyer, Read{}, 60s)).text == "pay=paid x;";
  });
  gate.set_value();
  const auto database = store.connect();
  eventually([&] { return engine_test::value_of(database->list_messages({})).empty(); });
  CHECK(mails == 10);
  CHECK(system->stop());
}

// Its request is the number of the first attempt that succeeds. With "never", the attempt hangs.
struct Flaky {
  static constexpr std::string_view kind = Charge::kind;

  Task<Result<StringValue>> run(const StringValue& request, ActivityContext& ctx) const {
    if (request.value() == std::to_string(ctx.attempt())) co_return request;
    if (request.value() == "never" || (ctx.name() == "moved" && ctx.attempt() == 1)) {
      ++*hanging;
      const Status slept = co_await ctx.sleep(1h);
      static_cast<void>(slept);
    }
    co_return fail("pay.Down", "try later");
  }

  std::atomic<int>* hanging;
};

void check_retry_cancellation_and_move(engine_test::TestStore& store) {
  Buyer::on_result = nullptr;
  std::atomic<int> hanging = 0;
  SystemOptions options;
  options.state = {.engine = store.open(engine_test::kPatient), .timeout = 60s};
  const auto system = engine_test::value_of(ActorSystem::create("shop", std::move(options)));
  REQUIRE(system->start());
  REQUIRE(system->register_activity<Flaky>({.timeout = 10min, .attempts = 2, .backoff = {1ms, 1ms}},
                                           &hanging));
  REQUIRE(system->register_grain<Buyer>());

  const GrainOf<Buyer> buyer("a");
  const auto start_all = [](Buyer& self) {
    self.charge("retried", "2");
    self.charge("failed", "3");
    self.charge("cancelled", "never");
    self.charge("moved", "2");
  };
  const auto text = [&] { return engine_test::value_of(system->ask(buyer, Read{}, 60s)).text; };
  REQUIRE(system->ask(buyer, order_of(start_all), 60s));
  eventually([&] { return hanging == 2 && std::ranges::count(text(), ';') == 2; });
  REQUIRE(
      system->ask(buyer, order_of([](Buyer& self) { self.cancel_activity("cancelled"); }), 60s));
  GrainAccess(*system).deactivate(buyer, 60s);
  const auto database = store.connect();
  eventually([&] { return engine_test::value_of(database->list_messages({})).empty(); });
  const std::string outcomes = text();
  CHECK(std::ranges::count(outcomes, ';') == 3);
  for (const char* const each : {"retried=2;", "failed!charge|3|pay.Down|try later|2;", "moved=2;"})
    CHECK(outcomes.find(each) != std::string::npos);
  CHECK(system->stop());
}

TEST_CASE("activities are retried, cancelled and moved: SQLite") {
  engine_test::SqliteStore store;
  check_retry_cancellation_and_move(store);
}

TEST_CASE("activities are retried, cancelled and moved: PostgreSQL") {
  if (!engine_test::PostgresStore::is_installed()) return;
  engine_test::PostgresStore store;
  check_retry_cancellation_and_move(store);
}

TEST_CASE("a blocking activity that outlasts the stop of its system is named") {
  engine_test::SqliteStore store;
  std::atomic<int> mails = 0;
  SystemOptions options;
  options.shutdown_timeout = 3s;
  options.state = {.engine = store.open(engine_test::kPatient), .timeout = 60s};
  const auto system = engine_test::value_of(ActorSystem::create("shop", std::move(options)));
  std::promise<void> gate;  // Its destruction opens it.
  REQUIRE(system->start());
  REQUIRE(system->register_activity<Mail>({.timeout = 10min}, &mails, gate.get_future().share()));
  REQUIRE(system->register_grain<Buyer>());
  REQUIRE(system->ask(GrainOf<Buyer>("a"), order_of([](Buyer& self) { self.mail("m"); }), 60s));
  eventually([&] { return mails == 1; });
  const Status stopped = system->stop();
  REQUIRE(!stopped);
  CHECK(stopped.error().message().find("activity has not returned (mail)") != std::string::npos);
}

TEST_CASE("blocking activities have threads of their own: SQLite") {
  engine_test::SqliteStore store;
  check_blocked_kind_delays_no_other(store);
}

TEST_CASE("blocking activities have threads of their own: PostgreSQL") {
  if (!engine_test::PostgresStore::is_installed()) return;
  engine_test::PostgresStore store;
  check_blocked_kind_delays_no_other(store);
}

}  // namespace activities_test
