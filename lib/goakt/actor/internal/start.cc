#include "goakt/actor/internal/start.h"

#include "goakt/actor/grain.h"
#include "goakt/actor/internal/admission.h"
#include "goakt/actor/internal/async.h"
#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/dead_letters.h"
#include "goakt/actor/internal/dispatch/arrival_marks.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/hooks.h"
#include "goakt/actor/internal/lifecycle.h"
#include "goakt/actor/internal/origin.h"
#include "goakt/actor/internal/runner.h"
#include "goakt/actor/internal/supervision.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/messages.h"
#include "goakt/base/backoff.h"
#include "goakt/base/checked_time.h"

#include <memory>
#include <optional>
#include <utility>

namespace goakt::internal {

namespace {

Task<Status> run_hooks(Cell& cell, ReceiveContext& ctx) {
  if (Transactions* const transactions = transactions_of(cell)) {
    Status loaded = co_await transactions->load(ctx);
    if (!loaded) co_return loaded;
  }
  if (Status started = call_pre_start(cell); !started) co_return started;
  const Task<Status> hook = cell.actor->pre_start_async(ctx);
  if (!hook.handle()) co_return Status();
  co_return co_await hook;
}

Task<> run_start(Cell& cell, ReceiveContext& ctx, std::shared_ptr<Status> result) {
  try {
    *result = co_await run_hooks(cell, ctx);
  } catch (...) {
    *result = unexpected(current_exception_error());
  }
  if (const auto error = std::move(ReceiveAccess::error(ctx)))
    *result = unexpected(std::move(*error));
}

}  // namespace

void attempt_start(Cell& cell, std::function<void(Status)> done) {
  if (!cell.has(kStartsAsync)) return done(call_pre_start(cell));
  // The hooks run as a coroutine handler of a message that nobody has sent.
  ReceiveContext outer = ReceiveAccess::make(pid_of(cell));
  ReceiveAccess::envelope(outer) = Message::make<PostStart>().release();
  AsyncReceive* receive = nullptr;
  ReceiveContext& ctx = detach_context(outer, receive);
  const auto result = std::make_shared<Status>();
  receive->after_start = std::make_unique<std::function<void()>>(
      [result, done = std::move(done)] { done(std::move(*result)); });
  start_task(receive, run_start(cell, ctx, result));
}

Status attempt_first_start(Cell& cell) {
  if (GOAKT_LIKELY(!cell.has(kStartsAsync))) return call_pre_start(cell);
  std::optional<Status> result;
  attempt_start(cell, [&](Status status) { result = std::move(status); });
  run_async_here(cell);
  return result ? std::move(*result) : fail(ErrorCode::request_canceled);
}

// How actors run again: after a restart, which lifecycle.cc begins, and after a suspension.
//
//   begin_start: destroys the object; the original behaviour applies again
//   try_start: creates a new object and calls its pre_start, with GoAkt's retries
//   finish_start: the actor handles PostStart, what it had stashed, and its mailbox
//
// Until then, messages wait in the mailbox. An actor that keeps its object (no factory) needs only
// finish_start.

namespace {

// A singleton that cannot start tries again at this interval, unless its supervisor has one.
constexpr Duration kSingletonStartInterval = std::chrono::seconds(5);

// An actor whose move has failed was healthy before, so it keeps trying, too.
constexpr Backoff kStartAfterMoveBackoff{std::chrono::milliseconds(250), kSingletonStartInterval};

// Creates the actor's object, unless an earlier try has done so.
Status make_object(Cell& cell) {
  if (cell.actor != nullptr) return {};
  try {
    cell.actor = cell.factory->make().release();
    return {};
  } catch (...) {
    return unexpected(current_exception_error());
  }
}

// After a move that has failed. An actor that cannot read its own snapshot restarts without it.
Status restore_or_reset(Cell& cell) {
  const Status restored = call_restore_snapshot(cell);
  if (restored) return {};
  cell.system->log_failure(cell, "restore_snapshot", restored.error());
  if (cell.factory != nullptr) delete std::exchange(cell.actor, nullptr);
  return make_object(cell);
}

void try_start(Cell& cell);

// Returns true unless the restart has ended or has begun another try since the try `id`.
bool is_current_try(const Cell& cell, std::uint32_t id) {
  const CellExtension* x = extension_or_null(cell);
  return x != nullptr && x->start && x->start->timer == id;
}

void try_start_after(Cell& cell, Duration delay) {
  cell.system->timers.after(delay, [pid = pid_of(cell), id = ++extension_of(cell).start->timer] {
    post(pid, [id](Cell& c) {
      if (is_current_try(c, id)) try_start(c);
    });
  });
}

// Lets an actor that has started handle its messages.
void open_mailbox(Cell& cell) {
  cell.masked &=
      static_cast<std::uint8_t>(~(kMaskStopping | kMaskSuspended | kMaskRestarting | kMaskHeld));
  cell.flags.fetch_and(~std::uint32_t{kSuspended | kRestarting | kAwaitsRestart | kStoppedForMove},
                       std::memory_order_release);
  const std::int64_t now = cell.system->now_ms();
  cell.started_ms.store(now, std::memory_order_relaxed);
  cell.last_activity_ms.store(now, std::memory_order_relaxed);
}

void finish_activation(Cell& cell) {
  if (CellExtension* const x = extension_or_null(cell)) {
    if (x->activation_time) x->activation_time->end = SystemClock::instance().wall();
    x->start.reset();
    x->stop_mode = StopMode::stop;
    finish_all(std::exchange(x->completions, {}), {});
  }
  announce_start(cell);
  open_mailbox(cell);
  send_post_start(cell);
  cell.system->actor_started(cell);
}

// The messages that wait for the grain fail with the error.
void abandon_activation(Cell& cell, Error error) {
  // Such a grain takes its messages to a member that may be able to read its state.
  const bool moves_on = cell.has(kPassivating) && error.is(ErrorCode::state_unreadable);
  if (!moves_on) ++cell.kind->failed_activations;
  // The node reports an outage of the database once, not for each grain.
  if (!moves_on && !error.is(ErrorCode::state_unavailable)) {
    count_failed_start(cell, error);
    cell.system->observe_failure(cell, error);
    cell.system->log_failure(cell, "activation", error);
  }
  extension_of(cell).start.reset();
  cancel_async(cell);
  end_life(cell);
  abandon_start(cell, std::move(error));
}

// Does for a durable grain that cannot be loaded what an active one does during an outage: fails
// its asks, and sets its tells aside. Returns true if there are tells.
bool set_tells_aside(Cell& cell, const Error& error) {
  EnvelopeList& aside = extension_of(cell).stash;
  while (aside.size() < Transactions::kMaxWaiting) {
    Envelope* const message = take_next(cell);
    if (message == nullptr) break;
    if (origin_kind(message->origin) == OriginKind::slot) {
      fail_ask(*message, error.clone());
      dead_letter(cell, message, error);
    } else {
      aside.push_back(message);
    }
  }
  return !aside.empty();
}

// The time for which an activation waits for the database does not count.
void watch_activation(Cell& cell) {
  cell.system->timers.after(grain_options_of(cell).activation_timeout, [grain = pid_of(cell)] {
    post(grain, [](Cell& late) {
      std::optional<StartTries>& start = extension_of(late).start;
      if (!start || !start->is_activation) return;
      if (std::exchange(start->has_met_outage, false)) return watch_activation(late);
      abandon_activation(late, Error::join(ErrorCode::grain_activation_failure,
                                           Error(ErrorCode::internal, "it has not ended in time")));
    });
  });
}

// If the try has failed, a timer starts the next one.
void end_try(Cell& cell, Status status) {
  System& system = *cell.system;
  CellExtension& x = extension_of(cell);
  StartTries& tries = *x.start;
  if (status && tries.is_activation) return finish_activation(cell);
  if (status) {
    announce_start(cell);
    return finish_start(cell);
  }
  if (status.error().is(ErrorCode::state_unavailable)) {
    // Callers should learn of it at once, and only grains with tells may pile up during an outage.
    if (tries.is_activation && !(cell.has(kDurable) && set_tells_aside(cell, status.error())))
      return abandon_activation(cell, std::move(status).error());
    // The actor is not at fault, so it waits for the database without using up its tries.
    tries.has_met_outage = true;
    return try_start_after(cell, kStartAfterMoveBackoff.initial);
  }
  if (Transactions* const transactions = transactions_of(cell))
    transactions->on_failed_start(status.error());
  if (tries.is_activation && status.error().is(ErrorCode::state_unreadable))
    return abandon_activation(cell, std::move(status).error());

  const Duration timeout = init_timeout_of(cell);
  const TimePoint now = system.clock.now();
  if (tries.failed++ == 0) tries.deadline = time_after(now, timeout);
  Duration delay = Backoff{.max = timeout}.jittered(tries.failed, Rng::local());
  if (tries.failed >= static_cast<unsigned>(system.options.actor_init_max_retries) ||
      now >= tries.deadline) {
    if (tries.is_activation)
      return abandon_activation(
          cell, Error::join(ErrorCode::grain_activation_failure, std::move(status).error()));
    if (++tries.rounds_failed >= tries.rounds) {
      Error error(ErrorCode::init_failure, "actor=(" + std::string(cell.name()) +
                                               ") failed to restart: " + status.error().message());
      count_failed_start(cell, error);
      system.observe_failure(cell, error);
      system.log_failure(cell, "restart", error);
      if (!cell.has(kSingleton) && !tries.after_move) return abandon_start(cell, std::move(error));
      finish_all(std::exchange(x.completions, {}), std::move(error));
    }
    tries.failed = 0;
    delay = tries.after_move ? kStartAfterMoveBackoff.after(tries.rounds_failed)
                             : Backoff{tries.round_delay, tries.round_delay}.jittered(
                                   tries.rounds_failed, Rng::local());
  }
  try_start_after(cell, delay);
}

void try_start(Cell& cell) {
  Status status = make_object(cell);
  if (status) status = restore_or_reset(cell);
  if (!status) return end_try(cell, std::move(status));
  attempt_start(cell, [&cell, id = extension_of(cell).start->timer](Status started) {
    if (is_current_try(cell, id)) end_try(cell, std::move(started));
  });
}

// Records and publishes that the actor has failed and handles no messages now.
void note_failure(Cell& cell, std::string_view reason) {
  System& system = *cell.system;
  record_state(cell, reason);
  extension_of(cell).failures.fetch_add(1, std::memory_order_relaxed);
  system.publish([&] {
    return ActorSuspended{path_of(cell), system.clock.wall(), std::string(reason)};
  });
}

}  // namespace

void return_stash(Cell& cell) {
  CellExtension& x = extension_of(cell);
  if (x.stash.empty()) return;
  const auto count = static_cast<std::int64_t>(x.stash.size());
  // In a bounded mailbox, each message that is handled frees a place.
  if (x.admission != nullptr) x.admission->room.fetch_sub(count, std::memory_order_acq_rel);
  Envelope* last = nullptr;
  Envelope* const first = x.stash.take_all(last);
  prepend_local(cell, first, last, count);
  x.stash_size.store(0, std::memory_order_relaxed);
}

void begin_start(Cell& cell, bool keeps_object) {
  CellExtension& x = extension_of(cell);
  if (!keeps_object) {
    // Before the new object is made, because it may need what the old one holds, such as a file.
    // An actor without a factory comes here after a move that has failed.
    if (cell.factory != nullptr) delete std::exchange(cell.actor, nullptr);
    if (x.original != nullptr) cell.behaviour = x.original;
    x.behaviours.clear();
    x.has_other_behaviour.store(false, std::memory_order_relaxed);
  }
  StartTries tries;
  tries.after_move = x.arrival;
  tries.keeps_object = keeps_object;
  if (cell.has(kSingleton)) tries.round_delay = kSingletonStartInterval;
  if (std::exchange(x.is_supervised_restart, false)) {
    const Supervisor& supervisor = supervisor_of(cell);
    if (supervisor.max_retries() != 0 && supervisor.timeout().count() > 0) {
      tries.rounds = supervisor.max_retries();
      tries.round_delay = supervisor.timeout();
    }
  }
  // Timer ids increase from start to start, so that the timer of an abandoned start has no effect.
  tries.timer = x.last_start_timer += 1000;
  x.start = tries;
  try_start(cell);
}

void begin_activation(Cell& cell) {
  if (cell.system->options.tracer)
    extension_of(cell).activation_time.reset(new ActivationTime{SystemClock::instance().wall()});
  const bool waits = cell.has(kStartsAsync);
  // Most grains start at once, and need no extension.
  Status status =
      waits ? Status() : make_object(cell).and_then([&] { return call_pre_start(cell); });
  if (!waits && status) return finish_activation(cell);

  CellExtension& x = extension_of(cell);
  x.stop_mode = StopMode::restart;
  x.start = StartTries{.after_move = nullptr, .is_activation = true};
  if (!waits) return end_try(cell, std::move(status));
  watch_activation(cell);
  try_start(cell);
}

void start_again(Cell& cell) {
  try_start_after(cell, Duration::zero());
  cancel_async(cell);
}

void finish_start(Cell& cell) {
  System& system = *cell.system;
  CellExtension& x = extension_of(cell);
  const bool is_new = x.start && !x.start->keeps_object;
  const auto arrival = x.start ? x.start->after_move : nullptr;
  x.start.reset();
  x.stop_error.reset();
  x.stop_mode = StopMode::stop;  // the default, which a plain stop does not set
  open_mailbox(cell);
  if (arrival == nullptr) x.restarts.fetch_add(1, std::memory_order_relaxed);
  x.count_base = cell.processed.load(std::memory_order_relaxed);
  record_state(cell, {});
  if (is_new) {
    return_stash(cell);
    send_post_start(cell);
  }
  enter_flow_phase(cell, FlowEndpoint::Phase::running);
  if (arrival != nullptr)
    system.hooks.moves->on_arrived(cell, *arrival);
  else
    detach(cell, &CellExtension::unread_snapshot);
  system.publish([&] { return ActorRestarted{path_of(cell), system.clock.wall()}; });
  finish_all(std::exchange(x.completions, {}), {});
}

void await_restart(Cell& cell, std::string_view reason) {
  cell.masked |= kMaskRestarting;
  cell.flags.fetch_or(kAwaitsRestart, std::memory_order_release);
  note_failure(cell, reason);
}

void supervised_restart(Cell& cell) {
  if ((cell.masked & kMaskStopping) != 0) return;
  extension_of(cell).is_supervised_restart = true;
  begin_stop(cell, StopMode::restart, nullptr);
}

void suspend(Cell& cell, std::string_view reason) {
  if (cell.has(kSuspended | kMoved) || (cell.masked & kMaskStopping) != 0) return;
  cell.masked |= kMaskSuspended;
  cell.flags.fetch_or(kSuspended, std::memory_order_release);
  note_failure(cell, reason);
  if (cell.has(kAdmission)) extension_of(cell).admission->wake_all();
  // Nobody would reinstate it. Its next message gets a new activation instead.
  if (cell.has(kGrain)) request_stop(pid_of(cell), StopMode::stop, nullptr);
}

Status hold_messages(Cell& cell, std::string_view reason) {
  if (cell.has(kDeparting | kMoved) || (cell.masked & kMaskDeparting) != 0)
    return fail(ErrorCode::relocation_in_progress);
  if (cell.has(kStopping)) return fail(ErrorCode::dead);
  if ((cell.masked & (kMaskStopping | kMaskSuspended | kMaskRestarting)) != 0)
    return fail(ErrorCode::suspended);
  if ((cell.masked & kMaskHeld) != 0) return {};
  cell.masked |= kMaskHeld;
  cell.flags.fetch_or(kAwaitsRestart, std::memory_order_release);
  record_state(cell, reason);
  System& system = *cell.system;
  system.publish([&] {
    return ActorSuspended{path_of(cell), system.clock.wall(), std::string(reason)};
  });
  return {};
}

void reinstate(Cell& cell) {
  if ((cell.masked & (kMaskSuspended | kMaskHeld)) == 0 || (cell.masked & kMaskStopping) != 0)
    return;
  System& system = *cell.system;
  record_state(cell, {});
  mark_taken(cell);  // before the time of its last activity changes
  cell.masked &= static_cast<std::uint8_t>(~(kMaskSuspended | kMaskHeld));
  if ((cell.masked & kMaskRestarting) == 0)
    cell.flags.fetch_and(~std::uint32_t{kAwaitsRestart}, std::memory_order_release);
  extension_of(cell).reinstated.fetch_add(1, std::memory_order_relaxed);
  cell.last_activity_ms.store(system.now_ms(), std::memory_order_relaxed);
  cell.flags.fetch_or(kPassivationSkipNext, std::memory_order_relaxed);
  cell.flags.fetch_and(~std::uint32_t{kSuspended}, std::memory_order_release);
  detach(cell, &CellExtension::unread_snapshot);
  system.publish([&] { return ActorReinstated{path_of(cell), system.clock.wall()}; });
}

}  // namespace goakt::internal
