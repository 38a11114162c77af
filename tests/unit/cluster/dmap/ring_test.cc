// The ring with zones. tests/golden compares the ring without zones with Olric's.

#include "goakt/cluster/dmap/ring.h"

#include "goakt/cluster/dmap/table_plan.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <map>
#include <random>
#include <set>
#include <string>
#include <vector>

namespace ring_test {

using namespace goakt::dmap;

namespace {

constexpr std::size_t kPartitions = 31;

std::vector<std::string> names_of(std::size_t count, std::size_t seed) {
  std::vector<std::string> names;
  for (std::size_t i = 0; i < count; ++i)
    names.push_back("10.0." + std::to_string(seed) + "." + std::to_string(i) + ":3320");
  return names;
}

}  // namespace

TEST_CASE("the copies of a partition are divided over the zones as evenly as possible") {
  std::mt19937 random(1);
  for (std::size_t seed = 0; seed < 200; ++seed) {
    CAPTURE(seed);
    const auto names = names_of(1 + random() % 30, seed);
    const std::size_t zone_count = 1 + random() % 5, backups = random() % 6;
    std::vector<std::string> zones;
    while (zones.size() < names.size()) zones.push_back(std::to_string(random() % zone_count));
    const Ring ring(names, kPartitions, zones), plain(names, kPartitions);
    for (std::size_t partition = 0; partition < kPartitions; ++partition) {
      REQUIRE(ring.owner(partition) == plain.owner(partition));
      std::set<std::size_t> holders{ring.owner(partition)};
      for (const std::size_t backup : ring.backups(partition, backups))
        REQUIRE(holders.insert(backup).second);
      REQUIRE(holders.size() == std::min(backups + 1, names.size()));
      std::map<std::string, std::size_t> copies;
      std::size_t most = 0;
      for (const std::size_t holder : holders) most = std::max(most, ++copies[zones[holder]]);
      for (std::size_t member = 0; member < names.size(); ++member)
        if (!holders.contains(member)) REQUIRE(copies[zones[member]] + 1 >= most);
    }
  }
}

TEST_CASE("zones change nothing unless some members share one and others do not") {
  const auto names = names_of(9, 0);
  const Ring plain(names, kPartitions);
  std::vector<std::string> only_first(9);
  only_first[0] = "a";
  for (const auto& zones : {std::vector<std::string>(9, "a"), only_first, names}) {
    const Ring ring(names, kPartitions, zones);
    for (std::size_t partition = 0; partition < kPartitions; ++partition)
      CHECK(ring.backups(partition, 2) == plain.backups(partition, 2));
  }
}

TEST_CASE("a routing table has a copy in each zone, also while a member leaves") {
  std::vector<MemberRecord> members;
  for (const std::string& name : names_of(9, 0))
    members.push_back(MemberRecord::make(name, 1, std::to_string(members.size() % 3)));
  const ZoneOf zone_of = [](const MemberRecord& member) { return member.meta; };
  const TablePlan plan = plan_table({}, members, kPartitions, 3, {members[1].id}, zone_of);
  for (const Route& route : plan.table.routes) {
    std::set<std::string> zones{route.owner().meta};
    for (const MemberRecord& backup : route.backups) zones.insert(backup.meta);
    CHECK(zones.size() == 3);
  }
}

}  // namespace ring_test
