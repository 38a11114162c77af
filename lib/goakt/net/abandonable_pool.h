#pragma once

#include "goakt/base/async/blocking_pool.h"
#include "goakt/base/export.h"

#include <cstddef>
#include <functional>
#include <memory>

namespace goakt::net {

// A thread pool whose destructor does not wait for running tasks. It is for calls that cannot be
// interrupted, such as the lookup of a host name, which takes minutes if the name servers are
// silent. A task can outlive the pool, so it must own everything that it uses. Thread-safe.
class GOAKT_INTERNAL_API AbandonablePool {
 public:
  explicit AbandonablePool(std::size_t max_threads);
  // Drops the tasks that have not begun. The last of the others destroys the BlockingPool.
  ~AbandonablePool();
  AbandonablePool(const AbandonablePool&) = delete;
  AbandonablePool& operator=(const AbandonablePool&) = delete;

  void submit(std::function<void()> task);

  // As in BlockingPool. Call finish() once no task can be stuck any more.
  void finish() { pool_->finish(); }

  std::size_t threads() const { return pool_->threads(); }

  // Returns the number of tasks that wait or run. Each of them holds the BlockingPool.
  std::size_t tasks() const { return static_cast<std::size_t>(pool_.use_count() - 1); }

  // Returns true while any pool of the process, even a destroyed one, has a task. The process must
  // then end with _exit(), because exit() destroys static objects and OpenSSL under that task.
  static bool has_unfinished_tasks();

 private:
  const std::shared_ptr<BlockingPool> pool_;
};

}  // namespace goakt::net
