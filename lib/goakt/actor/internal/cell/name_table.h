#pragma once

#include "goakt/actor/internal/cell/cell.h"
#include "goakt/actor/internal/cell/spin.h"

#include <cstdint>
#include <memory>
#include <string_view>
#include <vector>

namespace goakt::internal {

// The index of all actors of a node by name. Actors with different parents may have the same name,
// so a name can have several entries; lookup.h chooses among them.
//
// It is a sharded hash table with linear probing and 12 bytes per slot. Each shard keeps its
// entries sorted by hash. A paginated listing of the actors can therefore use the last hash that it
// has visited as its position. That position stays valid when the table grows. Thread-safe.
class NameTable {
 public:
  NameTable();

  static std::uint64_t hash(std::string_view name);

  // Adds a cell whose name, parent and spawn_sequence are set. Returns false if the parent already
  // has a child of that name.
  bool insert(Cell& cell);
  void erase(Cell& cell);

  // The result of looking up an actor by name: its Cell and its generation number, which together
  // make up its Pid. It converts to false if no actor was found.
  struct Found {
    Cell* cell = nullptr;
    std::uint32_t generation = 0;

    explicit operator bool() const { return cell != nullptr; }
  };

  Found find_child(const Cell& parent, std::string_view name) const;

  // Calls `visit` for every actor of that name. An actor cannot leave the table meanwhile, and it
  // does so before it is destroyed: its members may be read. `visit` must be short.
  template <class Visit>  // void(const Cell&)
  void visit(std::string_view name, Visit&& visit) const {
    const std::uint64_t hash = NameTable::hash(name);
    const std::uint32_t key = key_of(hash);
    const Shard& shard = shards_[shard_of(hash)];
    SpinLockGuard lock(shard.lock);
    if (shard.cells.empty()) return;
    for (std::size_t i = shard.lower_bound(key); shard.cells[i] != nullptr && shard.keys[i] == key;
         ++i)
      if (shard.cells[i]->name() == name) visit(*shard.cells[i]);
  }

  // Calls `take` for the actors behind the position `cursor`, until it has returned true `limit`
  // times. May go a little beyond the limit, because actors of equal hash stay together. Returns
  // the position of the last actor, or 0 at the end of the table.
  template <class Take>  // bool(Cell&)
  std::uint64_t scan(std::uint64_t cursor, std::size_t limit, Take&& take) const {
    std::size_t taken = 0;
    std::uint64_t last = cursor;
    for (std::uint64_t shard = cursor >> 32; shard < kShards; ++shard) {
      const Shard& s = shards_[shard];
      SpinLockGuard lock(s.lock);
      const std::uint32_t after = shard == cursor >> 32 ? static_cast<std::uint32_t>(cursor) : 0;
      for (std::size_t i = s.home(after); i < s.cells.size(); ++i) {
        if (s.cells[i] == nullptr || s.keys[i] <= after) continue;
        const std::uint64_t position = shard << 32 | s.keys[i];
        if (taken >= limit && position != last) return last;
        if (take(*s.cells[i])) ++taken;
        last = position;
      }
    }
    return 0;
  }

 private:
  static constexpr std::uint64_t kShards = 64;

  struct alignas(64) Shard {
    mutable SpinLock lock;
    std::uint32_t bits GOAKT_GUARDED_BY(lock) = 0;  // the table has 2^bits home slots
    std::size_t count GOAKT_GUARDED_BY(lock) = 0;
    std::vector<std::uint32_t> keys GOAKT_GUARDED_BY(lock);  // part of the hash; 0 in a free slot
    std::vector<Cell*> cells GOAKT_GUARDED_BY(lock);         // null in a free slot

    // The slot where the search for a key begins.
    std::size_t home(std::uint32_t key) const GOAKT_REQUIRES(lock) {
      return bits == 0 ? 0 : key >> (32 - bits);
    }

    // Makes room for one more cell. Not analysed, because it also uses a new shard that only it
    // knows.
    void reserve() GOAKT_REQUIRES(lock) GOAKT_NO_THREAD_SAFETY_ANALYSIS;
    // The first slot from home(key) on that is free or holds that key or a larger one.
    std::size_t lower_bound(std::uint32_t key) const GOAKT_REQUIRES(lock);
    void place(std::uint32_t key, Cell* cell) GOAKT_REQUIRES(lock);
  };

  static std::uint64_t shard_of(std::uint64_t hash) { return hash >> 58; }

  static std::uint32_t key_of(std::uint64_t hash) {
    const auto key = static_cast<std::uint32_t>(hash >> 26);
    return key == 0 ? 1 : key;
  }

  std::unique_ptr<Shard[]> shards_;
};

// How much of the path of an actor a text names.
enum class PathMatch : std::uint8_t { none, end, whole };

// Compares `parents` ("", "a", "a/b") with the names of the actors above `cell`. The cell must be
// in the name table, so that these exist.
inline PathMatch match_parents(const Cell& cell, std::string_view parents) {
  const Cell* above = &cell;
  while (!parents.empty()) {
    above = above->parent;
    if (above == nullptr || !parents.ends_with(above->name())) return PathMatch::none;
    parents.remove_suffix(above->name().size());
    if (!parents.empty() && !parents.ends_with('/')) return PathMatch::none;
    if (!parents.empty()) parents.remove_suffix(1);
  }
  if (is_top_level(*above)) return PathMatch::whole;
  // The name of a grain means nothing without its kind.
  return above->has(kGrain) ? PathMatch::none : PathMatch::end;
}

}  // namespace goakt::internal
