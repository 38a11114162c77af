#pragma once

#include "goakt/base/async/strand.h"
#include "goakt/base/async/task_queue.h"

#include <functional>
#include <memory>
#include <optional>
#include <utility>

namespace goakt::coro {

// Awaits what begin() returns, a Task or a Pending of a Result, on this thread. It has a strand of
// its own, whose coroutines and calls run on this thread too, so they may block. After
// `timeout`, the result is request_timeout.
template <class Begin>
auto block_on(const Begin& begin, std::optional<Duration> timeout = {})
    -> decltype(begin().await_resume()) {
  using T = typename decltype(begin().await_resume())::value_type;
  const auto tasks = std::make_shared<TaskQueue>();
  const auto strand =
      std::make_shared<Strand>(SystemClock::instance(), std::bind_front(&TaskQueue::add, tasks));
  std::optional<Result<T>> result;
  const auto finish = [&](Result<T> value) {
    if (!result) result.emplace(std::move(value));
  };
  if (timeout) tasks->add(*timeout, [&] { finish(fail(ErrorCode::request_timeout)); });
  strand->serve<T>(finish, begin);
  while (!result) tasks->take()();
  tasks->stop();
  strand->close();
  return *std::move(result);
}

}  // namespace goakt::coro
