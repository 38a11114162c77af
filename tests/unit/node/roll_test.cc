#include "goakt/cluster/records/roll.h"

#include "goakt/node/roll/judgement.h"
#include "goakt/node/roll/machine.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <random>
#include <set>
#include <string>
#include <vector>

namespace node_roll_test {

using namespace goakt;
using namespace std::chrono_literals;
using roll::RollState;

// A cluster, and a client that does what the steps say.
struct World {
  explicit World(int size) {
    for (int i = size; i-- > 0;)
      seen.members.push_back({.name = "n" + std::to_string(i), .birthdate = next_birthdate()});
  }

  std::string next_birthdate() { return std::to_string(++births); }

  roll::SeenMember& member(const std::string& name) {
    return *std::ranges::find(seen.members, name, &roll::SeenMember::name);
  }

  void restart(const std::string& name) {
    member(name) = {.name = name, .birthdate = next_birthdate()};
  }

  void begin_run() {
    input.run += "x";
    input.is_first = true;
    input.reported_turn = 0;
    input.report = {};
  }

  void apply(const roll::Step& step) {
    REQUIRE(step.refusal.code == "");
    record = *records::kRolls.decode(records::kRolls.encode(step.roll));
    REQUIRE((record == step.roll));
    for (const std::string& name : step.releases) member(name).state = "active";
  }

  // If the response is lost, only the node acts.
  void step(bool is_response_lost = false) {
    seen.now += 100ms;
    const roll::Step next = roll::advance(record, seen, input);
    apply(next);
    waits_for = next.waits_for;
    if (is_response_lost || record.run != input.run) return;
    input.is_first = false;
    if (input.reported_turn == record.turn) return;
    input.reported_turn = record.turn;
    if (record.state == RollState::draining || record.state == RollState::taking_back)
      member(record.node).state = "drained";
    if (record.state == RollState::running) {
      CHECK(member(record.node).state == "drained");
      CHECK(count_in("active") == seen.members.size() - 1);
      updated.insert(record.node);
      restart(record.node);
    }
    if (record.state == RollState::undoing) {
      updated.erase(record.node);
      restart(record.node);
    }
  }

  void step_until(RollState state) {
    for (int i = 0; i < 1'000 && record.state != state; ++i) step();
    REQUIRE(to_string(record.state) == to_string(state));
  }

  std::size_t count_in(const std::string& state) const {
    return static_cast<std::size_t>(
        std::ranges::count(seen.members, state, &roll::SeenMember::state));
  }

  int births = 100'000;
  roll::Observation seen{.stored_rest = std::vector<std::string>()};
  roll::Input input{.run = "r", .is_first = true, .takes_over = true};
  roll::Roll record;
  std::string waits_for;
  std::set<std::string> updated;
};

TEST_CASE("roll: with lost responses, new runs and crashes, it ends with one version") {
  std::map<RollState, int> endings;
  for (unsigned seed = 0; seed < 300; ++seed) {
    CAPTURE(seed);
    std::mt19937 random(seed);
    const auto one_in = [&](unsigned times) { return random() % times == 0; };
    World world(2 + static_cast<int>(seed % 4));
    world.input.undoes = true;
    world.step();
    bool has_updated_node_crashed = false;
    for (int i = 0; i < 5'000 && world.record.is_unfinished(); ++i) {
      if (one_in(40)) world.begin_run();
      // Between a check and a command, nobody can notice a crash.
      if (one_in(25) && world.record.state != RollState::running) {
        const auto& node = world.record.nodes[random() % world.record.nodes.size()];
        has_updated_node_crashed |= node.progress == roll::NodeProgress::done;
        world.restart(node.name);
      }
      world.step(one_in(10));
      if (one_in(400) && world.record.is_unfinished())
        world.apply(roll::cancel(world.record, world.seen));
    }
    ++endings[world.record.state];
    REQUIRE(!world.record.is_unfinished());
    CHECK(world.count_in("drained") == 0);
    if (world.record.state == RollState::undone) CHECK(world.updated.empty());
    if (world.record.state != RollState::finished) continue;
    CHECK(world.updated.size() == world.seen.members.size());
    CHECK(!has_updated_node_crashed);
  }
  CHECK(endings.size() == 3);
}

TEST_CASE("roll: it names a member that fails during a drain, and ends that drain") {
  World world(3);
  world.step_until(RollState::draining);
  world.member("n0").state = "failed";
  world.step_until(RollState::checking);
  world.step();
  CHECK(world.waits_for == "a healthy cluster: n0 is down");
  CHECK(world.member("n2").state == "active");
  world.restart("n0");
  world.step_until(RollState::finished);
  CHECK(world.updated.size() == 3);
}

TEST_CASE(
    "roll: it waits for a node that an operator drains, and a cancellation keeps that drain") {
  World world(3);
  world.step_until(RollState::watching);
  world.member("n1").state = "drained";
  for (int i = 0; i < 50; ++i) world.step();
  CHECK(world.waits_for == "the cluster to settle: n1 is drained");
  CHECK(roll::cancel(world.record, world.seen).releases.empty());
}

TEST_CASE("roll: it waits less than a second for an empty node") {
  World world(3);
  world.step_until(RollState::settling);
  const WallTime restarted = world.seen.now;
  world.step_until(RollState::checking);
  CHECK((world.seen.now - restarted < 1s));
}

TEST_CASE("roll: it watches an empty node while partitions move, and goes on when they rest") {
  World world(3);
  world.step_until(RollState::settling);
  world.seen.are_partitions_moving = true;
  for (int i = 0; i < 20; ++i) world.step();
  CHECK(world.waits_for == "the cluster to settle: partitions of the registry are moving");
  world.seen.are_partitions_moving = false;
  world.step();
  CHECK(to_string(world.record.state) == "checking");
}

TEST_CASE("roll: an updated node is unproven until its verdict, and again after a rejection") {
  World world(3);
  const auto probation = [&] { return probation_in(world.record, world.record.nodes.front()); };
  world.step_until(RollState::draining);
  CHECK(probation() == 0);
  world.step_until(RollState::watching);
  CHECK(probation() == 1);
  CHECK((unproven_nodes(world.record) == std::vector<std::string>{"n2"}));
  world.step_until(RollState::draining);
  CHECK(probation() == 2);
  CHECK(unproven_nodes(world.record).empty());
  world.restart("n2");
  world.step_until(RollState::stopped);
  CHECK(probation() == 2);
  CHECK((unproven_nodes(world.record) == std::vector<std::string>{"n2"}));
  world.apply(roll::cancel(world.record, world.seen));
  CHECK(probation() == 0);
}

TEST_CASE("roll: it undoes nothing if the old version cannot read all, and names that rest") {
  World world(3);
  world.input.undoes = true;
  world.step_until(RollState::watching);
  world.restart("n2");
  world.step_until(RollState::taking_back);
  SUBCASE("a move back has failed") {
    world.input.report = {"drain-failed", "the rest"};
  }
  SUBCASE("it is stored") {
    world.seen.stored_rest = std::vector<std::string>{"the rest"};
  }
  world.step_until(RollState::stopped);
  CHECK(world.record.failure.detail.ends_with("; not taken back: the rest"));
  CHECK(world.updated.contains("n2"));
  CHECK(world.member("n2").state == "active");
}

TEST_CASE("roll: it undoes a version whose actors hang, and names them") {
  World world(3);
  world.input.undoes = true;
  world.step_until(RollState::watching);
  world.restart("n2");
  world.step_until(RollState::taking_back);
  world.member("n2").state = "active";
  world.input.report = {"handlers-hang", "cart hangs"};
  world.step();
  world.input.report = {};
  world.step_until(RollState::undone);
  CHECK(world.record.rejection.ends_with("; cart hangs"));
  CHECK(world.updated.empty());
}

TEST_CASE("roll: it takes the work back at once, and undoes only after the search has ended") {
  World world(3);
  world.input.undoes = true;
  world.seen.stored_rest.reset();
  world.step_until(RollState::watching);
  world.restart("n2");
  world.step_until(RollState::taking_back);
  world.step_until(RollState::rejecting);
  const roll::Step waiting = roll::advance(world.record, world.seen, world.input);
  CHECK(waiting.needs_stored_rest);
  CHECK(waiting.waits_for != "");
  CHECK((waiting.roll == world.record));
  world.seen.stored_rest = std::vector<std::string>();
  world.step_until(RollState::undone);
}

TEST_CASE("roll: it goes on after the operator has restarted a node that never became ready") {
  World world(3);
  world.input.wait_timeout = 1s;
  world.step_until(RollState::settling);
  world.member("n2").is_ready = false;
  world.step_until(RollState::stopped);
  CHECK(world.record.failure.code == "wait-timeout");
  world.restart("n2");
  world.begin_run();
  world.step_until(RollState::finished);
  CHECK(world.updated.size() == 3);
}

struct Attempts {
  std::uint64_t all = 0;
  std::uint64_t failed = 0;
};

roll::Totals totals(std::uint64_t all, std::uint64_t failed) {
  return {{"cart", {.counts = {all, failed}, .actors = 1, .last_error = "boom"}}};
}

// Before the watch, the old version has had 1,000 attempts, of which `before` have failed.
roll::Verdict verdict(std::uint64_t before, Attempts of_old, Attempts of_new) {
  roll::Trials trials;
  roll::mark(trials, totals(1'000, before), {});
  return roll::judge(trials, totals(1'000 + of_old.all, before + of_old.failed),
                     totals(of_new.all, of_new.failed));
}

TEST_CASE("roll: the judgement names a kind that fails more often than before") {
  CHECK(verdict(0, {100, 0}, {5, 5}).worse ==
        "the kind cart has failed in 5 of 5 attempts, and with the old version in 0 of 100: boom");
  CHECK(verdict(0, {0, 0}, {5, 5}).worse != "");
  CHECK(verdict(100, {1'000, 100}, {100, 60}).worse != "");
  CHECK(verdict(0, {100, 0}, {1, 1}).worse == "");
  CHECK(verdict(0, {100, 0}, {1, 1}).suspicion != "");
  CHECK(verdict(0, {100, 0}, {0, 0}).awaits_messages);
}

TEST_CASE("roll: a watch lasts longer if its result is unclear") {
  CHECK(verdict(0, {100, 0}, {5, 5}).rejection_after(0s, 3s) != "");
  const roll::Verdict suspected = verdict(0, {100, 0}, {1, 1});
  CHECK(suspected.rejection_after(7s, 3s) == "");
  CHECK(!suspected.passes_after(7s, 3s));
  CHECK(suspected.rejection_after(8s, 3s) == suspected.suspicion);
  CHECK(!verdict(0, {100, 0}, {0, 0}).passes_after(7s, 3s));
  CHECK(verdict(0, {100, 0}, {0, 0}).passes_after(8s, 3s));
  CHECK(!verdict(0, {0, 0}, {0, 0}).passes_after(2s, 3s));
  CHECK(verdict(0, {0, 0}, {0, 0}).passes_after(3s, 3s));
}

TEST_CASE("roll: an outage that begins during the watch and hits both versions is no alarm") {
  for (std::uint64_t failed = 1; failed <= 200; ++failed) {
    const roll::Verdict found = verdict(0, {2'000, 10 * failed}, {200, failed});
    CHECK(found.worse + found.suspicion == "");
  }
}

TEST_CASE("roll: versions that fail equally often are not told apart") {
  std::mt19937 random(1);
  for (const unsigned percent : {1U, 10U, 50U, 95U}) {
    for (int watch = 0; watch < 10; ++watch) {
      const auto attempt = [&](Attempts& attempts) {
        ++attempts.all;
        if (random() % 100 < percent) ++attempts.failed;
      };
      Attempts of_old, of_new;
      for (int i = 1; i <= 4'000; ++i) {
        attempt(i % 20 == 0 ? of_new : of_old);
        if (i % 100 == 0) CHECK(verdict(std::uint64_t{10} * percent, of_old, of_new).worse == "");
      }
    }
  }
}

}  // namespace node_roll_test
