#pragma once

#include "goakt/net/connect.h"
#include "goakt/net/endpoint.h"
#include "goakt/net/loop.h"

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <utility>

namespace goakt::gossip {

// Sends each gossip packet over a new TCP connection (tcp_frame.h). A cluster with TLS cannot use
// UDP, and this is how GoAkt (Go) nodes exchange packets there. As with UDP, lost packets are not
// reported. Use this object only on the thread of its event loop.
class PacketDialer {
 public:
  PacketDialer(const net::Loop& loop, net::ConnectOptions options)
      : loop_(loop), options_(std::move(options)) {}

  // Connects to `to`, sends `frame` and closes the connection. Drops the packet if there are too
  // many pending connections, so that unreachable members cannot exhaust the memory.
  void send(const net::Endpoint& to, std::string frame);

 private:
  static constexpr std::size_t kMaxPending = 1024;

  const net::Loop& loop_;
  net::ConnectOptions options_;
  std::map<std::uint64_t, net::Connecting> pending_;
  std::uint64_t last_id_ = 0;
};

}  // namespace goakt::gossip
