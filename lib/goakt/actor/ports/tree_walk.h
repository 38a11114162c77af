#pragma once

#include "goakt/actor/internal/cell/cell.h"
#include "goakt/actor/ports/move.h"
#include "goakt/base/clock.h"

#include <cstdint>
#include <memory>
#include <string>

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
  TreeWalk(Cell& top, Mode mode, TimePoint force_at, TreeMove::EncodeOptions encode_options);

  Mode mode() const;

  bool has_ended() const { return token_.expired(); }

  // Ends the pass, and lets the descendants handle messages again.
  void release();

  // The rest is for a pass that has held the descendants, and has ended.

  // Returns false if a descendant has got a message, has been spawned or has ended since.
  bool is_current(Cell& top) const;
  // Moves the descendants and their losses to `tree`.
  void add_to(Cell& top, MovingTree& tree);

 private:
  struct Pass;

  std::shared_ptr<Pass> pass_;
  // Each descendant holds a copy until it has had its part.
  std::weak_ptr<void> token_;
};

// Returns the result of Actor::save_snapshot. An exception becomes an error.
Result<ActorSnapshot> call_save_snapshot(const Cell& cell);

// The reason of the loss of an actor's state if that is empty.
inline constexpr const char* kSavesNoSnapshot = "it saves no snapshot";

}  // namespace goakt::internal
