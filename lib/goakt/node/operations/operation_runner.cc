#include "goakt/node/operations/operation_runner.h"

#include "goakt/base/async/completion.h"
#include "goakt/base/limits.h"

namespace goakt::operations {

namespace {

coro::Task<Status> succeed_after(coro::Task<> task) {
  co_await task;
  co_return Status();
}

}  // namespace

OrProblem<OperationPtr> OperationRunner::start(OperationRequest request, Work work) {
  if (strand_->is_closed()) return problem(Error(ErrorCode::system_shutting_down));
  if (OperationPtr same = deps_.operations.find(request.id)) return same;
  if (at_limit(Limit::operations, running_.size() >= kMaxRunning))
    return problem(Error(ErrorCode::mailbox_full, "too many operations are running"));
  OperationPtr operation = running_.emplace_back(deps_.operations.begin(std::move(request)));
  strand_->start(run(operation, std::move(work)));
  return operation;
}

coro::Task<> OperationRunner::run(OperationPtr operation, Work work) {
  co_await strand_->yield();  // The caller of start() does not wait for the first plan.
  const Status outcome = co_await work(*operation);
  std::erase(running_, operation);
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
       strand_->access([this] { return std::exchange(running_, {}); }))
    deps_.operations.finish(*operation, fail(ErrorCode::system_shutting_down));
}

}  // namespace goakt::operations
