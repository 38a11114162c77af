#pragma once

#include "goakt/base/strand.h"
#include "goakt/base/task_queue.h"

#include <functional>
#include <memory>
#include <optional>
#include <utility>

namespace goakt::coro {

// Runs the coroutine that begin(strand) returns, and the calls that it makes, on this thread until
// it has ended. No other coroutine uses the strand, so this one may block.
template <class T, class Begin>
Result<T> run_blocking(const Begin& begin) {
  const auto tasks = std::make_shared<TaskQueue>();
  const auto strand =
      std::make_shared<Strand>(SystemClock::instance(), std::bind_front(&TaskQueue::add, tasks));
  std::optional<Result<T>> result;
  strand->serve<T>([&](Result<T> value) { result.emplace(std::move(value)); },
                   [&] { return begin(*strand); });
  while (!result) tasks->take()();
  tasks->stop();
  strand->close();
  return *std::move(result);
}

}  // namespace goakt::coro
