#include "goakt/server/admin/findings/zone_checks.h"

#include <doctest/doctest.h>

#include <map>
#include <string>
#include <vector>

namespace zone_checks_test {

using namespace goakt;
using admin::ZoneLayout;
using Details = std::map<std::string, std::string>;

namespace {

// The members are n0, n1 and so on, and a majority of them continues.
ZoneLayout layout_of(const std::vector<std::string>& zones) {
  ZoneLayout layout{.tolerated_failures = (zones.size() - 1) / 2};
  for (const std::string& zone : zones) {
    cluster::Host member;
    member.name = "n" + std::to_string(layout.members.size());
    member.id = cluster::MemberId(member.name);
    member.node.zone = zone;
    layout.members.push_back(member);
  }
  return layout;
}

// Returns the details by subject.
Details risks_of(const ZoneLayout& layout) {
  Details details;
  for (const admin::Finding& finding : admin::find_zone_risks(layout)) {
    CHECK(finding.kind == (finding.subject.empty() ? admin::FindingKind::zone_missing
                                                   : admin::FindingKind::zone_loss));
    details[finding.subject] = finding.detail;
  }
  return details;
}

}  // namespace

TEST_CASE("a cluster without zones, in one zone or in three even ones has no finding about zones") {
  CHECK(risks_of(layout_of({"", "", ""})).empty());
  CHECK(risks_of(layout_of({"a", "a", "a"})).empty());
  CHECK(risks_of(layout_of({"a", "a", "b", "b", "c"})).empty());
}

TEST_CASE("members without a zone are named if another has one") {
  ZoneLayout layout = layout_of({"a", "a", "", ""});
  layout.members[3].abilities.coordinates = false;
  const Details risks = risks_of(layout);
  REQUIRE(risks.size() == 1);
  CHECK(risks.at("").ends_with("have none: n2, n3 (Go)"));
}

TEST_CASE("a zone is reported if the other members cannot continue without it") {
  ZoneLayout layout = layout_of({"a", "a", "b"});
  CHECK(risks_of(layout) == Details{{"a/quorum",
                                     "the loss of the zone a can stop the cluster: it has 2 of 3 "
                                     "members, and at most 1 may fail at once"}});
  layout.tolerated_failures = 2;  // The database decides.
  CHECK(risks_of(layout).empty());
  layout.map.required_copies = 2;
  CHECK(risks_of(layout).size() == 1);
  CHECK(risks_of(layout)["a/quorum"].ends_with("cluster.write-quorum needs 2"));
}

TEST_CASE("a zone with all copies of a partition is reported with the cause") {
  ZoneLayout layout = layout_of({"a", "a", "b", "b", ""});
  layout.map.coordinator = "n4";
  layout.members[4].abilities.coordinates = false;
  layout.map.partitions = {{{"n0"}, {"n1"}}, {{"n1"}, {"n2"}}, {{"n2"}, {"n4"}}};
  Details risks = risks_of(layout);
  CHECK(!risks.contains("b/registry"));
  CHECK(risks["a/registry"].find("all copies of 1 of 3 partitions") != std::string::npos);
  CHECK(risks["a/registry"].find("the oldest member, n4, runs GoAkt") != std::string::npos);
  for (auto& partition : layout.map.partitions) partition.backups.clear();
  CHECK(risks_of(layout)["b/registry"].ends_with("because cluster.replica-count is 1"));
}

TEST_CASE("a kind that only one zone may run is reported") {
  ZoneLayout layout = layout_of({"a", "b", "c"});
  cluster::PlacementRules rules;
  layout.rules = &rules;
  for (cluster::Host& member : layout.members) {
    member.kinds = {"cart", "worker"};
    member.status.grain_kinds = {"cart"};
  }
  REQUIRE(risks_of(layout).empty());
  const auto confined = [](const std::string& kind) {
    return Details{
        {"a/kinds", "the loss of the zone a would leave no member that may run " + kind}};
  };

  SUBCASE("the others lack it") {
    layout.members[0].kinds.emplace_back("report");
    CHECK(risks_of(layout) == confined("report"));
    layout.members[1].responds = false;
    CHECK(risks_of(layout).empty());
  }
  SUBCASE("the others lack the role of a grain") {
    layout.members[1].status.grain_kinds = layout.members[2].status.grain_kinds = {};
    CHECK(risks_of(layout) == confined("cart"));
  }
  SUBCASE("the others are excluded or drained") {
    rules.policies["worker"].exclude = {"n1"};
    CHECK(risks_of(layout).empty());
    layout.members[2].status.state = cluster::NodeState::drained;
    CHECK(risks_of(layout) == confined("worker"));
  }
}

}  // namespace zone_checks_test
