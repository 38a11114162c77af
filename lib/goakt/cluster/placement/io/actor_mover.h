#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/cluster/members/node_meta.h"

#include <atomic>
#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace goakt {
class ActorSystem;
}

namespace goakt::remoting {
class Client;
}

namespace goakt::cluster {

class ActorDirectory;
class Store;

struct MoveOptions {
  // How long an actor may take to finish its work and to stop.
  Duration grace = std::chrono::seconds(10);
  // How long the target may take to start the actors.
  Duration start_timeout = std::chrono::seconds(10);
  // Polled while actors finish their work. If it returns true, those that have not stopped stay.
  std::function<bool()> is_cancelled = [] { return false; };
};

// Moves running actors of this node to other members, with their snapshots and without losing a
// message (docs/design/010-live-moves.md). Thread-safe.
class GOAKT_API ActorMover {
 public:
  struct Cluster {
    std::shared_ptr<remoting::Client> client;
    std::shared_ptr<ActorDirectory> directory;
    std::shared_ptr<Store> store;
    // Returns the other members that are present.
    std::function<std::vector<NodeMeta>()> peers;
    // Called for each actor that has moved, on any thread. `text` says where to.
    std::function<void(const std::string& name, std::string text)> on_moved =
        [](const std::string&, const std::string&) {};
  };

  // `system` must outlive it.
  ActorMover(ActorSystem& system, Cluster cluster);

  // Moves top-level actors of this node to the member `target`, which may run GoAkt (Go), and
  // returns a result for each name, in order. Blocks for a bounded time. The actors share their
  // requests, so small batches (about 32) keep their pauses short.
  //
  // After an error the actor runs here, unless the message says otherwise. Errors: actor_not_found,
  // invalid_argument (it is not relocatable), type_not_registered, relocation_in_progress (it is
  // moving already), request_timeout, request_canceled, suspended, and those of the store and the
  // target.
  std::vector<Status> move(const std::vector<std::string>& names, const NodeMeta& target,
                           const MoveOptions& options = {});

  // Refuses further moves. Blocks until running ones have ended and no more messages wait or arrive
  // for actors that have moved. Returns false after `timeout`. Call it before the node stops.
  bool close(Duration timeout);

 private:
  class Batch;

  ActorSystem& system_;
  const Cluster cluster_;
  std::atomic<bool> is_closed_{false};
  std::atomic<int> running_{0};
};

}  // namespace goakt::cluster
