#pragma once

#include "goakt/base/async/task.h"
#include "goakt/base/async/timer_queue.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"

#include <coroutine>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

namespace goakt::coro {

// A future for coroutines: `co_await` waits for the result of an operation that is in progress.
// Destroying a Pending does not cancel the operation. A Pending must not outlive the coroutines
// that use it, which a Scope (see below) owns and may destroy. Therefore keep it in a local
// variable of a coroutine.
template <class T>
class [[nodiscard]] Pending {
 public:
  struct State {
    std::optional<T> value;
    std::coroutine_handle<> waiting;
  };

  explicit Pending(std::shared_ptr<State> state) : state_(std::move(state)) {}

  Pending(Pending&&) noexcept = default;
  Pending& operator=(Pending&&) = delete;

  ~Pending() {
    if (state_) state_->waiting = nullptr;
  }

  bool await_ready() const noexcept { return state_->value.has_value(); }

  void await_suspend(std::coroutine_handle<> waiting) { state_->waiting = waiting; }

  T await_resume() { return std::move(*state_->value); }

 private:
  std::shared_ptr<State> state_;
};

// Owns the coroutines that implement a protocol, and runs them one at a time, on the thread that
// calls into the Scope. The destructor destroys the coroutines that have not finished.
class GOAKT_INTERNAL_API Scope {
 public:
  explicit Scope(Clock& clock) : clock_(clock) {}

  ~Scope() { close(); }

  Scope(const Scope&) = delete;
  Scope& operator=(const Scope&) = delete;

  // Destroys all coroutines. What they refer to must still exist.
  void close();

  // Runs the task until it waits for the first time.
  void start(Task<> task);

  // The same, with its result.
  template <class T>
  Pending<T> spawn(Task<T> task) {
    auto state = std::make_shared<typename Pending<T>::State>();
    start(deliver(*this, std::move(task), state));
    return Pending<T>(std::move(state));
  }

  // Provides the result of a Pending.
  template <class T>
  void complete(typename Pending<T>::State& state, T value) {
    state.value.emplace(std::move(value));
    if (state.waiting) wake(std::exchange(state.waiting, nullptr));
  }

  // The coroutine continues in the next run().
  void wake(std::coroutine_handle<> waiting) { ready_.push_back(waiting); }

  // Continues all coroutines that do not have to wait any more. Every input must end with it. Does
  // nothing if it is called by a coroutine.
  void run();

  // Returns the time from which run() has something to do, or the end of time.
  TimePoint next_run() const {
    return ready_.empty() ? timers_.next().value_or(TimePoint::max()) : TimePoint::min();
  }

  // co_await sleep(duration) continues at the first run() after that time. This is for a core whose
  // owner calls run() regularly; a Strand has timers.
  auto sleep(Duration duration) {
    struct Sleep {
      Scope& scope;
      TimePoint until;

      bool await_ready() const noexcept { return false; }

      void await_suspend(std::coroutine_handle<> waiting) { scope.timers_.at(until, waiting); }

      void await_resume() const noexcept {}
    };

    return Sleep{*this, clock_.now() + duration};
  }

 private:
  struct Root;
  struct RootPromise;

  template <class T>
  static Task<> deliver(Scope& scope, Task<T> task,
                        std::shared_ptr<typename Pending<T>::State> state) {
    scope.complete<T>(*state, co_await task);
  }

  static Root run_root(Scope& scope, Task<> task);

  Clock& clock_;
  // Not a deque, which allocates when it is created: each lookup of a route has a scope.
  std::vector<std::coroutine_handle<>> ready_;
  TimerQueue<std::coroutine_handle<>> timers_;
  // The head of a list of the coroutines that were started and have not ended.
  RootPromise* newest_root_ = nullptr;
  bool is_running_ = false;
};

}  // namespace goakt::coro
