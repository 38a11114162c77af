// Gives the objects of a run the same addresses each time, because some tables of goaktd are
// iterated in the order of their pointers. Each size of block has a region of its own.

#include "goakt/base/assert.h"
#include "tests/simulation/goaktd/os/scheduler.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>
#include <cstdlib>
#include <new>
#include <sys/mman.h>
#include <utility>

namespace {

constexpr std::uintptr_t kHeapStart = std::uintptr_t{1} << 36;
constexpr std::size_t kRegionSize = std::size_t{1} << 30;
constexpr std::size_t kMinBlock = 16;

struct FreeBlock {
  FreeBlock* next;
};

struct Region {
  std::size_t used = 0;
  FreeBlock* free = nullptr;
};

// The blocks of region N have 2^N bytes, and that alignment.
constinit std::array<Region, 30> regions;

void* allocate(std::size_t size, std::size_t alignment) {
  size = std::bit_ceil(std::max({size, alignment, kMinBlock}));
  if (!sim::os::is_simulated()) return std::aligned_alloc(std::max(alignment, kMinBlock), size);
  const auto index = static_cast<std::size_t>(std::countr_zero(size));
  Region& region = regions.at(index);
  if (region.free != nullptr) return std::exchange(region.free, region.free->next);
  auto* const start = reinterpret_cast<char*>(kHeapStart + index * kRegionSize);
  if (region.used == 0) {
    const void* const mapped = ::mmap(start, kRegionSize, PROT_READ | PROT_WRITE,
                                      MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
    GOAKT_ASSERT(mapped == start);
  }
  GOAKT_ASSERT(region.used < kRegionSize);
  return start + std::exchange(region.used, region.used + size);
}

void deallocate(void* block) {
  const std::size_t index = (reinterpret_cast<std::uintptr_t>(block) - kHeapStart) / kRegionSize;
  if (index >= regions.size()) return std::free(block);
  regions[index].free = new (block) FreeBlock{regions[index].free};
}

}  // namespace

// The other forms of these operators call them.

void* operator new(std::size_t size) {
  return allocate(size, kMinBlock);
}

void* operator new(std::size_t size, std::align_val_t alignment) {
  return allocate(size, static_cast<std::size_t>(alignment));
}

void operator delete(void* block) noexcept {
  deallocate(block);
}

void operator delete(void* block, std::size_t) noexcept {
  deallocate(block);
}

void operator delete(void* block, std::align_val_t) noexcept {
  deallocate(block);
}
