// Tests the settings whose effects take minutes, on virtual time. Each case observes a node without
// the setting and a node with it.

#include "goakt/base/limits.h"
#include "goakt/testkit/cluster/test_cluster.h"

#include <doctest/doctest.h>
#include <google/protobuf/wrappers.pb.h>

#include <chrono>
#include <stdexcept>
#include <string>

namespace setting_effects_test {

using namespace std::chrono_literals;
using goakt::TestCluster;
using goakt::TestKit;
using Settings = goakt::TestClusterOptions::Settings;
using Count = google::protobuf::Int64Value;

struct Crash {};

struct Subscribe {};

// Replies with the number of Count messages that it has received.
class Tally final : public goakt::Actor {
  Count count(const Count&) {
    total_.set_value(total_.value() + 1);
    return total_;
  }

  void crash(const Crash&) { throw std::runtime_error("crashed"); }

  void subscribe(const Subscribe&, goakt::ReceiveContext& ctx) { ctx.subscribe("news"); }

  Count total_;

 public:
  static constexpr auto handles = goakt::handlers(&Tally::count, &Tally::crash, &Tally::subscribe);
};

class Idle final : public goakt::Actor {
  Count echo(const Count& count) { return count; }

 public:
  static constexpr auto kind = "idle";
  static constexpr auto handles = goakt::handlers(&Idle::echo);
};

class Unstartable final : public goakt::Actor {
  Count echo(const Count& count) { return count; }

 public:
  static constexpr auto kind = "unstartable";
  static constexpr auto handles = goakt::handlers(&Unstartable::echo);

  explicit Unstartable(int* attempts) : attempts_(attempts) {}

  goakt::Status pre_start(goakt::Context&) override {
    ++*attempts_;
    return goakt::fail("test.Broken", "never starts");
  }

 private:
  int* attempts_;
};

// Returns what `observe` finds on a new node with these settings.
template <class Observe>
auto with(const Settings& settings, const Observe& observe) {
  TestCluster cluster(1, {.nodes = 1, .settings = settings}, [](goakt::Plugin&) {});
  cluster.node(0).allow_failures();
  return observe(cluster.node(0));
}

TEST_CASE("eviction and passivation stop the actors that the settings select") {
  const auto survivors = [](TestKit& node) {
    for (const char* name : {"a", "b", "c"}) node.spawn<Tally>(name);
    for (const char* name : {"a", "a", "b", "c", "c"}) {
      node.advance(5s);
      node.ask<Count>(name, Count());
    }
    node.advance(45s);
    std::string names;
    for (const char* name : {"a", "b", "c"})
      for (const goakt::Pid& actor : node.system().actors())
        if (actor.name() == name) names += name;
    return names;
  };
  const auto after_eviction = [&](const char* policy, const char* limit) {
    return with({{"system.eviction.policy", policy}, {"system.eviction.limit", limit}}, survivors);
  };
  CHECK(after_eviction("off", "2") == "abc");
  CHECK(after_eviction("lru", "2") == "bc");
  CHECK(after_eviction("lfu", "2") == "ac");
  CHECK(after_eviction("mru", "2") == "ab");
  CHECK(after_eviction("lru", "1") == "c");
  CHECK(with({{"system.passivation-timeout", "50s"}}, survivors) == "c");
}

TEST_CASE("the default supervisor decides whether a failed actor survives, and with which state") {
  const auto count_after_crash = [](TestKit& node) {
    const auto tally = node.spawn<Tally>("tally");
    node.ask(tally, Count());
    node.tell(tally, Crash());
    node.advance(10s);
    return tally.is_running() ? node.ask(tally, Count()).value() : 0;
  };
  CHECK(with({}, count_after_crash) == 0);
  CHECK(with({{"system.default-supervisor", "restart"}}, count_after_crash) == 1);
  CHECK(with({{"system.default-supervisor", "resume"}}, count_after_crash) == 2);
}

TEST_CASE("a node keeps the configured number of dead letters") {
  const auto kept = [](TestKit& node) {
    node.spawn<Tally>("tally");
    for (int i = 0; i < 5; ++i) node.tell("tally", google::protobuf::BoolValue());
    node.run();
    return node.system().dead_letters().size();
  };
  CHECK(with({}, kept) == 5);
  CHECK(with({{"system.dead-letters", "3"}}, kept) == 3);
}

TEST_CASE("a published message is a duplicate only within the retention") {
  const auto delivered = [](TestKit& node) {
    const auto tally = node.spawn<Tally>("tally");
    node.tell(tally, Subscribe());
    node.run();
    for (int i = 0; i < 2; ++i) {
      REQUIRE(node.system().publish("news", Count(), {.id = "same"}));
      node.advance(30s);
    }
    return node.ask(tally, Count()).value() - 1;
  };
  CHECK(with({}, delivered) == 1);
  goakt::SystemOptions options;
  options.message_retention = 5s;
  TestKit forgetful(1, options);
  CHECK(delivered(forgetful) == 2);
}

TEST_CASE("a failing start is retried until its timeout or its number of attempts is reached") {
  const auto attempts_with = [](const char* timeout, const char* retries) {
    int attempts = 0;
    const Settings settings = {{"system.actor-init-timeout", timeout},
                               {"system.actor-init-max-retries", retries}};
    TestCluster cluster(1, {.nodes = 1, .settings = settings}, [&](goakt::Plugin& plugin) {
      plugin.grain<Unstartable>(goakt::GrainOptions(), &attempts);
    });
    cluster.node(0).allow_failures();
    cluster.node(0).ask_error(goakt::GrainOf<Unstartable>("one"), Count(), 2min);
    return attempts;
  };
  CHECK(attempts_with("1m", "4") == 4);
  CHECK(attempts_with("1ms", "4") < 4);
}

TEST_CASE("the cache of names overflows at the configured size") {
  const auto overflows = [](const char* size) {
    const auto before = goakt::times_reached(goakt::Limit::name_cache);
    TestCluster cluster(1, {.nodes = 2, .settings = {{"cluster.name-cache-size", size}}},
                        [](goakt::Plugin& plugin) { plugin.grain<Idle>(); });
    for (int number = 0, remote = 0; remote <= 1'000; ++number) {
      const goakt::GrainOf<Idle> grain(std::to_string(number));
      cluster.node(1).ask(grain, Count());
      if (cluster.node_of(grain) != 1U) continue;
      cluster.node(0).ask(grain, Count());
      ++remote;
    }
    return goakt::times_reached(goakt::Limit::name_cache) > before;
  };
  CHECK(overflows("1000"));
  CHECK_FALSE(overflows("5000"));
}

}  // namespace setting_effects_test
