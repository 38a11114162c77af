#pragma once

#include "goakt/base/async/completion.h"
#include "goakt/net/loop.h"

#include <coroutine>
#include <exception>
#include <functional>
#include <memory>
#include <optional>
#include <utility>

namespace goakt::api {

// The return type of a coroutine that handles one HTTP request and may switch between event loops.
// The coroutine starts at once, and nothing awaits it. It shares no state with other requests, so
// unlike a coro::Task it needs no strand. If it tries to continue on a loop that has stopped, it is
// destroyed.
struct LoopCoroutine {
  struct promise_type {
    LoopCoroutine get_return_object() noexcept { return {}; }

    std::suspend_never initial_suspend() noexcept { return {}; }

    std::suspend_never final_suspend() noexcept { return {}; }

    void return_void() noexcept {}

    // As in any handler of the server, a request that is destroyed gets the status 500.
    void unhandled_exception() noexcept {}
  };

  // A loop runs each task that it has accepted.
  static void resume_on(const net::Loop& loop, std::coroutine_handle<> coroutine) {
    if (!loop.post([coroutine] { coroutine.resume(); })) coroutine.destroy();
  }
};

// An awaitable that moves a LoopCoroutine to the given event loop. If the loop is null, the
// coroutine continues where it is.
class [[nodiscard]] ContinueOn {
 public:
  explicit ContinueOn(const net::Loop* loop) : loop_(loop) {}

  bool await_ready() const noexcept { return loop_ == nullptr; }

  void await_suspend(std::coroutine_handle<> waiting) const {
    LoopCoroutine::resume_on(*loop_, waiting);
  }

  void await_resume() const noexcept {}

 private:
  const net::Loop* loop_;
};

// An awaitable that starts an asynchronous operation, and resumes a LoopCoroutine with the result
// on the given event loop.
template <class T>
class [[nodiscard]] ResultOn {
 public:
  using Begin = std::function<void(const std::shared_ptr<Completion<T>>&)>;

  ResultOn(net::Loop loop, Begin begin) : loop_(std::move(loop)), begin_(std::move(begin)) {}

  bool await_ready() const noexcept { return false; }

  void await_suspend(std::coroutine_handle<> waiting) noexcept {
    // begin_ uses the coroutine's variables, so it must return before the coroutine continues. The
    // completion releases the other reference with its result.
    const std::shared_ptr<void> resume(
        nullptr, [loop = loop_, waiting](void*) { LoopCoroutine::resume_on(loop, waiting); });
    try {
      begin_(std::make_shared<Completion<T>>(
          [this, resume](Result<T> result) { result_.emplace(std::move(result)); }));
    } catch (...) {
      // If it left this function, the coroutine would continue twice.
      thrown_ = std::current_exception();
    }
  }

  Result<T> await_resume() {
    if (thrown_) std::rethrow_exception(thrown_);
    return *std::move(result_);
  }

 private:
  net::Loop loop_;
  Begin begin_;
  std::optional<Result<T>> result_;
  std::exception_ptr thrown_;
};

}  // namespace goakt::api
