#pragma once

#include "goakt/actor/internal/cell/cell.h"
#include "goakt/actor/message/envelope.h"
#include "goakt/actor/pid.h"

#include <cstdint>
#include <utility>

// The control queue of an actor: functions and control messages that run in the actor's own turn,
// before all user messages. Whatever one thread wants to do to another's actor goes through it, so
// that nothing runs beside a handler. Thread-safe.
//
// Invariant: a control task either runs once in a turn of its actor or is destroyed without
// running. So its destructor can report that the actor is gone.
namespace goakt::internal {

// Appends an envelope to the control queue and schedules the actor. In its turn the actor calls
// `run(cell, envelope)`; a null `run` marks a control message, which the behaviour handles. Takes
// ownership. Returns false if the actor is gone; the envelope has then been destroyed.
bool post_control(Cell& cell, std::uint32_t generation, Envelope* envelope, ControlFn run);

// Closes the queue of an actor that has stopped and destroys what is in it. Runner only.
void close_control(Cell& cell);

// Destroys an envelope of the control queue without running it.
void drop_control(Envelope* envelope);

// A message with which the runtime runs a function on behalf of an actor, never concurrently with
// the actor's handlers. The actor's handlers do not see this message.
template <class F>
struct ControlTask {
  F function;
};

// Runs `function(cell)` in the actor's turn. If the actor is gone, destroys the function without
// calling it and returns false.
template <class F>
bool post(Cell& cell, std::uint32_t generation, F function) {
  Envelope* envelope = Message::make<ControlTask<F>>(ControlTask<F>{std::move(function)}).release();
  return post_control(cell, generation, envelope, [](Cell& c, Envelope& e) {
    static_cast<ControlTask<F>*>(e.value())->function(c);
  });
}

template <class F>
bool post(const Pid& pid, F function) {
  return post(*PidAccess::cell(pid), PidAccess::generation(pid), std::move(function));
}

}  // namespace goakt::internal
