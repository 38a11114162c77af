#pragma once

#include "goakt/base/assert.h"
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
//
// The last two arguments are for virtual time. The coroutines read `clock`, and `prepare_wait` is
// called before each wait, with a function that tells whether it is over. If that returns false,
// the result is system_shutting_down. Timers use the real clock, so there must be none then.
template <class Begin>
auto block_on(const Begin& begin, std::optional<Duration> timeout = {},
              Clock& clock = SystemClock::instance(),
              const std::function<bool(const std::function<bool()>&)>& prepare_wait = {})
    -> decltype(begin().await_resume()) {
  using T = typename decltype(begin().await_resume())::value_type;
  const auto tasks = std::make_shared<TaskQueue>();
  const auto post = [tasks, is_virtual = bool(prepare_wait)](Duration delay,
                                                             std::function<void()> task) {
    GOAKT_ASSERT(!is_virtual || delay <= Duration::zero());
    tasks->add(delay, std::move(task));
  };
  const std::shared_ptr<Strand> strand = std::make_shared<Strand>(clock, post);
  std::optional<Result<T>> result;
  const auto finish = [&](Result<T> value) {
    if (!result) result.emplace(std::move(value));
  };
  if (timeout) post(*timeout, [&] { finish(fail(ErrorCode::request_timeout)); });
  strand->serve<T>(finish, begin);
  while (!result && (!prepare_wait || prepare_wait([&] { return !tasks->empty(); })))
    tasks->take()();
  tasks->stop();
  strand->close();  // sets the result if there is none
  return *std::move(result);
}

}  // namespace goakt::coro
