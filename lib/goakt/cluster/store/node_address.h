#pragma once

#include "goakt/base/address.h"
#include "goakt/base/host_port.h"

#include <compare>
#include <cstddef>
#include <functional>
#include <string>
#include <string_view>

namespace goakt::cluster {

// The HOST:PORT on which a node accepts remoting connections, as it appears in the addresses of the
// node's actors. MemberId is also a HOST:PORT, but has the port of the node's distributed map, so
// the two are separate types. Plain value; the text is not validated.
class NodeAddress {
 public:
  NodeAddress() = default;

  explicit NodeAddress(std::string_view text) : text_(text) {}

  template <std::size_t N>
  NodeAddress(const char (&literal)[N]) : text_(literal) {}  // NOLINT(google-explicit-constructor)

  // Returns the node of the actor.
  static NodeAddress of(const Address& actor) { return NodeAddress(actor.host_port()); }

  const std::string& text() const { return text_; }

  // For calls to the node. They fail if the text is not valid.
  operator HostPort() const {  // NOLINT(google-explicit-constructor)
    return parse_host_port(text_).value_or(HostPort());
  }

  auto operator<=>(const NodeAddress&) const = default;

 private:
  std::string text_;
};

}  // namespace goakt::cluster

template <>
struct std::hash<goakt::cluster::NodeAddress> {
  std::size_t operator()(const goakt::cluster::NodeAddress& node) const noexcept {
    return std::hash<std::string>()(node.text());
  }
};
