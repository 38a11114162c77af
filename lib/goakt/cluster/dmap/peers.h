#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/result.h"
#include "goakt/cluster/dmap/resp.h"

#include <functional>
#include <string>

namespace goakt::dmap {

// The interface through which a member of the distributed map sends requests to other members. One
// implementation uses sockets, and another one the simulated network of the tests.
class Peers {
 public:
  using Done = std::function<void(Result<Reply>)>;

  Peers() = default;
  Peers(const Peers&) = delete;
  Peers& operator=(const Peers&) = delete;
  virtual ~Peers() = default;

  // Sends a request (encode_request) to the member that listens at `address`, HOST:PORT. Calls
  // `done` exactly once, on the member's thread and never before call() has returned. Errors:
  // unreachable (the request was not handled), connection_lost or request_timeout (it may have
  // been handled).
  virtual void call(const std::string& address, std::string request, Duration timeout,
                    Done done) = 0;

  // Closes the connections to a member that has left or restarted. Open calls fail.
  virtual void disconnect(const std::string& address) = 0;
};

}  // namespace goakt::dmap
