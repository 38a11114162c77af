#pragma once

#include "goakt/actor/remote.h"
#include "goakt/base/address.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"
#include "goakt/cluster/store/node_address.h"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>

namespace goakt::remoting {
class Client;
}

namespace goakt::cluster {

// Asks nodes whether they have an actor. All forwarders may ask at once, and tells wait behind
// these requests, so only a few of them are open to one node at a time. Thread-safe.
class GOAKT_API ActorQueries : public std::enable_shared_from_this<ActorQueries> {
 public:
  using Done = std::function<void(Result<bool>)>;

  static constexpr std::size_t kMaxOpenPerNode = 16;

  ActorQueries(const RemoteAccess& runtime, std::shared_ptr<remoting::Client> client)
      : runtime_(runtime), client_(std::move(client)) {}

  // Gets RemoteAccess::has_actor of the node of that address, which may be this one. Calls `done`
  // once, on any thread, possibly before it returns. Errors: also those of wire::Caller.
  void has_actor(const Address& actor, Done done);
  // Returns remoting::Client::lost_connections of the node of that address.
  std::uint64_t lost_connections(const Address& actor) const;

 private:
  struct Query {
    Address actor;
    Done done;
    TimePoint queued;
  };

  struct Queue {
    std::size_t open = 0;
    std::deque<Query> waiting;
  };

  void send(const Address& actor, Done done);
  // Sends the next query to that node. Those that have waited too long fail, and so do all of them
  // if the node has not responded.
  void on_ended(const NodeAddress& node, bool has_responded);

  const RemoteAccess runtime_;
  const std::shared_ptr<remoting::Client> client_;
  Mutex mutex_;
  // While a request is open.
  std::map<NodeAddress, Queue> queues_ GOAKT_GUARDED_BY(mutex_);
};

}  // namespace goakt::cluster
