#pragma once

#include "goakt/net/connect.h"
#include "goakt/net/endpoint.h"
#include "goakt/net/loop.h"

#include <functional>
#include <map>
#include <memory>
#include <string>

namespace goakt::gossip {

// Keeps an idle TCP connection to each of the given members, so that the crash of a member is
// noticed at once. It reports when a connection ends or cannot be opened, and then reconnects with
// increasing delays. Call it only on the thread of its event loop.
class ConnectionWatch {
 public:
  using OnLost = std::function<void(const std::string& member)>;

  struct Target {
    net::Endpoint address;
    // Is sent once on each connection.
    std::string greeting = {};

    bool operator==(const Target&) const = default;
  };

  // `on_lost` may call set_members().
  ConnectionWatch(const net::Loop& loop, net::ConnectOptions options, OnLost on_lost);
  ~ConnectionWatch();
  ConnectionWatch(const ConnectionWatch&) = delete;
  ConnectionWatch& operator=(const ConnectionWatch&) = delete;

  void set_members(const std::map<std::string, Target>& members);
  // Returns false unless the connection to that member is open.
  bool is_connected(const std::string& member) const;

 private:
  class Peer;

  const net::Loop& loop_;
  const net::ConnectOptions options_;
  const OnLost on_lost_;
  std::map<std::string, std::shared_ptr<Peer>> peers_;
};

}  // namespace goakt::gossip
