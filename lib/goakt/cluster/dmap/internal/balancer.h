#pragma once

#include "goakt/base/clock.h"
#include "goakt/cluster/dmap/internal/collector.h"
#include "goakt/cluster/dmap/internal/core.h"
#include "goakt/cluster/dmap/internal/selection.h"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace goakt::dmap::internal {

// Moves entries of the distributed map to the members that should hold them according to the
// routing table. It repeats this until no entry is misplaced, and then reports completion to the
// coordinator, the member that computes the routing table.
//
// The owner of a partition first collects the partition's entries from other members, and then
// passes them on to the members that keep its backups. In both steps, C++ members compare their
// copies of the partition before they transfer anything, so an entry is sent only once to each
// member that lacks it.
class Balancer {
 public:
  // `on_balanced` is called with the signature of each routing table for which there is nothing
  // left to do.
  Balancer(Core& core, Collector& collector, std::function<void(std::uint64_t)> on_balanced)
      : core_(core), collector_(collector), on_balanced_(std::move(on_balanced)) {}

  // Begins as soon as the current run has ended.
  void request();
  void tick();

  // Returns the time from which tick() has something to do.
  TimePoint next_tick() const { return is_running_ ? TimePoint::max() : next_; }

  // Sends all entries to the members that will own them when this one has left.
  Task<> hand_over(TimePoint limit);

 private:
  // A planned transfer of this member's primary or backup copy of one partition to other members.
  struct Transfer {
    std::size_t partition = 0;
    CopyKind from = CopyKind::primary;
    CopyKind to = CopyKind::primary;
    std::vector<MemberRecord> targets = {};
    // Remove the entries here when all targets have them.
    bool removes = false;
    Selection selection = Selection::all();
  };

  Task<> run();
  // Returns true if everything is in its place.
  Task<bool> balance();
  Task<bool> balance(std::size_t partition);
  // Sends the owner what it lacks of the primary copy on this member, and removes that copy.
  Task<bool> give_away(std::size_t partition);
  // Sends a backup to members written in Go, which do not collect backups from others, and removes
  // it if this member should have none. Otherwise it remains here until the coordinator removes
  // this member from the routing table, because all others have got what they need.
  Task<bool> send_backup(std::size_t partition);
  // Sends the entries of an own partition to its backups if these may lack some.
  Task<bool> write_backups(std::size_t partition);
  Task<bool> write_backup(std::size_t partition, MemberRecord member);
  // Removes entries from a backup that were removed here while it did not respond.
  Task<bool> erase_removed(std::size_t partition, MemberRecord member);
  // Returns false if a target did not accept all entries.
  Task<bool> send(Transfer transfer);
  Task<bool> send_map(Transfer transfer, std::string map);
  void remove_sent(const Transfer& transfer, const FragmentPack& pack);

  Core& core_;
  Collector& collector_;
  const std::function<void(std::uint64_t)> on_balanced_;
  bool is_running_ = false;
  bool is_requested_ = false;
  // In the current run, a new owner was still collecting a partition of this member.
  bool waits_for_owner_ = false;
  // The number of consecutive runs that have waited for an owner.
  unsigned owner_polls_ = 0;
  TimePoint next_{};
};

}  // namespace goakt::dmap::internal
