#include "goakt/node/operations/operation_runner.h"

#include "goakt/base/async/completion.h"
#include "goakt/base/limits.h"

#include <algorithm>
#include <utility>

namespace goakt::operations {

namespace {

coro::Task<Status> succeed_after(coro::Task<> task) {
  co_await task;
  co_return Status();
}

}  // namespace

OrProblem<OperationPtr> OperationRunner::start(OperationRequest request, Work work) {
  if (strand_->is_closed()) return problem(Error(ErrorCode::system_shutting_down));
  OperationPtr operation = unfinished_.emplace_back(deps_.operations.begin(std::move(request)));
  strand_->start(run(operation, std::move(work)));
  return operation;
}

OrProblem<OperationPtr> OperationRunner::queue_move(OperationRequest request, Work work) {
  if (strand_->is_closed()) return problem(Error(ErrorCode::system_shutting_down));
  if (OperationPtr same = deps_.operations.find(request.id)) return same;
  if (at_limit(Limit::operations, moves_.size() >= Operations::kAtOnce + Operations::kMaxQueued))
    return problem(Error(ErrorCode::mailbox_full, "too many operations are queued"));
  OperationPtr move = unfinished_.emplace_back(deps_.operations.add(std::move(request)));
  moves_.push_back(move);
  strand_->start(run_in_turn(move, std::move(work)));
  return move;
}

void OperationRunner::cancel_moves() {
  for (const OperationPtr& move : moves_) deps_.operations.cancel(*move);
}

coro::Task<> OperationRunner::run_in_turn(OperationPtr move, Work work) {
  coro::Signal& finished = finished_;
  const auto position = [&] { return std::ranges::find(moves_, move) - moves_.begin(); };
  while (std::cmp_greater_equal(position(), Operations::kAtOnce)) co_await finished;
  if (move->is_cancelled()) co_return finish(move, Status());
  deps_.operations.mark_running(*move);
  auto running = run(move, std::move(work));
  co_await running;
}

coro::Task<> OperationRunner::run(OperationPtr operation, Work work) {
  co_await strand_->yield();  // The caller of start() does not wait for the first plan.
  const Status outcome = co_await work(*operation);
  finish(operation, outcome);
}

void OperationRunner::finish(const OperationPtr& operation, const Status& outcome) {
  std::erase(moves_, operation);
  std::erase(unfinished_, operation);
  deps_.operations.finish(*operation, outcome);
  finished_.notify(*strand_);
}

coro::Task<> OperationRunner::join(OperationPtr operation) {
  coro::Signal& finished = finished_;
  while (!operation->has_finished()) co_await finished;
}

void OperationRunner::block_on(coro::Task<> task) {
  const auto ended = Completion<>::of([&](Callback<void> done) {
    strand_->serve<void>(std::move(done), [&] { return succeed_after(std::move(task)); });
  });
  // The task may refer to its caller, so it must not continue after the return.
  if (deps_.run_until && !deps_.run_until([&] { return ended->is_done(); })) close();
  static_cast<void>(ended->wait());
}

void OperationRunner::close() {
  strand_->close();
  for (const OperationPtr& operation :
       strand_->access([this] { return std::exchange(unfinished_, {}); }))
    deps_.operations.finish(*operation, fail(ErrorCode::system_shutting_down));
}

}  // namespace goakt::operations
