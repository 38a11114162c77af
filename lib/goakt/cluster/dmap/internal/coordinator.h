#pragma once

#include "goakt/base/clock.h"
#include "goakt/cluster/dmap/events.h"
#include "goakt/cluster/dmap/internal/core.h"
#include "goakt/cluster/dmap/table_plan.h"

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <vector>

namespace goakt::dmap::internal {

// Computes the routing table of the distributed map, which assigns partitions to members, and sends
// it to all members. The Coordinator is active only while this member is the oldest one.
//
// Before it computes a table, the Coordinator asks each member which partitions the member owns or
// still stores entries for. The table can therefore list every member that may still accept writes
// for a partition, and a new owner can wait until those members have stopped accepting writes.
//
// Each new table begins a rebalancing "epoch", which ends when all members have reported that they
// have moved their entries to the members that the table names.
//
// A GoAkt (Go) node reports that a member has joined or left only when the resulting epoch ends. If
// a newer table interrupts that epoch, the node would never report the change. In a cluster with Go
// nodes, the Coordinator therefore repeats an interrupted epoch later.
class Coordinator {
 public:
  // `install` replaces the own routing table. `publish` sends an event to all members.
  Coordinator(Core& core, std::function<void(RoutingTable, std::uint64_t)> install,
              std::function<void(std::string)> publish)
      : core_(core), install_(std::move(install)), publish_(std::move(publish)) {}

  // Distributes a new table, because a member has joined, left or restarted.
  void request(TableReason reason, std::string node);
  // Distributes a table without this member, which is about to leave. Returns false if all members
  // are, so that none can have its entries.
  bool release(std::uint64_t member);
  void tick();
  // Returns the time from which tick() has something to do.
  TimePoint next_tick() const;
  // An older member has appeared. If this one becomes the coordinator again, it begins like a new
  // one, because its epoch says nothing about the entries after the tables of that member.
  void resign();

  // A member has its entries in their places. Returns false if the table is outdated.
  bool acknowledge(std::uint64_t signature, std::uint64_t member);

  // This member, as the source of an event that it publishes now.
  EventSource event_source() const;

  // The last table that was distributed, encoded, or "".
  const std::string& payload() const noexcept { return payload_; }

 private:
  // The reason for which the Coordinator distributes a routing table.
  struct Cause {
    TableReason reason = TableReason::periodic;
    std::string node = {};
    // The table gets another signature, even if it is the same.
    bool is_new = false;
  };

  struct Epoch {
    std::uint64_t signature = 0;
    Cause cause;
    // Those for which the table was computed.
    std::vector<MemberRecord> members;
    TimePoint since{};
    // The members that have acknowledged it, by id.
    std::unordered_set<std::uint64_t> acknowledged;
    bool is_open = false;
  };

  void request(Cause cause);
  Task<> run();
  Task<> distribute(Cause cause);
  // Returns the members that gossip has reported, and others that the current table lists: a member
  // that joined shortly before the previous coordinator left may not be known here yet.
  std::vector<MemberRecord> possible_members() const;
  // Asks all of them what they have. Some may be missing in the end.
  Task<> ask_members();
  // Returns false if the member did not answer.
  Task<bool> ask_member(MemberRecord member, Duration timeout);
  Task<RoutingTable> compute();
  // Returns true if the current table lists the member, but not as one that should have a copy.
  bool is_former(const FormerHolder& holder) const;
  // Sends the table until the member responds, or until there is another one.
  Task<> inform(MemberRecord member, std::shared_ptr<const std::string> request,
                std::uint64_t push);
  void add_leftovers(const MemberRecord& member, const LeftOverReport& report);
  void begin_epoch(std::uint64_t signature, Cause cause, std::vector<MemberRecord> members);
  void end_epoch_if_complete();
  // Returns true if the table lists members that should not have copies.
  bool has_earlier_holders() const;

  Core& core_;
  const std::function<void(RoutingTable, std::uint64_t)> install_;
  const std::function<void(std::string)> publish_;
  std::deque<Cause> causes_;
  // Of epochs that another one has interrupted.
  std::vector<Cause> interrupted_;
  bool is_running_ = false;
  // What members have reported for the table that is being computed, by id.
  std::unordered_map<std::uint64_t, LeftOverReport> reports_;
  bool has_go_members_ = false;
  // Members that are about to leave, by id.
  std::unordered_set<std::uint64_t> leaving_;
  // The number of copies that each partition should have according to the current table.
  std::size_t copies_ = 1;
  std::string payload_;
  // With which partition the payload begins. Changes, so that the same table can begin a new epoch.
  std::size_t first_partition_ = 0;
  // Number of tables that were sent.
  std::uint64_t pushes_ = 0;
  Epoch epoch_;
  // Grows with each epoch. GoAkt 4.6 takes 0 for a member that has no generations.
  std::uint64_t generation_ = 1;
  // The interval begins at the end of a push, so that a slow coordinator has time for requests.
  TimePoint last_push_{};
  // TimePoint::max() unless a member needs a table before the interval ends.
  TimePoint next_push_{};
};

// The partitions of which this member has entries.
LeftOverReport leftovers(const Core& core);
// The same, and those of which it should have entries.
LeftOverReport holdings(const Core& core);

}  // namespace goakt::dmap::internal
