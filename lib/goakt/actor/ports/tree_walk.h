#pragma once

#include "goakt/actor/internal/cell/cell.h"
#include "goakt/actor/ports/move.h"
#include "goakt/base/clock.h"

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace goakt::internal {

// Visits the descendants of an actor that is about to move to another node, and lets each of them
// empty its mailbox. It works from the top down: a descendant first handles its queued messages,
// and its children are visited afterwards. The children therefore also handle what their parent has
// just sent to them. No actor is stopped. Use it only on the thread that is running the moving
// actor.
class TreeWalk {
 public:
  enum class Mode : std::uint8_t {
    // The descendants continue, so they can answer each other.
    flush,
    // Each one then takes no more messages, finishes its open requests and saves its snapshot.
    hold,
  };

  // Begins the pass. From `force_at` on, it no longer waits for mailboxes.
  TreeWalk(Cell& top, Mode mode, TimePoint force_at, const TreeMove& how);

  Mode mode() const;

  bool has_ended() const { return token_.expired(); }

  // Ends the pass, and lets the descendants handle messages again.
  void release();

  // The rest is for a pass that has held the descendants, and has ended.

  // Returns false if a descendant has got a message, has been spawned or has ended since.
  bool is_current(Cell& top) const;
  // Moves the descendants and their losses to `tree`. Fails if one of them could not be saved.
  Status add_to(Cell& top, MovingTree& tree);

 private:
  struct Pass;

  std::shared_ptr<Pass> pass_;
  // Each descendant holds a copy until it has had its part.
  std::weak_ptr<void> token_;
};

// Puts the snapshot of an actor that is held into its Departure, and returns what else it takes
// along. Adds what it cannot to `losses`. Error: that of save_snapshot, except as a last resort.
Result<Belongings> save_actor(Cell& cell, const std::string& path, const TreeMove& how,
                              std::vector<Loss>& losses);

}  // namespace goakt::internal
