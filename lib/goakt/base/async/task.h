#pragma once

#include <coroutine>
#include <exception>
#include <optional>
#include <utility>

namespace goakt::coro {

template <class T>
struct TaskResult {
  std::optional<T> value;

  template <class U>
  void return_value(U&& result) {
    value.emplace(std::forward<U>(result));
  }

  T take() { return std::move(*value); }
};

template <>
struct TaskResult<void> {
  void return_void() noexcept {}

  void take() noexcept {}
};

// The return type of the coroutines that implement protocols, as opposed to the handlers of actors.
// `co_await` starts the coroutine and waits for its result, and Scope::spawn() starts it without
// waiting. Destroying a Task destroys its suspended coroutine.
template <class T = void>
class [[nodiscard]] Task {
 public:
  struct promise_type;
  using Handle = std::coroutine_handle<promise_type>;

  // The awaiter that runs when a Task has finished. It resumes the coroutine that awaits the Task.
  struct Final {
    bool await_ready() noexcept { return false; }

    void await_suspend(Handle self) noexcept {
      if (const auto waiting = self.promise().waiting) waiting.resume();
    }

    void await_resume() noexcept {}
  };

  struct promise_type : TaskResult<T> {
    std::coroutine_handle<> waiting;

    Task get_return_object() { return Task(Handle::from_promise(*this)); }

    std::suspend_always initial_suspend() noexcept { return {}; }

    Final final_suspend() noexcept { return {}; }

    // Only a lack of memory throws.
    void unhandled_exception() noexcept { std::terminate(); }
  };

  Task(Task&& other) noexcept : handle_(std::exchange(other.handle_, {})) {}

  Task& operator=(Task&&) = delete;

  ~Task() {
    if (handle_) handle_.destroy();
  }

  bool await_ready() const noexcept { return false; }

  bool await_suspend(std::coroutine_handle<> waiting) {
    handle_.resume();
    if (handle_.done()) return false;
    handle_.promise().waiting = waiting;
    return true;
  }

  T await_resume() { return handle_.promise().take(); }

 private:
  explicit Task(Handle handle) : handle_(handle) {}

  Handle handle_;
};

}  // namespace goakt::coro
