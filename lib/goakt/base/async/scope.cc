#include "goakt/base/async/scope.h"

#include <cstddef>
#include <exception>
#include <utility>

namespace goakt::coro {

// A coroutine that nobody waits for. It destroys itself when it ends.
struct Scope::Root {
  using promise_type = RootPromise;
};

struct Scope::RootPromise {
  RootPromise(Scope& owner, Task<>&)
      : scope(owner), older(std::exchange(owner.newest_root_, this)) {
    if (older != nullptr) older->newer = this;
  }

  ~RootPromise() {
    (newer != nullptr ? newer->older : scope.newest_root_) = older;
    if (older != nullptr) older->newer = newer;
  }

  RootPromise(const RootPromise&) = delete;
  RootPromise& operator=(const RootPromise&) = delete;

  Root get_return_object() noexcept { return {}; }

  std::suspend_never initial_suspend() noexcept { return {}; }

  std::suspend_never final_suspend() noexcept { return {}; }

  void return_void() noexcept {}

  void unhandled_exception() noexcept { std::terminate(); }

  Scope& scope;
  RootPromise* older;
  RootPromise* newer = nullptr;
};

Scope::Root Scope::run_root(Scope& scope, Task<> task) {
  (void)scope;
  co_await task;
}

void Scope::close() {
  while (newest_root_ != nullptr)
    std::coroutine_handle<RootPromise>::from_promise(*newest_root_).destroy();
}

void Scope::start(Task<> task) {
  run_root(*this, std::move(task));
}

void Scope::run() {
  if (is_running_) return;
  is_running_ = true;
  while (!timers_.empty() && *timers_.next() <= clock_.now())
    wake(timers_.take_due(TimePoint::max()));
  // A coroutine may add others.
  for (std::size_t i = 0; i < ready_.size(); ++i) std::coroutine_handle<>(ready_[i]).resume();
  ready_.clear();
  is_running_ = false;
}

}  // namespace goakt::coro
