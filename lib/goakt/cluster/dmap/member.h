#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/cluster/dmap/config.h"
#include "goakt/cluster/dmap/member_record.h"
#include "goakt/cluster/dmap/peers.h"
#include "goakt/cluster/dmap/resp.h"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::dmap {

class Subscriptions;

// A reply to goaktd.list ends with the entry with which it reaches this size.
inline constexpr std::size_t kListPageBytes = std::size_t{4} * 1024 * 1024;

// The state of one partition of the distributed map, as it is shown to operators.
struct PartitionStatus {
  // The names of the members that have copies; the first is the owner (or the backup) and the
  // others are about to hand over their entries.
  std::vector<std::string> owners;
  std::vector<std::string> backups;
  // Entries on this member.
  std::size_t primary_entries = 0;
  std::size_t backup_entries = 0;
};

struct MapStatus {
  bool is_ready = false;
  // The name of the member that distributes the partitions.
  std::string coordinator;
  // The signature of the routing table.
  std::uint64_t epoch = 0;
  // For how long this member has had that table.
  Duration epoch_age{};
  std::vector<PartitionStatus> partitions;
  // The number of partitions of a routing table that this member has rejected, because it is
  // configured with another one. 0: none.
  std::size_t other_partitions = 0;
  // Bytes of memory that the entries on this member occupy.
  std::size_t memory = 0;
  // The greater of the quorums for reads and writes.
  std::size_t required_copies = 1;
};

// One member of the distributed map, a partitioned in-memory key-value store that is compatible
// with the Go library Olric. A member owns some partitions and keeps backups of others. The oldest
// member also acts as the coordinator, which assigns the partitions.
//
// This class has no socket, thread or clock of its own. Its user reports membership changes, passes
// in requests, and calls tick(). docs/internals/protocols.md#the-distributed-map describes the
// protocol.
//
// Besides Olric's commands, a Member implements the following ones, which the actor registry needs
// (see cluster::Store). The version of an entry is its timestamp, or 0 if the entry does not exist.
// If the owner of a partition is a Go node, it rejects these commands as unknown, and this member
// falls back to Olric's commands, which are not atomic.
//
//   goaktd.write MAP KEY VERSION VALUE [PX milliseconds]
//   goaktd.remove MAP KEY VERSION
//       These change the entry only if it has VERSION. A write without PX keeps the expiry, and
//       a removal also succeeds if there is no entry.
//       reply: [1 if the condition was met, else 0; the encoded entry after that, or null]
//   goaktd.renew MAP KEY PX milliseconds
//       Sets the expiry and keeps the version. reply: 1, or 0 if there is no entry
//   goaktd.list MAP PARTITION PREFIX [AFTER [OMITTED [OWNER]]]
//       reply: the encoded entries whose keys begin with PREFIX and are greater than AFTER, ordered
//       by key. A reply of kListPageBytes or more may be incomplete; continue with AFTER set to its
//       last key. OMITTED is a list of EntryGroup labels, each 8 bytes in big-endian order. If it
//       is not empty, the reply may be limited to the groups that have this PREFIX and whose label
//       is not in the list.
//   goaktd.checksum MAP PARTITION LABEL [OWNER]
//       reply: the checksum of all entries whose EntryGroup has this label, as text; null if the
//       owner does not group entries; the error INCOMPLETE while the owner is still collecting the
//       partition's entries from other members
//
// Members written in C++ also use these among each other:
//
//   goaktd.owner.COMMAND …       forwards a command that concerns one key to the owner of its
//                                partition. Like the argument OWNER, this form makes any other
//                                member reply with the error NOTOWNER instead of forwarding the
//                                command again. Otherwise, members with different routing tables
//                                could wait for each other.
//   goaktd.ping                  tells C++ members from Go members; reply: see MapClock
//   goaktd.epoch                 reply: the signature (a hash) of the routing table, once all
//                                writes that began under an earlier table have ended
//   goaktd.maps PARTITION PRIMARY|BACKUP
//                                reply: the names of maps with entries in this copy
//   goaktd.compare MAP PARTITION PRIMARY|BACKUP READ|WRITE ENTRIES CHECKSUM
//                                reply: null if the copy has this checksum, else the checksums of
//                                its buckets (Selection). With WRITE, a member that cannot take the
//                                differences now replies with an error.
//   goaktd.fetch MAP PARTITION PRIMARY|BACKUP SELECTION CURSOR
//                                reply: the next cursor, or 0; the encoded entries of one page
//   goaktd.report COORDINATOR    reply: a LeftOverReport of the partitions that the member owns,
//                                backs up or has entries of; 1 if it is about to leave, else 0
//   goaktd.leave MEMBER          to the coordinator: the member should have no partitions
//
// Not thread-safe: all calls, including those of Peers::Done, must be on one thread.
class GOAKT_INTERNAL_API Member {
 public:
  using Later = std::function<void(std::string reply)>;

  // The other objects must outlive the member.
  Member(Config config, MemberRecord self, Peers& peers, Clock& clock);
  ~Member();
  Member(const Member&) = delete;
  Member& operator=(const Member&) = delete;

  // Sets the other members that are alive, in any order, whenever they change.
  void set_members(std::vector<MemberRecord> others);
  // Call it once, when the attempts to join other members have ended. The oldest member then
  // distributes the partitions.
  void start();
  // Call it every 50 ms, except before the time that on_tick_needed() has reported.
  void tick();
  // Sets a function that gets the time from which tick() has something to do: at the end of each
  // tick, and whenever that time becomes earlier.
  void on_tick_needed(std::function<void(TimePoint)> request);
  // Gives all partitions to other members, without interrupting their use. Call it before the leave
  // message is broadcast, and continue to pass on requests until `done` is called, at the latest
  // after `timeout`. Does nothing if the coordinator is written in Go, or if all members leave.
  void leave(Duration timeout, std::function<void()> done);
  // Sends the entries that are left to the members that will have them after this one has left.
  // Call it after the leave message has been broadcast, and continue as for leave().
  void hand_over(Duration timeout, std::function<void()> done);

  // Handles a request. Either appends the reply to `reply` and returns true, or returns false and
  // calls `later` once with the reply, unless the member is destroyed first. Copies the arguments
  // that it needs later. Handles neither subscriptions nor `quit`, which concern a connection
  // (Session).
  //
  // A request that has to wait for the first routing table is not executed any more if `caller` has
  // been destroyed before: another member may have repeated it, or changed the entry since.
  bool execute(const Arguments& arguments, std::string& reply, const Later& later,
               const std::shared_ptr<const void>& caller = nullptr);

  // True after the first routing table has been received or distributed.
  bool is_ready() const noexcept;
  MapStatus status() const;

  Subscriptions& subscriptions() noexcept;

 private:
  class Impl;

  std::unique_ptr<Impl> impl_;
};

}  // namespace goakt::dmap
