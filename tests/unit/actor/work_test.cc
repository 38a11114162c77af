#include "goakt/actor/inspection/work.h"

#include "goakt/actor/internal/dispatch/work_meter.h"
#include "goakt/base/random.h"
#include "tests/unit/actor/scripted.h"

#include <algorithm>
#include <atomic>
#include <cmath>
#include <thread>
#include <vector>

namespace work_test {

using namespace goakt;
using namespace goakt::testing;
using namespace std::chrono_literals;
using internal::WorkMeter;

// Feeds a meter on a clock of its own. Actors are told apart by their generations.
struct Feed {
  explicit Feed(std::size_t workers = 1) : meter(workers) {}

  void sample(const WorkMeter::Sample& taken, Duration interval = 1ms) {
    meter.add(taken, now, now + interval);
    now += interval;
  }

  void run(std::uint32_t actor, Duration time, std::size_t runnable = 0) {
    for (; time > 0ms; time -= 1ms) sample({1, runnable, {{nullptr, actor}}});
  }

  WorkMeter meter;
  TimePoint now{1h};
};

bool is_near(double value, double expected, double tolerance = 0.01) {
  return std::abs(value - expected) <= tolerance;
}

TEST_CASE("the load counts running and runnable actors for each worker") {
  Feed feed(4);
  CHECK(feed.meter.work(feed.now) == NodeWork());
  feed.run(1, 30s, 9);
  CHECK(is_near(feed.meter.work(feed.now).load, 2.5));
  CHECK(is_near(feed.meter.work(feed.now).utilization, 0.25));
  CHECK(is_near(feed.meter.busiest(feed.now).at(0).workers, 1));
}

TEST_CASE("a short burst does not saturate a node, and seconds of work do") {
  Feed feed;
  feed.run(1, 1s);
  CHECK(feed.meter.work(feed.now).utilization < 0.6);
  feed.run(1, 1'100ms);
  CHECK(feed.meter.work(feed.now).is_saturated());
}

TEST_CASE("the work of an idle node decays without samples") {
  Feed feed;
  feed.run(1, 30s);
  feed.now += WorkMeter::kTimeConstant;
  CHECK(is_near(feed.meter.work(feed.now).utilization, std::exp(-1)));
  CHECK(is_near(feed.meter.busiest(feed.now).at(0).workers, std::exp(-1)));
  feed.run(2, 1ms);
  CHECK(is_near(feed.meter.work(feed.now).utilization, std::exp(-1)));
  CHECK(feed.meter.busiest(feed.now + 1min).empty());
  CHECK(feed.meter.work(feed.now + 24h) == NodeWork());
}

TEST_CASE("late samples do not lower the work") {
  Feed feed;
  for (int i = 0; i < 300; ++i) feed.sample({1, 2, {{nullptr, 1}}}, i % 10 == 0 ? 5s : 100ms);
  CHECK(is_near(feed.meter.work(feed.now).load, 3));
  CHECK(is_near(feed.meter.busiest(feed.now).at(0).workers, 1));
  // One sample that happens to find a pause does not stand for a whole minute.
  feed.sample({}, 1min);
  CHECK(feed.meter.work(feed.now).is_saturated());
}

TEST_CASE("actors that take turns on a worker have equal shares") {
  Feed feed;
  for (std::uint32_t turn = 0; turn < 6'000; ++turn) feed.run(turn % 12, 4ms, 11);
  CHECK(is_near(feed.meter.work(feed.now).load, 12));
  const auto busiest = feed.meter.busiest(feed.now);
  CHECK(busiest.size() == 12);
  for (const WorkMeter::Share& share : busiest) CHECK(is_near(share.workers, 1.0 / 12, 0.002));
}

TEST_CASE("the busiest of 10,000 actors with a Zipf distribution are found, also after a shift") {
  constexpr std::uint32_t kActors = 10'000;
  std::vector<double> sums;
  for (std::uint32_t rank = 1; rank <= kActors; ++rank)
    sums.push_back((sums.empty() ? 0 : sums.back()) + 1.0 / rank);
  const auto true_share = [&](std::uint32_t index) { return 1.0 / (index + 1) / sums.back(); };

  Feed feed(4);
  Rng random(1);
  for (const std::uint32_t first : {0U, kActors}) {
    for (int i = 0; i < 25'000; ++i) {
      WorkMeter::Sample sample{4, 0, {}};
      while (sample.actors.size() < 4) {
        const double point = static_cast<double>(random.below(1'000'000)) / 1e6 * sums.back();
        const auto index = std::ranges::lower_bound(sums, point) - sums.begin();
        sample.actors.push_back({nullptr, first + static_cast<std::uint32_t>(index)});
      }
      feed.sample(sample);
    }
    const auto busiest = feed.meter.busiest(feed.now);
    REQUIRE(busiest.size() == WorkMeter::kTracked);
    CHECK(busiest[0].actor.generation == first);
    double found = 0;
    for (std::size_t i = 0; i < WorkReport::kMaxBusiest; ++i) {
      REQUIRE(busiest[i].actor.generation >= first);
      const double share = true_share(busiest[i].actor.generation - first);
      CHECK(is_near(busiest[i].workers, 4 * share, 0.008 + 0.4 * share));
      found += share;
    }
    CHECK(found > 0.95 * sums[WorkReport::kMaxBusiest - 1] / sums.back());
  }
}

// Occupies the workers that run its messages, until it is opened.
struct Latch {
  Do hold() {
    return Do{[this](ReceiveContext&) {
      while (!is_open) std::this_thread::sleep_for(1ms);
    }};
  }

  std::atomic<bool> is_open{false};
};

// Returns an empty value if the name is not listed.
BusyActor listed(const ActorSystem& system, std::string_view name) {
  for (const BusyActor& actor : report_work(system).busiest)
    if (actor.name == name) return actor;
  return {};
}

TEST_CASE("a grain that occupies a worker is listed, and the actors behind it are load") {
  Latch latch;
  auto system = threaded_system({.workers = 1});
  REQUIRE(system->register_grain<Scripted>("room", {}, Script()));
  std::vector<Pid> waiting;
  for (const char* name : {"a", "b", "c"}) waiting.push_back(spawn_scripted(*system, name, {}));
  // They are woken by the handler, so they wait in the slot and in the ring of its worker.
  CHECK(system->tell(GrainId("room", "ann@example.com"), Do{[&](ReceiveContext& ctx) {
                       for (const Pid& actor : waiting) ctx.tell(actor, Note{});
                       latch.hold().run(ctx);
                     }}));
  CHECK(eventually([&] { return listed(*system, "grain/room/ann@example.com").workers > 0.05; }));
  const BusyActor grain = listed(*system, "grain/room/ann@example.com");
  CHECK(grain.is_grain);
  CHECK(grain.kind == "room");
  CHECK(eventually([&] {
    const NodeWork work = measure_work(*system);
    return work.load > 3.5 * work.utilization;
  }));
  CHECK(report_work(*system).workers == 1);
  CHECK(report_work(*system, 0).busiest.empty());

  const double busy = measure_work(*system).utilization;
  latch.is_open = true;
  CHECK(eventually([&] { return measure_work(*system).utilization < 0.9 * busy; }));
  CHECK(system->stop());
}

TEST_CASE("the work of a descendant counts for its root, as long as that runs") {
  Latch latch;
  auto system = threaded_system({.workers = 1});
  const Pid root = spawn_scripted(*system, "root", {});
  tell_to_spawn(root, "child", {});
  REQUIRE(eventually([&] { return root.child("child").has_value(); }));
  const Pid child = *root.child("child");
  CHECK(child.tell(latch.hold()));
  CHECK(eventually([&] { return listed(*system, "root").workers > 0.05; }));
  CHECK_FALSE(listed(*system, "root").is_grain);
  CHECK(listed(*system, "child") == BusyActor());

  latch.is_open = true;
  CHECK(child.stop_blocking());
  CHECK(listed(*system, "root").workers > 0);
  CHECK(root.stop_blocking());
  CHECK(report_work(*system).busiest.empty());
}

}  // namespace work_test
