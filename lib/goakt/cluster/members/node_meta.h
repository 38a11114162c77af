#pragma once

#include "goakt/base/export.h"
#include "goakt/cluster/store/node_address.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::cluster {

// The number of the protocol between goaktd nodes. Nodes with different numbers refuse each other.
// Raise it in a release whose nodes cannot share a cluster with those of the previous one.
inline constexpr std::uint16_t kClusterProtocol = 4;

// The metadata that a node announces to the other nodes, in GoAkt's JSON format. It is embedded in
// the node's dmap::MemberRecord, which gossip distributes. Only the field `store` changes while the
// process runs.
struct GOAKT_INTERNAL_API NodeMeta {
  // An additional field of NodeMeta whose presence shows that the node is a goaktd. GoAkt (Go)
  // nodes ignore it.
  struct Mark {
    std::uint16_t protocol = kClusterProtocol;
    // Port of the admin API, or 0 if it has none or that is not known.
    std::uint16_t admin_port = 0;
    // Identifies the store in which the node registers the names of its actors. Empty while it
    // cannot register any: it is starting, or the store does not respond.
    std::string store = {};
    // The node takes part in the replication of data.
    bool has_replicator = false;
    // Other members reach the node through NAT or published ports.
    bool is_forwarded = false;
    // The id of its datacenter, if it has one. Nodes with different ids refuse each other.
    std::string datacenter = {};

    bool operator==(const Mark&) const = default;
  };

  std::string system;
  // IP address.
  std::string host;
  std::uint16_t discovery_port = 0;
  std::uint16_t peers_port = 0;
  std::uint16_t remoting_port = 0;
  // Sorted and without duplicates.
  std::vector<std::string> roles;

  std::optional<Mark> goaktd = {};
  // The setting node.name, which travels inside the mark. Empty if the node has no valid one. To
  // print a node, use NodeNames.
  std::string name = {};
  // The setting node.zone, which also travels inside the mark. Empty if the node has none.
  std::string zone = {};

  // Returns the same bytes as GoAkt.
  std::string to_json() const;
  // Ignores unknown keys and leaves missing fields empty. Returns nothing if the text is not a JSON
  // object.
  static std::optional<NodeMeta> parse(std::string_view json);

  // Returns HOST:PORT, with brackets around an IPv6 address. This is the node's id and its name in
  // gossip.
  std::string peers_address() const;
  NodeAddress remoting_address() const;

  // See Mark::store.
  std::string_view store() const { return goaktd ? std::string_view(goaktd->store) : ""; }

  // Returns a copy that announces this store. The metadata of a GoAkt (Go) node stays as it is.
  NodeMeta with_store(std::string store) const;

  // Returns 0 if the admin API listens on its default port, on none, or if the node has none.
  std::uint16_t admin_port() const { return goaktd ? goaktd->admin_port : 0; }

  bool operator==(const NodeMeta&) const = default;
};

// Returns true if `roles` contains the role, or if `role` is empty.
GOAKT_INTERNAL_API bool has_role(const std::vector<std::string>& roles, std::string_view role);

}  // namespace goakt::cluster
