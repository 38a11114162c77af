#pragma once

#include "goakt/actor/cluster/move.h"
#include "goakt/actor/internal/cell/cell.h"
#include "goakt/base/async/first_result.h"

#include <atomic>
#include <cstdint>
#include <functional>
#include <utility>

// An actor on its way to another node (actor/cluster/move.h), until it runs there or here again:
//
//   begin_move: the actor handles the messages that it has, then finishes its open requests
//   snapshot, children, post_stop: as the first half of a restart; the mailbox waits
//     finish_move → the cell forwards its messages (forwarders.h)
//     cancel_move → as the second half of a restart
namespace goakt::internal {

struct Departure : FirstResult<ActorSnapshot> {
  using FirstResult::FirstResult;

  // For the thread that runs the actor's turn.
  ActorSnapshot snapshot;
  bool has_begun = false;
  bool has_stopped = false;    // post_stop has run
  bool must_stop = false;      // the actor must not continue on this node
  bool forwards_stop = false;  // nor on another one
};

// Continues the move of an actor whose post_stop has run.
void on_stopped_for_move(Cell& cell);

// Calls `step` in the actor's turn, at once and then at short intervals, until it returns true or
// the actor is gone. Polling keeps moves out of the path that every message takes.
void poll_in_turn(Cell& cell, std::function<bool(Cell&)> step);

// The end of the messages that are in a mailbox at one moment.
class MailboxMark {
 public:
  explicit MailboxMark(const Cell& cell)
      : end_(cell.processed.load(std::memory_order_relaxed) +
             static_cast<std::uint64_t>(cell.depth())) {}

  // Returns true if these messages have been handled. Messages that were dropped are not counted.
  bool is_reached(const Cell& cell) const {
    return cell.depth() == 0 || cell.processed.load(std::memory_order_relaxed) >= end_;
  }

 private:
  std::uint64_t end_;
};

}  // namespace goakt::internal
