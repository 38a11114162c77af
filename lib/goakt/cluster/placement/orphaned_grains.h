#pragma once

#include "goakt/base/async/strand.h"
#include "goakt/base/clock.h"
#include "goakt/base/grain_id.h"
#include "goakt/cluster/go/departed_go_nodes.h"
#include "goakt/cluster/names/owners.h"
#include "goakt/cluster/store/actor_record.h"
#include "goakt/cluster/store/node_address.h"
#include "goakt/cluster/store/store.h"

#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

namespace goakt::cluster {

// Cleans up the registry records of grains whose nodes have failed. The record of an ordinary grain
// is removed: the grain's next message would replace the record, but that message may never come.
// An eager grain must be reactivated without waiting for a message, so it is passed to the callback
// `activate`. While the cluster has a GoAkt (Go) member, DepartedGoNodes handles the grains of Go
// nodes instead.
//
// The cleanup is done in sweeps, each of which reads the grain records page by page. One sweep
// begins after each node failure. Later sweeps find the records that were written late, or that
// were being moved at the time. A sweep asks the Store to omit the records of live nodes, but the
// Store may return them anyway. The more such records a sweep has read, the longer the next sweep
// is delayed.
//
// It runs in the strand of the Relocator, on the member that coordinates relocation.
class OrphanedGrains {
 public:
  // Returns the members that may run actors now. A sweep asks for each page, because only the
  // membership protects the grains of a node whose session has expired by the jump of a clock.
  using Members = std::function<std::vector<NodeAddress>()>;

  OrphanedGrains(Store& store, Members members, std::function<void(const GrainId&)> activate);

  // Takes the current sessions. Begins a sweep if one is due, and does not wait for it.
  void update(std::vector<NodeSession> sessions, bool has_go_nodes);

  // Makes a sweep due, because failures may have been missed.
  void suspect_all() { is_due_ = true; }

  // Returns true if an update() will soon find that a member is cut off, unless it returns.
  bool is_in_grace_period() const;

 private:
  using Removals = std::vector<DepartedGoNodes::Change>;

  // When records with leftovers were first seen, by their keys and versions.
  using Observations = std::map<std::pair<std::string, Version>, TimePoint>;

  // The working state of one scan of the registry, which looks for the records of grains on failed
  // nodes.
  struct Sweep {
    // Sorted.
    std::vector<OwnerLabel> live;
    // The states of the other owners.
    std::unordered_map<OwnerLabel, OwnerState> states = {};
    Removals removals = {};
    // The records that were read although their nodes live.
    std::size_t in_vain = 0;
    Observations with_leftovers = {};
  };

  struct Watched {
    NodeSession owner;
    OwnerState state;
  };

  void set_sessions(std::vector<NodeSession> sessions);
  OwnerState state_of(const NodeSession& owner);
  void watch(const NodeSession& owner);
  // Returns true if the next activation of the grain may still need that record without an owner.
  bool awaits_claim(const StoreEntry& entry, const ActorRecord& record, Sweep& found) const;
  coro::Task<> run();
  // Returns Sweep::in_vain.
  coro::Task<Result<std::size_t>> sweep();
  coro::Task<Status> read_partition(std::size_t partition, Sweep& found);
  coro::Task<Status> examine(const StorePage& page, Sweep& found);
  coro::Task<Status> remove(Removals removals);

  Store& store_;
  const Members members_;
  const std::function<void(const GrainId&)> activate_;

  std::vector<NodeSession> sessions_;
  Owners owners_;
  bool has_go_nodes_ = false;
  // The processes that may have records, and were not gone at the last update.
  std::vector<Watched> watched_;
  Observations with_leftovers_;  // in the last sweep
  bool is_due_ = true;
  bool is_running_ = false;
  // When a sweep is due without a failure.
  TimePoint next_{};
};

}  // namespace goakt::cluster
