#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/hash.h"
#include "goakt/base/host_port.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string_view>
#include <tuple>
#include <vector>

namespace goakt::internal {

// The list of nodes to which a goakt::Client can send its calls. It decides in which order a call
// tries these nodes. Not thread-safe.
class NodeList {
 public:
  struct Node {
    HostPort address;
    std::uint64_t hash = 0;
    // It has failed or is cordoned, so calls try it last until a probe has succeeded.
    bool is_avoided = false;
    // TimePoint::max() while a probe is in flight.
    TimePoint next_probe = TimePoint::min();
  };

  static constexpr std::chrono::seconds kProbeInterval{1};

  explicit NodeList(const std::vector<HostPort>& addresses) {
    for (const HostPort& address : addresses)
      nodes_.push_back({address, stable_hash(join_host_port(address.host, address.port))});
  }

  // Rendezvous hashing: all clients send the calls of one receiver to the same node. That keeps
  // their order, and a grain that was activated there needs no second hop.
  std::vector<Node*> order_for(std::string_view receiver) {
    std::vector<Node*> order;
    for (Node& node : nodes_) order.push_back(&node);
    std::ranges::sort(order, {}, [hash = stable_hash(receiver)](const Node* node) {
      return std::tuple(node->is_avoided, mix(hash ^ node->hash));
    });
    return order;
  }

 private:
  // The finalizer of SplitMix64. The hashes of similar names differ only in some of their bits.
  static std::uint64_t mix(std::uint64_t x) {
    x = (x ^ (x >> 30)) * 0xbf58476d1ce4e5b9;
    x = (x ^ (x >> 27)) * 0x94d049bb133111eb;
    return x ^ (x >> 31);
  }

  std::vector<Node> nodes_;
};

}  // namespace goakt::internal
