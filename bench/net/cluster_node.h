#pragma once

#include "bench/net/free_port.h"
#include "discovery/static/static_provider.h"
#include "goakt/node/node.h"

#include <cstdint>
#include <memory>
#include <string>
#include <utility>

namespace goakt::bench {

// Starts a cluster member on loopback. `seed` is the gossip port of the first member.
inline std::unique_ptr<node::Node> start_member(std::uint16_t gossip_port, std::uint16_t seed,
                                                Kinds kinds,
                                                config::Settings::KeyValues flags = {}) {
  flags.emplace_back("cluster.enabled", "true");
  // The members share data.dir with earlier runs, whose replicated data must not return.
  flags.emplace_back("replication.snapshot-interval", "off");
  flags.emplace_back("cluster.discovery-port", std::to_string(gossip_port));
  flags.emplace_back("cluster.peers-port", std::to_string(free_port()));
  flags.emplace_back("remoting.port", std::to_string(free_port()));
  flags.emplace_back("discovery.static.hosts", "127.0.0.1:" + std::to_string(seed));
  must(kinds.add_discovery_provider("static", discovery::static_from_settings));
  auto node = must(node::Node::create(must(config::Settings::load(flags, {})), std::move(kinds)));
  must(node->start());
  return node;
}

}  // namespace goakt::bench
