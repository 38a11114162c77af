#pragma once

#include "goakt/cluster/discovery/provider.h"
#include "goakt/net/etcd/types.h"

#include <chrono>
#include <memory>

namespace goakt::discovery {

// The options of the discovery provider that finds other nodes through etcd.
struct EtcdOptions {
  // The endpoints, credentials and timeouts of the connection to etcd.
  etcd::Options client;
  // Time after which the record of a node that has failed expires.
  std::chrono::seconds ttl{30};
};

// Finds the nodes that have a record in etcd, as GoAkt writes it: the key SYSTEM/HOST:PORT with the
// value HOST:PORT and a lease. Writes the record again if it was lost.
std::unique_ptr<Provider> make_etcd(Self self, EtcdOptions options);

// The Factory of this provider, which reads etcd.* and discovery.etcd.*.
std::unique_ptr<Provider> etcd_from_settings(const Self& self, const config::Settings& settings);

}  // namespace goakt::discovery
