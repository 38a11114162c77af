#include "goakt/cluster/placement/move_progress.h"
#include "goakt/cluster/placement/planner.h"
#include "goakt/cluster/timing.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <functional>
#include <map>
#include <string>
#include <vector>

namespace move_plan_test {

using namespace goakt;
using namespace goakt::cluster;

// The members a, b and c, which can all run the kind "cart".
struct Fleet {
  Fleet() {
    for (const char* id : {"a", "b", "c"}) hosts.push_back({{.id = MemberId(id)}, {"cart"}});
  }

  // The names are n0, n1, ...
  void add(int count, const MemberId& node, const std::string& kind = "cart") {
    for (int i = 0; i < count; ++i)
      actors.push_back({"n" + std::to_string(actors.size()), kind, node});
  }

  // Returns the numbers of moves by target: "b=2 c=1".
  static std::string targets(const Plan& plan) {
    std::map<std::string, int> counts;
    for (const PlannedMove& move : plan.moves) ++counts[move.to.text()];
    std::string text;
    for (const auto& [id, count] : counts)
      text += (text.empty() ? "" : " ") + id + "=" + std::to_string(count);
    return text;
  }

  Plan evacuation(Vacate wish = {}) const {
    wish.member = "a";
    return plan({wish}, rules, {hosts, actors});
  }

  Plan rebalance(const RebalanceOptions& options = {}) const {
    return plan({.balance = Balance{options}}, rules, {hosts, actors});
  }

  // Evacuates all actors in batches of two, for at most `steps` steps.
  std::vector<MoveOutcome> run(
      const std::function<Status(const std::string& name, const MemberId& to)>& move,
      int steps = 1'000) {
    MoveProgress progress(2);
    while (steps-- > 0) {
      const auto batches =
          progress.set_plan(plan({Vacate{"a"}}, rules, {hosts, progress.remaining(actors)}), now);
      if (batches.empty() && !progress.retry_at()) break;
      if (batches.empty()) now = *progress.retry_at();
      for (const MoveBatch& batch : batches) {
        if (steps-- <= 0) break;
        CHECK(batch.names.size() <= 2);
        std::vector<Status> results;
        for (const std::string& name : batch.names) results.push_back(move(name, batch.to));
        if (!progress.finish(batch, results, now)) break;
      }
    }
    return progress.outcomes();
  }

  std::vector<Host> hosts;
  std::vector<PlacedActor> actors;
  PlacementRules rules;
  TimePoint now{};
};

TEST_CASE_FIXTURE(Fleet, "an evacuation fills the members with the lowest load for their weight") {
  add(12, "a");
  CHECK(targets(evacuation()) == "b=6 c=6");
  hosts[1].actors = 4;
  CHECK(targets(evacuation()) == "b=4 c=8");
  hosts[1].status.weight = 300;
  CHECK(targets(evacuation()) == "b=8 c=4");
}

TEST_CASE_FIXTURE(Fleet, "an evacuation avoids a member") {
  add(4, "a");
  SUBCASE("that is cordoned") {
    hosts[1].status.state = NodeState::cordoned;
  }
  SUBCASE("without the kind") {
    hosts[1].kinds.clear();
  }
  SUBCASE("with the weight 0") {
    hosts[1].status.weight = 0;
  }
  SUBCASE("that the policy excludes") {
    rules.policies["default"].exclude = {"b"};
  }
  SUBCASE("that would lose the state") {
    hosts[1].abilities.moves_actors = false;
  }
  SUBCASE("of an older version") {
    hosts[1].status.app_version = "1.9";
    hosts[2].status.app_version = "1.10";
  }
  CHECK(targets(evacuation()) == "c=4");
}

TEST_CASE_FIXTURE(Fleet,
                  "a node that leaves in any case uses excluded members if there are no others") {
  add(2, "a");
  hosts[1].status.weight = 0;
  CHECK(targets(evacuation({.may_break_rules = true})) == "c=2");
  rules.policies["cart"].exclude = {"c"};
  CHECK(evacuation().moves.empty());
  CHECK(evacuation({.to = {"c"}}).blocked.size() == 2);
  CHECK(targets(evacuation({.to = {"c"}, .may_break_rules = true})) == "c=2");
  CHECK(evacuation({.may_break_rules = true}).moves.size() == 2);
  hosts[2].status.weight = 0;
  CHECK(evacuation({.may_break_rules = true}).moves.size() == 2);
}

TEST_CASE_FIXTURE(Fleet, "an evacuation says why actors do not move") {
  add(5, "a");
  actors[0].kind = "till";
  actors[1].role = "gpu";
  rules.pins["n2"] = "a";
  actors[3].is_relocatable = false;
  actors[4].is_singleton = true;
  for (Host& host : hosts) host.is_in_mixed_cluster = true;
  const Plan plan = evacuation();
  REQUIRE(plan.blocked.size() == 3);
  CHECK(plan.blocked[0].reason == "no target has the kind till");
  CHECK(plan.blocked[1].reason == "no target has the kind cart and the role gpu");
  CHECK(plan.blocked[2].reason == "it is pinned to its node");
  REQUIRE(plan.staying.size() == 2);
  CHECK(plan.staying[1].reason.starts_with(kWhileMixed));
  for (const PlannedMove& move : plan.blocked) CHECK(move.stay == StayReason::no_suitable_target);
  CHECK(to_string(plan.staying[0].stay) == "not-relocatable");
  // `goaktctl cluster roll` depends on this code.
  CHECK(to_string(plan.staying[1].stay) == "moves-at-leave");
  CHECK(plan.staying[1].reason.ends_with("a singleton moves when its node leaves"));

  hosts[1].actors = 100;
  CHECK(targets(evacuation({.moves_pinned = true})) == "c=1");
  CHECK(targets(evacuation({.moves_singletons = true})) == "b=1");
}

TEST_CASE_FIXTURE(Fleet, "an evacuation moves a singleton, and is blocked if it cannot") {
  add(1, "a");
  actors[0].is_singleton = true;
  hosts[1].actors = 100;
  CHECK(targets(evacuation()) == "b=1");
  CHECK(targets(evacuation({.to = {MemberId("c")}})) == "c=1");
  actors[0].role = "gpu";
  CHECK(evacuation().blocked.size() == 1);
}

TEST_CASE_FIXTURE(Fleet, "a rebalance moves a singleton only because of a rule") {
  add(6, "a");
  for (PlacedActor& actor : actors) actor.is_singleton = true;
  CHECK(rebalance().moves.empty());
  rules.pins["n0"] = "c";
  CHECK(targets(rebalance()) == "c=1");
  rules.policies["cart"].exclude = {"a", "c"};
  CHECK(targets(rebalance()) == "b=5 c=1");
  for (Host& host : hosts) host.is_in_mixed_cluster = true;
  CHECK(rebalance().moves.empty());
}

TEST_CASE_FIXTURE(Fleet, "a rebalance makes the fewest moves that reach the tolerance") {
  add(150, "a");
  add(150, "b");
  CHECK(targets(rebalance({.tolerance = 0})) == "c=100");
  CHECK(targets(rebalance({.max_moves = 7})) == "c=7");
  CHECK(targets(rebalance({.kind = "till"})).empty());
  const Plan plan = rebalance();
  CHECK(targets(plan) == "c=94");  // 103, 103 and 94
  for (const PlannedMove& move : plan.moves) actors[std::stoul(move.name.substr(1))].node = move.to;
  CHECK(rebalance().moves.empty());
}

TEST_CASE_FIXTURE(Fleet, "a rebalance obeys weights, policies, versions and pins") {
  add(8, "a");
  hosts[2].status.weight = 200;
  CHECK(targets(rebalance()) == "b=2 c=4");
  rules.policies["cart"].exclude = {"a", "c"};
  CHECK(targets(rebalance()) == "b=8");
  rules.pins = {{"n0", "a"}, {"n1", "c"}};
  actors[2].is_singleton = true;
  for (Host& host : hosts) host.is_in_mixed_cluster = true;
  actors[3].is_relocatable = false;
  CHECK(targets(rebalance()) == "b=4 c=1");
  rules = {};
  for (Host& host : hosts) host.status.app_version = host.id == "a" ? "2" : "1";
  CHECK(rebalance().moves.empty());
}

TEST_CASE_FIXTURE(Fleet, "a target that fails in the middle gets no further batch") {
  add(20, "a");
  int refused = 0;
  const auto outcomes = run([&](const auto&, const MemberId& to) -> Status {
    if (to == "b") return {};
    if (refused++ == 0) hosts.pop_back();
    return fail(ErrorCode::unreachable);
  });
  CHECK(refused == 2);
  REQUIRE(outcomes.size() == 20);
  CHECK(outcomes.front().kind == MoveOutcome::Kind::moved);
}

TEST_CASE_FIXTURE(Fleet, "a move that fails is tried three times, also with another target") {
  add(2, "a");
  std::string tried;
  const auto outcomes = run([&](const std::string& name, const MemberId& to) -> Status {
    if (name == "n1") return fail(ErrorCode::actor_not_found);
    tried += to.text();
    return fail(ErrorCode::mailbox_full, "no room");
  });
  CHECK(tried == "bcb");
  CHECK(now == TimePoint() + 3 * kMoveRetryDelay);
  CHECK(outcomes.back().kind == MoveOutcome::Kind::gone);
  CHECK(
      outcomes_json(outcomes, 1, &MemberId::text).dump() ==
      R"({"actors":[{"from":"a","name":"n0","outcome":"failed","reason":"moving to b: no room"}],)"
      R"("actorsTruncated":1,"remaining":1})");
}

TEST_CASE_FIXTURE(Fleet, "a plan has a code of its own if no target responds") {
  add(1, "a");
  for (Host& host : hosts) host.responds = false;
  CHECK(evacuation().blocked.at(0).stay == StayReason::no_target);
}

TEST_CASE_FIXTURE(Fleet, "the result has a code for an actor that a later plan no longer names") {
  add(1, "a");
  MoveProgress progress(1);
  REQUIRE(progress.set_plan(evacuation(), now).size() == 1);
  REQUIRE(progress.set_plan({}, now).empty());
  const Json result = outcomes_json(progress.outcomes(), 1, &MemberId::text);
  REQUIRE(result.items("actors").size() == 1);
  CHECK(result.items("actors").front().text("outcome") == "stayed");
  // `goaktctl cluster roll` depends on this code.
  CHECK(result.items("actors").front().text("reasonCode") == "no-longer-needed");
}

TEST_CASE_FIXTURE(Fleet, "an actor that another planner moves away is no failure") {
  add(2, "a");
  const auto outcomes = run([&](const std::string& name, const auto&) {
    if (name == "n0") actors[0].node = MemberId("c");
    return Status(fail(ErrorCode::relocation_in_progress));
  });
  REQUIRE(outcomes.size() == 2);
  CHECK(outcomes[0].kind == MoveOutcome::Kind::failed);
  CHECK(outcomes[0].move.name == "n1");
  CHECK(outcomes[1].kind == MoveOutcome::Kind::gone);
}

TEST_CASE_FIXTURE(Fleet, "an actor that is gone from one member is planned for on another") {
  add(1, "a");
  MoveProgress progress(2);
  const auto batches = progress.set_plan(plan({Vacate{"a"}}, rules, {hosts, actors}), now);
  std::vector<Status> results;
  results.emplace_back(fail(ErrorCode::actor_not_found));
  progress.finish(batches.at(0), results, now);
  CHECK(progress.remaining(actors).empty());
  actors[0].node = MemberId("b");
  const Plan next = plan({Vacate{"b"}}, rules, {hosts, progress.remaining(actors)});
  CHECK(progress.set_plan(next, now).size() == 1);
}

TEST_CASE_FIXTURE(Fleet, "an actor that is gone after a timeout may have lost something") {
  add(2, "a");
  int attempts = 0;
  const auto outcomes = run([&](const std::string& name, const auto&) -> Status {
    if (name == "n0" && attempts++ == 0) return fail(ErrorCode::request_timeout);
    return fail(ErrorCode::actor_not_found);
  });
  REQUIRE(outcomes.size() == 2);
  CHECK(outcomes[0].kind == MoveOutcome::Kind::gone);
  CHECK(outcomes[0].move.reason.starts_with("it no longer runs on that node; before, moving to"));
  CHECK(outcomes[0].losses_if_gone.size() == 1);
  CHECK(outcomes[1].losses_if_gone.empty());
}

TEST_CASE_FIXTURE(Fleet, "moves that are cancelled after any step account for every actor") {
  add(7, "a");
  add(1, "a", "till");
  for (int steps = 1; steps < 15; ++steps) {
    int moved = 0;
    const auto outcomes = run(
        [&](const auto&, const auto&) {
          ++moved;
          return Status();
        },
        steps);
    CHECK(outcomes.size() == 8);
    CHECK(std::ranges::count(outcomes, MoveOutcome::Kind::moved, &MoveOutcome::kind) == moved);
  }
}

TEST_CASE_FIXTURE(Fleet, "an evacuation ends although new actors keep appearing") {
  add(1, "a");
  const auto outcomes = run([&](const auto&, const auto&) {
    add(1, "a");
    return Status();
  });
  CHECK(outcomes.size() == MoveProgress::kRounds + 1);
  CHECK(outcomes.front().kind == MoveOutcome::Kind::failed);
}

}  // namespace move_plan_test
