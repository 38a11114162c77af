#pragma once

#include "goakt/base/export.h"
#include "goakt/cluster/dmap/entry.h"
#include "goakt/cluster/dmap/entry_group.h"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::dmap {

// Stores entries of the distributed map. The distributed map can hold several maps, each with its
// own name, and a Fragment has the entries of one such map in one partition. An entry is identified
// by its key. Each `hash` parameter must be hash_key() of that key; different keys may have the
// same hash.
//
// The entries lie one after the other in a single block of memory, and a hash table holds their
// offsets. The table is ordered by hash, so an interrupted scan can continue even if entries have
// changed meanwhile. Besides its key and value, an entry costs 29 bytes in the block and 21 to 43
// bytes in the table. The block is compacted when removed and replaced entries take more space than
// live ones.
//
// Not thread-safe.
class GOAKT_INTERNAL_API Fragment {
 public:
  // Keys with this prefix are also in an ordered index. A cluster has few of them among its names,
  // and lists them every few seconds.
  static constexpr std::string_view kIndexedPrefix = "goaktd.";

  explicit Fragment(GroupOf group_of = nullptr) : group_of_(group_of) {}

  // Number of entries, including expired ones.
  std::size_t size() const noexcept { return size_; }

  bool empty() const noexcept { return size_ == 0; }

  // Returns true if an entry has an expiry, which may have passed.
  bool has_expiring() const noexcept { return expiring_ != 0; }

  // Returns the checksum of all entries, and that of the groups with a label. Neither reads
  // entries.
  std::uint64_t checksum() const noexcept { return checksum_; }

  std::uint64_t checksum_of_label(std::uint64_t label) const noexcept;

  // The views are valid until the next change.
  std::optional<Entry> find(std::uint64_t hash, std::string_view key) const;
  // Stores the entry, whose views may refer to this fragment.
  void put(std::uint64_t hash, const Entry& entry);
  // Stores the entry unless a later one exists, or a later renewal of the same one. Returns true if
  // it was stored.
  bool merge(std::uint64_t hash, const Entry& entry);
  // The same for what the owner has just written. Its renewal counts even if it expires earlier,
  // because the clock of the map may have gone back.
  bool replicate(std::uint64_t hash, const Entry& entry);
  // Merges all entries of another fragment, which has the same kind of groups.
  void absorb(Fragment other);
  // Returns true if the entry existed.
  bool erase(std::uint64_t hash, std::string_view key);

  // Calls `visit` for `count` entries with hashes of at least `from`, in the order of their hashes,
  // and returns where to continue: 0 at the end. It visits more entries if they have the same hash
  // as the last one, because a cursor cannot point between them. `visit` must not change the
  // fragment.
  std::uint64_t scan(
      std::uint64_t from, std::size_t count,
      const std::function<void(std::uint64_t hash, const Entry& entry)>& visit) const;

  // Returns the entries whose keys start with `prefix`, in any order. Reads all entries, unless the
  // prefix starts with kIndexedPrefix. The views are valid until the next change.
  std::vector<Entry> with_prefix(std::string_view prefix) const;
  // The same for the entries of the groups that have this prefix and none of these labels, which
  // are sorted. Reads no entry if there is no such group.
  std::vector<Entry> in_groups(std::string_view prefix,
                               const std::vector<std::uint64_t>& omitted) const;

  // Bytes of the entries, and those of removed and replaced ones.
  std::size_t used() const noexcept { return entries_.size() - garbage_; }

  std::size_t garbage() const noexcept { return garbage_; }

  // Bytes of memory that the fragment occupies.
  std::size_t allocated() const noexcept;

 private:
  static constexpr std::uint64_t kEmpty = ~std::uint64_t{0};

  // A slot of the hash table, which holds the hash of an entry's key and the offset of the entry.
  struct Slot {
    std::uint64_t hash = 0;
    std::uint64_t offset = kEmpty;

    bool is_empty() const noexcept { return offset == kEmpty; }
  };

  struct GroupTotal {
    std::size_t entries = 0;
    std::uint64_t checksum = 0;
  };

  std::optional<EntryGroup> group_of(const Entry& entry) const;
  // These update the totals for an entry that is being stored, and for one that is being removed.
  void count_in(const Entry& entry);
  void count_out(const Entry& entry);

  // Returns the slot in which the hash is unless others have displaced it.
  std::size_t home(std::uint64_t hash) const noexcept { return hash >> shift_; }

  // Returns the index of the first slot that has the hash, or into which it can be inserted.
  std::size_t search(std::uint64_t hash) const noexcept;
  // Returns nothing if no entry has the key.
  std::optional<std::size_t> index_of(std::uint64_t hash, std::string_view key) const;
  Entry entry_at(std::uint64_t offset) const;
  void insert(Slot slot);
  // Makes a table for `size` elements.
  void resize_table(std::size_t size);
  // Reclaims the space of removed and replaced entries if there is enough.
  void compact();

  GroupOf group_of_;
  std::string entries_;
  std::size_t garbage_ = 0;
  // Empty if there are no entries.
  std::vector<Slot> slots_;
  // The number of slots that are the home of hashes is 2 to the power of (64 - shift_).
  int shift_ = 64;
  std::size_t size_ = 0;
  std::size_t expiring_ = 0;
  std::uint64_t checksum_ = 0;
  // Only the groups that have entries.
  std::map<EntryGroup, GroupTotal> groups_;
  // The hashes of the keys with kIndexedPrefix.
  std::map<std::string, std::uint64_t, std::less<>> indexed_;
};

}  // namespace goakt::dmap
