#include "goakt/cluster/members/member_status.h"

#include "goakt/base/formats/json.h"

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

TEST_CASE("a status is read as it was written") {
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
                            .is_unproven = true,
                            .datacenter = "fra",
                            .is_evacuated = true,
                            .roles = {"api"},
                            .store_owner = "nyc"};
  CHECK((MemberStatus::decode(status.encode()) == status));
}

TEST_CASE("an invalid status is rejected, and an unknown state gets no actors") {
  for (const char* text : {"", "[]", "1e300", "{}", R"({"id":7})", R"({"id":"a","weight":-1})"})
    CHECK_FALSE(MemberStatus::decode(text));
  CHECK_FALSE(MemberStatus::decode(std::string(100'000, '[')));
  const auto later = MemberStatus::decode(R"({"id":"a","state":"asleep","more":[1]})");
  REQUIRE(later);
  CHECK(later->state == NodeState::cordoned);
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
