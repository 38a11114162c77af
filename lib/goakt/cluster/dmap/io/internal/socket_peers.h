#pragma once

#include "goakt/base/clock.h"
#include "goakt/cluster/dmap/peers.h"
#include "goakt/cluster/dmap/resp.h"
#include "goakt/net/connect.h"
#include "goakt/net/loop.h"
#include "goakt/net/tls.h"

#include <map>
#include <memory>
#include <set>
#include <string>

namespace goakt::dmap {

// Implements Peers, the connections to the other members of the distributed map, with real sockets.
// Use it only on the thread of its event loop.
class SocketPeers final : public Peers {
 public:
  // `tls` is null for unencrypted connections. Stop the loop before this object is destroyed.
  SocketPeers(const net::Loop& loop, std::shared_ptr<net::TlsContext> tls);

  void call(const std::string& address, std::string request, Duration timeout, Done done) override;
  void disconnect(const std::string& address) override;

  // See MapService::keep_alive.
  std::set<std::string> keep_alive(const std::set<std::string>& addresses);

 private:
  class MemberLink;

  MemberLink& link_to(const std::string& address);
  void schedule_sweep();

  const net::Loop& loop_;
  net::ConnectOptions options_;
  std::map<std::string, std::shared_ptr<MemberLink>> links_;
  net::Timer sweep_;
};

}  // namespace goakt::dmap
