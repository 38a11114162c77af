#pragma once

#include "goakt/base/async/executor.h"
#include "goakt/base/async/scope.h"
#include "goakt/base/async/timer_queue.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"

#include <atomic>
#include <coroutine>
#include <functional>
#include <memory>
#include <mutex>
#include <thread>
#include <type_traits>
#include <utility>
#include <vector>

namespace goakt::coro {

// Runs coroutines one at a time. A protocol that is written as coroutines on a strand therefore
// needs no mutex, even though the events that drive it come from many threads.
//
// An input is a function that handles an event, such as a received message, and may come from any
// thread. The strand runs one input at a time, followed by the coroutines that the input has woken.
// An output is a function that calls other code, for example to send a request or to invoke a
// callback. Inputs and coroutines only queue outputs. The outputs run afterwards, in order and
// outside the strand, so they may enter the strand again.
//
// Expired timers and the results of asynchronous calls are inputs too. They are queued on the
// strand's Executor, which runs them on its own thread, so the thread that delivers a result never
// waits for the strand. As an exception, the delivering thread runs the input itself if the strand
// is free and the executor was made by Executor::inlined(). With such an executor, a coroutine
// should call yield() before a long step, so that it continues on the executor's thread.
class GOAKT_INTERNAL_API Strand : public std::enable_shared_from_this<Strand> {
 public:
  // A guard that gives the calling thread exclusive access to a Strand. The code within the guard
  // may wake coroutines and queue outputs, such as callbacks. The destructor then runs those
  // coroutines and outputs on the calling thread, so the caller must not hold a mutex that they
  // need. If the code neither wakes a coroutine nor queues an output, the destructor runs nothing,
  // and the caller may safely hold any mutex.
  class GOAKT_INTERNAL_API Inside {
   public:
    explicit Inside(Strand& strand) : Inside(strand, std::unique_lock(strand.mutex_)) {}

    ~Inside();
    Inside(const Inside&) = delete;
    Inside& operator=(const Inside&) = delete;

   private:
    friend class Strand;

    Inside(Strand& strand, std::unique_lock<Mutex> lock);

    // An output may destroy the owner.
    const std::shared_ptr<Strand> strand_;
    std::unique_lock<Mutex> lock_;
    Strand* const outer_;
  };

  // A state machine that has only inputs and outputs needs no executor.
  Strand(Clock& clock, Executor executor)
      : clock_(clock), executor_(std::move(executor)), scope_(clock) {}

  // -- From outside. Thread-safe.

  [[nodiscard]] Inside enter() { return Inside(*this); }

  // Runs the input, the coroutines and the outputs. Returns false if the strand is closed.
  template <class Input>
  bool run(const Input& input) {
    const Inside inside(*this);
    if (is_closed_) return false;
    input();
    return true;
  }

  // Returns the result of a function that runs inside, also if the strand is closed.
  template <class Function>
  auto access(const Function& function) {
    const Inside inside(*this);
    return function();
  }

  // Lets the executor run the input after a delay. May also be called from inside.
  void after(Duration delay, std::function<void()> input);
  // Lets the executor run the input as soon as possible. Never waits.
  void dispatch(std::function<void()> input);

  // Awaits what `begin` returns, and passes its result to `done`. The result is
  // system_shutting_down if the strand is closed first.
  template <class T, class Begin>
  void serve(Callback<T> done, const Begin& begin) {
    if (!run([&] { start(answer<T>(begin(), Reply<T>(*this, std::move(done)))); }))
      done(fail(ErrorCode::system_shutting_down));
  }

  // Destroys all coroutines, and waits for outputs that are running on another thread.
  void close();

  bool is_closed() const { return is_closed_; }

  // -- From inside.

  // Returns the strand in which the calling code runs. There must be one.
  static Strand& current();

  TimePoint now() const { return clock_.now(); }

  Scope& scope() { return scope_; }

  // Runs the task until it waits for the first time.
  void start(Task<> task) {
    if (!is_closed_) scope_.start(std::move(task));
  }

  // The same, with its result.
  template <class T>
  Pending<T> spawn(Task<T> task) {
    return scope_.spawn(std::move(task));
  }

  void output(std::function<void()> call) { add_output({std::move(call), nullptr}); }

  // Calls `done` as an output.
  template <class T>
  void reply(Callback<T> done, Result<T> result) {
    auto data =
        std::make_shared<std::pair<Callback<T>, Result<T>>>(std::move(done), std::move(result));
    const auto send = [both = data.get()] { both->first(std::move(both->second)); };
    add_output({send, std::move(data)});
  }

  // Begins an asynchronous call as an output. `co_await` waits for its result.
  template <class T>
  Pending<Result<T>> call(std::function<void(Callback<T>)> begin) {
    return call_with<T>(std::move(begin), /*may_borrow=*/true);
  }

  // The same for a callee whose thread must not be borrowed. The result follows the inputs that the
  // callee has passed to after().
  template <class T>
  Pending<Result<T>> call_posted(std::function<void(Callback<T>)> begin) {
    return call_with<T>(std::move(begin), /*may_borrow=*/false);
  }

  // Runs the input after a delay, unless cancel() comes first. Both happen inside the strand, so a
  // timer that was cancelled never fires, even if the executor is already about to run it.
  TimerId set_timer(Duration delay, std::function<void()> input);

  void cancel(TimerId timer) { timers_.cancel(timer); }

  Task<> sleep(Duration duration);

  // `co_await yield()` continues on the executor's own thread.
  Task<> yield() { return sleep(Duration::zero()); }

 private:
  struct Output {
    std::function<void()> call;
    // What `call` refers to. A function that captures only pointers needs no allocation.
    std::shared_ptr<void> data;
  };

  // The state of an asynchronous call that a coroutine awaits, together with the function that
  // starts the call.
  template <class T>
  struct OpenCall : Pending<Result<T>>::State, std::enable_shared_from_this<OpenCall<T>> {
    std::function<void(Callback<T>)> begin;
    bool may_borrow = false;
  };

  // Holds a completion callback, and ensures that it is called exactly once. If the coroutine that
  // owns this object is destroyed first, the callback gets the error system_shutting_down.
  template <class T>
  class Reply {
   public:
    Reply(Strand& strand, Callback<T> done) : strand_(strand), done_(std::move(done)) {}

    Reply(Reply&& other) noexcept : strand_(other.strand_), done_(std::exchange(other.done_, {})) {}

    ~Reply() {
      if (done_) send(fail(ErrorCode::system_shutting_down));
    }

    void send(Result<T> result) { strand_.reply<T>(std::exchange(done_, {}), std::move(result)); }

   private:
    Strand& strand_;
    Callback<T> done_;
  };

  template <class T, class Awaitable>
  static Task<> answer(Awaitable awaited, Reply<T> reply) {
    reply.send(co_await awaited);
  }

  template <class T>
  Pending<Result<T>> call_with(std::function<void(Callback<T>)> begin, bool may_borrow) {
    auto state = std::make_shared<OpenCall<T>>();
    state->begin = std::move(begin);
    state->may_borrow = may_borrow;
    add_output({[this, open = state.get()] { begin_open_call(*open); }, state});
    return Pending<Result<T>>(std::move(state));
  }

  template <class T>
  void begin_open_call(OpenCall<T>& open) {
    const auto begin = std::exchange(open.begin, nullptr);
    if (is_closed_) return;  // What `begin` refers to may be gone.
    begin([self = shared_from_this(), state = open.shared_from_this()](Result<T> result) {
      Strand& strand = *self;
      if (auto lock = state->may_borrow ? strand.try_borrow() : std::unique_lock<Mutex>()) {
        const Inside inside(strand, std::move(lock));
        if (!strand.is_closed_) strand.scope_.complete<Result<T>>(*state, std::move(result));
        return;
      }
      // A std::function must be copyable, but a Result is not.
      strand.post([&strand, state, shared = std::make_shared<Result<T>>(std::move(result))] {
        strand.scope_.complete<Result<T>>(*state, std::move(*shared));
      });
    });
  }

  // The result owns the mutex if the calling thread may run an input now in place of the executor.
  std::unique_lock<Mutex> try_borrow();
  void add_output(Output added);

  void post(std::function<void()> input) { after(Duration::zero(), std::move(input)); }

  // Returns at once if another thread, or a caller further up, is already running the outputs.
  void run_outputs();

  Clock& clock_;
  const Executor executor_;

  // Guards everything inside, including the state of the objects whose coroutines run here.
  Mutex mutex_;
  std::atomic<bool> is_closed_{false};
  // The current input has added an output.
  bool has_output_ = false;
  TimerQueue<> timers_;

  Mutex outputs_mutex_;
  CondVar outputs_done_;
  // Not a deque, which allocates when it is created: each lookup of a route has a strand.
  std::vector<Output> outputs_ GOAKT_GUARDED_BY(outputs_mutex_);
  // Belongs to the runner, which swaps it with `outputs_`, so that both keep their memory.
  std::vector<Output> running_;
  // The thread that is running the outputs, if any.
  std::thread::id runner_ GOAKT_GUARDED_BY(outputs_mutex_);

  Scope scope_;
};

// A condition variable for the coroutines of one strand.
class Signal {
 public:
  Signal() = default;
  Signal(const Signal&) = delete;
  Signal& operator=(const Signal&) = delete;

  bool has_waiters() const { return !waiting_.empty(); }

  bool await_ready() const noexcept { return false; }

  void await_suspend(std::coroutine_handle<> waiting) { waiting_.push_back(waiting); }

  void await_resume() const noexcept {}

  void notify(Strand& strand) {
    for (const auto waiting : std::exchange(waiting_, {})) strand.scope().wake(waiting);
  }

 private:
  std::vector<std::coroutine_handle<>> waiting_;
};

// A list of coroutines that wait for the same result. All of them must run on the same Strand.
template <class T>
class Waiters {
 public:
  bool empty() const { return waiting_.empty(); }

  Pending<Result<T>> add() {
    return Pending<Result<T>>(waiting_.emplace_back(std::make_shared<State>()));
  }

  void finish(Strand& strand, const Result<T>& result) {
    for (const auto& state : std::exchange(waiting_, {}))
      strand.scope().complete<Result<T>>(*state, clone(result));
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

// An auto-reset event, for which one coroutine can wait with a timeout.
class Notification {
 public:
  explicit Notification(Strand& strand) : strand_(strand) {}

  // Ends the current wait or, if there is none, the next one.
  void set();
  Task<> wait_for(Duration timeout);

 private:
  Strand& strand_;
  Signal signal_;
  bool is_set_ = false;
};

}  // namespace goakt::coro
