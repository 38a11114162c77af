#include "goakt/actor/internal/dispatch/dispatcher.h"

#include "goakt/actor/internal/dispatch/turn.h"
#include "goakt/base/assert.h"

namespace goakt::internal {

namespace {

constexpr std::string_view kPoolThreadPrefix = "goakt-";

std::string pool_thread_name(std::string_view pool) {
  return std::string(kPoolThreadPrefix).append(pool);
}

void run_turns_in(BlockingPool& pool, Cell& cell) {
  pool.submit([&pool, &cell] {
    if (run_turn(cell) == TurnEnd::yielded) run_turns_in(pool, cell);
  });
}

}  // namespace

std::string Dispatcher::name_of(const BlockingPool& pool) {
  return pool.name().substr(kPoolThreadPrefix.size());
}

Dispatcher::Dispatcher(const Options& options)
    : seeded_(options.seed.has_value()),
      random_(options.seed.value_or(0)),
      normal_(std::make_unique<WorkerPool>(options.workers, true)),
      system_(std::make_unique<WorkerPool>(1, false)) {
  const auto add = [this](ThreadPool which, std::size_t threads, ThreadRole role) {
    GOAKT_ASSERT(static_cast<std::size_t>(which) == pools_.size());
    pools_.emplace_back(pool_thread_name(kThreadPoolNames[pools_.size()]), threads, role);
  };
  add(ThreadPool::blocking, options.blocking_threads, ThreadRole::application);
  add(ThreadPool::requests, kMaxServiceThreads, ThreadRole::application);
  add(ThreadPool::placement, kMaxServiceThreads, ThreadRole::application);
  add(ThreadPool::delivery, 1, ThreadRole::shared);
  add(ThreadPool::eviction, 1, ThreadRole::application);
  for (const auto& [name, threads] : options.named)
    pools_.emplace_back(pool_thread_name(name), threads);
}

Result<ThreadPool> Dispatcher::find_pool(std::string_view name) const {
  if (name.empty() || name == kThreadPoolNames.front()) return ThreadPool::blocking;
  for (std::size_t i = kThreadPoolNames.size(); i < pools_.size(); ++i)
    if (name_of(pools_[i]) == name) return static_cast<ThreadPool>(i);
  return unexpected(
      Error(ErrorCode::invalid_argument, "there is no dispatcher \"" + std::string(name) + '"')
          .with_hint("add it to the setting system.dispatchers, or to SystemOptions::dispatchers"));
}

Status Dispatcher::start() {
  if (seeded_) return {};
  GOAKT_CHECK(normal_->start());
  return system_->start();
}

bool Dispatcher::stop(std::chrono::steady_clock::time_point deadline) {
  std::deque<std::function<void()>> dropped;  // destroyed without the mutex
  {
    MutexLock lock(ready_mutex_);
    is_stopped_ = true;
    dropped.swap(ready_tasks_);
  }
  bool ended = true;
  for (BlockingPool& threads : pools_) ended = threads.stop(deadline) && ended;
  ended = normal_->stop(deadline) && ended;
  return system_->stop(deadline) && ended;
}

void Dispatcher::schedule_specially(Cell& cell) {
  if (seeded_) {
    MutexLock lock(ready_mutex_);
    ready_.push_back(&cell);
    return;
  }
  if (cell.has(kSystemPool))
    system_->schedule(cell);
  else
    run_turns_in(pool(cell.has(kMoved) ? ThreadPool::delivery : cell.pool), cell);
}

void Dispatcher::submit(ThreadPool which, std::function<void()> task) {
  if (!seeded_) return pool(which).submit(std::move(task));
  MutexLock lock(ready_mutex_);
  if (!is_stopped_) ready_tasks_.push_back(std::move(task));
}

bool Dispatcher::run_one() {
  Cell* cell = nullptr;
  std::function<void()> task;
  {
    MutexLock lock(ready_mutex_);
    const std::size_t choices = ready_.size() + (ready_tasks_.empty() ? 0 : 1);
    if (choices == 0) return false;
    const std::size_t choice = random_.below(choices);
    if (choice == ready_.size()) {
      task = std::move(ready_tasks_.front());
      ready_tasks_.pop_front();
    } else {
      const auto position = ready_.begin() + static_cast<std::ptrdiff_t>(choice);
      cell = *position;
      ready_.erase(position);
    }
  }
  if (cell == nullptr) {
    task();
    return true;
  }
  if (run_turn(*cell) == TurnEnd::yielded) schedule(*cell);
  return true;
}

}  // namespace goakt::internal
