#pragma once

#include "goakt/base/export.h"
#include "goakt/config/settings.h"

#include <cstdint>
#include <string>
#include <string_view>

namespace goakt::config {

// Where the members of a cluster keep the names of their actors.
enum class Registry : std::uint8_t {
  // That of a standalone node.
  none,
  map,
  etcd,
};

// Who decides which side of a network partition keeps running.
enum class Arbiter : std::uint8_t {
  // All sides keep running.
  nobody,
  // The members count themselves.
  majority,
  // The store lease (docs/internals/membership.md#the-store-lease).
  database,
  // The sessions of the members if etcd is the registry, and otherwise a lease beside the map.
  etcd,
};

// A summary of how a node is deployed: whether it belongs to a cluster, which actor registry it
// uses, and which mechanism decides which side of a network partition keeps running. It is derived
// from the settings. Code that depends on the type of deployment must use this struct instead of
// reading those settings itself. The default describes a standalone node.
struct Topology {
  bool is_cluster = false;
  Registry registry = Registry::none;
  Arbiter arbiter = Arbiter::nobody;
  // True for each member of a cluster on PostgreSQL, whoever the arbiter is.
  bool has_store_lease = false;
  // The members also find each other in that database.
  bool has_database_discovery = false;
  // The cluster is one of several datacenters.
  bool is_datacenter = false;

  // Returns true if the registry or the arbiter is etcd. Discovery and control planes do not count.
  bool uses_etcd() const { return arbiter == Arbiter::etcd; }

  bool operator==(const Topology&) const = default;
};

GOAKT_INTERNAL_API Topology topology_of(const Settings& settings);

// Returns the value of cluster.store.
GOAKT_INTERNAL_API std::string_view to_string(Registry registry);
// Returns the value of cluster.split-brain.strategy that is in effect beside the map.
GOAKT_INTERNAL_API std::string_view strategy_name(const Topology& topology);
// Returns one line for operators: "standalone", or "cluster, registry: map, arbiter: majority".
GOAKT_INTERNAL_API std::string to_string(const Topology& topology);

}  // namespace goakt::config
