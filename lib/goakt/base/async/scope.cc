#include "goakt/base/async/scope.h"

#include <cstddef>

namespace goakt::coro {

// A coroutine that nobody waits for. It destroys itself when it ends.
struct Scope::Root {
  struct promise_type {
    promise_type(Scope& owner, Task<>&) : scope(owner) { scope.roots_.insert(address()); }

    ~promise_type() { scope.roots_.erase(address()); }

    promise_type(const promise_type&) = delete;
    promise_type& operator=(const promise_type&) = delete;

    void* address() { return std::coroutine_handle<promise_type>::from_promise(*this).address(); }

    Root get_return_object() noexcept { return {}; }

    std::suspend_never initial_suspend() noexcept { return {}; }

    std::suspend_never final_suspend() noexcept { return {}; }

    void return_void() noexcept {}

    void unhandled_exception() noexcept { std::terminate(); }

    Scope& scope;
  };
};

Scope::Root Scope::run_root(Scope& scope, Task<> task) {
  (void)scope;
  co_await task;
}

void Scope::close() {
  while (!roots_.empty()) std::coroutine_handle<>::from_address(*roots_.begin()).destroy();
}

void Scope::start(Task<> task) {
  run_root(*this, std::move(task));
}

void Scope::run() {
  if (is_running_) return;
  is_running_ = true;
  while (!timers_.empty() && timers_.begin()->first <= clock_.now())
    wake(timers_.extract(timers_.begin()).mapped());
  // A coroutine may add others.
  for (std::size_t i = 0; i < ready_.size(); ++i) std::coroutine_handle<>(ready_[i]).resume();
  ready_.clear();
  is_running_ = false;
}

}  // namespace goakt::coro
