#pragma once

#include "goakt/actor/internal/cell/cell.h"
#include "goakt/actor/internal/cell/spin.h"

#include <cstdint>
#include <memory>
#include <string_view>
#include <vector>

namespace goakt::internal {

// Allocates the Cells of one actor system. It never frees a cell before the system is destroyed,
// because a stale handle may read it at any time. The cell of a stopped actor is reused only after
// kQuarantine other cells have been released, so that the actor's name stays readable for a while.
// Thread-safe.
class CellStore {
 public:
  static constexpr std::size_t kQuarantine = 16'384;

  // `clear` destroys what a cell that is no longer used still owns.
  explicit CellStore(void (*clear)(Cell&)) : clear_(clear) {}

  ~CellStore();

  // Returns an empty cell with a generation that no handle has.
  Cell& allocate(std::string_view name);
  void release(Cell& cell);
  // Returns the size of the released cells, with the extensions that they keep until their reuse.
  std::size_t free_bytes(std::size_t extension_size);

  // Calls `read` unless the cell of a running or stopped actor has been reused, which it cannot be
  // during the call. `read` must be short.
  template <class Read>
  void unless_reused(const Cell& cell, std::uint32_t generation, const Read& read) {
    SpinLockGuard lock(lock_);
    if (cell.generation.load(std::memory_order_acquire) - generation <= 1) read();
  }

 private:
  struct Slab {
    Cell* cells;
    std::size_t size;
    std::size_t used;
  };

  void add_slab() GOAKT_REQUIRES(lock_);

  void (*const clear_)(Cell&);
  SpinLock lock_;
  std::vector<Slab> slabs_ GOAKT_GUARDED_BY(lock_);
  // Released cells, linked through Cell::next_free from the oldest to the newest.
  Cell* free_head_ GOAKT_GUARDED_BY(lock_) = nullptr;
  Cell* free_tail_ GOAKT_GUARDED_BY(lock_) = nullptr;
  std::size_t free_count_ GOAKT_GUARDED_BY(lock_) = 0;
  std::size_t free_extensions_ GOAKT_GUARDED_BY(lock_) = 0;
};

}  // namespace goakt::internal
