#pragma once

#include "goakt/actor/internal/cell/cell.h"
#include "goakt/actor/internal/completion.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/actor/pid.h"
#include "goakt/base/clock.h"
#include "goakt/base/error.h"
#include "goakt/base/result.h"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

// The states of an actor between its spawn (spawn.h) and its end. All functions but request_stop()
// run in the actor's own turn.
//
// Invariants:
// - An actor that stops calls post_stop after all its children have stopped, and never beside a
//   handler.
// - A stop waits by returning from the turn, never by blocking its thread.
// - An actor has left the table of names before its parent, its watchers or the caller of the stop
//   learn of its end.
namespace goakt::internal {

// Asks the actor to stop or to restart. Thread-safe. `completion` may be null; it is finished when
// the change has ended, with the error `dead` if an actor that is gone should restart.
void request_stop(const Pid& pid, StopMode mode, CompletionPtr completion);

// Stops the children, then the actor. A stop that is already in progress may change its mode.
void begin_stop(Cell& cell, StopMode mode, CompletionPtr completion);
// As begin_stop() with StopMode::move, which also takes the place of a restart in progress.
void stop_for_move(Cell& cell);
// Continues a stop or a restart when all children have stopped.
void finish_stop(Cell& cell);
// Ends an actor whose post_stop has run for a restart or a move.
void end_stopped(Cell& cell);
// Removes an actor that has moved from the tree. Its cell remains until end_forwarder().
void leave_after_move(Cell& cell);
void end_forwarder(Cell& cell);
// Destroys an actor that has never stopped, when the threads of its system have ended.
void discard_unstopped(Cell& cell);

// Ends what the actor has begun and what would outlive its object: its timers and watches.
void end_life(Cell& cell);

// Holds back the messages of an actor that has failed until its supervisor restarts it.
void await_restart(Cell& cell, std::string_view reason);
// Restarts an actor by decision of its supervisor.
void supervised_restart(Cell& cell);

// A suspended actor handles no messages until it is restarted, reinstated or stopped.
void suspend(Cell& cell, std::string_view reason);
// The same at an operator's request, except that the actor accepts messages. Errors: suspended if
// it has failed, relocation_in_progress, dead.
Status hold_messages(Cell& cell, std::string_view reason);
void reinstate(Cell& cell);

// -- Steps that spawn, stop and restart share

// Call the actor's hooks. An exception becomes an error.
Status call_pre_start(Cell& cell);
Status call_post_stop(Cell& cell);
// Restores the snapshot of an actor that has moved, if there is one.
Status call_restore_snapshot(Cell& cell);
// Puts what the actor had stashed before all other messages, in its order.
void return_stash(Cell& cell);
// Publishes ActorStarted.
void announce_start(Cell& cell);
// Makes PostStart the first message that the actor handles, if its behaviour has a handler for it.
void send_post_start(Cell& cell);
// Records for tools since when and why the actor is in its state.
void record_state(Cell& cell, std::string_view reason);
// Creates the object again and calls its pre_start, until that succeeds or the tries are used up.
// See StartTries for `keeps_object`.
void begin_start(Cell& cell, bool keeps_object = false);
// The same for the first start of a grain.
void begin_activation(Cell& cell);
// Cancels the attempt of a restart that is waiting, and makes another one.
void start_again(Cell& cell);
// Ends a restart: the actor handles messages again.
void finish_start(Cell& cell);
// Ends a restart that has failed: the actor has stopped.
void abandon_start(Cell& cell, Error error);
void finish_all(std::vector<CompletionPtr> completions, const std::optional<Error>& error);

}  // namespace goakt::internal
