#pragma once

#include "goakt/actor/ports/move.h"
#include "goakt/base/async/executor.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/cluster/placement/io/placement_dependencies.h"
#include "goakt/cluster/placement/mover.h"

#include <atomic>
#include <memory>
#include <string>
#include <vector>

namespace goakt {
class ActorSystem;
}

namespace goakt::cluster {

// Moves running actors of this node to other members. The protocol is implemented by Mover; this
// class connects it to the actor system and to remoting. Thread-safe.
class GOAKT_INTERNAL_API ActorMover {
 public:
  // `system` and the executor `bulk` must outlive it. The directory must be open.
  ActorMover(ActorSystem& system, Executor bulk, PlacementDependencies cluster);
  ~ActorMover();

  // As Mover::move(), from any thread.
  void begin_move(std::vector<std::string> names, Member target, MoveOptions options,
                  Callback<std::vector<MoveResult>> done);

  // Sets who else learns of what a tree loses on this node after its move has ended. An empty
  // function removes it.
  void on_late_losses(LossObserver observer);

  // Refuses further moves, and waits until running ones have ended and no more messages wait or
  // arrive for actors that have moved. Await it before the node stops. Error: request_timeout.
  coro::Task<Status> close(Duration timeout);

 private:
  ActorSystem& system_;
  const PlacementDependencies cluster_;
  std::atomic<bool> is_closed_{false};
  std::atomic<int> running_{0};
  const Executor bulk_;
  Mover mover_;
};

}  // namespace goakt::cluster
