#include "goakt/cluster/datacenter/selection.h"

#include <doctest/doctest.h>

#include <map>
#include <string>
#include <vector>

namespace selection_test {

using namespace goakt;
using namespace goakt::datacenter;

const std::vector<Record> kRecords = {
    {"aeufra", {"fra", "eu", "a", {{"gpu", "yes"}, {"tier", "1"}}}, {}, State::active},
    {"beufra", {"fra", "eu", "b", {{"tier", "1"}}}, {}, State::active},
    {"usnyc", {"nyc", "us"}, {}, State::draining}};

std::string first(const DatacenterSelector& selector, const std::string& actor = "x") {
  const auto ranked = rank(kRecords, selector, actor);
  return ranked ? ranked->front().id : ranked.error().message();
}

TEST_CASE("datacenters are selected by id, region, zone and labels") {
  CHECK(first({.name = "beufra"}) == "beufra");
  CHECK(first({.name = "fra", .zone = "a"}) == "aeufra");
  CHECK(first({.labels = {{"gpu", "yes"}, {"tier", "1"}}}) == "aeufra");
  CHECK(first({.region = "eu", .labels = {{"gpu", "no"}}}) ==
        "no active datacenter has region=eu,gpu=no");
  CHECK(first({.region = "us"}) == "every datacenter with region=us is drained");
}

TEST_CASE("names are spread over the datacenters that match") {
  std::map<std::string, int> counts;
  for (int i = 0; i < 200; ++i) ++counts[first({.region = "eu"}, "order-" + std::to_string(i))];
  CHECK(counts["aeufra"] > 70);
  CHECK(counts["beufra"] > 70);
}

TEST_CASE("a name stands for an id if it is unique") {
  CHECK(find_record(kRecords, "nyc")->id == "usnyc");
  CHECK(find_record(kRecords, "fra").error().is(ErrorCode::ambiguous_name));
  CHECK(find_record(kRecords, "ams").error().is(ErrorCode::datacenter_record_not_found));
}

TEST_CASE("an address has no datacenter") {
  CHECK(split_name("shop/till@fra").actor == "shop/till");
  CHECK(split_name("shop/till@fra").datacenter == "fra");
  CHECK(split_name("till@").actor == "till@");
  CHECK(split_name("goakt://shop@10.0.0.1:1/till").datacenter.empty());
}

}  // namespace selection_test
