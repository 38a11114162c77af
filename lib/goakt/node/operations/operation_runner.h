#pragma once

#include "goakt/base/async/strand.h"
#include "goakt/base/export.h"
#include "goakt/base/problem/problem_details.h"
#include "goakt/node/operations/dependencies.h"
#include "goakt/node/operations/operations.h"

#include <functional>
#include <memory>
#include <utility>
#include <vector>

namespace goakt::operations {

// Runs drains, rebalances and moves as coroutines, and lets other threads wait for their results.
// Several operations can be in progress at once. However, all the coroutines share one strand, so
// they interleave only where they suspend, and never execute in parallel. The clock and the
// executor are injected, so a TestCluster runs the same code on virtual time.
class GOAKT_INTERNAL_API OperationRunner {
 public:
  // The body of an operation, as Operations::Work. It exists until its coroutine has ended.
  using Work = std::function<coro::Task<Status>(Operation&)>;

  // `deps` must outlive it.
  explicit OperationRunner(const Dependencies& deps)
      : deps_(deps), strand_(std::make_shared<coro::Strand>(deps.clock, deps.executor)) {}

  coro::Strand& strand() const { return *strand_; }

  // -- On the strand.

  // Begins a drain or a rebalance. There is at most one of each, so they need no limit, and moves
  // cannot delay them. Error: system_shutting_down.
  [[nodiscard]] OrProblem<OperationPtr> start(OperationRequest request, Work work);
  // Begins a move as soon as fewer than Operations::kAtOnce are running. If an operation with
  // `request.id` exists, returns that instead. Errors: mailbox_full, system_shutting_down.
  [[nodiscard]] OrProblem<OperationPtr> queue_move(OperationRequest request, Work work);
  // Cancels the running and the queued moves, without waiting for them.
  void cancel_moves();
  // Waits until an operation of start() has finished.
  coro::Task<> join(OperationPtr operation);

  // -- From outside. Thread-safe.

  // Runs the task on the strand, and blocks until it has ended or close() has destroyed it.
  void block_on(coro::Task<> task);

  // The same for a task with a result, which is system_shutting_down after close().
  template <class T>
  [[nodiscard]] OrProblem<T> block_on(coro::Task<OrProblem<T>> task) {
    OrProblem<T> result = problem(Error(ErrorCode::system_shutting_down));
    block_on(assign(std::move(task), result));
    return result;
  }

  // Destroys all coroutines. Operations that have not finished fail.
  void close();

 private:
  template <class T>
  static coro::Task<> assign(coro::Task<T> task, T& result) {
    result = co_await task;
  }

  coro::Task<> run(OperationPtr operation, Work work);
  coro::Task<> run_in_turn(OperationPtr move, Work work);
  void finish(const OperationPtr& operation, const Status& outcome);

  const Dependencies& deps_;
  const std::shared_ptr<coro::Strand> strand_;
  // These belong to the strand.
  std::vector<OperationPtr> unfinished_;
  std::vector<OperationPtr> moves_;  // those of queue_move() among them, oldest first
  coro::Signal finished_;
};

}  // namespace goakt::operations
