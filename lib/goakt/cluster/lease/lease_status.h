#pragma once

#include "goakt/base/export.h"
#include "goakt/durable/storage/lease/lease_pass.h"
#include "goakt/durable/storage/lease/lease_record.h"

#include <cstdint>
#include <string>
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
  // The store belongs to another datacenter.
  foreign,
  // The node may use the store.
  listed,
  // It has given up the lease for good.
  left
};

// The store lease as a node has last seen it.
struct GOAKT_INTERNAL_API LeaseStatus {
  LeaseState state = LeaseState::unknown;
  // What the node's requests must present.
  storage::LeasePass pass = {};
  storage::LeaseRecord record = {};
  // The table of nodes, including this one.
  std::vector<storage::LeaseRow> rows = {};
  // Why the last exchange has failed, or empty.
  std::string error = {};

  bool is_held() const { return state == LeaseState::listed; }

  // Returns the sorted names of the listed nodes.
  std::vector<std::string> serving_nodes() const;
  // Tells an operator why the node does not hold the lease. The result is empty if it does.
  std::string reason() const;
};

}  // namespace goakt::cluster
