#pragma once

#include "goakt/actor/internal/cell/cell.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/hooks.h"
#include "goakt/actor/ports/arrived_trees.h"
#include "goakt/actor/ports/forwarders.h"
#include "goakt/actor/ports/move.h"
#include "goakt/actor/ports/previous_snapshots.h"
#include "goakt/actor/ports/sent_tells.h"
#include "goakt/base/async/completion.h"
#include "goakt/base/mutex.h"

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

// An actor on its way to another node (actor/ports/move.h), until it runs there or here again:
//
//   begin_move: the actor handles the messages that it has, then finishes its open requests
//   its descendants do the same and save their snapshots (tree_walk.h)
//   snapshot, review, post_stop from the bottom up; all cells and objects stay, and mailboxes wait
//     finish_move → each cell forwards its messages (forwarders.h)
//     cancel_move → each actor starts again in its cell
namespace goakt::internal {

// The part of one actor in a move, in CellExtension::departure. The code that has begun the move
// waits for that of the top-level actor to complete. The result is the actor's snapshot.
struct Departure final : Completion<ActorSnapshot>, Attachment {
  Departure() = default;

  explicit Departure(Callback<ActorSnapshot> done) : Completion(std::move(done)) {}

  Departure(const Departure&) = delete;
  Departure& operator=(const Departure&) = delete;
  ~Departure() override;

  void on_detach(Cell& cell) override;

  // For the thread that runs the actor's turn.
  TreeMove tree;  // of the top-level actor
  // The end of the grace period of the top-level actor. A tree that goes back has none.
  std::optional<TimePoint> deadline;
  ActorSnapshot snapshot;
  // Control messages since the snapshot. The actor handles them if it continues here.
  std::vector<Message> notices;
  std::vector<std::string> topics;  // of the whole tree, for the top-level actor
  bool has_begun = false;
  bool is_saved = false;  // the target is going to know of it
  bool keeps_notices = false;
  bool has_state = false;      // that a new object would lack
  bool had_streams = false;    // or other children that belong to the runtime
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

// The snapshot of a child that its parent has spawned after the source had let the tree go, and
// that cannot read it. The child is suspended before PostStart, and takes the snapshot along if the
// tree moves. In CellExtension::unread_snapshot.
struct UnreadSnapshot final : Attachment {
  // Returns the reason of the suspension.
  std::string explain() const;
  // An operator has resumed or restarted the child, which goes on without its state.
  void on_detach(Cell& cell) override;

  std::string snapshot;
  std::string error;
  std::string suspension;  // as Belongings::suspension
};

inline UnreadSnapshot* unread_snapshot_of(const Cell& cell) {
  const CellExtension* const x = extension_or_null(cell);
  return x == nullptr ? nullptr : static_cast<UnreadSnapshot*>(x->unread_snapshot.get());
}

// Returns the departure of a descendant, which it gets if it has none.
Departure& join_departure(Cell& cell);
// Lets an actor go on that was held for a move, or has started again after one.
void end_departure(Cell& cell);

// Returns true if the actor has not started since its last move has failed.
inline bool is_unstarted(const Cell& cell) {
  const CellExtension* const x = extension_or_null(cell);
  return x != nullptr && x->start && x->start->after_move;
}

// Returns true if the actor has failed, and its restart has begun or is going to.
inline bool is_restarting(const Cell& cell) {
  return (cell.has(kRestarting) || (cell.masked & kMaskRestarting) != 0) && !is_unstarted(cell);
}

// Returns true if PostStart is the actor's next message.
bool has_post_start(const Cell& cell);

// Returns the top-level actor of the tree, or the grain at its root.
inline const Cell& top_of(const Cell& cell) {
  const Cell* top = &cell;
  while (!is_top_level(*top) && !top->has(kGrain)) top = top->parent;
  return *top;
}

// Returns the address of an actor of the tree at its destination.
Address address_at(const Destination& destination, std::string_view path);
// Returns the destination of a tree that has not started here.
Destination way_back(System& system, const Address& source);
// Stops a tree that is on trial, gives up its name, and forwards its messages to the source.
// Thread-safe.
void send_back(const Pid& top, const Address& source, std::function<void()> done);

// The subsystem that moves actors between this node and others. It owns the Forwarders, which pass
// on messages for actors that have moved away, and ArrivedTrees, which restores the children of
// actors that have moved here.
class Moves final : public MoveHooks {
 public:
  explicit Moves(System& system)
      : forwarders(system), arrived(system, has_trees_), sent_tells(system) {}

  void on_actors_stopped(TimePoint deadline) override { forwarders.stop(deadline); }

  void on_destroy() override;
  void on_stopped_for_move(Cell& cell) override;
  void stop(Cell& cell, StopMode mode, CompletionPtr completion) override;

  const std::string& new_address(const Cell& cell) const override { return new_address_of(cell); }

  Status restore(Cell& cell, const Arrival& arrival) override;
  void on_arrived(Cell& cell, const Arrival& arrival) override;
  bool take_notice(Cell& cell, Envelope* notice) override;
  Pid find_moved(Cell& watcher, std::string_view address) override;

  bool on_failed(Cell& cell, std::string_view reason,
                 std::function<void(Cell&)> supervise) override {
    return previous.on_failed(cell, reason, std::move(supervise));
  }

  // Null unless the node is a member of a cluster.
  std::shared_ptr<const MoveServices> services() const {
    MutexLock lock(mutex_);
    return services_;
  }

  void set_services(std::shared_ptr<const MoveServices> services) {
    MutexLock lock(mutex_);
    services_.swap(services);
  }

  Forwarders forwarders;
  ArrivedTrees arrived;
  SentTells sent_tells;
  PreviousSnapshots previous;

 private:
  std::shared_ptr<const Arrival> find_arrival(const Cell& child) const override {
    return arrived.arrival_for(child);
  }

  mutable Mutex mutex_;
  std::shared_ptr<const MoveServices> services_ GOAKT_GUARDED_BY(mutex_);
};

Moves& moves_of(const System& system);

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
