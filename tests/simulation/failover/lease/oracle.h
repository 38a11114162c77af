#pragma once

#include "tests/simulation/failover/lease/database.h"
#include "tests/simulation/failover/lease/node.h"

#include <cstdint>
#include <map>
#include <set>
#include <string>

namespace sim::lease {

// Checks after each step what must hold at every moment. It judges by the actors that the nodes
// have and by the commits that the database would accept, and never asks a node who has won.
//
// - one writer: the database never admits two nodes that run the same actor, nor nodes of two
//   clusters. If it decides the splits, that includes a paused or frozen node with open requests,
//   unless a restore has listed that node again.
// - once: no two nodes handle the messages of one actor. The exception is a cluster that has been
//   succeeded, or whose victory a restore has undone, for as long as it lacks the database.
// - expiry: no cluster takes the store from a running node that has renewed within the lease.
//
// A scenario adds promises about certain nodes, which last until forget_promises().
class Oracle {
 public:
  Oracle(World& world, Database& database);

  // The database admits the nodes at every moment, even with the passes that they have now.
  void promise_commits(const Ids& ids);
  // The nodes may pause, but never stop their actors.
  void promise_state(const Ids& ids);
  // The nodes do not even pause.
  void promise_no_pause(const Ids& ids);
  // The actors of the nodes handle no messages.
  void promise_no_work(const Ids& ids);
  // The database never admits the nodes. If they are anchored, they run no actors either.
  void promise_exclusion(const Ids& ids);
  void forget_promises();

  // These last until the cluster has recovered. A firewall that rejects is a known limitation.
  void on_restore() { may_have_successor_ = was_restored_ = true; }

  void on_rejecting_firewall() { has_firewall_ = true; }

  void on_recovery() { may_have_successor_ = was_restored_ = has_firewall_ = false; }

 private:
  void on_change(const storage::LeaseRecord& before);
  void check(MachineId id);
  void check_promises(MachineId id);
  void check_pair(MachineId a, MachineId b);

  World& world_;
  Database& database_;
  std::map<MachineId, storage::LeasePass> passes_;
  std::map<MachineId, int> downs_;
  std::set<MachineId> unpaused_;
  std::set<MachineId> idle_;
  std::set<MachineId> excluded_;
  std::map<cluster::ProcessKey, TimePoint> renewals_;
  // All clusters that have served the store.
  std::set<std::uint64_t> clusters_;
  bool may_have_successor_ = false;
  bool was_restored_ = false;
  bool has_firewall_ = false;
};

std::string text_of(const Ids& ids);

}  // namespace sim::lease
