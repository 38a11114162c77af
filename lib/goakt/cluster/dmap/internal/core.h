#pragma once

#include "goakt/base/async/locks.h"
#include "goakt/base/async/scope.h"
#include "goakt/base/clock.h"
#include "goakt/cluster/dmap/config.h"
#include "goakt/cluster/dmap/fragment.h"
#include "goakt/cluster/dmap/fragment_pack.h"
#include "goakt/cluster/dmap/internal/map_clock.h"
#include "goakt/cluster/dmap/member_record.h"
#include "goakt/cluster/dmap/peers.h"
#include "goakt/cluster/dmap/routing_table.h"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

namespace goakt::dmap::internal {

using coro::Locks;
using coro::Pending;
using coro::Scope;
using coro::Task;

// The entries that this member holds of one partition of the distributed map, separated into a
// primary copy and a backup copy.
struct Partition {
  // By the name of the map.
  using Maps = std::map<std::string, Fragment, std::less<>>;

  Maps& copy(CopyKind kind) { return kind == CopyKind::primary ? primary : backup; }

  Maps primary;
  Maps backup;
  // This member owns the partition and has the latest version of each of its entries, so it need
  // not ask others.
  bool is_complete = false;
  // The backups may lack entries.
  bool needs_backup = false;
  // Members that were owners until the coordinator removed them from the routing table. If one has
  // died, the owner may lack entries of which this member has a backup.
  std::vector<MemberRecord> former_owners;
};

std::size_t count_entries(const Partition::Maps& maps);

// Returns the entries of a map, of which there may be none.
const Fragment& entries_of(const Partition::Maps& maps, std::string_view map);

// A client writes through the owner of a partition; a member sends copies.
enum class Writer : std::uint8_t { client, member };

// Limits the timeout of a request whose late reply would do harm.
inline constexpr Duration kPromptTimeout = std::chrono::seconds(3);

// The state that the components of one member of the distributed map (the class Member) share: the
// list of live members, the routing table and the stored entries.
class Core {
 public:
  Core(const Config& map_config, MemberRecord record, Peers& connections, Clock& time);
  Core(const Core&) = delete;
  Core& operator=(const Core&) = delete;

  ~Core() { scope->close(); }

  bool is_self(const MemberRecord& member) const noexcept { return member.id == self.id; }

  // Also returns true for a member that only the coordinator knows yet, because gossip takes time.
  bool is_alive(const MemberRecord& member) const noexcept;

  // If `departed` is full, removes the members that the routing table does not list any more.
  void limit_departed();

  // Returns null if no member that is alive has this id.
  const MemberRecord* find(std::uint64_t id) const noexcept;

  // The oldest member distributes the partitions.
  const MemberRecord& coordinator() const { return members.front(); }

  bool is_coordinator() const { return is_started && is_self(coordinator()); }

  bool has_quorum() const { return is_started && members.size() >= config.member_quorum; }

  bool is_ready() const noexcept { return !table->routes.empty(); }

  const Route& route(std::size_t partition) const { return table->routes[partition]; }

  bool owns(std::size_t partition) const { return is_self(route(partition).owner()); }

  // Returns true if the routing table lists this member, perhaps as a former holder.
  bool is_holder(std::size_t partition, CopyKind kind) const;
  // Returns true if the member should have a backup, not only an old one that has yet to be moved.
  // The owner has none.
  bool is_backup(const Route& route, const MemberRecord& member) const;
  // Returns true if one of these is another member that is alive.
  bool has_others(const std::vector<MemberRecord>& holders) const;
  bool are_alive(const std::vector<MemberRecord>& members) const;
  // The other members with a copy of that kind that are alive.
  std::vector<MemberRecord> holders(const Route& route, CopyKind kind) const;

  // Returns true if a copy of a partition may take the entry. When the copy has its part of
  // Config::max_size, it takes no new permanent keys of clients. There is a reserve for what keeps
  // the cluster and its actors working: sessions, locks, changes of records, and copies of entries
  // that another member has accepted. An entry that takes no more space always fits.
  bool has_room(const Partition::Maps& copy, std::string_view map, std::uint64_t hash,
                const Entry& entry, Writer writer) const;

  // Returns the entries of a map for a change. Only this function adds a map.
  Fragment& fragment(Partition::Maps& maps, std::string_view map) const;

  // Merges the backup into the primary copy, because this member owns the partition now. Earlier
  // owners must not write any more: they still consider the backup as one.
  void promote(std::size_t partition);

  // Replaces the routing table.
  void install(RoutingTable routing_table, std::uint64_t table_signature);

  // Ends the requests to members that only the previous table has listed. They have failed before
  // gossip has told this member of them, so it will not report their failure either.
  void disconnect_unreported(const RoutingTable& previous);

  // Returns true if writes that have begun with an earlier table are still in progress.
  bool has_earlier_operations() const;

  // Nanoseconds since 1970.
  std::int64_t now() const { return map_clock.wall().time_since_epoch().count(); }

  // Returns true if gossip reports a member at that address, or has yet to report one that the
  // routing table lists. Open requests end when that is no longer so.
  bool is_present(const std::string& address) const;

  // Sends a request to another member. Unless that is present, the timeout is at most a second.
  Pending<Result<Reply>> call(const std::string& address, std::string request, Duration timeout);

  // The same for a command and its arguments.
  template <class... Words>
  Pending<Result<Reply>> ask(const std::string& address, const Words&... words) {
    return call(address, encode_request({std::string_view(words)...}), config.call_timeout);
  }

  // Asks a member for the number of its entries in a partition. The reply is an integer.
  Pending<Result<Reply>> ask_length(const std::string& address, std::size_t partition,
                                    CopyKind kind);

  const Config config;
  const MemberRecord self;
  Peers& peers;
  Clock& clock;
  MapClock map_clock{clock};
  const std::shared_ptr<Scope> scope;
  // Called when the coroutines have continued after the reply of another member.
  std::function<void()> after_reply = [] {};
  // Of the keys that are being changed, by hash. Keys with the same hash only wait for each other.
  Locks key_locks{*scope};
  // Of partitions: exclusive while entries are on their way to another member, shared while one is
  // removed. Otherwise an entry could arrive after its removal.
  Locks transfer_locks{*scope};

  bool is_started = false;
  // This member is about to leave, so it should have no entries.
  bool is_leaving = false;
  // Those that are alive, the oldest first. Includes this member when it has started.
  std::vector<MemberRecord> members;
  // The ids of the last members that have left or failed, by name.
  std::unordered_map<std::string, std::uint64_t> departed;
  // Has no routes before the first table. Coroutines keep the table that they have begun with.
  std::shared_ptr<const RoutingTable> table = std::make_shared<const RoutingTable>();
  std::uint64_t signature = 0;
  std::vector<Partition> partitions;
  // Each write keeps a reference until it ends. A new table begins a new object.
  std::shared_ptr<const int> operations = std::make_shared<const int>();
  // Writes that have begun before the current table.
  std::vector<std::weak_ptr<const int>> earlier_operations;
};

}  // namespace goakt::dmap::internal
