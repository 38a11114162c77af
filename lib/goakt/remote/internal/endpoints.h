#pragma once

#include "goakt/actor/ports/handle_table.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/base/mutex.h"
#include "goakt/remote/peer_client.h"
#include "goakt/remote/transport.h"

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <unordered_set>
#include <vector>

namespace goakt::remote {

class RemoteEndpoint;

// The table of the peers to which a remote::Client sends messages. For each peer, it holds the
// RemoteEndpoint object that does the sending. It also caches the handles of remote actors.
//
// When a RemoteEndpoint is idle, its connections are closed and its buffers are freed. If it stays
// idle, it is removed from the table. Handles to the peer's actors stay valid, and their next use
// creates a new RemoteEndpoint. Thread-safe.
class Endpoints final : public std::enable_shared_from_this<Endpoints> {
 public:
  Endpoints(const RemoteAccess& runtime, std::shared_ptr<Dialer> dialer, ClientOptions options);

  // Returns null instead of adding an endpoint if there are `limit` already.
  std::shared_ptr<RemoteEndpoint> find_or_add(const std::string& host, std::uint16_t port,
                                              std::size_t limit = SIZE_MAX);
  std::vector<std::shared_ptr<RemoteEndpoint>> all();

  // By the address of the actor.
  HandleTable& handles() { return handles_; }

  // The counters include the endpoints that have been removed.
  ClientStats stats();

  // See Client::close.
  void close(Duration timeout);

 private:
  void schedule_sweep() GOAKT_REQUIRES(mutex_);
  void sweep();
  // Takes these endpoints from handles and cached addresses, so that the next sweep can remove
  // them.
  void release_references(const std::unordered_set<const RemoteRoute*>& idle);

  const RemoteAccess runtime_;
  const std::shared_ptr<Dialer> dialer_;
  const ClientOptions options_;
  HandleTable handles_{runtime_, Client::kKeptHandles};
  Mutex mutex_;
  // By HOST:PORT.
  std::map<std::string, std::shared_ptr<RemoteEndpoint>> by_node_ GOAKT_GUARDED_BY(mutex_);
  ClientStats of_removed_ GOAKT_GUARDED_BY(mutex_);
  bool is_sweep_scheduled_ GOAKT_GUARDED_BY(mutex_) = false;
  bool is_closed_ GOAKT_GUARDED_BY(mutex_) = false;
};

}  // namespace goakt::remote
