#include "goakt/base/async/blocking_pool.h"
#include "goakt/base/async/task_thread.h"

#include <doctest/doctest.h>

#include <chrono>
#include <future>
#include <memory>
#include <vector>

namespace threads_test {

using namespace goakt;
using namespace std::chrono_literals;

TEST_CASE("a pool that finishes runs its queued tasks in order, and drops later ones") {
  std::vector<int> order;
  BlockingPool pool("test", 1);
  for (int i = 0; i < 3; ++i)
    pool.submit([&order, number = std::make_unique<int>(i)] { order.push_back(*number); });
  pool.finish();
  CHECK(order == std::vector{0, 1, 2});
  pool.submit([] {});
  CHECK(pool.queued() + pool.threads() == 0);
}

TEST_CASE("a pool that stops drops its queued tasks, and reports one that still runs") {
  std::promise<void> begun;
  std::promise<void> released;
  bool has_run_second = false;
  BlockingPool pool("test", 1);
  pool.submit([&, release = released.get_future()] {
    begun.set_value();
    release.wait();
  });
  pool.submit([&] { has_run_second = true; });
  begun.get_future().wait();
  CHECK_FALSE(pool.stop(SystemClock::instance().now()));
  released.set_value();
  CHECK(pool.stop());
  CHECK_FALSE(has_run_second);
}

TEST_CASE("waking a task thread ends its pause, or skips the one after the running step") {
  std::promise<void> repeated;
  int steps = 0;
  TaskThread thread("test");
  const auto step = [&] {
    if (++steps == 1) thread.wake();
    if (steps == 2) repeated.set_value();
    return 1h;
  };
  thread.repeat(step, 1h);
  thread.wake();
  CHECK(repeated.get_future().wait_for(60s) == std::future_status::ready);
  thread.stop();
  CHECK(steps == 2);
}

}  // namespace threads_test
