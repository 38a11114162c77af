#pragma once

#include "discovery/common/lan_socket.h"
#include "goakt/base/clock.h"
#include "goakt/base/result.h"
#include "goakt/cluster/discovery/provider.h"

#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::discovery {

// The decoded content of a datagram with which nodes discover each other on a local network. A
// datagram can announce that nodes are present, announce that nodes are leaving, or ask which nodes
// exist.
struct LanMessage {
  // The gossip addresses of nodes of this cluster, perhaps that of this node.
  std::vector<std::string> nodes = {};
  // The nodes leave.
  bool is_goodbye = false;
  // The sender wants to know which nodes there are.
  bool is_question = false;

  bool operator==(const LanMessage&) const = default;
};

// The interface of a discovery protocol for local networks. It encodes and decodes the datagrams
// with which nodes announce themselves. Thread-safe.
class LanProtocol {
 public:
  struct Timing {
    // Between two announcements. A node that misses three of them is forgotten.
    Duration interval;
    // All nodes have announced themselves this long after the first question.
    Duration response_time;
  };

  LanProtocol() = default;
  LanProtocol(const LanProtocol&) = delete;
  LanProtocol& operator=(const LanProtocol&) = delete;
  virtual ~LanProtocol() = default;

  virtual std::string_view name() const = 0;
  virtual Timing timing() const = 0;
  virtual Result<LanSocket> open() const = 0;
  // Says that this node is there.
  virtual std::string announcement() const = 0;

  // These may be empty.
  virtual std::string question() const { return {}; }

  virtual std::string goodbye() const { return {}; }

  // Accepts any bytes. The result is empty if they are not for this node.
  virtual LanMessage read(std::string_view datagram) const = 0;
};

// Refuses a node with an IPv6 address, because a LanSocket has only IPv4. Error: invalid_argument.
[[nodiscard]] Status check_lan_address(std::string_view provider, const Self& self);

// Returns a provider that announces this node to its local networks and listens to others, on a
// thread of its own.
std::unique_ptr<Provider> make_lan_provider(std::unique_ptr<LanProtocol> protocol, Self self);

}  // namespace goakt::discovery
