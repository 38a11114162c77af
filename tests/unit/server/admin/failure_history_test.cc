#include "goakt/server/admin/findings/failure_history.h"

#include <doctest/doctest.h>

#include <chrono>
#include <cstdint>
#include <utility>
#include <vector>

namespace failure_history_test {

using namespace goakt;
using namespace goakt::admin;
using namespace std::chrono_literals;

namespace {

KindOutcomes cart(std::uint64_t successes, std::uint64_t failures,
                  std::vector<std::uint64_t> sources = {1, 2, 3}) {
  return {.kind = "cart",
          .counts = {.handled = successes + failures, .failed_messages = failures},
          .sources = std::move(sources)};
}

struct CheckedNode {
  bool is_failing_after(Duration time, const KindOutcomes& kind) {
    const auto count = [&] {
      ++counts;
      return Outcomes{kind};
    };
    now += time;
    const auto assessed = history.assess({kind}, count, now);
    return !assessed.empty() && assessed.front().is_failing;
  }

  FailureHistory history;
  TimePoint now{};
  int counts = 0;
};

}  // namespace

TEST_CASE("failure history: a version is broken if it has only failed, for three sources") {
  CHECK(judge_version(cart(0, 3), {}) == KindHealth::broken);
  CHECK(judge_version(cart(0, 1, {1}), {{cart(0, 2, {2, 3})}}) == KindHealth::broken);
  CHECK(judge_version(cart(0, 1'000, {1}), {{cart(0, 1'000, {1})}}) == KindHealth::failing);
  CHECK(judge_version(cart(0, 2, {1, 2}), {}) == KindHealth::sound);
  CHECK(judge_version(cart(0, 1'000), {{cart(1, 0, {})}}) == KindHealth::sound);
  CHECK(judge_version(cart(0, 1'000, {}), {}) == KindHealth::sound);
}

TEST_CASE("failure history: failed starts break a kind only if none of its actors runs") {
  const KindOutcomes failing{.kind = "cart", .counts = {.failed_starts = 3}, .sources = {1, 2, 3}};
  CHECK(judge_version(failing, {}) == KindHealth::broken);
  CHECK(judge_version(failing, {{{.kind = "cart", .actors = 1}}}) == KindHealth::sound);
}

TEST_CASE_FIXTURE(CheckedNode, "failure history: old successes do not hide new failures") {
  CHECK(!is_failing_after(1h, cart(1'000'000, 100)));
  CHECK(is_failing_after(10s, cart(1'000'000, 200)));
  CHECK(!is_failing_after(KindOutcomes::kRecent, cart(1'000'000, 200, {})));
  CHECK(!is_failing_after(1h, cart(1'000'001, 201)));
}

TEST_CASE_FIXTURE(CheckedNode, "failure history: a steady share of failures is no finding") {
  for (std::uint64_t i = 1; i <= 100; ++i) CHECK(!is_failing_after(10s, cart(80 * i, 20 * i)));
}

TEST_CASE_FIXTURE(CheckedNode, "failure history: actors are visited only after failures") {
  CHECK(!is_failing_after(10s, cart(100, 0, {})));
  CHECK(counts == 0);
  CHECK(!is_failing_after(10s, cart(100, 1)));
  for (int i = 0; i < 3; ++i) CHECK(!is_failing_after(1h, cart(100, 1, {})));
  CHECK(counts == 2);
}

}  // namespace failure_history_test
