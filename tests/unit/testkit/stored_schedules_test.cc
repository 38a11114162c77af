#include "goakt/node/operations/stored_schedules.h"

#include "goakt/base/text.h"
#include "goakt/cluster/placement/io/current_rules.h"
#include "goakt/node/cluster_services.h"
#include "goakt/testkit/cluster/process.h"

#include <doctest/doctest.h>
#include <google/protobuf/wrappers.pb.h>

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>

namespace testkit_stored_schedules_test {

using namespace std::chrono_literals;
using goakt::TestCluster;
using goakt::cluster::PlacementRules;
using goakt::cluster::ScheduleRule;
using goakt::testkit::ClusterAccess;
using Number = google::protobuf::Int64Value;

class Runs final : public goakt::Actor {
  void add(const Number& amount) { count_ += amount.value(); }

  std::int64_t& count_;

 public:
  explicit Runs(std::int64_t* count) : count_(*count) {}

  static constexpr auto handles = goakt::handlers(&Runs::add);
};

class ParentOfRuns final : public goakt::Actor {
  void start(const goakt::PostStart&, goakt::ReceiveContext& ctx) {
    static_cast<void>(ctx.spawn<Runs>("child", {}, count_));
  }

  std::int64_t* count_;

 public:
  explicit ParentOfRuns(std::int64_t* count) : count_(count) {}

  static constexpr auto handles = goakt::handlers(&ParentOfRuns::start);
};

void change_rules(TestCluster& cluster, const goakt::cluster::CurrentRules::Change& change) {
  auto& world = ClusterAccess::site(cluster).world;
  const auto strand = std::make_shared<goakt::coro::Strand>(
      world.clock(),
      [&world](goakt::Duration delay, auto task) { world.after(delay, std::move(task)); });
  bool is_changed = false;
  strand->serve<bool>(
      [&](goakt::Result<bool> result) { is_changed = result.has_value(); },
      [&] { return ClusterAccess::process(cluster, 2).services().rules().apply(change); });
  cluster.run_until([&] { return is_changed; });
  strand->close();
}

TEST_CASE("each run of a stored schedule is sent once while members crash and restart") {
  std::map<std::string, std::int64_t> runs;
  goakt::with_seeds(
      3, {}, [](goakt::Plugin&) {},
      [&](TestCluster& cluster) {
        runs.clear();
        const goakt::Clock& clock = cluster.node(2).clock();
        const goakt::WallTime begin = std::chrono::ceil<std::chrono::minutes>(clock.wall()) + 1min;
        const auto advance_to = [&](goakt::Duration time) {
          cluster.advance(begin + time - clock.wall());
        };
        const std::int64_t begin_ms = begin.time_since_epoch() / 1ms;
        std::map<std::string, ScheduleRule> schedules = {
            {"once", {.at_ms = begin_ms + 21'000}},
            {"fast", {.at_ms = begin_ms + 100, .every_ms = 250}},
            {"cron", {.cron = "0/10 * * * * *"}},
            {"paused", {.at_ms = begin_ms, .is_paused = true}}};
        for (auto& [name, rule] : schedules) {
          cluster.node(2).spawn<Runs>(name, {}, &runs[name]);
          rule.target = name;
          rule.type = "google.protobuf.Int64Value";
          rule.raw = goakt::base64_encode("\x08\x01");
        }
        cluster.node(2).spawn<ParentOfRuns>("parent", {}, &runs["child"]);
        schedules["child"] = schedules["cron"];
        schedules["child"].target = "parent/child";
        advance_to(-5s);
        change_rules(cluster, [&](PlacementRules& rules) {
          for (const auto& [name, rule] : schedules) rules.schedules[name] = rule;
          return true;
        });

        // No run is in flight at these times.
        advance_to(19'990ms);
        cluster.crash(0);
        advance_to(20'990ms);
        cluster.crash(1);
        cluster.restart(0);
        advance_to(89'950ms);
        change_rules(cluster, [](PlacementRules& rules) {
          CHECK(!rules.schedules.contains("once"));
          rules.schedules.clear();
          return true;
        });
        cluster.advance(15s);

        CHECK(runs["once"] == 1);
        CHECK(runs["fast"] == 360);
        CHECK(runs["cron"] == 9);
        CHECK(runs["child"] == 9);
        CHECK(runs["paused"] == 0);
      });
}

TEST_CASE("the times of a stored schedule do not overflow") {
  const goakt::WallTime now(1'800'000'000s);
  for (const ScheduleRule& rule :
       {ScheduleRule{.at_ms = INT64_MAX}, ScheduleRule{.at_ms = 1, .every_ms = INT64_MAX},
        ScheduleRule{.cron = "0 0 0 1 1 ? 2300"}})
    CHECK((goakt::operations::next_run(rule, now) > now + std::chrono::years(80)));
}

}  // namespace testkit_stored_schedules_test
