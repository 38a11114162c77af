#include "goakt/actor/internal/cell/cell_store.h"

#include <cstdlib>
#include <cstring>
#include <new>
#include <sys/mman.h>

namespace goakt::internal {

namespace {

void forget_name(Cell& cell) {
  if (cell.name_size > kInlineNameSize) delete[] cell.name().data();
  cell.name_size = 0;
}

void set_name(Cell& cell, std::string_view name) {
  cell.name_size = static_cast<std::uint8_t>(name.size());
  char* text = cell.name_buffer;
  if (name.size() > kInlineNameSize) {
    text = new char[name.size()];
    std::memcpy(cell.name_buffer, &text, sizeof text);
  }
  std::memcpy(text, name.data(), name.size());
}

}  // namespace

CellStore::~CellStore() {
  for (const Slab& slab : slabs_) {
    for (Cell* cell = slab.cells; cell != slab.cells + slab.used; ++cell) {
      forget_name(*cell);
      clear_(*cell);
      cell->~Cell();
    }
    std::free(slab.cells);
  }
}

// The first slabs are small. A system with many actors gets huge pages, which avoid most TLB
// misses.
void CellStore::add_slab() {
  constexpr std::size_t kSmallSlabs = 16;
  constexpr std::size_t kSmallBytes = 192 * 1024;
  constexpr std::size_t kHugePage = 2 * 1024 * 1024;
  const bool is_huge = slabs_.size() >= kSmallSlabs;
  // The Passivator distributes cells by their addresses. With the alignment of a page, it does so
  // in the same way in each run of a seeded system.
  constexpr std::size_t kPage = 4096;
  const std::size_t bytes = is_huge ? kHugePage : kSmallBytes;
  void* memory = std::aligned_alloc(is_huge ? kHugePage : kPage, bytes);
  if (memory == nullptr) std::abort();
  if (is_huge) madvise(memory, bytes, MADV_HUGEPAGE);
  slabs_.push_back({static_cast<Cell*>(memory), bytes / sizeof(Cell), 0});
}

Cell& CellStore::allocate(std::string_view name) {
  Cell* cell;
  {
    SpinLockGuard lock(lock_);
    if (free_count_ > kQuarantine) {
      cell = free_head_;
      free_head_ = cell->next_free;
      --free_count_;
      if (cell->extension.load(std::memory_order_relaxed) != nullptr) --free_extensions_;
      forget_name(*cell);
    } else {
      if (slabs_.empty() || slabs_.back().used == slabs_.back().size) add_slab();
      Slab& slab = slabs_.back();
      cell = new (slab.cells + slab.used++) Cell;
    }
    cell->generation.store(cell->generation.load(std::memory_order_relaxed) + 1,
                           std::memory_order_release);
  }
  // Stale handles may be used at any time: set the atomics instead of constructing the cell again.
  cell->flags.store(0, std::memory_order_relaxed);
  if (cell->extension.load(std::memory_order_relaxed) != nullptr) clear_(*cell);
  cell->behaviour = nullptr;
  cell->parent = nullptr;
  cell->kind = nullptr;
  cell->local_head = cell->local_tail = nullptr;
  cell->factory = nullptr;
  cell->local_count.store(0, std::memory_order_relaxed);
  cell->processed.store(0, std::memory_order_relaxed);
  cell->last_activity_ms.store(0, std::memory_order_relaxed);
  cell->started_ms.store(0, std::memory_order_relaxed);
  cell->last_processing_ns.store(0, std::memory_order_relaxed);
  cell->masked = 0;
  cell->first_child = cell->previous_sibling = cell->next_sibling = nullptr;
  set_name(*cell, name);
  return *cell;
}

void CellStore::release(Cell& cell) {
  const std::uint32_t generation = cell.generation.load(std::memory_order_relaxed) + 1;
  cell.generation.store(generation, std::memory_order_release);
  // If the generation wrapped, old handles would reach new actors.
  if (generation == UINT32_MAX - 1) return;
  SpinLockGuard lock(lock_);
  cell.next_free = nullptr;
  if (free_count_ == 0)
    free_head_ = &cell;
  else
    free_tail_->next_free = &cell;
  free_tail_ = &cell;
  ++free_count_;
  if (cell.extension.load(std::memory_order_relaxed) != nullptr) ++free_extensions_;
}

std::size_t CellStore::free_bytes(std::size_t extension_size) {
  SpinLockGuard lock(lock_);
  return free_count_ * sizeof(Cell) + free_extensions_ * extension_size;
}

}  // namespace goakt::internal
