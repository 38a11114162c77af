#pragma once

#include "goakt/cluster/gossip/context.h"
#include "goakt/cluster/gossip/membership.h"

#include <cstddef>
#include <string>
#include <vector>

namespace goakt::gossip {

// Encodes and sends gossip packets. If a packet has space left, queued broadcast messages are
// piggybacked on it.
class PacketSender {
 public:
  PacketSender(Context& context, Membership& membership)
      : context_(context), membership_(membership) {}

  // Sends a message together with queued broadcasts.
  PacketId send(const Endpoint& to, std::string message);
  // Sends a message alone. Set `with_crc` if the receiver is known to support checksums.
  PacketId send_raw(const Endpoint& to, std::string message, bool with_crc);
  // Runs a round of gossip: sends queued broadcasts to a few random members.
  void gossip();

 private:
  std::vector<std::string> take_broadcasts(std::size_t budget);
  bool supports_crc(const Endpoint& endpoint) const;
  std::size_t label_overhead() const;

  Context& context_;
  Membership& membership_;
};

}  // namespace goakt::gossip
