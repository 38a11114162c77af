#pragma once

#include "goakt/actor/state_options.h"
#include "goakt/base/async/executor.h"
#include "goakt/base/clock.h"
#include "goakt/base/mutex.h"
#include "goakt/durable/storage/engine.h"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <list>
#include <string>
#include <vector>

namespace goakt::storage {

// Executes index queries and backfills (the rewriting of outdated index entries) on two dedicated
// database connections. A query can take seconds, so it must not occupy a connection that grains
// need for their loads and saves. Thread-safe.
//
// Requests are either quick or slow. Slow requests together use at most one connection, so they
// never block the quick ones. Counting queries and backfills are always slow. A query for one page
// of results is first assumed to be quick. Several quick queries of one grain kind are sent in one
// round trip with a short time limit (kSlice), and the kinds are served round robin. If a single
// query exceeds that limit on its own, it is restarted as a slow request.
class IndexRequests {
 public:
  static constexpr std::size_t kConnections = 2;
  static constexpr std::size_t kMaxWaiting = 1'024;  // in each queue
  static constexpr std::size_t kMaxPipelined = 32;
  static constexpr Duration kSlice = std::chrono::milliseconds(250);

  // Uses `options.index_pool`, or else `options.pool`. Both arguments must outlive it, and the pool
  // must be closed before its end.
  IndexRequests(const Options& options, const Clock& clock) : options_(options), clock_(clock) {}

  // See the functions of Client that have these names.
  void query(IndexQuery query, Callback<IndexPage> done);
  void list_stale(StaleQuery query, Callback<std::vector<StaleRow>> done);
  void reindex(std::vector<Reindex> rows, Callback<std::int64_t> done);

 private:
  struct Slow {
    TimePoint since;
    std::function<void(Connection&)> execute;
    std::function<void()> finish;
  };

  struct Page {
    TimePoint since;
    IndexQuery query;
    Callback<IndexPage> done;
  };

  // A set of named queues that are served round robin.
  template <class Item>
  class Turns {
   public:
    std::deque<Item>& operator[](const std::string& name);
    // Returns null if all are empty.
    std::deque<Item>* next();

   private:
    std::list<std::pair<std::string, std::deque<Item>>> queues_;
  };

  template <class T>
  void send_slow(const std::string& queue, TimePoint since,
                 std::function<Result<T>(Connection&)> request, Callback<T> done);
  void query_slowly(Page page);
  void dispatch() GOAKT_REQUIRES(mutex_);
  void start_slow(std::deque<Slow>& queue) GOAKT_REQUIRES(mutex_);
  void start_pages(std::deque<Page>& queue) GOAKT_REQUIRES(mutex_);
  void finish_pages(std::vector<Page> pages, Result<std::vector<IndexPage>> results);
  bool has_expired(TimePoint since) const;

  Pool& pool() const { return options_.index_pool ? *options_.index_pool : *options_.pool; }

  const Options& options_;
  const Clock& clock_;
  Mutex mutex_;
  Turns<Slow> slow_ GOAKT_GUARDED_BY(mutex_);
  Turns<Page> pages_ GOAKT_GUARDED_BY(mutex_);
  std::size_t free_connections_ GOAKT_GUARDED_BY(mutex_) = kConnections;
  bool is_slow_running_ GOAKT_GUARDED_BY(mutex_) = false;
};

}  // namespace goakt::storage
