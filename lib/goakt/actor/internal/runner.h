#pragma once

#include "goakt/actor/internal/cell/cell.h"
#include "goakt/actor/internal/dispatch/turn.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/receive_access.h"

#include <cstdint>
#include <functional>
#include <optional>
#include <string_view>

// The turn of an actor, and its mailbox behind the inbox.
//
// Invariants:
// - A turn looks at the control queue before each user message.
// - No user message is handled while Cell::masked is not zero.
// - After the inbox has become idle, or the actor has ended, the cell belongs to other threads.
namespace goakt::internal {

class System;

// Runs actors on the thread that owns this object, one turn after the other. In a turn, an actor
// handles a batch of its messages. The Runner reuses one ReceiveContext for the handlers of all its
// turns, so that a turn with one message costs little more than the handler itself.
class Runner {
 public:
  // A worker times its turns by the watchdog's beat. For the one turn of another thread, `end_ms`
  // is the value of System::now_ms() at which it has used its time.
  explicit Runner(TurnState& state, std::optional<std::int64_t> end_ms = {})
      : state_(state),
        ctx_(ReceiveAccess::make(Pid())),
        end_ms_(end_ms),
        slice_of_beat_(end_ms ? 0 : static_cast<std::uint32_t>(kTurnSlice.count())) {}

  Runner(const Runner&) = delete;
  Runner& operator=(const Runner&) = delete;

  // Runs one turn of an actor that the caller has activated: at most `allowance` user messages.
  TurnEnd turn(Cell& cell, std::uint32_t allowance);
  // As above, with the allowance of the system's options.
  TurnEnd turn(Cell& cell);

  // For ThreadState::context.
  ReceiveContext& context() { return ctx_; }

 private:
  // kPlain: the actor is not durable, its mailbox is not bounded, the actor is not passivated after
  // a number of messages, and turns are not System::is_instrumented.
  template <bool kPlain>
  TurnEnd run(Cell& cell, std::uint32_t allowance);
  void handle(Cell& cell, Envelope* message);
  void handle_traced(Cell& cell, Envelope* message);
  void handle_any(Cell& cell, Envelope* message);
  void handle_durable(Cell& cell, Transactions& transactions, Envelope* message);
  bool handle_due(Cell& cell, Transactions& transactions);
  bool handle_next_durable(Cell& cell, Transactions& transactions);
  template <bool kPlain>
  bool handle_next(Cell& cell);
  void handle_control(Cell& cell, Envelope* message);
  bool run_control(Cell& cell);
  bool is_out_of_time(const Cell& cell) const;
  std::int64_t now_ms(const System& system);
  void read_clock(const System& system, std::uint32_t beat);

  TurnState& state_;
  ReceiveContext ctx_;
  const std::optional<std::int64_t> end_ms_;
  // is_out_of_time() is asked only when the beat has advanced by so much during a turn.
  const std::uint32_t slice_of_beat_;
  bool gives_way_ = false;  // The turn ends before its allowance does.
};

// Tells the watchdog and the crash handler what the running actor is handling; null for a control
// task.
void note_handling(const MessageType* type);

// Does what is left to do after a handler: handles its failure, forwards the message or destroys
// it.
void conclude(Cell& cell, ReceiveContext& ctx);

// -- The mailbox behind the inbox. All functions are for the thread that runs the actor's turn.

// Puts a chain of `count` messages before all others. They take no places in a bounded mailbox.
void prepend_local(Cell& cell, Envelope* first, Envelope* last, std::int64_t count);
// Appends a chain of `count` messages, linked from the oldest to the newest. They take no places in
// a bounded mailbox.
void append_local(Cell& cell, Envelope* first, Envelope* last, std::int64_t count);
// Removes the message that would be handled next. Returns null if there is none.
Envelope* take_next(Cell& cell);
// Returns true for a MailboxQueue of the application. The next function empties such a queue: its
// messages keep their order, but later ones cannot get ahead of them.
bool has_foreign_queue(const Cell& cell);
// Calls `is_chosen` for all messages in the order in which they would be handled, and removes those
// for which it returns true. It must not choose PostStart.
EnvelopeList take_from_mailbox(Cell& cell, const std::function<bool(const Envelope&)>& is_chosen);
// Returns true if messages have been taken out of the inbox and not been handled yet.
bool has_waiting(const Cell& cell);

// As enqueue_received() of turn.h, for one message.
inline void enqueue_received(Cell& cell, Envelope* message) {
  if (GOAKT_UNLIKELY(cell.local_head != nullptr ||
                     cell.extension.load(std::memory_order_relaxed) != nullptr))
    return enqueue_received(cell, message, message, 1);
  message->next = nullptr;
  cell.local_head = message;
  cell.local_tail = message;
  cell.local_count.store(1, std::memory_order_relaxed);
}

// Makes dead letters of all messages in the mailbox and the stash, and of the chain `closed_inbox`.
void drain_to_dead_letters(Cell& cell, Envelope* closed_inbox, const Error& reason);
// The same, but passes them to `take`, which gets their ownership.
void drain_mailbox(Cell& cell, Envelope* closed_inbox, const std::function<void(Envelope*)>& take);

}  // namespace goakt::internal
