#include "goakt/actor/internal/supervision.h"

#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/dispatch/throw_stack.h"
#include "goakt/actor/internal/lifecycle.h"
#include "goakt/actor/internal/origin.h"
#include "goakt/actor/internal/reply_slot.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/message/context.h"
#include "goakt/actor/messages.h"
#include "goakt/base/errors.h"

#include <algorithm>
#include <functional>
#include <utility>

// Supervision. When a handler fails, its turn suspends the actor at once and reports to the parent,
// which applies the directive in a turn of its own.

namespace goakt::internal {

using namespace std::chrono_literals;

namespace {

// The report of a failed child to its parent. Sent as a control task.
struct FailureReport {
  Pid child;
  Directive directive;
  SupervisionStrategy strategy;
  bool exhausted;  // there were too many restarts
  std::chrono::nanoseconds delay;
  std::string reason;
  Message message;
};

// What happens instead if a supervisor would stop a singleton: only a request may end it.
const Supervisor& restarts_of_singletons() {
  static const Supervisor supervisor = [] {
    Supervisor made;
    made.any_error(Directive::restart).exponential_backoff(100ms, 30s, 1min);
    return made;
  }();
  return supervisor;
}

// Returns the actors to which the directive applies.
std::vector<Pid> group_of(Cell& parent, const FailureReport& report) {
  if (report.strategy == SupervisionStrategy::one_for_one) return {report.child};
  std::vector<Pid> group;
  SpinLockGuard lock(parent.system->children_lock(parent));
  for (Cell* child = parent.first_child; child != nullptr; child = child->next_sibling)
    group.push_back(pid_of(*child));
  return group;
}

// The time in which Supervisor::retry counts restarts.
std::chrono::nanoseconds retry_window(const Supervisor& supervisor) {
  return supervisor.timeout().count() > 0 ? supervisor.timeout() : supervisor.fault_window();
}

// Records a restart, unless there have already been too many within the window.
bool exceeds_retries(CellExtension& x, const Supervisor& supervisor, TimePoint now) {
  const auto window = retry_window(supervisor);
  if (supervisor.max_retries() == 0 || window.count() <= 0) return false;
  std::erase_if(x.recent_restarts, [&](TimePoint at) { return now - at >= window; });
  if (x.recent_restarts.size() >= supervisor.max_retries()) return true;
  x.recent_restarts.push_back(now);
  return false;
}

// Counts a failure. Returns true if the actor must not be restarted any more.
bool count_fault(Cell& cell, const Supervisor& supervisor) {
  CellExtension& x = extension_of(cell);
  const TimePoint now = cell.system->clock.now();
  const auto window = supervisor.fault_window();
  if (window.count() > 0 && x.faults != 0 && now - x.last_fault > window) x.faults = 0;
  ++x.faults;
  x.last_fault = now;
  return exceeds_retries(x, supervisor, now);
}

void restart_group(const std::vector<Pid>& group, const Pid& failed) {
  for (const Pid& pid : group)
    post(pid, [is_failed = pid == failed](Cell& c) {
      if (!is_failed)
        count_fault(c, supervisor_of(c));  // a healthy sibling
      else if (!c.has(kAwaitsRestart))
        return;  // another restart was faster
      supervised_restart(c);
    });
}

void restart_later(Cell& parent, std::vector<Pid> group, const Pid& failed,
                   std::chrono::nanoseconds delay) {
  if (delay.count() <= 0) return restart_group(group, failed);
  // Through the parent, so that nothing is restarted if it is stopping then.
  parent.system->timers.after(delay, [group = std::move(group), failed, to = pid_of(parent)] {
    post(to, [group, failed](Cell& p) {
      if (!p.has(kStopping)) restart_group(group, failed);
    });
  });
}

void apply_directive(Cell& parent, FailureReport& report) {
  switch (report.directive) {
    case Directive::stop:
      for (const Pid& pid : group_of(parent, report))
        post(pid, [](Cell& c) {
          if (c.has(kSingleton)) return supervised_restart(c);
          begin_stop(c, StopMode::stop, nullptr);
        });
      return;
    case Directive::restart:
      if (!report.exhausted)
        return restart_later(parent, group_of(parent, report), report.child, report.delay);
      for (const Pid& pid : group_of(parent, report))
        if (pid != report.child)
          post(pid, [reason = report.reason](Cell& c) { suspend(c, reason); });
      return;
    case Directive::escalate: {
      Message signal = Message::make<PanicSignal>(
          std::move(report.message), std::move(report.reason), parent.system->clock.wall());
      signal.get()->origin = origin_of_actor(report.child);
      post_control(parent, parent.generation.load(std::memory_order_relaxed), signal.release(),
                   nullptr);
      return;
    }
    case Directive::resume:
      return;  // the child has already resumed
  }
}

void report_to_parent(const Cell& cell, FailureReport report) {
  post(pid_of(*cell.parent),
       [report = std::move(report)](Cell& parent) mutable { apply_directive(parent, report); });
}

// Returns true if a tree on probation has postponed `supervise`; see MoveHooks::on_failed().
bool is_postponed(Cell& cell, std::string_view reason, std::function<void(Cell&)> supervise) {
  MoveHooks* const moves = cell.system->hooks.moves.get();
  return moves != nullptr && moves->on_failed(cell, reason, std::move(supervise));
}

// The same for a report that neither restarts the actor nor carries its message.
bool is_postponed(Cell& cell, const std::string& reason, const FailureReport& report) {
  return is_postponed(
      cell, reason,
      [reason, directive = report.directive, strategy = report.strategy,
       exhausted = report.exhausted](Cell& later) {
        suspend(later, reason);
        report_to_parent(later, {pid_of(later), directive, strategy, exhausted, {}, reason, {}});
      });
}

}  // namespace

void count_failure(const Cell& cell, FailureLog::Cause cause, const Error& error,
                   const Envelope* message) {
  KindInfo& kind = *cell.kind;
  // Cell::processed does not count these.
  if (message != nullptr &&
      (message->type->is_control || message->type == &message_type<PostStart>()))
    kind.handled_offset.fetch_add(1, std::memory_order_relaxed);
  const MessageContext* const context = message != nullptr ? message->context : nullptr;
  const bool is_of_user = context != nullptr && context->caller.is_user();
  kind.failure_log.add(cause, is_of_user ? context->caller.id() : path_of(cell), error.message(),
                       cell.system->clock.now());
}

void count_failed_start(const Cell& cell, const Error& error) {
  if (cell.system->running() && !error.is(ErrorCode::state_unavailable))
    count_failure(cell, &OutcomeCounts::failed_starts, error);
}

void actor_failed(Cell& cell, Error error, const Envelope* message, Restart restart) {
  constexpr auto kNotRunning = kMaskStopping | kMaskSuspended | kMaskRestarting;
  if (error.code() == ErrorCode::dead || (cell.masked & kNotRunning) != 0) {
    // It has not succeeded either.
    if (message != nullptr && message->type != &message_type<PostStart>())
      cell.kind->handled_offset.fetch_sub(1, std::memory_order_relaxed);
    return;
  }
  count_failure(cell, &OutcomeCounts::failed_messages, error, message);
  cell.system->observe_failure(cell, error);
  const Supervisor& own = supervisor_of(cell);
  const bool is_kept =
      cell.has(kSingleton) && own.directive_for(error.type_name()) == Directive::stop;
  const Supervisor& supervisor = is_kept ? restarts_of_singletons() : own;
  const auto directive = supervisor.directive_for(error.type_name());
  std::string reason = error.message();
  if (!directive || cell.parent == nullptr) {
    cell.system->log_failure(cell, "receive", error);
    if (is_postponed(cell, reason, [reason](Cell& later) { suspend(later, reason); })) return;
    return suspend(cell, reason);
  }
  if (*directive == Directive::resume) {
    cell.flags.fetch_or(kPassivationSkipNext, std::memory_order_relaxed);
    return;
  }
  FailureReport report{pid_of(cell), *directive, supervisor.strategy(), false, {}, {}, {}};
  if (*directive == Directive::restart && restart == Restart::counted) {
    report.exhausted = count_fault(cell, supervisor);
    const std::uint32_t faults = extension_of(cell).faults;
    report.delay = supervisor.delay_before_restart(faults);
    if (report.exhausted)
      reason = "restart budget exhausted: more than " + std::to_string(supervisor.max_retries()) +
               " restarts within " + std::to_string(retry_window(supervisor) / 1ms) +
               " ms: " + reason;
  }
  const bool can_wait = *directive == Directive::stop || report.exhausted;
  if (can_wait ? is_postponed(cell, reason, report) : is_postponed(cell, reason, nullptr)) return;
  if (*directive == Directive::restart && !report.exhausted) {
    FailureLog& log = cell.kind->failure_log;
    log.add_restart();
    if (restart == Restart::counted)
      log.extend_streak(pid_of(cell), cell.processed.load(std::memory_order_relaxed), reason,
                        cell.system->clock.now());
    await_restart(cell, reason);
  } else {
    suspend(cell, reason);
  }
  report.reason = std::move(reason);
  if (*directive == Directive::escalate && message != nullptr &&
      message->type->copy_construct != nullptr) {
    Envelope* copy = new_envelope();
    message->type->copy_construct(reserve_value(*copy, *message->type), message->value());
    report.message = Message(copy);
  }
  report_to_parent(cell, std::move(report));
}

std::string failure_place(const Cell& cell, const Envelope& message) {
  return cell.kind->name + " handling " + std::string(message.type->name);
}

Error current_exception_error(std::string_view place) {
  const Thrown thrown = Thrown::current();
  const std::span<void* const> stack = take_throw_stack();
  if (thrown.error != nullptr) return thrown.error->clone().with_stack(stack);
  std::string cause = thrown.what + " (" + thrown.type + ")";
  if (!place.empty()) cause.append(" at ").append(place);
  return errors::panic(cause).with_stack(stack);
}

void fail_ask(const Envelope& message, Error error) {
  if (origin_kind(message.origin) == OriginKind::slot)
    complete_with_error(message.origin, std::move(error));
}

}  // namespace goakt::internal
