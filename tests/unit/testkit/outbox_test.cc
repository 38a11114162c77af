#include "goakt/remote/reliable/outbox.h"

#include "goakt/durable/durable.h"
#include "goakt/durable/projections/projection.h"
#include "goakt/node/operations/maintenance.h"
#include "goakt/testkit/cluster/process.h"
#include "goakt/testkit/cluster/test_cluster.h"

#include <doctest/doctest.h>
#include <google/protobuf/empty.pb.h>
#include <google/protobuf/wrappers.pb.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace testkit_outbox_test {

using namespace goakt;
using namespace std::chrono_literals;
using Get = google::protobuf::Empty;
using Count = google::protobuf::Int64Value;
using Order = google::protobuf::StringValue;

class Shop final : public Durable<Count> {
  Status take(const Order& order) {
    produce("orders", order);
    record(order);
    return {};
  }

 public:
  static constexpr std::string_view kind = "shop";
  static constexpr auto handles = handlers(&Shop::take);
};

class Account final : public Durable<Count> {
  void charge(const Order&) { change().set_value(state().value() + 1); }

  Count get(const Get&) const { return state(); }

 public:
  static constexpr std::string_view kind = "account";
  static constexpr auto handles = handlers(&Account::charge, &Account::get);
};

class Sales final : public Projection<Count> {
  void add(const Recorded<Order>&) { change().set_value(state().value() + 1); }

  Count get(const Get&) const { return state(); }

 public:
  static constexpr std::string_view kind = "sales";
  static constexpr auto handles = handlers(&Sales::add, &Sales::get);
};

class Billing final : public Actor {
  void route(const Order&, ReceiveContext& ctx) {
    last_id = ctx.request_id();
    ctx.forward(GrainOf<Account>("a"));
  }

 public:
  static inline std::string last_id;
  static constexpr auto handles = handlers(&Billing::route);
};

void add_kinds(Plugin& plugin) {
  plugin.grain<Shop>({.placement = Placement::local});
  plugin.grain<Account>({.placement = Placement::local});
  plugin.grain<Sales>();
  plugin.actor<Outbox>("outbox", {.delivery = Delivery::to("billing")});
  plugin.actor<Billing>("billing", {.delivery = Delivery::from("orders")});
}

// The outbox shares its node with the projection. The account is alone on another, and the rest is
// on the third.
struct Shops {
  explicit Shops(std::uint64_t seed = 1) : cluster(seed, {}, add_kinds) {
    cluster.run_until([&] { return cluster.node_of(sales).has_value(); });
    of_outbox = *cluster.node_of(sales);
    of_account = (of_outbox + 1) % 3;
    healthy = (of_outbox + 2) % 3;
    cluster.node(of_account).ask(account, Get());
    REQUIRE(cluster.node_of(account) == of_account);
    kit().spawn_on("orders", "outbox", {.node = cluster.address(of_outbox)});
    kit().spawn_on("billing", "billing", {.node = cluster.address(healthy)});
    order();
    expect_after(3s, 1);
  }

  TestKit& kit() { return cluster.node(healthy); }

  void order() { kit().ask(GrainOf<Shop>("s"), Order()); }

  void expect_after(Duration time, std::int64_t orders) {
    cluster.advance(time);
    CHECK(kit().ask(account, Get()).value() == orders);
    CHECK(kit().ask(sales, Get()).value() == orders);
  }

  TestCluster cluster;
  const GrainOf<Account> account{"a"};
  const GrainOf<Sales> sales = projection_of<Sales>();
  std::size_t of_outbox = 0, of_account = 0, healthy = 0;
};

// The second database is like the first one after the restore of an empty backup.
TEST_CASE("a new message of an outbox does not get the id of a lost one") {
  const auto first_id = [](std::uint64_t seed) {
    const Shops shops(seed);
    return Billing::last_id;
  };
  CHECK(first_id(1) != first_id(2));
}

TEST_CASE_FIXTURE(Shops, "an outbox and a projection leave a node that has lost the database") {
  SUBCASE("for an active member") {}
  SUBCASE("although all others are cordoned") {
    for (const std::size_t node : {of_account, healthy}) {
      auto& cordons = goakt::testkit::ClusterAccess::process(cluster, node).maintenance().cordons();
      REQUIRE(cordons.cordon({}).has_value());
    }
  }
  cluster.disconnect_database(of_outbox);
  order();
  expect_after(25s, 2);
  CHECK(cluster.node_of("orders") != of_outbox);
  cluster.heal();
  order();
  expect_after(10s, 3);
}

TEST_CASE_FIXTURE(Shops, "an outbox stays while no node has the database") {
  for (std::size_t node = 0; node < 3; ++node) cluster.disconnect_database(node);
  cluster.advance(30s);
  cluster.heal();
  expect_after(10s, 1);
  CHECK(cluster.node_of("orders") == of_outbox);
}

TEST_CASE_FIXTURE(Shops, "open asks fail with their member, so an outbox's flow continues") {
  cluster.isolate(of_account);
  auto open = kit().begin_ask(account, Get(), 1h);
  order();
  cluster.advance(7s);
  REQUIRE(open.is_done());
  CHECK(open.error().is(ErrorCode::remote_send_failure));
  expect_after(18s, 2);
}

TEST_CASE_FIXTURE(Shops, "a flow does not wait for a grain whose node has lost the registry") {
  cluster.disconnect_registry(of_account);
  // One of these arrives when the node has paused, but still has its lease.
  for (int i = 0; i < 20; ++i) {
    order();
    cluster.advance(500ms);
  }
  expect_after(20s, 21);
  cluster.heal();
}

}  // namespace testkit_outbox_test
