#include "goakt/actor/held_message.h"
#include "goakt/actor/ports/directory.h"
#include "goakt/actor/ports/move.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/remote/reliable/flows.h"
#include "goakt/testkit/cluster/test_cluster.h"

#include <doctest/doctest.h>
#include <google/protobuf/wrappers.pb.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <numeric>
#include <optional>
#include <set>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace testkit_delivery_test {

using namespace goakt;
using namespace std::chrono_literals;
using Number = google::protobuf::Int64Value;
using Numbers = std::vector<std::int64_t>;

// What the test sees of both ends, and how it makes them behave. It outlives the actors.
struct Ledger {
  std::int64_t produced = 0;
  std::optional<Error> refusal;
  std::vector<std::string> confirmed;
  int failures = 0;
  std::string restored;

  std::int64_t rejects_from = INT64_MAX;
  std::int64_t throws_at = -1;
  Numbers handled;
  std::vector<std::string> keys;  // of all attempts
  Pid consumer_controller;
};

using LedgerPtr = std::shared_ptr<Ledger>;

struct ProduceUpTo {
  std::int64_t count;
};

struct ProduceOne {
  std::shared_ptr<Message> message;
};

class Counter final : public Actor {
  Task<> produce(const ProduceUpTo& order, ReceiveContext& ctx) {
    while (ledger_->produced < order.count) {
      Number number;
      number.set_value(ledger_->produced);
      const std::string id = std::to_string(ledger_->produced);
      if (!note(co_await ctx.produce(number, id))) co_return;
      ++ledger_->produced;
    }
  }

  Task<> produce_one(const ProduceOne& order, ReceiveContext& ctx) {
    const Task<Status> produced = ctx.produce(std::move(*order.message));
    note(co_await produced);
  }

  void on_confirmed(const Confirmed& notice) {
    ledger_->confirmed.insert(ledger_->confirmed.end(), notice.ids.begin(), notice.ids.end());
  }

  void on_failed(const FlowFailed&) { ++ledger_->failures; }

 public:
  static constexpr auto handles = handlers(&Counter::produce, &Counter::produce_one,
                                           &Counter::on_confirmed, &Counter::on_failed);

  explicit Counter(LedgerPtr ledger) : ledger_(std::move(ledger)) {}

  Status restore_snapshot(std::string_view snapshot) override {
    ledger_->restored = snapshot;
    return {};
  }

 private:
  bool note(Status outcome) {
    if (!outcome) ledger_->refusal = outcome.error().clone();
    return outcome.has_value();
  }

  const LedgerPtr ledger_;
};

class Recorder final : public Actor {
  void record(const Number& number, ReceiveContext& ctx) {
    ledger_->keys.push_back(ctx.context()->idempotency_key);
    CHECK(ctx.context()->always_stores_key);
    ledger_->consumer_controller = ctx.sender();
    if (number.value() == ledger_->throws_at) throw std::runtime_error("poison");
    if (number.value() >= ledger_->rejects_from) return ctx.reject(Error::user("test.No", "no"));
    ledger_->handled.push_back(number.value());
  }

 public:
  static constexpr auto handles = handlers(&Recorder::record);

  explicit Recorder(LedgerPtr ledger) : ledger_(std::move(ledger)) {}

 private:
  const LedgerPtr ledger_;
};

Numbers up_to(std::size_t count) {
  Numbers numbers(count);
  std::iota(numbers.begin(), numbers.end(), 0);
  return numbers;
}

reliable::FlowStatus status_of(TestKit& kit, std::string_view endpoint) {
  const auto status = reliable::Flows::of(kit.system()).status_of(endpoint);
  REQUIRE(status);
  return *status;
}

std::string producer_controller(const Pid& producer) {
  return "GoAktReliableProducerController-" + producer.incarnation_id();
}

struct OneNode {
  Pid start_producer(Delivery delivery = Delivery::to("billing")) {
    return kit.spawn<Counter>("checkout", {.delivery = std::move(delivery)}, ledger);
  }

  Pid start_consumer(DeliveryOptions options = {}, std::string_view name = "billing") {
    return kit.spawn<Recorder>(name, {.delivery = Delivery::from("checkout", options)}, ledger);
  }

  void expect_handled(std::size_t count) {
    kit.run_until([&] { return ledger->handled.size() >= count; }, 1h);
    kit.advance(10s);
    CHECK(ledger->handled == up_to(count));
  }

  ActorSnapshot stop_for_move(const Pid& actor) {
    std::optional<Result<ActorSnapshot>> stopped;
    begin_move(actor, 10s, [&](Result<ActorSnapshot> result) { stopped = std::move(result); });
    kit.run_until([&] { return stopped.has_value(); }, 1min);
    REQUIRE(stopped->has_value());
    return **stopped;
  }

  // Ends an actor that has stopped for a move.
  void leave(const Pid& actor) {
    stop_on_this_node(actor);
    cancel_move(actor);
    kit.run();
  }

  const LedgerPtr ledger = std::make_shared<Ledger>();
  TestKit kit;
};

TEST_CASE_FIXTURE(OneNode, "delivery: messages arrive in order and once, and are confirmed") {
  const Pid producer = start_producer();
  start_consumer();
  kit.tell(producer, ProduceUpTo{10'000});
  expect_handled(10'000);
  CHECK(ledger->keys.back() == "checkout/9999");
  // The notices that wait for the end of the handler may be overtaken by later ones.
  Numbers confirmed;
  for (const std::string& id : ledger->confirmed) confirmed.push_back(std::stoll(id));
  std::ranges::sort(confirmed);
  CHECK(confirmed == up_to(10'000));
  CHECK(status_of(kit, "checkout").unconfirmed == 0);
  CHECK(kit.dead_letters().empty());
}

TEST_CASE("delivery: a consumer that confirms nothing stops the producer after one window") {
  for (const int window : {1, 7}) {
    OneNode f;
    f.ledger->rejects_from = 0;
    f.start_consumer({.window = window});
    f.kit.tell(f.start_producer(), ProduceUpTo{100});
    f.kit.advance(10s);
    CHECK(f.ledger->produced == window);
    // After 0, 1, 3 and 7 seconds.
    CHECK(f.ledger->keys == std::vector<std::string>(4, "checkout/0"));
    f.ledger->rejects_from = INT64_MAX;
    f.expect_handled(100);
  }
}

TEST_CASE_FIXTURE(OneNode, "delivery: a flow waits for its other end, and survives idle times") {
  start_consumer();
  kit.advance(2min);
  CHECK(status_of(kit, "billing").alone_since);
  CHECK(status_of(kit, "billing").lookup_error.find("checkout") != std::string::npos);
  const Pid producer = start_producer();
  kit.tell(producer, ProduceUpTo{3});
  kit.run();
  CHECK(ledger->handled == up_to(3));
  kit.advance(10min);
  CHECK_FALSE(status_of(kit, "billing").alone_since);
  kit.tell(producer, ProduceUpTo{6});
  kit.run();
  CHECK(ledger->handled == up_to(6));
}

TEST_CASE_FIXTURE(OneNode, "delivery: both ends report a flow that is stuck, but not an idle one") {
  ledger->rejects_from = 1;
  const Pid producer = start_producer();
  start_consumer();
  const auto reports = [&] {
    return status_of(kit, "checkout").standstill + status_of(kit, "billing").standstill;
  };
  kit.advance(1min);
  kit.tell(producer, ProduceUpTo{3});
  kit.advance(15s);
  CHECK(reports() == "");
  kit.advance(14s);
  CHECK(reports().find("checkout has waited for a confirmation") != std::string::npos);
  CHECK(reports().find("billing has waited for its handler") != std::string::npos);
  ledger->rejects_from = INT64_MAX;
  expect_handled(3);
  CHECK(reports() == "");
}

TEST_CASE_FIXTURE(OneNode, "delivery: restarts and a new consumer lose no message") {
  ledger->rejects_from = 5;
  const Pid producer = start_producer();
  const Pid consumer = start_consumer();
  kit.tell(producer, ProduceUpTo{20});
  kit.run();
  REQUIRE(producer.restart());
  REQUIRE(consumer.restart());
  kit.run();
  REQUIRE(consumer.stop());
  kit.advance(1s);
  ledger->rejects_from = INT64_MAX;
  start_consumer();
  kit.run_until([&] { return ledger->confirmed.size() == 20; });
  const std::set<std::int64_t> distinct(ledger->handled.begin(), ledger->handled.end());
  CHECK(distinct.size() == 20);
  CHECK(ledger->keys.back() == "checkout/19");
}

TEST_CASE_FIXTURE(OneNode, "delivery: a message becomes a dead letter after its last attempt") {
  ledger->rejects_from = 1;
  start_consumer({.max_attempts = 2});
  kit.tell(start_producer(), ProduceUpTo{2});
  CHECK(kit.expect_dead_letter<Number>().message->as<Number>()->value() == 1);
  kit.advance(5s);
  CHECK(ledger->keys == std::vector<std::string>{"checkout/0", "checkout/1", "checkout/1"});
  CHECK(ledger->confirmed.size() == 2);
}

TEST_CASE_FIXTURE(OneNode, "delivery: a consumer that throws is restarted") {
  ledger->throws_at = 1;
  const Pid consumer = start_consumer({.max_attempts = 2});
  kit.tell(start_producer(), ProduceUpTo{3});
  for (int attempt = 0; attempt < 2; ++attempt) kit.expect_failure(consumer, 1min);
  kit.run_until([&] { return ledger->confirmed.size() == 3; }, 1min);
  CHECK(kit.expect_dead_letter<Number>().message->as<Number>()->value() == 1);
  CHECK(ledger->handled == Numbers{0, 2});
}

TEST_CASE_FIXTURE(OneNode, "delivery: attempts to move a producer do not raise its bound") {
  ledger->rejects_from = 0;
  const Pid producer = start_producer();
  start_consumer({.window = 5});
  kit.tell(producer, ProduceUpTo{5'000});
  kit.run();
  for (int attempt = 0; attempt < 2; ++attempt) {
    std::optional<bool> has_stopped;
    begin_move(producer, 10s,
               [&](Result<ActorSnapshot> result) { has_stopped = result.has_value(); });
    kit.run_until([&] { return has_stopped.has_value(); }, 1min);
    CHECK(has_stopped == false);
    CHECK(ledger->produced == 1'005);
  }
}

TEST_CASE_FIXTURE(OneNode, "delivery: a held message that is dropped is not confirmed") {
  struct Dropper final : Actor {
    void receive(ReceiveContext& ctx) override {
      if (ctx.is_ask()) const HeldMessage dropped(ctx);
    }
  };

  kit.spawn<Dropper>("billing", {.delivery = Delivery::from("checkout")});
  kit.tell(start_producer(), ProduceUpTo{1});
  kit.advance(2s);
  CHECK(status_of(kit, "billing").repeated == 2);
  CHECK(ledger->confirmed.empty());
}

TEST_CASE_FIXTURE(OneNode, "delivery: a bad message fails only itself") {
  const Pid producer = start_producer();
  start_consumer({.max_attempts = 2});
  const auto produce = [&](Message message) {
    kit.tell(producer, ProduceOne{std::make_shared<Message>(std::move(message))});
    kit.run();
  };
  produce(Message::of(ProduceUpTo{1}));
  REQUIRE(ledger->refusal);
  CHECK(ledger->refusal->is(ErrorCode::invalid_message));
  produce(Message::make<UnknownMessage>("no.Such", "bytes"));
  CHECK(kit.dead_letters().empty());
  kit.advance(2s);
  REQUIRE(kit.dead_letters().size() == 1);
  CHECK(status_of(kit, "billing").dead_letters == 1);
  kit.tell(producer, ProduceUpTo{2});
  expect_handled(2);
}

TEST_CASE_FIXTURE(OneNode, "delivery: workers share the messages, and take over from each other") {
  const Pid producer = start_producer(Delivery::to_workers());
  const Pid first = start_consumer({}, "first");
  start_consumer({}, "second");
  kit.run();
  ledger->rejects_from = 10;
  kit.tell(producer, ProduceUpTo{40});
  kit.advance(5s);
  CHECK(status_of(kit, "first").confirmed == 5);
  CHECK(status_of(kit, "second").confirmed == 5);
  REQUIRE(first.stop());
  kit.run();
  ledger->rejects_from = INT64_MAX;
  kit.run_until([&] { return ledger->confirmed.size() == 40; }, 1min);
  CHECK(std::set(ledger->handled.begin(), ledger->handled.end()).size() == 40);
}

TEST_CASE_FIXTURE(OneNode, "delivery: a producer that moves takes its unconfirmed messages along") {
  ledger->rejects_from = 0;
  const Pid producer = start_producer();
  start_consumer({.window = 5});
  kit.tell(producer, ProduceUpTo{8});  // The handler waits for demand.
  kit.run();
  ActorSnapshot snapshot = stop_for_move(producer);
  CHECK(ledger->produced == 8);
  SUBCASE("to its new node") {
    leave(producer);
    const SpawnOptions options{.delivery = Delivery::to("billing")};
    internal::ActorSpec spec = internal::spec_of<Counter>(options, ledger);
    spec.arrival = std::make_shared<Arrival>(Arrival{.snapshot = std::move(snapshot)});
    REQUIRE(internal::spawn_from_spec(kit.system(), "checkout", std::move(spec), options));
    ledger->rejects_from = INT64_MAX;
    kit.run_until([&] { return ledger->confirmed.size() == 8; }, 1min);
    CHECK(std::set(ledger->handled.begin(), ledger->handled.end()).size() == 8);
  }
  SUBCASE("or keeps them if it stays") {
    cancel_move(producer);
    ledger->rejects_from = INT64_MAX;
    expect_handled(8);
  }
}

TEST_CASE_FIXTURE(OneNode, "delivery: an actor that was no producer arrives with its snapshot") {
  const SpawnOptions options{.delivery = Delivery::to("billing")};
  internal::ActorSpec spec = internal::spec_of<Counter>(options, ledger);
  spec.arrival = std::make_shared<Arrival>(Arrival{.snapshot = "plain"});
  REQUIRE(internal::spawn_from_spec(kit.system(), "checkout", std::move(spec), options));
  CHECK(ledger->restored == "plain");
}

TEST_CASE_FIXTURE(OneNode, "delivery: a consumer that moves gets no message twice") {
  const Pid consumer = start_consumer();
  kit.tell(start_producer(), ProduceUpTo{500});
  kit.run_until([&] { return ledger->handled.size() >= 10; });
  stop_for_move(consumer);
  kit.run();
  CHECK(ledger->handled.size() < 500);
  leave(consumer);
  start_consumer();
  expect_handled(500);
}

TEST_CASE_FIXTURE(OneNode, "delivery: controllers are hidden, and end with their endpoints") {
  const Pid producer = start_producer();
  const std::string name = producer_controller(producer);
  const Pid controller = LocalActors(kit.system()).find({}, name);
  REQUIRE(controller);
  CHECK(kit.system().actors() == std::vector<Pid>{producer});
  CHECK(kit.system().kill(name).error().is(ErrorCode::actor_not_found));
  CHECK(controller.stop().error().is(ErrorCode::shutdown_forbidden));
  REQUIRE(producer.stop());
  kit.run();
  CHECK_FALSE(controller.is_running());
  CHECK(reliable::Flows::of(kit.system()).status().empty());
}

TEST_CASE_FIXTURE(OneNode, "delivery: options that cannot apply are refused") {
  const auto refusal = [&](SpawnOptions options) {
    const auto spawned = kit.system().spawn<Counter>("a", std::move(options), ledger);
    REQUIRE_FALSE(spawned);
    return spawned.error().code();
  };
  for (const Delivery& wrong :
       {Delivery::from("b", {.window = 0}), Delivery::to("b", {.window = 5}),
        Delivery::to("b", {.deadline = 1s}), Delivery::to_workers({.node = "host:1"})})
    CHECK(refusal({.delivery = wrong}) == ErrorCode::invalid_argument);
  CHECK(refusal({.passivation = Passivation::time_based(1s), .delivery = Delivery::to("b")}) ==
        ErrorCode::invalid_argument);
  CHECK(refusal({.delivery = Delivery::to("b", {.node = "host:1"})}) ==
        ErrorCode::reliable_peer_remoting_required);
  kit.tell(kit.spawn<Counter>("plain", {}, ledger), ProduceUpTo{1});
  kit.run();
  REQUIRE(ledger->refusal);
  CHECK(ledger->refusal->is(ErrorCode::invalid_argument));
}

TEST_CASE_FIXTURE(OneNode, "delivery: a failure is reported once, and a restart repairs the flow") {
  const auto events = kit.system().subscribe({.filter = only_events<FlowFailed>()});
  REQUIRE(events);
  const Pid producer = start_producer(Delivery::to("billing", {.chunk_bytes = 1024}));
  // A number with an unknown field of 2 KiB. Only a move lets it in before the window is known.
  Message large = Message::make<UnknownMessage>("google.protobuf.Int64Value",
                                                "\x12\x80\x10" + std::string(2048, 'x'));
  kit.tell(producer, ProduceOne{std::make_shared<Message>(std::move(large))});
  stop_for_move(producer);
  cancel_move(producer);
  const Pid narrow = start_consumer({.window = 1});
  kit.advance(1min);
  CHECK(ledger->failures == 1);
  CHECK((*events)->drain().size() == 1);
  CHECK(status_of(kit, "checkout").failure.find("chunks") != std::string::npos);
  kit.tell(producer, ProduceUpTo{1});
  kit.run();
  REQUIRE(ledger->refusal);
  CHECK(ledger->refusal->is(ErrorCode::reliable_accept));

  REQUIRE(narrow.stop());
  kit.run();
  start_consumer();
  REQUIRE(producer.restart());
  expect_handled(1);
  CHECK(status_of(kit, "checkout").failure.empty());
}

struct Nodes {
  explicit Nodes(std::uint64_t seed, const goakt::TestClusterOptions& options = {})
      : cluster(seed, options, [kept = ledger](Plugin& plugin) {
          plugin.actor<Counter>("Counter", {}, kept);
          plugin.actor<Recorder>("Recorder", {}, kept);
        }) {
    cluster.node(0).spawn_on(
        "billing", "Recorder",
        {.node = cluster.address(2), .actor = {.delivery = Delivery::from("checkout")}});
    cluster.node(0).spawn_on(
        "checkout", "Counter",
        {.node = cluster.address(1), .actor = {.delivery = Delivery::to("billing")}});
  }

  Pid producer() {
    return LocalActors(cluster.node(*cluster.node_of("checkout")).system()).find({}, "checkout");
  }

  void produce_up_to(std::int64_t count) { REQUIRE(producer().tell(ProduceUpTo{count})); }

  bool has_record(const std::string& name) {
    std::optional<bool> exists;
    RemoteAccess(cluster.node(0).system())
        .ports()
        .directory->read_record(name, [&](const auto& record) { exists = record.has_value(); });
    cluster.run_until([&] { return exists.has_value(); });
    return *exists;
  }

  const LedgerPtr ledger = std::make_shared<Ledger>();
  TestCluster cluster;
};

TEST_CASE("delivery: a flow between nodes outlasts a partition") {
  Nodes f(1);
  f.produce_up_to(1000);
  f.cluster.run_until([&] { return f.ledger->handled.size() >= 300; });
  f.cluster.partition({1}, {2});
  f.cluster.advance(3s);
  f.cluster.heal();
  f.cluster.run_until([&] { return f.ledger->confirmed.size() == 1000; });
  CHECK(f.ledger->handled == up_to(1000));
}

TEST_CASE("delivery: an endpoint that outlasts the lease of its node keeps its controller") {
  Nodes f(4);
  REQUIRE(f.producer().stop());
  f.cluster.advance(1s);
  f.cluster.node(1).spawn<Counter>(
      "checkout", {.relocatable = false, .delivery = Delivery::to("billing")}, f.ledger);
  f.produce_up_to(10);
  f.cluster.run_until([&] { return f.ledger->confirmed.size() == 10; });
  const std::string controller = producer_controller(f.producer());
  f.cluster.isolate(1);
  f.cluster.advance(30s);
  REQUIRE_FALSE(f.has_record(controller));
  f.cluster.heal();
  f.cluster.run_until([&] { return f.cluster.node_of("checkout").has_value(); });
  f.produce_up_to(20);
  f.cluster.run_until([&] { return f.ledger->confirmed.size() == 20; });
  CHECK(f.ledger->handled == up_to(20));
}

TEST_CASE("delivery: a consumer turns from a paused producer to its successor") {
  Nodes f(5);
  f.produce_up_to(10);
  f.cluster.run_until([&] { return f.ledger->confirmed.size() == 10; });
  f.cluster.disconnect_registry(1);
  f.cluster.run_until([&] { return f.cluster.node_of("checkout").value_or(1) != 1; });
  f.produce_up_to(20);
  f.cluster.run_until([&] { return f.ledger->confirmed.size() == 20; });
  CHECK(f.ledger->handled == up_to(20));
}

TEST_CASE("delivery: a relocated consumer gets the unconfirmed messages") {
  Nodes f(2);
  f.ledger->rejects_from = 10;
  f.produce_up_to(30);
  f.cluster.run_until([&] { return f.ledger->keys.size() > 10; });
  const std::string controller(f.ledger->consumer_controller.name());
  CHECK(f.has_record(controller));
  f.cluster.crash(2);
  f.ledger->rejects_from = INT64_MAX;
  f.cluster.run_until([&] { return f.ledger->confirmed.size() == 30; }, 2min);
  CHECK(std::set(f.ledger->handled.begin(), f.ledger->handled.end()).size() == 30);
  CHECK(f.ledger->keys.back() == "checkout/29");
  f.cluster.advance(10s);
  CHECK_FALSE(f.has_record(controller));
}

TEST_CASE("delivery: a relocated producer is a producer again") {
  Nodes f(3, {.settings = {{"shutdown.drain", "false"}}});
  f.produce_up_to(10);
  f.cluster.run_until([&] { return f.ledger->confirmed.size() == 10; });
  const std::string controller = producer_controller(f.producer());
  f.cluster.stop(1);
  f.cluster.run_until([&] { return f.cluster.node_of("checkout").has_value(); });
  f.produce_up_to(20);
  f.cluster.run_until([&] { return f.ledger->confirmed.size() == 20; });
  CHECK(f.ledger->handled == up_to(20));
  CHECK_FALSE(f.has_record(controller));
}

}  // namespace testkit_delivery_test
