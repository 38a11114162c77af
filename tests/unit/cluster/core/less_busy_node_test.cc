#include "goakt/cluster/placement/less_busy_node.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <map>
#include <string>
#include <vector>

namespace less_busy_node_test {

using namespace goakt;
using namespace goakt::cluster;

// The members 0, 1, ... with the durable kind "cart". The first one is this node.
struct Fleet {
  void set(const std::vector<double>& loads) {
    members.clear();
    for (const double load : loads) {
      Member one{.id = MemberId(std::to_string(members.size())), .is_self = members.empty()};
      one.status = {.id = one.id, .sequence = 1, .grain_kinds = {"cart"}};
      one.status.work = {load, std::min(load, 1.0)};
      members.push_back(one);
    }
  }

  std::string choose() {
    const PlacedActor grain{
        .name = "grain/cart/7", .kind = "cart", .is_grain = true, .is_durable = true};
    return choose_less_busy_node(grain, ClusterView(members, 1, is_settled), rules, random).text();
  }

  std::map<std::string, int> shares_of_1000() {
    std::map<std::string, int> shares;
    for (int i = 0; i < 1'000; ++i) ++shares[choose()];
    return shares;
  }

  std::vector<Member> members;
  PlacementRules rules;
  bool is_settled = true;
  Rng random{1};
};

TEST_CASE_FIXTURE(Fleet,
                  "only a saturated node yields a grain, and only to a clearly less busy one") {
  set({0.7, 0});
  CHECK(choose().empty());
  set({1, 0.6});
  CHECK(choose().empty());
  set({12, 9});
  CHECK(choose().empty());
  set({1, 0.9, 0.2});
  CHECK(choose() == "2");
  set({12, 9, 3});
  CHECK(choose() == "2");
}

TEST_CASE_FIXTURE(Fleet, "yielded grains favour the least busy member, but do not all go there") {
  set({12, 0, 3, 3, 3});
  auto shares = shares_of_1000();
  CHECK(shares.size() == 4);
  CHECK((shares["1"] > 350 && shares["1"] < 520));  // 7 of 16

  set({12, 0, 0.1});
  shares = shares_of_1000();
  CHECK((shares["1"] > 420 && shares["2"] > 420));
}

TEST_CASE_FIXTURE(Fleet, "no grain is yielded to a member that should not get it") {
  set({5, 0});
  REQUIRE(choose() == "1");
  Member& other = members[1];
  SUBCASE("cordoned") {
    other.status.state = NodeState::cordoned;
  }
  SUBCASE("draining") {
    other.status.state = NodeState::draining;
  }
  SUBCASE("without weight") {
    other.status.weight = 0;
  }
  SUBCASE("without the kind") {
    other.status.grain_kinds.clear();
  }
  SUBCASE("without the database") {
    other.status.lacks_database = true;
  }
  SUBCASE("overloaded") {
    other.status.is_overloaded = true;
  }
  SUBCASE("suspect") {
    other.gossip.liveness = Liveness::suspect;
  }
  SUBCASE("without a session") {
    other.standing = Standing::no_session;
  }
  SUBCASE("excluded") {
    rules.policies["cart"].exclude = {"1"};
  }
  SUBCASE("outside the preferred zone") {
    members[0].node.zone = "a";
    other.node.zone = "b";
    rules.policies["cart"].zones.prefer = {"a"};
  }
  SUBCASE("pinned") {
    rules.pins["grain/cart/7"] = "0";
  }
  CHECK(choose().empty());
}

TEST_CASE_FIXTURE(Fleet, "no grain is yielded while members join, fail or differ in version") {
  set({5, 0, 5});
  REQUIRE(choose() == "1");
  Member& third = members[2];
  SUBCASE("joining") {
    third.status.sequence = 0;
  }
  SUBCASE("failed") {
    is_settled = false;
  }
  SUBCASE("suspect") {
    third.gossip.liveness = Liveness::suspect;
  }
  SUBCASE("without a session") {
    third.standing = Standing::no_session;
  }
  SUBCASE("another application") {
    third.status.app_version = "2";
  }
  SUBCASE("GoAkt (Go)") {
    third.abilities.moves_actors = false;
  }
  CHECK(choose().empty());
}

}  // namespace less_busy_node_test
