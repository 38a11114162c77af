#include "bench/harness/results.h"

#include "bench/harness/budget.h"

#include <doctest/doctest.h>

namespace results_test {

using namespace goakt::bench;

namespace {

struct Fixture {
  Results results;

  Fixture() {
    results.add(kOurs, "tell-1-1", {"tell-1-1", 24e6, "msg/s"}, 0);
    results.add("caf", "tell-1-1", {"tell-1-1", 2e6, "msg/s"}, 0);
    results.add(kOurs, "ask", {"ask", 100, "ns"}, 0);
    results.add("caf", "ask", {"ask", 120'000, "ns"}, 0);
  }
};

}  // namespace

TEST_CASE("our rate is divided by the peer's rate") {
  const Fixture f;
  const auto ratio = f.results.ratio_to("caf", "tell-1-1");
  REQUIRE(ratio.has_value());
  CHECK(*ratio == doctest::Approx(12));
}

TEST_CASE("times are better when smaller") {
  const Fixture f;
  const auto ratio = f.results.ratio_to("caf", "ask");
  REQUIRE(ratio.has_value());
  CHECK(*ratio == doctest::Approx(1200));
}

TEST_CASE("a peer that was not measured has no ratio") {
  const Fixture f;
  CHECK_FALSE(f.results.ratio_to("erlang", "tell-1-1").has_value());
}

TEST_CASE("a budget applies to the cheapest batch, and requires that something was counted") {
  const Budget budgets[] = {{"w.ask.allocations", 8}};
  const auto overruns_with = [&](const std::vector<double>& batches) {
    Results results;
    for (const double count : batches)
      results.add(kOurs, "w", {"w.ask.allocations", count, std::string(kCountUnit)}, 0);
    return overruns(budgets, results);
  };
  using Sentences = std::vector<std::string>;
  CHECK(overruns_with({30, 8, 12}).empty());
  CHECK(overruns_with({30, 9, 12}) == Sentences{"w.ask.allocations is 9, above its budget of 8"});
  CHECK(overruns_with({0, 0}) == Sentences{"w.ask.allocations was not counted"});
  CHECK(overruns_with({}) == Sentences{"w.ask.allocations was not counted"});
}

}  // namespace results_test
