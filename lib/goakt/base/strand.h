#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/executor.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"
#include "goakt/base/serial_calls.h"
#include "goakt/base/task_thread.h"
#include "goakt/base/thread_role.h"

#include <atomic>
#include <coroutine>
#include <cstdint>
#include <functional>
#include <memory>
#include <type_traits>
#include <utility>
#include <vector>

namespace goakt::coro {

// A condition variable for the coroutines of one executor.
class Signal {
 public:
  Signal() = default;
  Signal(const Signal&) = delete;
  Signal& operator=(const Signal&) = delete;

  bool await_ready() const noexcept { return false; }

  void await_suspend(std::coroutine_handle<> waiting) { waiting_.push_back(waiting); }

  void await_resume() const noexcept {}

  void notify(Executor& executor) {
    for (const auto waiting : std::exchange(waiting_, {})) executor.wake(waiting);
  }

 private:
  std::vector<std::coroutine_handle<>> waiting_;
};

// The coroutines of one executor that wait for the same result.
template <class T>
class Waiters {
 public:
  bool empty() const { return waiting_.empty(); }

  Pending<Result<T>> add() {
    return Pending<Result<T>>(waiting_.emplace_back(std::make_shared<State>()));
  }

  void finish(Executor& executor, const Result<T>& result) {
    for (const auto& state : std::exchange(waiting_, {}))
      executor.complete<Result<T>>(*state, clone(result));
  }

 private:
  using State = typename Pending<Result<T>>::State;

  static Result<T> clone(const Result<T>& result) {
    if (!result) return unexpected(result.error().clone());
    if constexpr (std::is_void_v<T>)
      return {};
    else
      return *result;
  }

  std::vector<std::shared_ptr<State>> waiting_;
};

// The boundary between the threads of a node and sequential protocol logic.
//
// Inputs from any thread run one at a time, each followed by the coroutines that it has woken, so
// the code inside needs no mutex. Outputs (requests and callbacks) run afterwards, in their order
// and outside the strand, so they may enter it again. The strand has no thread of its own.
//
// Without a PostTask, the result of a call runs on the thread that delivers it, and time passes by
// tick(). With one, results and timers run as its tasks. The code inside may then take long, and
// may call objects that have a strand of their own.
class Strand : public std::enable_shared_from_this<Strand> {
 public:
  template <class T>
  using Callback = std::function<void(Result<T>)>;

  explicit Strand(Clock& clock, PostTask post = {})
      : clock_(clock), post_(std::move(post)), executor_(clock) {}

  // For a strand that unrelated callers share. Its outputs run with that role on any thread.
  Strand(Clock& clock, ThreadRole role) : clock_(clock), outputs_(role), executor_(clock) {}

  // -- From outside. Thread-safe.

  // Runs the input, the coroutines and the outputs. Returns false if the strand is closed.
  template <class Input>
  bool run(const Input& input) {
    const auto self = shared_from_this();  // An output may destroy the owner.
    MutexLock lock(mutex_);
    if (is_closed_) return false;
    input();
    executor_.run();
    lock.unlock();
    outputs_.run();
    return true;
  }

  // As run(), after a delay. Requires a PostTask. May also be called from inside.
  void after(Duration delay, std::function<void()> input);

  // Runs a function that wakes no coroutine and has no output, so its caller may hold any mutex.
  template <class Function>
  auto access(const Function& function) {
    MutexLock lock(mutex_);
    return function();
  }

  // Runs the coroutine that `begin` returns, and passes its result to `done`. The result is
  // system_shutting_down if the strand is closed first.
  template <class T, class Begin>
  void serve(Callback<T> done, const Begin& begin) {
    if (!run([&] { start(answer<T>(begin(), Reply<T>(*this, std::move(done)))); }))
      done(fail(ErrorCode::system_shutting_down));
  }

  // Destroys all coroutines, and waits for outputs that are running on another thread.
  void close();

  // -- From inside.

  TimePoint now() const { return clock_.now(); }

  Executor& executor() { return executor_; }

  void start(Task<> task) { executor_.start(std::move(task)); }

  void output(std::function<void()> call) { outputs_.add(std::move(call)); }

  // Begins an asynchronous call as an output. `co_await` waits for its result.
  template <class T>
  Pending<Result<T>> call(std::function<void(Callback<T>)> begin) {
    auto state = std::make_shared<typename Pending<Result<T>>::State>();
    output([self = shared_from_this(), state, begin = std::move(begin)] {
      if (self->is_closed_) return;  // What `begin` refers to may be gone.
      begin([self, state](Result<T> result) { self->deliver<T>(state, std::move(result)); });
    });
    return Pending<Result<T>>(std::move(state));
  }

  // Requires a PostTask.
  Task<> sleep(Duration duration) { return sleep(duration, post_); }

  // The same with the timers of `post`.
  Task<> sleep(Duration duration, PostTask post);

  // `co_await next_tick()` continues after the next call of tick().
  Task<> next_tick() { co_await tick_; }

  void tick() { tick_.notify(executor_); }

 private:
  // Calls a callback exactly once, also if its coroutine is destroyed.
  template <class T>
  class Reply {
   public:
    Reply(Strand& strand, Callback<T> done) : strand_(strand), done_(std::move(done)) {}

    Reply(Reply&& other) noexcept : strand_(other.strand_), done_(std::exchange(other.done_, {})) {}

    ~Reply() {
      if (done_) send(fail(ErrorCode::system_shutting_down));
    }

    void send(Result<T> result) {
      strand_.outputs_.complete<T>(std::exchange(done_, {}), std::move(result));
    }

   private:
    Strand& strand_;
    Callback<T> done_;
  };

  template <class T>
  static Task<> answer(Task<Result<T>> task, Reply<T> reply) {
    reply.send(co_await task);
  }

  template <class T>
  void deliver(const std::shared_ptr<typename Pending<Result<T>>::State>& state, Result<T> result) {
    if (!post_) {
      run([&] { executor_.complete<Result<T>>(*state, std::move(result)); });
      return;
    }
    after(Duration::zero(), [this, state, shared = std::make_shared<Result<T>>(std::move(result))] {
      executor_.complete<Result<T>>(*state, std::move(*shared));
    });
  }

  Clock& clock_;
  const PostTask post_;

  // Guards everything inside, including the state of the objects whose coroutines run here.
  Mutex mutex_;
  std::atomic<bool> is_closed_{false};
  Signal tick_;

  SerialCalls outputs_;
  Executor executor_;
};

// Lets one coroutine wait, for a limited time, until something has happened. Is used inside a
// strand that has a PostTask.
class Wakeup {
 public:
  explicit Wakeup(Strand& strand) : strand_(strand) {}

  // Ends the current wait or, if there is none, the next one.
  void set();
  Task<> wait_for(Duration timeout);

 private:
  // Shared with the timers, which cannot be cancelled.
  struct State {
    Signal signal;
    bool is_set = false;
    std::uint64_t waits = 0;
  };

  Strand& strand_;
  const std::shared_ptr<State> state_ = std::make_shared<State>();
};

}  // namespace goakt::coro
