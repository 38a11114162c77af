#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/cluster/dmap/config.h"
#include "goakt/cluster/dmap/member.h"
#include "goakt/cluster/dmap/member_record.h"
#include "goakt/cluster/dmap/peers.h"
#include "goakt/net/endpoint.h"
#include "goakt/net/tls.h"

#include <cstddef>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

namespace goakt::dmap {

struct MapServiceOptions {
  Config config;
  // The address on which it listens. Port 0: the kernel chooses a port.
  net::Endpoint bind = net::Endpoint::loopback();
  // Null: no encryption.
  std::shared_ptr<net::TlsContext> server_tls = nullptr;
  std::shared_ptr<net::TlsContext> client_tls = nullptr;
  std::size_t max_connections = 4096;
};

// Runs this node's Member of the distributed map with real sockets, on a dedicated thread.
// Thread-safe.
class GOAKT_INTERNAL_API MapService {
 public:
  // Listens, and holds up all requests until start(). Errors: address_in_use, invalid_argument and
  // others of the network.
  [[nodiscard]] static Result<std::unique_ptr<MapService>> open(MapServiceOptions options);
  // Calls stop().
  ~MapService();
  MapService(const MapService&) = delete;
  MapService& operator=(const MapService&) = delete;

  // Where it listens. The name of its record must be an address that leads here.
  const net::Endpoint& local() const noexcept;

  // Takes part in the map with this record. Call it once, before gossip announces the record.
  void run(MemberRecord self);
  // See the functions of Member with these names.
  void set_members(std::vector<MemberRecord> others);
  void start();
  // Block until the member has nothing left to give away, at most for `timeout`.
  void leave(Duration timeout);
  void hand_over(Duration timeout);

  // Sends a request to the own member, which forwards it to others if necessary. Calls `done` once,
  // on the service's thread, at the latest after `timeout`, or on the caller's thread after stop().
  void call(std::string request, Duration timeout, Peers::Done done);

  // Keeps a connection to each of these members for as long as the call is repeated every few
  // seconds. Passes those to `done` to which one is open; it ends after five seconds of silence.
  // Does not call `done` after stop().
  void keep_alive(std::set<std::string> addresses, std::function<void(std::set<std::string>)> done);

  // Returns the current state, or an empty one after stop(). Blocks until the service's thread
  // responds, and must not be called on it.
  MapStatus status() const;

  // Closes all connections. Open calls end with an error. Must not be called on the service's
  // thread.
  void stop();

 private:
  class Impl;

  explicit MapService(std::unique_ptr<Impl> impl);

  std::unique_ptr<Impl> impl_;
};

}  // namespace goakt::dmap
