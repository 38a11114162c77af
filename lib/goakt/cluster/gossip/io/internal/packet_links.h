#pragma once

#include "goakt/net/connect.h"
#include "goakt/net/endpoint.h"
#include "goakt/net/loop.h"

#include <map>
#include <memory>
#include <set>
#include <string_view>

namespace goakt::gossip {

// Sends gossip packets over one persistent TCP connection per member, in a cluster with TLS. A
// connection is opened when the first packet is sent. If the connection ends, it is opened again
// for the next packet. As with UDP, lost packets are not reported. Use this object only on the
// thread of its event loop.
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
