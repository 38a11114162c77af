#pragma once

#include "goakt/base/export.h"
#include "goakt/durable/storage/lease/lease_pass.h"
#include "goakt/durable/storage/lease/lease_record.h"

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::cluster {

// Where a node stands with the store lease. An outage of the database does not change it.
enum class LeaseState : std::uint8_t {
  // The database has not responded yet.
  unknown,
  // The record lists no process, and this node's cluster has not accepted it yet.
  vacant,
  // The record lists only other processes. The node waits until it has joined them, or they expire.
  waiting,
  // The store belongs to another datacenter, and this node has released it if it held it.
  foreign,
  // The node may use the store.
  listed,
  // It has given up the lease for good.
  left
};

// The part that the datacenter of a node plays for its store.
enum class StoreRole : std::uint8_t {
  // There is no PostgreSQL store, or its owner is unknown.
  none,
  serving,
  // The store belongs to another datacenter now, which waits for this node's durable grains to end.
  handing_over,
  // The store belongs to this datacenter, but no member of it holds the lease yet.
  taking_over,
  // Another datacenter serves the store, and gets the calls for its grains.
  standby,
  // The same, but the other datacenter was promoted on another primary than this node's.
  superseded
};

// Returns the name of the role, with "-" for "_".
GOAKT_INTERNAL_API std::string_view to_string(StoreRole role);

// The store lease as a node has last seen it.
struct GOAKT_INTERNAL_API LeaseStatus {
  LeaseState state = LeaseState::unknown;
  // What the node's requests must present.
  storage::LeasePass pass = {};
  storage::LeaseRecord record = {};
  // The table of nodes, including this one.
  std::vector<storage::LeaseRow> rows = {};
  // The server from which these have come, and when.
  storage::ServerIdentity server = {};
  TimePoint read_at = TimePoint::min();
  // Why the last exchange has failed, or empty.
  std::string error = {};
  // These two are set only with datacenters. The owner is the one to which the store belongs.
  StoreRole role = StoreRole::none;
  std::string owner = {};
  // A listed process seems to renew the lease. This may guide a decision, but grants nothing.
  bool is_renewed = false;
  // The node's datacenter has no majority at present, or has not accepted the node. It does not
  // renew then, so that a standby can take over.
  bool is_paused = false;
  // The other datacenters that have used this server, but do not at present.
  std::set<std::string> silent_datacenters = {};

  bool is_held() const { return state == LeaseState::listed; }

  // Returns true if the node may activate durable grains.
  bool serves() const { return is_held() && role != StoreRole::handing_over && !is_paused; }

  // Returns the sorted names of the listed nodes.
  std::vector<std::string> serving_nodes() const;
  // Tells an operator why the node does not hold the lease. The result is empty if it does.
  std::string reason() const;
};

}  // namespace goakt::cluster
