#include "goakt/durable/activities/activity.h"
#include "goakt/goakt.h"
#include "goakt/testkit/cluster/test_cluster.h"

#include <doctest/doctest.h>
#include <google/protobuf/wrappers.pb.h>

#include <chrono>
#include <set>
#include <string>
#include <vector>

// Activities while nodes crash, stop and are updated.
namespace cluster_activities_test {

using namespace std::chrono_literals;
using goakt::TestCluster;
using Book = google::protobuf::BoolValue;  // false only reads
using Count = google::protobuf::Int32Value;

struct Reserve {
  static constexpr std::string_view kind = "reserve";

  goakt::Result<Count> run(const Book&, goakt::ActivityContext&) { return Count(); }
};

// Counts its results.
class Trip final : public goakt::Durable<Count> {
  Count book(const Book& m) {
    if (m.value()) start<Reserve>(this, "hotel", m);
    return state();
  }

  void reserved(const Count&) { change().set_value(state().value() + 1); }

  void accepted(const goakt::ActivityAccepted&) { change().set_value(-2); }

  void failed(const goakt::ActivityFailed&) { change().set_value(-1); }

 public:
  static constexpr std::string_view kind = "trip";
  static constexpr auto handles =
      goakt::handlers(&Trip::book, &Trip::reserved, &Trip::accepted, &Trip::failed);
};

void without_activity(goakt::Plugin& plugin) {
  plugin.grain<Trip>();
}

void with_activity(goakt::Plugin& plugin) {
  plugin.grain<Trip>();
  plugin.activity<Reserve>({.timeout = 20s, .attempts = 1});
}

Book booking() {
  Book book;
  book.set_value(true);
  return book;
}

const goakt::GrainOf<Trip> kTrip("rome");

TEST_CASE("an activity has one result if its node crashes before, during or after the attempt") {
  for (const goakt::Duration time : {0ms, 1'000ms, 2'001ms}) {
    std::set<std::string> ids;
    TestCluster cluster(1, {}, with_activity);
    cluster.stub<Reserve>(
        [&](const Book&, goakt::ActivityContext& ctx) {
          ids.insert(ctx.id());
          return Count();
        },
        {.delay = 2s});
    cluster.node(0).ask(kTrip, booking());
    const std::size_t owner = *cluster.node_of(kTrip);
    if (time > 0ms) cluster.advance(time);
    cluster.crash(owner);
    cluster.advance(1min);
    CHECK(cluster.node((owner + 1) % 3).ask(kTrip, Book()).value() == 1);
    CHECK(ids.size() == 1);
  }
}

class Wallet final : public goakt::Durable<Count> {
  Count pay(const Book& m) {
    if (m.value()) change().set_value(state().value() + 1);
    return state();
  }

 public:
  static constexpr std::string_view kind = "wallet";
  static constexpr auto handles = goakt::handlers(&Wallet::pay);
};

const goakt::GrainOf<Wallet> kWallet("ann");

// Its first attempt pays, but does not learn of that. The next one follows after five minutes.
struct Pay {
  static constexpr std::string_view kind = "pay";

  goakt::Task<goakt::Result<Count>> run(const Book& m, goakt::ActivityContext& ctx) {
    auto payment = goakt::with_key(ctx.id(), m);
    auto paid = co_await ctx.ask<Count>(kWallet, std::move(payment), 5s);
    if (ctx.attempt() > 1) co_return paid;
    co_return goakt::unexpected(
        goakt::retry_after(goakt::Error::user("test.Lost", "no reply"), 5min));
  }
};

class Purchase final : public goakt::Durable<Count> {
  Count buy(const Book& m) {
    if (m.value()) start<Pay>(this, "payment", m);
    return state();
  }

  void paid(const Count& payments) { change() = payments; }

  void accepted(const goakt::ActivityAccepted&) { change().set_value(-2); }

  void failed(const goakt::ActivityFailed&) { change().set_value(-1); }

 public:
  static constexpr std::string_view kind = "purchase";
  static constexpr auto handles =
      goakt::handlers(&Purchase::buy, &Purchase::paid, &Purchase::accepted, &Purchase::failed);
};

TEST_CASE("the key of an activity's ask outlasts the usual retention") {
  TestCluster cluster(1, {.nodes = 1, .settings = {{"state.key-retention", "1m"}}},
                      [](goakt::Plugin& plugin) {
                        plugin.grain<Wallet>();
                        plugin.grain<Purchase>();
                        plugin.activity<Pay>({.attempts = 2});
                      });
  const goakt::GrainOf<Purchase> purchase("book");
  cluster.node(0).ask(purchase, booking());
  cluster.advance(6min);
  CHECK(cluster.node(0).ask(purchase, Book()).value() == 1);
  CHECK(cluster.node(0).ask(kWallet, Book()).value() == 1);
}

TEST_CASE("a node that stops hands its attempts over without waiting for their timeout") {
  int calls = 0;
  TestCluster cluster(1, {}, with_activity);
  cluster.stub<Reserve>(
      [&](const Book&, goakt::ActivityContext&) {
        ++calls;
        return Count();
      },
      {.delay = 10s});
  cluster.node(0).ask(kTrip, booking());
  cluster.run_until([&] { return calls == 1; });
  const std::size_t owner = *cluster.node_of(kTrip);
  goakt::TestKit& other = cluster.node((owner + 1) % 3);
  const goakt::TimePoint began = other.clock().now();
  cluster.stop(owner);
  cluster.run_until([&] { return calls == 2; });
  CHECK(other.clock().now() - began < 10s);
  cluster.advance(11s);
  CHECK(other.ask(kTrip, Book()).value() == 1);
}

TEST_CASE("a grain whose node lacks the kind of its activity moves to a newer member") {
  TestCluster cluster(1, {.nodes = 2, .settings = {{"cluster.app-version", "1"}}},
                      without_activity);
  cluster.stop(1);
  cluster.node(0).ask(kTrip, booking());
  cluster.advance(2s);
  CHECK(cluster.node(0).ask(kTrip, Book()).value() == 0);
  cluster.replace(1, {"2", with_activity});
  cluster.advance(1min);
  CHECK(cluster.node(0).ask(kTrip, Book()).value() == 1);
  CHECK(cluster.node_of(kTrip) == 1);
}

}  // namespace cluster_activities_test
