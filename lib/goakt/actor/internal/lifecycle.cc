#include "goakt/actor/internal/lifecycle.h"

#include "goakt/actor/internal/admission.h"
#include "goakt/actor/internal/async.h"
#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/hooks.h"
#include "goakt/actor/internal/origin.h"
#include "goakt/actor/internal/output.h"
#include "goakt/actor/internal/runner.h"
#include "goakt/actor/internal/supervision.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/internal/watch.h"
#include "goakt/actor/lookup.h"
#include "goakt/actor/messages.h"

#include <algorithm>
#include <utility>

// How actors stop. Everything here runs in the actor's own turn: a stop is a state machine of
// control messages, never a blocked thread.
//
//   begin_stop: sends a stop to the children; a restart spares those that were spawned from
//   outside, because no code would spawn them again
//   finish_stop: runs when all children have stopped and all commits have ended; calls post_stop,
//   then
//     stop, passivate  → leave: empties the mailbox, removes the actor from the tree and releases
//                        its cell
//     restart          → begin_start (start.cc): the mailbox waits
//     move             → MoveHooks::on_stopped_for_move: the same; the children stop in this way
//                        too, and stay in the tree

namespace goakt::internal {

namespace {

// Stops the children and counts those that the actor has to wait for. Returns false if there are
// none.
bool stop_children(Cell& cell, std::uint32_t flags) {
  std::vector<Pid> children;
  {
    // Under the lock: from now on no child can join, and each that ends decrements the count.
    SpinLockGuard lock(cell.system->children_lock(cell));
    cell.flags.fetch_or(flags, std::memory_order_release);
    if (cell.first_child == nullptr) return false;
    CellExtension& x = extension_of(cell);
    x.has_spared_children = false;
    for (Cell* child = cell.first_child; child != nullptr; child = child->next_sibling) {
      if (flags == kRestarting && child->has(kFromOutside))
        x.has_spared_children = true;
      else
        children.push_back(pid_of(*child));
    }
    ++x.stop_round;
    x.pending_children = children.size();
  }
  for (const Pid& child : children)
    post(child, [flags](Cell& c) {
      if (flags == kStoppedForMove) return c.system->hooks.moves->stop(c, StopMode::move, nullptr);
      if (!c.has(kMoved)) begin_stop(c, StopMode::stop, nullptr);
    });
  return !children.empty();
}

void leave(Cell& cell);

// Continues the stop of the parent if this was the last child that it waits for. Unless the child
// has only stopped for a move, it leaves the tree.
void child_stopped(Cell& child, bool stays = false) {
  System& system = *child.system;
  Cell& parent = *child.parent;
  const Pid parent_pid = pid_of(parent);
  std::uint32_t round;
  {
    SpinLockGuard lock(system.children_lock(parent));
    if (!stays) {
      (child.previous_sibling != nullptr ? child.previous_sibling->next_sibling
                                         : parent.first_child) = child.next_sibling;
      if (child.next_sibling != nullptr)
        child.next_sibling->previous_sibling = child.previous_sibling;
    }
    CellExtension* of_parent = extension_or_null(parent);
    if (of_parent == nullptr || of_parent->pending_children == 0) return;
    if (of_parent->has_spared_children && child.has(kFromOutside)) return;
    round = of_parent->stop_round;
    if (--of_parent->pending_children != 0) return;
  }
  post(parent_pid, [round](Cell& p) {
    const CellExtension& x = extension_of(p);
    if ((p.masked & kMaskStopping) == 0 || x.stop_round != round) return;
    if (x.has_run_post_stop) return leave(p);
    finish_stop(p);
  });
}

// Releases what the extension of a stopped actor owns. Threads that found the actor a moment ago
// may still read the rest; its memory is released when the cell is reused.
void retire(Cell& cell, CellExtension& x) {
  x.supervisor.reset();
  detach(cell, &CellExtension::departure);
  x.unread_snapshot.reset();
  {
    MutexLock lock(x.shared_mutex);
    x.dependencies = {};
  }
  x.timers.reset();
  x.transactions.reset();
  x.flow.reset();
  x.watchers = {};
  x.watched = {};
  x.named_watches.reset();
  x.behaviours = {};
  x.awaits.store(nullptr, std::memory_order_relaxed);
  // A late sender may still use a shared queue, under its lock.
  if (x.admission == nullptr || !x.admission->shares_queue()) x.queue.reset();
}

Error drain_reason(const System& system) {
  return Error(system.running() ? ErrorCode::dead : ErrorCode::system_shutting_down);
}

// Refuses further messages, makes dead letters of those that wait, and destroys the object.
void close_cell(Cell& cell) {
  cell.flags.fetch_and(~std::uint32_t{kRunning | kSuspended}, std::memory_order_release);
  std::int64_t count;
  close_admission(cell);
  Envelope* waiting = cell.inbox.close(count);
  if (cell.has(kGrain) && cell.system->running())
    cell.system->hooks.grains->take_mailbox(cell, waiting);
  else
    drain_to_dead_letters(cell, waiting, drain_reason(*cell.system));
  close_control(cell);
  delete_object(cell);
}

// Removes the actor from the counters, the names and the tree of this node.
void unregister(Cell& cell, const std::string& path) {
  System& system = *cell.system;
  system.publish([&]() -> Event {
    if (cell.has(kPassivating)) return ActorPassivated{path, system.clock.wall()};
    return ActorStopped{path, system.clock.wall()};
  });
  cell.kind->actors.fetch_sub(1, std::memory_order_relaxed);
  if (!cell.has(kSystemActor | kInternal | kGrain))
    system.user_actors.fetch_sub(1, std::memory_order_relaxed);

  detach(cell, &CellExtension::subscriptions);
  enter_flow_phase(cell, FlowEndpoint::Phase::ended);
  if (system.hooks.stored != nullptr && cell.has(kRelocatable | kFromOutside) && !cell.has(kGrain))
    system.hooks.stored->on_ended(exact_name(path), !cell.has(kMoved) && system.running());
  if (has_cluster_name(cell) && !cell.has(kMoved)) system.hooks.names->release(cell);
  // From here on the name is free, and the parent may end, too.
  if (cell.has(kGrain))
    system.hooks.grains->release(cell);
  else
    system.names.erase(cell);
  system.actor_stopped(cell);
  child_stopped(cell);
}

// Ends the actor. Afterwards its cell may serve another one.
void leave(Cell& cell) {
  // A restart or a move has failed, or has become a stop.
  if (CellExtension* const x = extension_or_null(cell); x != nullptr && x->has_spared_children) {
    x->has_run_post_stop = true;
    if (stop_children(cell, kStopping)) return;
  }
  System& system = *cell.system;
  const Pid self = pid_of(cell);
  const std::string path = path_of(cell);
  const std::vector<Pid> watchers = take_watchers(cell);

  close_cell(cell);
  this_thread.gone = true;
  unregister(cell, path);
  std::vector<CompletionPtr> completions;
  std::optional<Error> stop_error;
  if (CellExtension* x = extension_or_null(cell)) {
    completions = std::move(x->completions);
    stop_error = std::move(x->stop_error);
    retire(cell, *x);
  }
  system.cells.release(cell);
  finish_all(std::move(completions), stop_error);
  notify_terminated(watchers, self, path, system.clock.wall());
}

// Handles a stop of an actor that is stopping or restarting already. A restart may become a stop.
void change_stop(Cell& cell, StopMode mode, CompletionPtr completion) {
  CellExtension& x = extension_of(cell);
  if (x.stop_mode == StopMode::move)
    return cell.system->hooks.moves->stop(cell, mode, std::move(completion));
  const bool restarts = x.stop_mode == StopMode::restart;
  if (completion) {
    if (mode == StopMode::restart && !restarts)
      completion->finish(fail(ErrorCode::dead));
    else
      x.completions.push_back(std::move(completion));
  }
  if (!restarts || mode != StopMode::stop) return;
  x.stop_mode = mode;
  cell.flags.fetch_or(kStopping, std::memory_order_release);
  if (!x.start) return;  // finish_stop() will find the new mode
  x.start.reset();
  cancel_async(cell);
  end_life(cell);
  leave(cell);  // post_stop has run
}

// The timers and the watches of the actor stay until it is known where it continues.
void finish_stop_for_move(Cell& cell, CellExtension& x) {
  x.start.reset();
  {
    SpinLockGuard lock(cell.system->children_lock(cell));
    x.has_spared_children = true;
  }
  const bool is_descendant = !is_top_level(cell);
  cell.system->hooks.moves->on_stopped_for_move(cell);
  if (is_descendant) child_stopped(cell, /*stays=*/true);
}

std::uint32_t flags_of(StopMode mode) {
  switch (mode) {
    case StopMode::restart:
      return kRestarting;
    case StopMode::move:
      return kStoppedForMove;
    case StopMode::passivate:
      return kStopping | kPassivating;
    case StopMode::stop:
      break;
  }
  return kStopping;
}

}  // namespace

void end_life(Cell& cell) {
  CellExtension* x = extension_or_null(cell);
  if (x == nullptr) return;
  if (x->timers) x->timers->cancel_all(cell);
  unwatch_all(cell);
}

void begin_stop(Cell& cell, StopMode mode, CompletionPtr completion) {
  if (cell.has(kMoved)) return cell.system->hooks.moves->stop(cell, mode, std::move(completion));
  if ((cell.masked & kMaskStopping) != 0) return change_stop(cell, mode, std::move(completion));
  // A passivation differs from a stop only by its flag. It must not create an extension, which
  // would stay with the released cell and take more memory than a small actor frees.
  const bool runs_again = mode == StopMode::restart || mode == StopMode::move;
  if (completion || runs_again || extension_or_null(cell) != nullptr) {
    CellExtension& x = extension_of(cell);
    x.stop_mode = mode;
    if (completion) x.completions.push_back(std::move(completion));
  }
  if (mode == StopMode::restart && cell.factory == nullptr) return finish_start(cell);
  cell.masked |= kMaskStopping;
  const bool waits = stop_children(cell, flags_of(mode));
  if (mode == StopMode::restart)
    cell.flags.fetch_and(~std::uint32_t{kSuspended | kAwaitsRestart}, std::memory_order_release);
  cancel_async(cell);
  if (!waits) finish_stop(cell);
}

void stop_for_move(Cell& cell) {
  CellExtension& x = extension_of(cell);
  // A restart that is in progress ends here.
  if (x.start) ++x.start->timer;
  finish_all(std::exchange(x.completions, {}), Error(ErrorCode::relocation_in_progress));
  {
    SpinLockGuard lock(cell.system->children_lock(cell));
    ++x.stop_round;
  }
  cell.masked &= static_cast<std::uint8_t>(~kMaskStopping);
  begin_stop(cell, StopMode::move, nullptr);
}

void finish_stop(Cell& cell) {
  // An actor that moves before it has started again has had its post_stop.
  if (CellExtension* const x = extension_or_null(cell);
      x != nullptr && x->start && x->stop_mode == StopMode::move)
    return finish_stop_for_move(cell, *x);
  if (Transactions* const transactions = transactions_of(cell);
      transactions && !transactions->drain())
    return;
  if (Status status = call_post_stop(cell); !status) {
    CellExtension& x = extension_of(cell);
    x.stop_error = std::move(status).error();
    cell.system->observe_failure(cell, x.stop_error->clone().while_doing("post_stop"));
    cell.system->log_failure(cell, "post_stop", *x.stop_error);
  }
  CellExtension* const x = extension_or_null(cell);
  const StopMode mode = x == nullptr ? StopMode::stop : x->stop_mode;
  if (mode == StopMode::move) return finish_stop_for_move(cell, *x);
  if (mode != StopMode::restart && cell.has(kGrain) &&
      cell.system->hooks.grains->awaits_tells(cell))
    return;
  end_life(cell);
  if (mode == StopMode::restart)
    begin_start(cell);
  else
    leave(cell);
}

void end_stopped(Cell& cell) {
  cell.flags.fetch_or(kStopping, std::memory_order_release);
  end_life(cell);
  leave(cell);
}

void leave_after_move(Cell& cell) {
  const std::string path = path_of(cell);
  const std::vector<Pid> watchers = take_watchers(cell);
  unregister(cell, path);
  notify_terminated(watchers, pid_of(cell), path, cell.system->clock.wall(),
                    cell.system->hooks.moves->new_address(cell));
}

void end_forwarder(Cell& cell) {
  close_cell(cell);
  this_thread.gone = true;
  cell.system->hooks.schedules->target_stopped(pid_of(cell));
  retire(cell, extension_of(cell));
  cell.system->cells.release(cell);
}

void discard_unstopped(Cell& cell) {
  close_control(cell);
  std::int64_t count;
  drain_to_dead_letters(cell, cell.inbox.close(count), Error(ErrorCode::dead));
  delete_object(cell);
  delete cell.extension.exchange(nullptr);
}

void abandon_start(Cell& cell, Error error) {
  CellExtension& x = extension_of(cell);
  x.start.reset();
  x.stop_error = std::move(error);
  end_stopped(cell);
}

void request_stop(const Pid& pid, StopMode mode, CompletionPtr completion) {
  std::optional<ErrorCode> when_gone;
  if (mode == StopMode::restart) when_gone = ErrorCode::dead;
  post(pid, [mode, waiter = Waiter(std::move(completion), when_gone)](Cell& cell) mutable {
    begin_stop(cell, mode, waiter.release());
  });
}

Status call_pre_start(Cell& cell) {
  Context context(pid_of(cell));
  try {
    return cell.actor->pre_start(context);
  } catch (...) {
    return unexpected(current_exception_error());
  }
}

Status call_post_stop(Cell& cell) {
  Context context(pid_of(cell));
  const GateScope gated(gate_of(cell));
  try {
    return cell.actor->post_stop(context);
  } catch (...) {
    return unexpected(current_exception_error());
  }
}

Status call_restore_snapshot(Cell& cell) {
  CellExtension* x = extension_or_null(cell);
  if (x == nullptr || !x->arrival) return {};
  const auto arrival = std::exchange(x->arrival, nullptr);
  Status restored;
  try {
    restored = cell.system->hooks.moves->restore(cell, *arrival);
  } catch (...) {
    restored = unexpected(current_exception_error());
  }
  if (!restored) count_failure(cell, &OutcomeCounts::failed_restores, restored.error());
  return restored;
}

void announce_start(Cell& cell) {
  System& system = *cell.system;
  system.publish([&] { return ActorStarted{path_of(cell), system.clock.wall()}; });
}

void send_post_start(Cell& cell) {
  const Behaviour& behaviour = *cell.behaviour;
  if (behaviour.handles_post_start || behaviour.takes_anything) {
    Envelope* const message = Message::make<PostStart>().release();
    prepend_local(cell, message, message, 1);
  }
}

void record_state(Cell& cell, std::string_view reason) {
  CellExtension& x = extension_of(cell);
  MutexLock lock(x.shared_mutex);
  x.state_since = cell.system->clock.wall();
  x.state_reason = reason;
}

void finish_all(std::vector<CompletionPtr> completions, const std::optional<Error>& error) {
  for (const auto& completion : completions)
    completion->finish(error ? Status(unexpected(error->clone())) : Status());
}

}  // namespace goakt::internal
