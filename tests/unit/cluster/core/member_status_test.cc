#include "goakt/cluster/members/member_status.h"

#include "goakt/base/formats/json.h"
#include "goakt/cluster/placement/placement_rules.h"

#include <doctest/doctest.h>

#include <ctime>
#include <string>
#include <vector>

namespace member_status_test {

using namespace goakt::cluster;

TEST_CASE("versions are ordered by their numbers") {
  const std::vector<std::string> ordered = {
      "", "1.9", "1.10-rc2", "1.10-rc10", "1.10", "1.10.1", "02", "100000000000000000000000"};
  for (std::size_t i = 0; i < ordered.size(); ++i)
    for (std::size_t k = 0; k < ordered.size(); ++k)
      CHECK((compare_versions(ordered[i], ordered[k]) == (i <=> k)));
}

TEST_CASE("statuses and rules are read as they were written") {
  const MemberStatus status{.id = "a:1",
                            .remoting = "a:2",
                            .birthdate = 3,
                            .sequence = 4,
                            .state = NodeState::drained,
                            .weight = 5,
                            .app_version = "1.2",
                            .app_build = {0xffffffff, 2, {{8, 9, 10}}},
                            .reason = "kernel",
                            .by = "alice",
                            .since = 6,
                            .database = "db",
                            .grain_kinds = {"cart"},
                            .unguarded_kinds = {"cart"},
                            .durable_kinds = {"cart"},
                            .grain_handlers = {7},
                            .lacks_database = true,
                            .is_overloaded = true,
                            .datacenter = "fra",
                            .is_evacuated = true,
                            .roles = {"api"},
                            .store_owner = "nyc"};
  CHECK((MemberStatus::decode(status.encode()) == status));
  const PlacementRules rules{{{"cart", {Strategy::weighted, "api", {"a:1"}, 2}}},
                             {{"cart-7", "b:1"}},
                             {"a:1", 3, "alice", {.kind = "cart"}},
                             4};
  CHECK((PlacementRules::decode(rules.encode()) == rules));
}

TEST_CASE("an invalid status is rejected, and an unknown state gets no actors") {
  for (const char* text : {"", "[]", "1e300", "{}", R"({"id":7})", R"({"id":"a","weight":-1})"})
    CHECK_FALSE(MemberStatus::decode(text));
  CHECK_FALSE(PlacementRules::decode(std::string(100'000, '[')));
  const auto later = MemberStatus::decode(R"({"id":"a","state":"asleep","more":[1]})");
  REQUIRE(later);
  CHECK(later->state == NodeState::cordoned);
}

TEST_CASE("stored placement rules keep their JSON form, and numbers that do not fit are refused") {
  const std::string stored =
      R"({"pins":{"a.b":"n"},"policies":{},"rebalance":{"birthdate":-1,"by":"","options":)"
      R"({"concurrency":1,"kind":"","max_moves":18446744073709551615,"min_age_ms":2,)"
      R"("tolerance":3},"owner":"o"},"revision":4,"stamps":{},"writers":{}})";
  auto written = *goakt::Json::parse(PlacementRules::decode(stored).value().encode());
  for (const char* added_in_3_0 : {"cordons", "schedules", "weights"}) written.erase(added_in_3_0);
  CHECK(written.dump() == stored);
  for (const char* text : {R"({"revision":-1})", R"({"revision":1.5})", R"({"pins":[]})",
                           R"({"rebalance":{"options":{"tolerance":4294967296}}})"})
    CHECK_FALSE(PlacementRules::decode(text));
}

TEST_CASE("the default strategy of a policy of release 2.0 leaves the choice to the kind") {
  const char* const stored = R"({"policies":{"a":{"strategy":"rr"},"b":{"strategy":"hash"}},)"
                             R"("stamps":{"kind/a":{"time":1},"kind/b":{"time":1}}})";
  const PlacementRules old = PlacementRules::decode(stored).value();
  CHECK((old.policies.at("a").strategy == Strategy::unset));
  CHECK((old.policies.at("b").strategy == Strategy::hash));

  PlacementRules chosen = old;
  chosen.set_policy("a", {Strategy::round_robin});
  chosen.stamp(old, "writer", 2);
  CHECK((PlacementRules::decode(chosen.encode()) == chosen));
}

TEST_CASE("an array of many objects from another node is parsed in linear time") {
  std::string text = R"({"id":"a","unknown":[{})";
  for (int i = 0; i < 200'000; ++i) text += ",{}";
  const std::clock_t begin = std::clock();
  CHECK(MemberStatus::decode(text + "]}"));
  // It takes a tenth of a second of CPU time, or many minutes if it is quadratic.
  CHECK(std::clock() - begin < 20 * CLOCKS_PER_SEC);
}

}  // namespace member_status_test
