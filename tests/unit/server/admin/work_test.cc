#include "goakt/cluster/members/member.h"
#include "goakt/server/admin/findings/saturation.h"
#include "goakt/server/admin/resources/work_json.h"

#include <doctest/doctest.h>

#include <chrono>
#include <string>

namespace work_test {

using namespace goakt;
using namespace goakt::admin;
using namespace std::chrono_literals;

TEST_CASE("a saturation counts after a minute, and one pause begins it again") {
  const NodeWork busy{.load = 3, .utilization = 1};
  const NodeWork relaxed{.load = 0.7, .utilization = 0.7};
  const TimePoint start{};
  Saturation saturation;
  CHECK_FALSE(saturation.observe(busy, start));
  CHECK_FALSE(saturation.observe(busy, start + 59s));
  CHECK(saturation.observe(busy, start + 60s));
  CHECK_FALSE(saturation.observe(relaxed, start + 70s));
  CHECK_FALSE(saturation.observe(busy, start + 80s));
  CHECK(saturation.observe(busy, start + 140s));
}

TEST_CASE("the document of a report has rounded figures and the ten busiest") {
  WorkReport report{.work = {.load = 2.504, .utilization = 0.966}, .workers = 4};
  for (int i = 0; i < 12; ++i)
    report.busiest.push_back({"grain/cart/" + std::to_string(i), "cart", true, 0.251});
  const Json json = work_json(report);
  CHECK(json.number("load") == 2.5);
  CHECK(json.number("utilization") == 0.97);
  CHECK(json.number("workers") == 4.0);
  REQUIRE(json.items("busiest").size() == 10);
  CHECK(json.items("busiest").front().dump() ==
        R"({"name":"grain/cart/0","kind":"cart","grain":true,"workers":0.25})");
}

TEST_CASE("a trace of earlier work is not among the busiest") {
  WorkReport report{.workers = 1};
  report.busiest.push_back({"grain/cart/7", "cart", true, 0.001});
  CHECK(work_json(report).items("busiest").empty());
}

TEST_CASE("a member without current figures is not taken for an idle one") {
  cluster::Member member;
  CHECK_FALSE(has_known_work(member));
  member.status.sequence = 1;
  CHECK(has_known_work(member));

  cluster::Member in_go = member;
  in_go.abilities.reports_status = false;
  CHECK_FALSE(has_known_work(in_go));

  member.gossip.liveness = cluster::Liveness::failed;
  CHECK_FALSE(has_known_work(member));
}

}  // namespace work_test
