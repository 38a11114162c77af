#pragma once

#include "goakt/base/limits.h"
#include "goakt/base/mutex.h"
#include "goakt/base/thread_role.h"
#include "goakt/net/etcd/internal/gateway.h"

#include <chrono>
#include <cstddef>
#include <deque>
#include <functional>
#include <thread>
#include <utility>
#include <vector>

namespace goakt::etcd {

// A thread with a connection of its own, which processes calls in batches: while one request is on
// its way, the next calls gather. Thread-safe.
//
// `Call` has `TimePoint limit` and `void fail(Error)`.
template <class Call>
class Lane {
 public:
  // Moves the calls that one request can carry, at least one, from the queue to the result.
  using Take = std::function<std::vector<Call>(std::deque<Call>& queue)>;
  // Completes all calls of a batch.
  using Run = std::function<void(Gateway& gateway, std::vector<Call> batch)>;

  Lane(const Options& options, SharedState& shared, Take take, Run run)
      : gateway_(options, shared, options.endpoint_timeout),
        max_waiting_(options.max_waiting),
        take_(std::move(take)),
        run_(std::move(run)),
        thread_([this] { work(); }) {}

  ~Lane() { stop(); }

  Lane(const Lane&) = delete;
  Lane& operator=(const Lane&) = delete;

  // Lets all calls fail that are not complete, and later ones at once. Call it once at a time.
  void stop() {
    if (!thread_.joinable()) return;
    {
      MutexLock lock(mutex_);
      is_stopping_ = true;
      changed_.notify_all();
      while (!has_ended_) {
        lock.unlock();
        gateway_.cancel();
        lock.lock();
        changed_.wait_for(lock, std::chrono::milliseconds(10));
      }
    }
    thread_.join();
  }

  void add(Call call) {
    MutexLock lock(mutex_);
    const bool is_stopping = is_stopping_;
    if (is_stopping || at_limit(Limit::etcd_requests, queue_.size() >= max_waiting_)) {
      lock.unlock();
      return call.fail(is_stopping
                           ? Error(ErrorCode::request_canceled)
                           : Error(ErrorCode::unreachable, "too many requests wait for etcd"));
    }
    queue_.push_back(std::move(call));
    changed_.notify_all();
  }

 private:
  void work() {
    name_thread("goakt-etcd", ThreadRole::shared);
    MutexLock lock(mutex_);
    for (;;) {
      while (queue_.empty() && !is_stopping_) changed_.wait(lock);
      if (queue_.empty()) break;
      auto batch = take_(queue_);
      lock.unlock();
      process(std::move(batch));
      lock.lock();
    }
    has_ended_ = true;
    changed_.notify_all();
  }

  void process(std::vector<Call> batch) {
    // Calls that have waited too long behind others would only delay the next ones.
    const TimePoint now = SystemClock::instance().now();
    std::vector<Call> open;
    for (Call& call : batch) {
      if (gateway_.is_canceled())
        call.fail(Error(ErrorCode::request_canceled));
      else if (call.limit <= now)
        call.fail(Error(ErrorCode::unreachable, "etcd does not respond"));
      else
        open.push_back(std::move(call));
    }
    if (!open.empty()) run_(gateway_, std::move(open));
  }

  Gateway gateway_;
  const std::size_t max_waiting_;
  const Take take_;
  const Run run_;

  Mutex mutex_;
  CondVar changed_;
  std::deque<Call> queue_ GOAKT_GUARDED_BY(mutex_);
  bool is_stopping_ GOAKT_GUARDED_BY(mutex_) = false;
  bool has_ended_ GOAKT_GUARDED_BY(mutex_) = false;
  std::thread thread_;
};

}  // namespace goakt::etcd
