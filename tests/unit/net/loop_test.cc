#include "goakt/net/loop.h"

#include "goakt/net/resolve.h"
#include "tests/unit/net/support.h"

#include <atomic>
#include <future>
#include <latch>
#include <thread>

namespace loop_test {

using namespace goakt;
using namespace goakt::net;
using namespace std::chrono_literals;

TEST_CASE("a loop runs the tasks of each thread in order, on its own thread") {
  LoopThread loop;
  std::vector<int> order[4];
  std::atomic<bool> is_always_current = true;
  {
    std::vector<std::jthread> threads;
    for (auto& mine : order) {
      threads.emplace_back([&] {
        for (int i = 0; i < 1000; ++i)
          loop.post([&, i] {
            mine.push_back(i);
            if (!loop.is_current()) is_always_current = false;
          });
      });
    }
  }
  on_loop(loop, [] {});
  for (const auto& mine : order) {
    REQUIRE(mine.size() == 1000);
    CHECK(std::is_sorted(mine.begin(), mine.end()));
  }
  CHECK(is_always_current);
  CHECK(!loop.is_current());
}

TEST_CASE("tasks posted before stop are run, later ones are rejected and destroyed") {
  auto held = std::make_shared<int>(1);
  LoopThread loop;
  int runs = 0;
  for (int i = 0; i < 100; ++i) loop.post([&runs, held] { ++runs; });
  loop.stop();
  CHECK(runs == 100);
  CHECK(!loop.post([&runs, held] { ++runs; }));
  CHECK(held.use_count() == 1);
  loop.stop();
  CHECK(runs == 100);
}

TEST_CASE("all accepted tasks are run if other threads post during stop") {
  std::atomic<int> accepted = 0;
  std::atomic<int> runs = 0;
  {
    LoopThread loop;
    std::latch begun(4);
    std::vector<std::jthread> threads;
    for (int i = 0; i < 4; ++i) {
      threads.emplace_back([&] {
        begun.count_down();
        while (loop.post([&] { ++runs; })) ++accepted;
      });
    }
    begun.wait();
    loop.stop();
  }
  CHECK(runs == accepted);
}

TEST_CASE("a loop may be destroyed on its own thread") {
  auto loop = std::make_unique<LoopThread>();
  std::promise<void> done;
  LoopThread* const raw = loop.get();
  raw->post([loop = std::move(loop), &done]() mutable {
    loop.reset();
    done.set_value();
  });
  CHECK(done.get_future().wait_for(kTimeout) == std::future_status::ready);
}

TEST_CASE("timers call once, in the order of their deadlines, and not after cancel") {
  LoopThread loop;
  std::promise<std::string> promise;
  std::string order;
  std::optional<Timer> first(std::in_place, loop);
  std::optional<Timer> second(std::in_place, loop);
  std::optional<Timer> never(std::in_place, loop);
  on_loop(loop, [&] {
    first->start(1h, [&] { order += "x"; });
    first->start(1ms, [&] { order += "a"; });  // replaces the first delay
    second->start(20ms, [&] {
      order += "b";
      promise.set_value(order);
    });
    never->start(1ms, [&] { order += "n"; });
    never->cancel();
  });
  CHECK(promise.get_future().get() == "ab");
  on_loop(loop, [&] {
    first.reset();
    second.reset();
    never.reset();
  });
}

TEST_CASE("a timer calls if it replaces an earlier deadline, or if its deadline has passed") {
  for (const auto delay : {5ms, 0ms, -5ms}) {
    LoopThread loop;
    Timer timer(loop);
    std::promise<void> called;
    on_loop(loop, [&] {
      timer.start(1ms, [] {});
      timer.start(delay, [&] { called.set_value(); });
    });
    CHECK(called.get_future().wait_for(kTimeout) == std::future_status::ready);
    loop.stop();
  }
}

TEST_CASE("stop does not wait for timers") {
  LoopThread loop;
  Timer timer(loop);
  bool is_called = false;
  on_loop(loop, [&] { timer.start(24h, [&] { is_called = true; }); });
  loop.stop();
  CHECK(!is_called);
}

TEST_CASE("a group stops its own loops, and not the others of its reactor") {
  const auto reactor = std::make_shared<Reactor>();
  LoopGroup stopped(reactor);
  const LoopGroup running(reactor);
  const Loop first = stopped.make();
  const Loop other = running.make();
  on_loop(first, [&] { CHECK(!other.is_current()); });
  int runs = 0;
  for (int i = 0; i < 10; ++i) stopped.make().post([&runs] { ++runs; });
  stopped.stop();
  CHECK(runs == 10);
  CHECK(!first.post([] {}));
  CHECK(!stopped.make().post([] {}));
  on_loop(other, [] {});
}

TEST_CASE("a group does not keep a loop to which nothing refers") {
  const LoopGroup loops;
  const std::weak_ptr<const void> unused = loops.make().core();
  CHECK(unused.expired());
}

TEST_CASE("names are resolved, and an address resolves to itself") {
  LoopThread loop;
  const auto ask = [&](const std::string& name) {
    std::promise<Result<std::vector<Endpoint>>> promise;
    resolve(loop, name, 80, [&](auto found) { promise.set_value(std::move(found)); });
    return promise.get_future().get();
  };
  CHECK(must(ask("127.0.0.9")) == std::vector{Endpoint::v4({127, 0, 0, 9}, 80)});
  const auto local = must(ask("localhost"));
  REQUIRE(!local.empty());
  CHECK(local.front().port() == 80);
}

}  // namespace loop_test
