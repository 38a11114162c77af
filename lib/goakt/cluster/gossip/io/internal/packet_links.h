#pragma once

#include "goakt/net/connect.h"
#include "goakt/net/endpoint.h"
#include "goakt/net/loop.h"

#include <map>
#include <memory>
#include <set>
#include <string_view>

namespace goakt::gossip {

// Sends gossip packets over one persistent connection per member. The connection is opened by the
// first packet, and reopened by the next packet after it has ended. As with UDP, lost packets are
// not reported. Call on the loop's thread only.
class PacketLinks {
 public:
  PacketLinks(const net::Loop& loop, net::ConnectOptions options);
  ~PacketLinks();
  PacketLinks(const PacketLinks&) = delete;
  PacketLinks& operator=(const PacketLinks&) = delete;

  // Sets the addresses of the members that accept delimited frames (tcp_frame.h), and closes the
  // connections to all others.
  void set_members(const std::set<net::Endpoint>& addresses);

  // Sends the result of encode_tcp_packet(). Returns false if `to` is none of the members.
  bool send(const net::Endpoint& to, std::string_view frame);

 private:
  class Link;

  const net::Loop& loop_;
  net::ConnectOptions options_;
  std::map<net::Endpoint, std::shared_ptr<Link>> links_;
};

}  // namespace goakt::gossip
