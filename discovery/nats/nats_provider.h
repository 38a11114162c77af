#pragma once

#include "goakt/base/clock.h"
#include "goakt/cluster/discovery/provider.h"
#include "goakt/net/nats/nats_client.h"

#include <chrono>
#include <memory>
#include <string>

namespace goakt::discovery {

// The options of the discovery provider that finds other nodes through NATS.
struct NatsOptions {
  // The servers, credentials and timeouts of the connection to NATS.
  nats::Options client;
  // Nodes that use the same subject find each other.
  std::string subject;
  // Maximum time that other nodes have to respond after this one.
  Duration response_time = std::chrono::seconds(1);
};

// Finds the nodes that respond to a request through NATS, as those of GoAkt do.
std::unique_ptr<Provider> make_nats(Self self, NatsOptions options);

// The Factory of this provider, which reads nats.* and discovery.nats.subject.
std::unique_ptr<Provider> nats_from_settings(const Self& self, const config::Settings& settings);

}  // namespace goakt::discovery
