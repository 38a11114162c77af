#include "bench/harness/goals.h"

#include "bench/harness/budget.h"

#include <doctest/doctest.h>

#include <array>

namespace goals_test {

using namespace goakt::bench;

namespace {

struct Fixture {
  Results results;

  Fixture() {
    results.add(kAnchors, "anchors", {"lifo_1p1c", 30, "M/s"}, 0);
    results.add(kOurs, "tell-1-1", {"tell-1-1", 24e6, "msg/s"}, 0);
    results.add("caf", "tell-1-1", {"tell-1-1", 2e6, "msg/s"}, 0);
    results.add(kOurs, "ask", {"ask", 100, "ns"}, 0);
    results.add("caf", "ask", {"ask", 120'000, "ns"}, 0);
    results.add("goakt", "tell-1-1", {"tell-1-1", 3e6, "msg/s"}, 0);
    results.add(kOurs, "spawn-1m", {"spawn-1m.rss", 240, "B/actor"}, 0);
  }

  Judgement judge_one(const Goal& goal) const {
    const std::array<Goal, 1> goals{goal};
    const auto judgements = judge(goals, results);
    REQUIRE(judgements.size() == 1);
    return judgements[0];
  }
};

}  // namespace

TEST_CASE("our rate is divided by the peer's rate") {
  const Fixture f;
  const auto ratio = ratio_to("caf", "tell-1-1", "tell-1-1", f.results);
  REQUIRE(ratio.has_value());
  CHECK(*ratio == doctest::Approx(12));
}

TEST_CASE("times are better when smaller") {
  const Fixture f;
  const auto ratio = ratio_to("caf", "ask", "ask", f.results);
  REQUIRE(ratio.has_value());
  CHECK(*ratio == doctest::Approx(1200));
}

TEST_CASE("a peer that was not measured has no ratio and decides nothing") {
  const Fixture f;
  CHECK_FALSE(ratio_to("erlang", "tell-1-1", "tell-1-1", f.results).has_value());
  const auto judgement =
      f.judge_one({.row = "L1", .figure = "tell-1-1", .best_peer = {"erlang", 2}, .goakt = 8});
  CHECK(judgement.best_peer_verdict == Verdict::none);
  CHECK(judgement.overall == Verdict::met);
}

TEST_CASE("a figure may be compared with another figure of the peer") {
  Fixture f;
  f.results.add(kOurs, "ask-worker", {"ask-worker", 600, "ns"}, 0);
  const auto judgement = f.judge_one(
      {.row = "L7", .figure = "ask-worker", .best_peer = {"caf", 100}, .peer_figure = "ask"});
  CHECK(judgement.best_peer_verdict == Verdict::met);
}

TEST_CASE("a row is met when every ratio is, whatever the absolute figure") {
  const Fixture f;
  const auto met = f.judge_one({.row = "L1",
                                .figure = "tell-1-1",
                                .best_peer = {"caf", 10},
                                .goakt = 8,
                                .anchor = {"lifo_1p1c", 0.8},
                                .absolute = 27e6});
  CHECK(met.best_peer_verdict == Verdict::met);
  CHECK(met.goakt_verdict == Verdict::met);
  CHECK(met.anchor_verdict == Verdict::met);
  CHECK(met.absolute_verdict == Verdict::missed);
  CHECK(met.overall == Verdict::met);
  const auto missed =
      f.judge_one({.row = "L1", .figure = "tell-1-1", .goakt = 8, .anchor = {"lifo_1p1c", 0.9}});
  CHECK(missed.anchor == doctest::Approx(0.8));
  CHECK(missed.anchor_verdict == Verdict::missed);
  CHECK(missed.overall == Verdict::missed);
}

TEST_CASE("a cost must stay below its multiple of the anchor, which may be a figure of ours") {
  Fixture f;
  f.results.add(kOurs, "ask", {"ask.p50", 40, "ns"}, 0);
  f.results.add(kOurs, "ask", {"ask.p99", 210, "ns"}, 0);
  const auto judgement = f.judge_one({.row = "L7", .figure = "ask.p99", .anchor = {"ask.p50", 5}});
  CHECK(judgement.anchor == doctest::Approx(5.25));
  CHECK(judgement.anchor_verdict == Verdict::missed);
}

TEST_CASE("an anchor that counts megabytes is compared by the size of a message") {
  Fixture f;
  f.results.add(kAnchors, "anchors", {"zstd1", 500, "MB/s"}, 0);
  f.results.add(kOurs, "remote-tell-zstd", {"remote-tell-zstd", 3e6, "msg/s"}, 0);
  const auto judgement =
      f.judge_one({.row = "R1", .figure = "remote-tell-zstd", .anchor = {"zstd1", 0.5, 100}});
  CHECK(judgement.anchor == doctest::Approx(0.6));
  CHECK(judgement.anchor_verdict == Verdict::met);
}

TEST_CASE("a row without any ratio is decided by its absolute figure") {
  Fixture f;
  f.results.add(kOurs, "spawn-1m", {"spawn-1m.stop", 0.5, "s"}, 0);
  const auto judgement = f.judge_one({.row = "L10", .figure = "spawn-1m.stop", .absolute = 1});
  CHECK(judgement.overall == Verdict::met);
}

TEST_CASE("a goal against every peer is decided by the best one") {
  Fixture f;
  const Goal goal{.row = "L7", .figure = "ask", .best_peer = {kEveryPeer, 1}};
  CHECK(f.judge_one(goal).overall == Verdict::met);
  f.results.add("erlang", "ask", {"ask", 50, "ns"}, 0);
  CHECK(f.judge_one(goal).best_peer.value() == doctest::Approx(0.5));
  CHECK(f.judge_one(goal).overall == Verdict::missed);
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

}  // namespace goals_test
