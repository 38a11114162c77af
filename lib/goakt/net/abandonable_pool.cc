#include "goakt/net/abandonable_pool.h"

#include "goakt/base/clock.h"

#include <atomic>
#include <utility>

namespace goakt::net {

namespace {

std::atomic<std::size_t> unfinished_tasks{0};

// Counts until its captures are destroyed, because they may own a connection.
struct CountedTask {
  CountedTask(std::shared_ptr<BlockingPool> owner, std::function<void()> task)
      : pool(std::move(owner)), run(std::move(task)) {
    ++unfinished_tasks;
  }

  ~CountedTask() {
    run = nullptr;
    pool.reset();
    --unfinished_tasks;
  }

  std::shared_ptr<BlockingPool> pool;
  std::function<void()> run;
};

}  // namespace

AbandonablePool::AbandonablePool(std::size_t max_threads)
    : pool_(std::make_shared<BlockingPool>("goakt-resolve", max_threads)) {}

AbandonablePool::~AbandonablePool() {
  pool_->stop(SystemClock::instance().now());
}

void AbandonablePool::submit(std::function<void()> task) {
  pool_->submit([kept = std::make_shared<CountedTask>(pool_, std::move(task))] { kept->run(); });
}

bool AbandonablePool::has_unfinished_tasks() {
  return unfinished_tasks != 0;
}

}  // namespace goakt::net
