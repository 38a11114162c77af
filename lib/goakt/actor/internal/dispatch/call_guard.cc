#include "goakt/actor/internal/dispatch/call_guard.h"

#include "goakt/actor/grain.h"
#include "goakt/actor/internal/dead_letters.h"
#include "goakt/actor/internal/delivery.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/message/context.h"
#include "goakt/base/limits.h"

#include <chrono>
#include <string>

namespace goakt::internal {

namespace {

constexpr std::chrono::milliseconds kCallSamplePeriod{1};
// The interval of a node's periodic checks, so that each overload becomes a finding.
constexpr std::chrono::seconds kRefusalMemory{10};

// In an overload, a call may wait for the timeout divided by these. It passes the queue of the
// threads several times: for the activation of a grain, for the handler, and for the commit.
constexpr int kMailboxWaitDivisor = 2;
constexpr int kThreadWaitDivisor = 8;

// Activities and reliable flows, which always store their keys, limit their own rate.
bool is_call_of_runtime(const Message& ask) {
  const MessageContext* const context = ask.get()->context;
  return ask.type().is_control || is_exempt(ask.type()) || ask.is<ActivateGrain>() ||
         (context != nullptr && context->always_stores_key);
}

// In such a mailbox, a call need not wait for all the messages that it finds.
bool has_own_order(const Cell& cell) {
  const CellExtension* const x = extension_or_null(cell);
  return x != nullptr && x->has_own_order;
}

Status refusal_by(std::string_view bottleneck) {
  count_limit(Limit::call_wait);
  return unexpected(Error(ErrorCode::mailbox_full)
                        .with_hint("the receiver would be too late, because " +
                                   std::string(bottleneck) +
                                   " gets more calls than it can answer in time; retry later"));
}

}  // namespace

Status CallGuard::check(RefView to, const Message& ask, Duration timeout, TimePoint now) {
  if (checks_all_until_.load(std::memory_order_relaxed) <= now)
    next_check_.store(now + kCallSamplePeriod, std::memory_order_relaxed);
  if (is_call_of_runtime(ask)) return {};
  // It is empty for a grain that is yet to be found or activated.
  const Pid receiver = current_receiver(system_, to).value_or(Pid());
  const bool waits_here =
      receiver ? !PidAccess::cell(receiver)->has(kRemote | kMoved | kSystemActor | kInternal)
               : to.grain() != nullptr && !system_.hooks.grains->is_known_elsewhere(*to.grain());
  if (!waits_here) return {};

  MutexLock lock(mutex_);
  forget_quiet_mailboxes(now);
  const Queue threads = observe_threads(receiver, now);
  const bool is_overloaded = threads.estimate.is_overloaded_for(timeout, now);
  const Duration allowed = timeout / kThreadWaitDivisor;
  if (is_overloaded ? threads.estimate.may_outlast(threads.length, allowed)
                    : threads.estimate.would_time_out(threads.length, timeout, now))
    return refuse(threads.estimate, "its node", timeout, now);
  // Calls that wait for activations would otherwise be noticed only when it is too late for them.
  // They do not prolong the overload, because they may wait for one kind that hangs.
  const std::uint64_t coming = receiver ? 0 : system_.hooks.grains->waiting_messages();
  if (is_overloaded && threads.estimate.may_outlast(threads.length + coming, allowed))
    return refusal_by("its node");
  threads.estimate.note_admission(now);
  return receiver ? check_mailbox(receiver, threads, timeout, now) : Status();
}

CallGuard::Queue CallGuard::observe_threads(const Pid& receiver, TimePoint now) {
  const auto observe = [now](auto& estimates, const auto& pool) {
    const Queue queue{estimates[&pool], pool.queued()};
    queue.estimate.observe(queue.length, pool.begun(), now);
    return queue;
  };
  const Cell* const cell = PidAccess::cell(receiver);
  return cell != nullptr && cell->has(kBlockingPool)
             ? observe(pools_, system_.dispatcher.pool(cell->pool))
             : observe(pools_, system_.dispatcher.normal());
}

Status CallGuard::check_mailbox(const Pid& receiver, const Queue& threads, Duration timeout,
                                TimePoint now) {
  const Cell& cell = *PidAccess::cell(receiver);
  const auto length = static_cast<std::uint64_t>(cell.depth());
  if (length == 0 && !mailboxes_.contains(receiver)) return {};
  if (has_own_order(cell)) return {};
  WaitEstimate& mailbox = mailboxes_[receiver];
  mailbox.observe(length, cell.processed.load(std::memory_order_relaxed), now);
  // An actor that rarely gets a turn needs long to prove its pace, so that of its threads vouches
  // for a single measurement.
  const bool would_time_out =
      mailbox.would_time_out(length, timeout, now) ||
      (mailbox.may_outlast(length, timeout) &&
       threads.estimate.would_time_out(length * threads.length, timeout, now));
  // Many overloaded actors with one message each would still keep the queue of the threads long.
  if (mailbox.is_overloaded_for(timeout, now)
          ? mailbox.may_outlast(length, timeout / kMailboxWaitDivisor) ||
                threads.estimate.may_outlast(threads.length, timeout / kThreadWaitDivisor)
          : would_time_out)
    return refuse(mailbox, "it", timeout, now);
  mailbox.note_admission(now);
  return {};
}

Status CallGuard::refuse(WaitEstimate& queue, std::string_view bottleneck, Duration timeout,
                         TimePoint now) {
  queue.note_refusal(timeout, now);
  checks_all_until_.store(now + WaitEstimate::kCalm, std::memory_order_relaxed);
  next_check_.store(TimePoint::min(), std::memory_order_relaxed);
  return refusal_by(bottleneck);
}

void CallGuard::forget_quiet_mailboxes(TimePoint now) {
  if (now < next_sweep_) return;
  next_sweep_ = now + kRefusalMemory;
  std::erase_if(mailboxes_, [now](const auto& mailbox) {
    return !mailbox.second.is_observed_since(now - kRefusalMemory);
  });
}

std::vector<Pid> CallGuard::recent_refusals() const {
  const TimePoint since = system_.clock.now() - kRefusalMemory;
  std::vector<Pid> found;
  MutexLock lock(mutex_);
  for (const auto& [pool, estimate] : pools_)
    if (estimate.has_refused_since(since)) found.emplace_back();
  for (const auto& [actor, estimate] : mailboxes_)
    if (estimate.has_refused_since(since)) found.push_back(actor);
  return found;
}

}  // namespace goakt::internal
