#pragma once

#include "goakt/actor/state_options.h"
#include "goakt/base/async/executor.h"
#include "goakt/base/clock.h"
#include "goakt/base/mutex.h"
#include "goakt/durable/storage/engine.h"

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <vector>

namespace goakt::storage {

// Sends the requests for indexes on connections that actors do not use, because a query can take
// seconds. The backfill and counts share one of them, so pages always have another. Thread-safe.
class IndexRequests {
 public:
  static constexpr std::size_t kConnections = 2;
  static constexpr std::size_t kMaxWaiting = 1'024;  // in each queue

  // Uses `options.index_pool`, or else `options.pool`. Both arguments must outlive it, and the pool
  // must be closed before its end.
  IndexRequests(const Options& options, const Clock& clock) : options_(options), clock_(clock) {}

  // See the functions of Client that have these names.
  void query(IndexQuery query, Callback<IndexPage> done);
  void list_stale(StaleQuery query, Callback<std::vector<StaleRow>> done);
  void reindex(std::vector<Reindex> rows, Callback<std::int64_t> done);

 private:
  struct Waiting {
    TimePoint since;
    std::function<void(Connection&)> execute;
    std::function<void()> finish;
  };

  struct Queue {
    std::size_t running = 0;
    std::deque<Waiting> waiting = {};
  };

  template <class T>
  void send(Queue& queue, std::function<Result<T>(Connection&)> request, Callback<T> done);
  void dispatch() GOAKT_REQUIRES(mutex_);
  void start_next(Queue& queue) GOAKT_REQUIRES(mutex_);

  const Options& options_;
  const Clock& clock_;
  Mutex mutex_;
  // The mutex guards their members.
  Queue backfill_, counts_, pages_;
};

}  // namespace goakt::storage
