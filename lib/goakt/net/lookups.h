#pragma once

#include "goakt/base/async/blocking_pool.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/net/endpoint.h"

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace goakt::net {

// A BlockingPool for tasks that look up host names. A lookup cannot be interrupted, and takes
// minutes if the name servers are silent, so the pool leaves its running tasks behind when it is
// destroyed. A task must therefore own all that it uses. Thread-safe.
class LookupPool {
 public:
  explicit LookupPool(std::size_t max_threads)
      : pool_(std::make_shared<BlockingPool>("goakt-resolve", max_threads)) {}

  // Drops the tasks that have not begun. The last of the others destroys the BlockingPool.
  ~LookupPool() { pool_->stop(SystemClock::instance().now()); }

  LookupPool(const LookupPool&) = delete;
  LookupPool& operator=(const LookupPool&) = delete;

  void submit(std::function<void()> task) {
    pool_->submit([kept = pool_, run = std::move(task)] { run(); });
  }

  // As in BlockingPool. Call finish() once no task can be in a lookup any more.
  void finish() { pool_->finish(); }

  std::size_t threads() const { return pool_->threads(); }

 private:
  const std::shared_ptr<BlockingPool> pool_;
};

// Like resolve_host(), but gives up after `timeout`, or soon after `is_cancelled` has been set. The
// lookup then continues, and the next call for that host waits for it instead of beginning another.
// Retries thus occupy one thread, and succeed although a name server is slower than the timeout.
// Use it only for configured servers, because the number of hosts is not limited. Error:
// unreachable. Thread-safe.
[[nodiscard]] GOAKT_INTERNAL_API Result<std::vector<Endpoint>> resolve_server(
    const std::string& host, std::uint16_t port, Duration timeout,
    const std::atomic<bool>& is_cancelled);

}  // namespace goakt::net
