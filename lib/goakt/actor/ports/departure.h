#pragma once

#include "goakt/actor/internal/cell/cell.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/hooks.h"
#include "goakt/actor/ports/arrived_trees.h"
#include "goakt/actor/ports/forwarders.h"
#include "goakt/actor/ports/move.h"
#include "goakt/base/async/completion.h"

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

// An actor on its way to another node (actor/ports/move.h), until it runs there or here again:
//
//   begin_move: the actor handles the messages that it has, then finishes its open requests
//   its descendants do the same and save their snapshots (tree_walk.h)
//   snapshot, review, children, post_stop: as the first half of a restart; the mailbox waits
//     finish_move → the cell forwards its messages (forwarders.h)
//     cancel_move → as the second half of a restart
namespace goakt::internal {

// Tracks the progress of an actor that is stopping in order to move to another node. The code that
// has begun the move waits for this object to complete. The result is the snapshot that the actor
// has saved of its state.
struct Departure final : Completion<ActorSnapshot>, Attachment {
  using Completion::Completion;

  void on_detach(Cell&) override { finish(fail(ErrorCode::dead)); }

  // For the thread that runs the actor's turn.
  TreeMove tree;
  ActorSnapshot snapshot;
  std::vector<Descendant> descendants;
  bool has_begun = false;
  bool has_stopped = false;    // post_stop has run
  bool must_stop = false;      // the actor must not continue on this node
  bool forwards_stop = false;  // nor on another one
};

// Returns null unless the actor moves. The second function also removes it from the cell.
inline Departure* departure_of(Cell& cell) {
  return static_cast<Departure*>(extension_of(cell).departure.get());
}

inline std::shared_ptr<Departure> take_departure(Cell& cell) {
  return std::static_pointer_cast<Departure>(std::exchange(extension_of(cell).departure, nullptr));
}

// The subsystem that moves actors between this node and others. It owns the Forwarders, which pass
// on messages for actors that have moved away, and ArrivedTrees, which restores the children of
// actors that have moved here.
class Moves final : public MoveHooks {
 public:
  explicit Moves(System& system) : forwarders(system), arrived(system, has_trees_) {}

  void on_actors_stopped(TimePoint deadline) override { forwarders.stop(deadline); }

  void on_destroy() override;
  void on_stopped_for_move(Cell& cell) override;
  void stop(Cell& cell, StopMode mode, CompletionPtr completion) override;

  const std::string& new_address(const Cell& cell) const override { return new_address_of(cell); }

  Status restore(Cell& cell, const Arrival& arrival) override;
  void on_arrived(Cell& cell, const Arrival& arrival) override;

  Forwarders forwarders;
  ArrivedTrees arrived;

 private:
  std::shared_ptr<const Arrival> find_arrival(const Cell& child) const override {
    return arrived.arrival_for(child);
  }
};

// Calls `step` in the actor's turn, at once and then at short intervals, until it returns true or
// the actor is gone. Polling keeps moves out of the path that every message takes.
void poll_in_turn(Cell& cell, std::function<bool(Cell&)> step);

// Remembers the position of the last message that is currently in an actor's mailbox. It can later
// tell whether the actor has handled all messages up to that position.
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
