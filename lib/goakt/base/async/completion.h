#pragma once

#include "goakt/base/async/executor.h"
#include "goakt/base/checked_time.h"
#include "goakt/base/clock.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"

#include <atomic>
#include <memory>
#include <optional>
#include <utility>

namespace goakt {

// Passes the result of an operation to code that is not a coroutine: to a thread that waits for it,
// or to a callback. Only the first result counts, so the operation may compete with a timer or a
// cancellation. Thread-safe.
//
//   const auto found = Completion<Pid>::of([&](auto done) { directory.resolve(name, done); });
//   GOAKT_TRY(const Pid actor, found->wait(timeout));
//
// A thread waits for a coroutine with coro::block_on() instead.
template <class T = void>
class Completion {
 public:
  // Keeps the result for wait().
  Completion() = default;

  // Passes the result to the callback instead. A node that stops drops its timers and requests, so
  // the destructor reports system_shutting_down if there has been no result.
  explicit Completion(Callback<T> callback) : callback_(std::move(callback)) {}

  ~Completion() {
    if (callback_) finish(fail(ErrorCode::system_shutting_down));
  }

  // Begins an operation by calling `begin` with a Callback<T>. If the operation drops the callback,
  // the result is system_shutting_down.
  template <class Begin>
  static std::shared_ptr<Completion> of(const Begin& begin) {
    auto awaited = std::make_shared<Completion>();
    Callback<T> done = callback_of(std::make_shared<Completion>(callback_of(awaited)));
    begin(std::move(done));
    return awaited;
  }

  // Returns a callback that finishes the completion.
  static Callback<T> callback_of(std::shared_ptr<Completion> completion) {
    return [kept = std::move(completion)](Result<T> result) { kept->finish(std::move(result)); };
  }

  // Returns false if there has been a result before.
  bool finish(Result<T> result) {
    if (is_done_.exchange(true)) return false;
    if (callback_) {
      std::exchange(callback_, nullptr)(std::move(result));
      return true;
    }
    MutexLock lock(mutex_);
    result_.emplace(std::move(result));
    // With the mutex held, because the waiting thread may destroy this object as soon as it runs.
    stored_.notify_all();
    return true;
  }

  bool is_done() const { return is_done_; }

  // Blocks until there is a result. Returns false if the timeout passes first, on the real clock.
  bool wait_for(Duration timeout) {
    MutexLock lock(mutex_);
    const auto is_stored = [this]() GOAKT_REQUIRES(mutex_) { return result_.has_value(); };
    if (timeout > Duration::zero())
      stored_.wait_until(lock, time_after(SystemClock::instance().now(), timeout), is_stored);
    if (is_done()) stored_.wait(lock, is_stored);  // finish() may be about to store it.
    return is_stored();
  }

  // Blocks likewise, and returns the result or request_timeout. A value is moved to the caller, so
  // only a Completion<void> may be read more than once.
  Result<T> wait(Duration timeout = kLongestTimespan) {
    if (!wait_for(timeout)) return fail(ErrorCode::request_timeout);
    MutexLock lock(mutex_);
    if (!result_->has_value()) return unexpected(result_->error().clone());
    return std::move(*result_);
  }

 private:
  std::atomic<bool> is_done_{false};
  Callback<T> callback_;  // belongs to the thread that sets is_done_
  Mutex mutex_;
  CondVar stored_;
  std::optional<Result<T>> result_ GOAKT_GUARDED_BY(mutex_);
};

// Begins an operation as Completion::of() does, and blocks until it has its result.
template <class T, class Begin>
Result<T> block_on_call(const Begin& begin, Duration timeout = kLongestTimespan) {
  return Completion<T>::of(begin)->wait(timeout);
}

}  // namespace goakt
