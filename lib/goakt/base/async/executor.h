#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/result.h"
#include "goakt/base/thread_role.h"

#include <concepts>
#include <functional>
#include <type_traits>
#include <utility>

namespace goakt {

// Gets the result of an asynchronous call.
template <class T>
using Callback = std::function<void(Result<T>)>;

// A handle through which tasks are scheduled to run after a delay. A task never runs within the
// call that schedules it. Tasks run one at a time, and those that are due at the same time run in
// the order in which they were scheduled. The handle is cheap to copy, and thread-safe.
class Executor {
 public:
  // Accepts no tasks.
  Executor() = default;

  template <class Post>

  requires(!std::same_as<Post, Executor> &&
           std::is_invocable_v<Post&, Duration, std::function<void()>>) Executor(Post post)
      : post_(std::move(post)) {}  // NOLINT(google-explicit-constructor)

  void operator()(Duration delay, std::function<void()> task) const {
    post_(delay, std::move(task));
  }

  // Returns the same executor with the permission to borrow threads: short work that is due at once
  // may run on the thread that brings it. That thread has at least this role meanwhile.
  Executor inlined(ThreadRole role = ThreadRole::application) const {
    Executor copy = *this;
    copy.is_inlined_ = true;
    copy.role_ = role;
    return copy;
  }

  bool is_inlined() const { return is_inlined_; }

  ThreadRole role() const { return role_; }

 private:
  std::function<void(Duration, std::function<void()>)> post_;
  bool is_inlined_ = false;
  ThreadRole role_ = ThreadRole::application;
};

// Calls `task` at that interval until the executor drops its tasks.
inline void post_repeatedly(const Executor& executor, Duration interval,
                            std::function<void()> task) {
  executor(interval, [executor, interval, task = std::move(task)] {
    task();
    post_repeatedly(executor, interval, task);
  });
}

}  // namespace goakt
