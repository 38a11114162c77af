#include "goakt/actor/internal/shutdown.h"

#include "goakt/actor/internal/supervision.h"
#include "goakt/actor/internal/system.h"
#include "goakt/base/async/thread.h"
#include "goakt/base/checked_time.h"

#include <utility>

namespace goakt {

ShutdownHook::~ShutdownHook() = default;

namespace internal {

namespace {

using Strategy = ShutdownRecovery::Strategy;

bool retries(Strategy strategy) {
  return strategy == Strategy::should_retry_and_fail || strategy == Strategy::should_retry_and_skip;
}

bool skips(Strategy strategy) {
  return strategy == Strategy::should_skip || strategy == Strategy::should_retry_and_skip;
}

}  // namespace

HookExecution::HookExecution(std::shared_ptr<ShutdownHook> hook, const System& system)
    : hook_(std::move(hook)),
      system_(*system.facade),
      clock_owner_(system.clock_owner),
      clock_(system.clock) {}

bool HookExecution::attempt() {
  try {
    status_ = hook_->execute(system_);
    return true;
  } catch (...) {
    status_ = unexpected(current_exception_error());
    return false;
  }
}

void HookExecution::execute() {
  try {
    const ShutdownRecovery recovery = hook_->recovery();
    bool returned = attempt();
    if (retries(recovery.strategy))
      for (unsigned i = 0; returned && !status_ && i < recovery.max_retries; ++i) {
        clock_.sleep_for(recovery.retry_interval);
        if (no_more_retries_.load(std::memory_order_relaxed)) break;
        returned = attempt();
      }
    allows_next_ = returned && (status_ || skips(recovery.strategy));
  } catch (...) {
    status_ = unexpected(current_exception_error());
  }
  done_.finish({});
}

Status HookExecution::begin(const std::shared_ptr<HookExecution>& run) {
  GOAKT_TRY(run->thread_,
            start_thread("goakt-lifecycle", ThreadRole::application, [run] { run->execute(); }));
  return {};
}

bool HookExecution::wait(Duration timeout) {
  if (!done_.wait_for(timeout)) return false;
  thread_.join();
  return true;
}

void Shutdown::add(Status status) {
  if (status) return;
  if (result_)
    result_ = std::move(status);
  else
    result_ = unexpected(std::move(result_).error().and_also(std::move(status).error()));
}

bool Shutdown::run(const std::shared_ptr<ShutdownHook>& hook, TimePoint deadline) {
  auto run = std::make_shared<HookExecution>(hook, system_);
  if (system_.dispatcher.seeded() || !HookExecution::begin(run)) {
    run->execute();  // Without another thread, the hook has no timeout.
  } else if (!run->wait(deadline - system_.clock.now())) {
    run->cancel_retries();
    system_.abandoned_hook = std::move(run);
    add(unexpected(Error(ErrorCode::request_timeout)
                       .while_doing("stopping the actor system: a shutdown hook has not returned")
                       .with_hint("the remaining hooks were skipped; raise the shutdown timeout, "
                                  "or make the hook return sooner")));
    return false;
  }
  add(run->take_status());
  return run->allows_next();
}

void Shutdown::run(ShutdownPhase first, ShutdownPhase last, TimePoint deadline) {
  for (auto phase = first; phase <= last;
       phase = static_cast<ShutdownPhase>(static_cast<std::uint8_t>(phase) + 1))
    for (const auto& hook : system_.options.shutdown_hooks) {
      if (ended_) return;
      if (hook != nullptr && hook->phase() == phase) ended_ = !run(hook, deadline);
    }
}

}  // namespace internal

}  // namespace goakt
