#pragma once

#include "goakt/actor/internal/cell/cell.h"
#include "goakt/actor/internal/dispatch/worker_pool.h"
#include "goakt/base/async/blocking_pool.h"
#include "goakt/base/mutex.h"
#include "goakt/base/random.h"
#include "goakt/base/result.h"
#include "goakt/base/thread_role.h"

#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::internal {

// Owns the thread pools of an actor system, and queues each actor on the pool that is to run it.
// Most actors run on the workers. The runtime's own actors have a separate pool, and actors that
// may block run on pools whose threads are allowed to block. Thread-safe.
//
// In a deterministic test, which passes a seed, the pools are not used. All actors then run on the
// thread that calls run_one(), in an order that depends only on the seed.
class Dispatcher {
 public:
  struct Options {
    std::size_t workers;
    std::size_t blocking_threads;
    std::optional<std::uint64_t> seed;
    std::map<std::string, std::size_t> named = {};  // SystemOptions::dispatchers
  };

  explicit Dispatcher(const Options& options);

  Status start();
  // Returns false if a thread has not returned from a handler by the deadline (WorkerPool::stop).
  bool stop(std::chrono::steady_clock::time_point deadline);

  // Queues an actor that the caller has activated.
  void schedule(Cell& cell) {
    if (GOAKT_LIKELY(!seeded_ && !cell.has(kSystemPool | kBlockingPool)))
      normal_->schedule(cell);
    else
      schedule_specially(cell);
  }

  // Runs a task away from the actors' threads. stop() destroys those that have not begun.
  void submit(ThreadPool which, std::function<void()> task);

  // With a seed only: runs one turn or task. Returns false if there is none.
  bool run_one();

  bool seeded() const { return seeded_; }

  WorkerPool& normal() { return *normal_; }

  WorkerPool& system() { return *system_; }

  BlockingPool& pool(ThreadPool which) { return pools_[static_cast<std::size_t>(which)]; }

  // The index of a pool is its ThreadPool.
  const std::deque<BlockingPool>& pools() const { return pools_; }

  // Returns the name of one of them in settings and metrics.
  static std::string name_of(const BlockingPool& pool);

  // Returns the pool for SpawnOptions::dispatcher; for the workers, the one that runs their actors'
  // tasks. Error: invalid_argument.
  [[nodiscard]] Result<ThreadPool> find_pool(std::string_view name) const;

 private:
  // For the pools of requests and of placement.
  static constexpr std::size_t kMaxServiceThreads = 64;

  void schedule_specially(Cell& cell);

  const bool seeded_;
  Mutex ready_mutex_;
  Rng random_ GOAKT_GUARDED_BY(ready_mutex_);
  std::vector<Cell*> ready_ GOAKT_GUARDED_BY(ready_mutex_);
  std::deque<std::function<void()>> ready_tasks_ GOAKT_GUARDED_BY(ready_mutex_);
  bool is_stopped_ GOAKT_GUARDED_BY(ready_mutex_) = false;
  std::unique_ptr<WorkerPool> normal_;
  std::unique_ptr<WorkerPool> system_;
  std::deque<BlockingPool> pools_;
};

}  // namespace goakt::internal
