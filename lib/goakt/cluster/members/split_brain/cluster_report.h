#pragma once

#include "goakt/base/clock.h"
#include "goakt/cluster/members/heartbeat.h"

#include <cstdint>
#include <set>

// What the store lease (cluster/lease/store_lease.h) and the membership of a node tell each other.
namespace goakt::cluster {

// The contents of the store lease as this node has last read them, in the form that the split-brain
// resolver needs. All times are by this node's clock.
struct LeaseFacts {
  std::set<ProcessKey> listed = {};
  // The processes from which the serving cluster has taken the store.
  std::set<ProcessKey> deposed = {};
  // The process whose side wins the current split, or 0.
  ProcessKey arbiter = 0;
  // Afterwards, the database counts as away, and no decision rests on the fields above.
  TimePoint current_until = TimePoint::min();
  // This node may act as the arbiter until then. No other one can for a further timeout.
  TimePoint arbiter_until = TimePoint::min();
  // When this node has last found itself removed.
  TimePoint removed_at = TimePoint::min();
};

// A node's description of its own cluster. LeasePolicy decides from this description how the node
// changes the store lease. The fields that are sets of processes never include the node itself.
struct ClusterReport {
  enum class Role : std::uint8_t {
    // It has lost a split or its session, so it must not keep another cluster from the store.
    retired,
    // It keeps what it has, and decides nothing.
    waiting,
    // It runs no actors and meets no member that does. It may begin a cluster by taking the store.
    candidate,
    // Its cluster has accepted it.
    accepted
  };

  // Whether the node wants to become the arbiter, and for which side. Earlier ones go first.
  enum class Bid : std::uint8_t { none, larger_side, smaller_side, without_actors };

  Role role = Role::waiting;
  Bid bid = Bid::none;
  // The processes that may run actors of this cluster.
  std::set<ProcessKey> members = {};
  // Those of them that have actors and are in contact with this node.
  std::set<ProcessKey> active_peers = {};
  // Those of them that the arbiter would fence as soon as they are not listed.
  std::set<ProcessKey> silent = {};
  // Those of them that have the timeout of this node.
  std::set<ProcessKey> alike = {};
  // Former members that were fenced, have left or have crashed.
  std::set<ProcessKey> ended = {};
  // All members respond, and no other process can belong to this cluster.
  bool is_complete = false;
  // Nothing suggests that the members commit to another server than this node.
  bool may_enter = true;

  bool operator==(const ClusterReport&) const = default;
};

}  // namespace goakt::cluster
