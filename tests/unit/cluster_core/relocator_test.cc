#include "goakt/cluster/placement/relocator.h"

#include "goakt/cluster/store/keys.h"
#include "goakt/cluster/timing.h"
#include "tests/unit/cluster_core/memory_store.h"

#include <doctest/doctest.h>

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace relocator_test {

using namespace goakt;
using namespace goakt::cluster;
using namespace std::chrono_literals;

namespace {

// The relocator of a:1, whose only peer is b:1. Requests to start actors wait for the test.
struct Leader final : Peers {
  Leader() {
    for (const char* node : {"a:1", "b:1"})
      view.members.push_back({.host = {{.id = node, .remoting = NodeAddress(node)}}});
    view.members[0].is_self = true;
    view.members[0].host.status.state = NodeState::cordoned;
    RelocatorOptions options;
    options.view = [this] { return view; };
    options.rules = [] { return std::make_shared<const PlacementRules>(); };
    options.on_relocated = [this](const auto& name, const auto&) { relocated.push_back(name); };
    const auto post = [this](Duration delay, std::function<void()> task) {
      tasks.emplace(clock.now() + delay, std::move(task));
    };
    relocator = std::make_unique<Relocator>(clock, post, store, *this, std::move(options));
  }

  void load(const NodeAddress&, Duration, Callback<std::uint64_t> done) override { done(0u); }

  void kinds(const NodeAddress&, Duration, Callback<std::vector<std::string>> done) override {
    done(std::vector<std::string>{"kind"});
  }

  void relocate(const NodeAddress&, const NodeAddress&, const std::vector<std::string>&, Duration,
                Callback<std::vector<Failure>> done) override {
    requests.push_back(std::move(done));
  }

  void take_over(const NodeAddress&, const std::vector<MovingActor>&, Duration,
                 Callback<std::vector<Status>>) override {}

  void forget_names(const NodeAddress&, const std::vector<std::string>&, Duration,
                    Callback<void>) override {}

  void report_singletons(const NodeAddress&, const std::string&, Duration,
                         Callback<void>) override {}

  void spawn_on_go_node(const NodeAddress&, const std::string&, bool, Duration,
                        Callback<void>) override {}

  // Writes the record of an actor whose node has failed.
  void abandon(const std::string& name) {
    const ActorRecord record{.address = *Address::parse("goakt://sys@gone:1/" + name),
                             .kind = "kind",
                             .owner = {"gone:1", 1},
                             .relocatable = true};
    store.create(actor_key(name), record.encode(), {}, [](const auto&) {});
  }

  void run_for(Duration how_long) {
    const TimePoint end = clock.now() + how_long;
    while (!tasks.empty() && tasks.begin()->first <= end) {
      const auto next = tasks.extract(tasks.begin());
      clock.advance(next.key() - clock.now());
      next.mapped()();
    }
    clock.advance(end - clock.now());
  }

  FakeClock clock;
  MemoryStore store{clock};
  ClusterView view;
  std::multimap<TimePoint, std::function<void()>> tasks;
  std::vector<Callback<std::vector<Failure>>> requests;
  std::vector<std::string> relocated;
  std::unique_ptr<Relocator> relocator;
};

}  // namespace

TEST_CASE("the relocator does not wait for one start before it requests another") {
  Leader leader;
  leader.abandon("slow");
  leader.run_for(1s);
  leader.abandon("fast");
  leader.relocator->wake();
  leader.run_for(1ms);
  REQUIRE(leader.requests.size() == 2);
  leader.requests[1](std::vector<Peers::Failure>());
  leader.run_for(1ms);
  CHECK(leader.relocated == std::vector<std::string>{"fast"});
}

TEST_CASE("the relocator begins only when the members are settled and have their quorum") {
  Leader leader;
  leader.abandon("x");
  leader.view.has_quorum = false;
  leader.run_for(1min);
  leader.view.has_quorum = true;
  leader.view.is_settled = false;
  leader.run_for(1min);
  CHECK(leader.requests.empty());
  leader.view.is_settled = true;
  leader.run_for(kUnsettledRelocatorInterval);
  CHECK(leader.requests.size() == 1);
}

TEST_CASE("an idle relocator reads many records less often than few, but at once after a change") {
  Leader leader;
  const int count = 2 * (kIdleReadInterval / kIdleTimePerRecord);
  for (int i = 0; i < count; ++i)
    leader.store.create(actor_key(std::to_string(i)), "?", {}, [](const auto&) {});
  leader.run_for(kUnsettledTime + 10s);
  leader.abandon("x");
  leader.run_for(kIdleReadInterval);
  CHECK(leader.requests.empty());
  SUBCASE("the interval ends") {
    leader.run_for(kIdleReadInterval);
  }
  SUBCASE("the members change") {
    leader.relocator->wake();
    leader.run_for(1ms);
  }
  CHECK(leader.requests.size() == 1);
}

TEST_CASE("a relocator that is closed ignores late responses") {
  Leader leader;
  leader.abandon("x");
  leader.run_for(1s);
  leader.relocator.reset();
  leader.requests.at(0)(std::vector<Peers::Failure>());
  leader.run_for(1min);
  CHECK(leader.relocated.empty());
  CHECK(leader.tasks.empty());
}

}  // namespace relocator_test
