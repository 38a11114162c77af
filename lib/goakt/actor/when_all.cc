#include "goakt/actor/when_all.h"

#include "goakt/base/checked_time.h"

#include <algorithm>
#include <coroutine>

namespace goakt::internal {

namespace {

// The asks of one call of when_all().
struct ConcurrentAsks {
  // Sends the next ask, awaits its reply, and repeats that until none is left or the deadline has
  // passed. Several of these loops run side by side, so their number is the limit of open asks.
  Task<> ask_one_by_one(ReceiveContext& ctx) {
    while (next < receivers.size()) {
      const Duration left = deadline - ctx.clock().now();
      if (left <= Duration::zero()) break;
      const std::size_t index = next++;
      auto pending = ctx.ask<Message>(receivers[index], message_for(index), left);
      replies[index] = co_await std::move(pending);
    }
  }

  const std::vector<Ref>& receivers;
  const std::function<Message(std::size_t)>& message_for;
  std::vector<Result<Message>>& replies;
  TimePoint deadline;
  std::size_t next = 0;
};

// Awaits a Task that has been started already.
struct StartedTask : Task<>::Awaiter {
  bool await_ready() const noexcept { return child.promise().finished; }

  void await_suspend(std::coroutine_handle<> parent) const { child.promise().parent = parent; }
};

// Returns the result of an ask that is never sent.
Error reason_for_not_asking(Timespan timeout, std::size_t limit) {
  if (limit == 0) return {ErrorCode::invalid_argument, "the limit of when_all must be positive"};
  return Error(timeout.count() > 0 ? ErrorCode::request_timeout : ErrorCode::invalid_timeout);
}

}  // namespace

Task<std::vector<Result<Message>>> ask_concurrently(ReceiveContext& ctx, std::vector<Ref> receivers,
                                                    std::function<Message(std::size_t)> message_for,
                                                    Timespan timeout, std::size_t limit) {
  std::vector<Result<Message>> replies(receivers.size());
  ConcurrentAsks asks{receivers, message_for, replies, time_after(ctx.clock().now(), timeout)};
  std::vector<Task<>> loops(std::min(limit, receivers.size()));
  for (Task<>& loop : loops) {
    loop = asks.ask_one_by_one(ctx);
    loop.handle().resume();
  }
  for (const Task<>& loop : loops) {
    StartedTask started{{loop.handle()}};
    co_await started;
  }
  for (std::size_t unsent = asks.next; unsent < replies.size(); ++unsent)
    replies[unsent] = unexpected(reason_for_not_asking(timeout, limit));
  co_return replies;
}

}  // namespace goakt::internal
