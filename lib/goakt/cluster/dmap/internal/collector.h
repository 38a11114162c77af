#pragma once

#include "goakt/cluster/dmap/internal/core.h"
#include "goakt/cluster/dmap/internal/selection.h"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <vector>

namespace goakt::dmap::internal {

// Identifies a set of entries that another member of the distributed map holds. These are the
// entries of the map with the name `map`, in that member's primary or backup copy of one partition.
struct RemoteCopy {
  MemberRecord member;
  std::size_t partition = 0;
  CopyKind kind = CopyKind::primary;
  std::string map = {};
};

// Why the primary copy on this member is compared with another copy.
enum class Purpose : std::uint8_t {
  // This member reads the entries that differ.
  read,
  // It sends them to a backup.
  back_up,
  // It sends them to the new owner, and removes the others.
  give_away,
};

// Fetches entries of the distributed map that belong on this member but are still held by other
// members. This is needed when a new routing table makes this member the owner of a partition.
// Until the member has collected that partition, it may lack entries or have outdated versions.
class Collector {
 public:
  explicit Collector(Core& core) : core_(core) {}

  // Returns true if the owner has the latest versions in the partition without a load().
  bool is_current(std::size_t partition) const {
    return core_.partitions[partition].is_complete && core_.config.read_quorum <= 1;
  }

  // Makes the owner have the latest version of one entry. Returns false if too many members did not
  // respond, so that a later version may exist.
  Task<bool> load(std::string map, std::string key, std::uint64_t hash);
  // The same for all entries of a partition, which is complete then.
  Task<bool> collect(std::size_t partition);

  // Returns the buckets in which the other copy differs, or all if its member is written in Go. For
  // Purpose::give_away, the other buckets are equal when it returns; otherwise they were at some
  // time during the call. Error: relocation_in_progress if the new owner is still collecting.
  Task<Result<Selection>> compare(RemoteCopy other, Purpose purpose);

  // The names of the maps of which a member has entries in its copy of a partition, and the keys of
  // such entries. Nothing if the member does not respond.
  using Names = std::optional<std::vector<std::string>>;
  Task<Names> maps(std::string address, std::size_t partition, CopyKind kind);
  Task<Names> keys(std::string address, std::size_t partition, CopyKind kind, std::string map);
  // The same, but it may omit keys that the primary copy on this member has, too.
  Task<Names> differing_keys(RemoteCopy other);

  // Returns true if the member knows the private commands (Member), so it is written in C++.
  Task<bool> is_native(const MemberRecord& member);
  // Finds it out for all members, and keeps the clock of the map up to date.
  Task<> identify_members();
  // Returns true if a member is known to be written in Go.
  bool has_go_members() const;

 private:
  // As is_native(), but always asks the member, which also reads its clock.
  Task<bool> identify(MemberRecord member);
  Task<> read_clock(MemberRecord member);
  // Waits until earlier owners have the current routing table and have finished their writes, so
  // that they do not accept others. Returns false if one does not respond.
  Task<bool> wait_for_owners(const Route& route);
  Task<bool> collect_from(MemberRecord member, std::size_t partition, CopyKind kind);
  Task<bool> collect_map(RemoteCopy source);
  Task<bool> collect_map_of_go_member(RemoteCopy source);
  // Reads the next page of the selected entries, and returns where to continue: 0 at the end.
  // Returns nothing if the member does not respond.
  Task<std::optional<std::uint64_t>> fetch(const RemoteCopy& source, const Selection& selection,
                                           std::uint64_t from,
                                           const std::function<void(const Entry&)>& visit);
  // Ignores an entry of another partition.
  void merge(const RemoteCopy& source, const Entry& entry);

  Core& core_;
  // They limit the number of partitions that are being read, and let no two coroutines read one.
  Locks readers_{*core_.scope};
  // Whether members are written in C++, by id.
  std::unordered_map<std::uint64_t, bool> native_;
  // Ids of earlier owners that have the routing table `signature_`.
  std::unordered_set<std::uint64_t> informed_;
  std::uint64_t signature_ = 0;
};

}  // namespace goakt::dmap::internal
