#include "goakt/cluster/members/join_policy.h"

#include <doctest/doctest.h>

#include <chrono>
#include <set>
#include <string>
#include <vector>

namespace join_policy_test {

using namespace goakt;
using namespace goakt::cluster;
using namespace std::chrono_literals;

namespace {

using Addresses = std::vector<std::string>;

constexpr TimePoint kStart{1h};

// Lets the time pass until `end`. All contacts have the same outcome. Returns their times.
std::vector<TimePoint> contacts(JoinPolicy& policy, TimePoint& now, TimePoint end,
                                bool responds = false) {
  std::vector<TimePoint> times;
  while (policy.wakeup() && *policy.wakeup() <= end) {
    now = std::max(now, *policy.wakeup());
    for (const auto& address : policy.take_due(now)) {
      times.push_back(now);
      policy.contacted(now, address, responds);
    }
  }
  now = end;
  return times;
}

Addresses invented(const std::string& prefix, int count) {
  Addresses addresses;
  for (int i = 0; i < count; ++i) addresses.push_back(prefix + std::to_string(i));
  return addresses;
}

}  // namespace

TEST_CASE("absent seeds are contacted at once, and nothing is done while all are present") {
  JoinPolicy policy({"self", "a", "b", "a"}, 1);
  policy.member_joined("self");
  CHECK(policy.take_due(kStart) == Addresses{"a", "b"});
  CHECK(policy.take_due(kStart + 1h).empty());  // Both contacts are pending.
  CHECK(!policy.wakeup());
  policy.member_joined("a");
  policy.contacted(kStart, "a", true);
  policy.member_joined("b");
  policy.contacted(kStart, "b", true);
  policy.member_joined("c");
  CHECK(!policy.wakeup());
  CHECK(policy.take_due(kStart + 24h * 365).empty());
}

TEST_CASE("a seed that does not respond is contacted for ever, less and less often") {
  JoinPolicy policy({"a"}, 1);
  policy.member_joined("self");
  policy.member_joined("c");  // Other members do not end the search.
  auto now = kStart;
  const auto times = contacts(policy, now, kStart + 1h);
  REQUIRE(times.size() > 100);
  for (std::size_t i = 1; i < times.size(); ++i) {
    const auto delay = times[i] - times[i - 1];
    const Duration base = i < 10 ? 1s : i < 13 ? 1s * (1 << (i - 9)) : 12s;
    CHECK(delay >= base * 3 / 4);
    CHECK(delay <= base * 5 / 4);
  }
  CHECK(contacts(policy, now, now + 24h * 100).size() > 100 * 24 * 60);
}

TEST_CASE("members do not contact a seed at the same times") {
  JoinPolicy one({"a"}, 1), other({"a"}, 2);
  auto now = kStart, later = kStart;
  CHECK(contacts(one, now, kStart + 20s) != contacts(other, later, kStart + 20s));
}

TEST_CASE("a seed that leaves, fails or responds again is contacted soon") {
  JoinPolicy policy({"a"}, 1);
  auto now = kStart;
  contacts(policy, now, kStart + 1h);
  CHECK(!policy.contacted(now, "a", false));
  CHECK(policy.contacted(now, "a", true));
  CHECK(*policy.wakeup() <= now + 1250ms);
  CHECK(!policy.contacted(now, "a", true));

  policy.member_joined("a");
  CHECK(!policy.wakeup());
  policy.member_left(now, "a", false);
  CHECK(*policy.wakeup() <= now + 1250ms);
  CHECK(policy.contacted(now, "a", false));
}

TEST_CASE("members that have failed are contacted for a day, those that have left are not") {
  JoinPolicy policy({}, 1);
  for (const auto* const address : {"left", "failed", "returned"}) policy.member_joined(address);
  auto now = kStart;
  policy.member_left(now, "left", false);
  CHECK(!policy.wakeup());
  policy.member_left(now, "failed", true);
  policy.member_left(now, "returned", true);
  policy.member_joined("returned");
  CHECK(policy.take_due(now + 2s) == Addresses{"failed"});
  policy.contacted(now, "failed", false);
  CHECK(!contacts(policy, now, kStart + 24h - 1s).empty());
  contacts(policy, now, kStart + 25h);
  CHECK(!policy.wakeup());
}

TEST_CASE("a restart under another name at the same address keeps the address present") {
  JoinPolicy policy({"a"}, 1);
  policy.member_joined("a");
  policy.member_joined("a");
  policy.member_left(kStart, "a", true);
  CHECK(!policy.wakeup());
}

TEST_CASE("the first search ends when each seed has responded or failed ten times") {
  CHECK(JoinPolicy({}, 1).has_tried_all(10));
  JoinPolicy policy({"self", "a", "b"}, 1);
  policy.member_joined("self");
  for (int i = 0; i < 10; ++i) {
    CHECK(!policy.has_tried_all(10));
    policy.contacted(kStart, "a", false);
  }
  CHECK(!policy.has_tried_all(1));
  policy.contacted(kStart, "b", true);
  CHECK(policy.has_tried_all(10));
}

TEST_CASE("seeds that are no longer listed are forgotten, except members that have failed") {
  JoinPolicy policy({"stays", "gone", "failed"}, 1);
  policy.contacted(kStart, "stays", false);
  policy.member_joined("failed");
  policy.member_left(kStart, "failed", true);
  policy.set_seeds({"stays", "new"});
  CHECK(policy.take_due(kStart) == Addresses{"new"});
  CHECK(policy.take_due(kStart + 2s) == Addresses{"failed", "stays"});
  policy.contacted(kStart + 2s, "failed", false);
  CHECK(policy.take_due(kStart + 25h) == Addresses{});
  CHECK(policy.has_tried_all(0));
}

TEST_CASE("few seeds are contacted at a time and in a second, even if they are replaced") {
  JoinPolicy policy(invented("first", 1000), 1);
  const Addresses begun = policy.take_due(kStart);
  REQUIRE(begun.size() == JoinPolicy::kMaxSeedAttempts);
  policy.set_seeds(invented("second", 1000));
  CHECK(!policy.wakeup());
  policy.contacted(kStart, begun[0], false);
  CHECK(policy.take_due(kStart).empty());
  CHECK(policy.wakeup() == kStart + 1s);
  CHECK(policy.take_due(kStart + 1h).size() == 1);
}

TEST_CASE("among many seeds, a new one is contacted soon, and all others eventually") {
  Addresses seeds = invented("old", 500);
  JoinPolicy policy(seeds, 1);
  seeds.push_back("new");
  policy.set_seeds(seeds);
  std::set<std::string> tried;
  for (auto now = kStart; now < kStart + 1min; now += 1s) {
    for (const auto& address : policy.take_due(now)) {
      tried.insert(address);
      policy.contacted(now, address, false);
    }
    CHECK(tried.contains("new"));
  }
  CHECK(tried.size() == seeds.size());
}

TEST_CASE("a member that has failed does not wait for seeds") {
  JoinPolicy policy(invented("silent", 1000), 1);
  policy.take_due(kStart);
  policy.member_joined("failed");
  policy.member_left(kStart, "failed", true);
  REQUIRE(policy.wakeup());
  CHECK(policy.take_due(*policy.wakeup()) == Addresses{"failed"});
}

}  // namespace join_policy_test
