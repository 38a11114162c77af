#pragma once

#include "goakt/base/export.h"
#include "goakt/base/sanitizers.h"

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <new>
#include <optional>

// The allocator for envelopes, larger messages, actors and coroutine frames. Thread-safe.
//
// It has the design of Bonwick's slab allocator ("Magazines and Vmem", USENIX 2001): each thread
// takes blocks from, and returns them to, a magazine of its own, and exchanges whole batches of
// blocks with a shared depot when its magazine is empty or full. A message that is sent on one
// thread and handled on another therefore costs neither malloc nor an atomic operation. When a
// thread ends, its blocks return to the depot.
//
// Envelopes with values of protobuf types are recycled together with their cleared values, which
// keep the memory of their strings.
//
// The fast paths are in this header so that the compiler can inline them.
namespace goakt::pool {

namespace internal {

inline constexpr std::size_t kClassSizes[] = {16, 32, 48, 64, 128, 256, 512};
inline constexpr std::size_t kClasses = std::size(kClassSizes);
inline constexpr std::uint32_t kBatchSize = 256;  // Blocks per exchange with the depot.

#if GOAKT_ASAN
// ASan can detect use after free only if each block is allocated separately.
inline constexpr bool kBypassPool = true;
#else
inline constexpr bool kBypassPool = false;
#endif

// A per-thread cache of free memory blocks of one size. It keeps the addresses of the blocks in
// arrays, called batches. An array lets the thread prefetch blocks that another CPU has freed,
// which a linked list would not allow.
struct Magazine {
  void** blocks = nullptr;  // The current batch.
  std::uint32_t count = 0;
  std::uint32_t capacity = 0;  // kBatchSize, or 0 before the first batch.
  // A full batch in reserve. Without it, a thread that alternates between allocating and freeing
  // could need the depot each time.
  void** full = nullptr;
};

// The maximum number of types whose values are recycled.
inline constexpr std::size_t kMaxRecycledTypes = 16;

struct Cache {
  Magazine magazines[kClasses];
  Magazine recycled[kMaxRecycledTypes];  // Envelopes that contain a value, by type.
  // Number of envelopes that this thread has allocated minus those that it has freed. Written by
  // this thread only, read by live_envelopes().
  std::atomic<std::int64_t> balance{0};

  void count(std::int64_t delta) {
    balance.store(balance.load(std::memory_order_relaxed) + delta, std::memory_order_relaxed);
  }
};

GOAKT_API extern constinit thread_local Cache cache __attribute__((tls_model("initial-exec")));

// Replaces an empty batch by a full one.
GOAKT_API void refill(std::size_t size_class);
// Replaces a full batch by an empty one.
GOAKT_API void drain(std::size_t size_class) noexcept;
// The same for recycled envelopes. Return false if the depot has no full batch, or has enough of
// them.
GOAKT_API bool refill_recycled(std::size_t type);
GOAKT_API bool drain_recycled(std::size_t type) noexcept;
// Allocate and free without the pool: with ASan, and for blocks above the largest size class.
GOAKT_API void* allocate_unpooled(std::size_t size);
GOAKT_API void free_unpooled(void* memory, std::size_t size) noexcept;

inline void* take(std::size_t size_class) {
  constexpr std::uint32_t kPrefetchDistance = 8;
  Magazine& m = cache.magazines[size_class];
  if (GOAKT_UNLIKELY(m.count == 0)) refill(size_class);
  // Near the end of the batch, the index wraps around to a block that is in use. Prefetching it is
  // useless but harmless.
  __builtin_prefetch(m.blocks[(m.count - kPrefetchDistance) % kBatchSize], 1);
  return m.blocks[--m.count];
}

inline void put(std::size_t size_class, void* memory) noexcept {
  Magazine& m = cache.magazines[size_class];
  if (GOAKT_UNLIKELY(m.count == m.capacity)) drain(size_class);
  m.blocks[m.count++] = memory;
}

constexpr std::size_t class_of(std::size_t size) {
  std::size_t c = 0;
  while (c < kClasses && kClassSizes[c] < size) ++c;
  return c;
}

inline constexpr std::size_t kEnvelopeSize = 64;
inline constexpr std::size_t kEnvelopeClass = class_of(kEnvelopeSize);

}  // namespace internal

// Registers a type whose values are recycled, and returns its index. `destroy` destroys a value and
// frees its envelope. Returns nothing if kMaxRecycledTypes are registered.
GOAKT_API std::optional<std::uint8_t> add_recycled_type(void (*destroy)(void* envelope));

// Returns an envelope that contains a cleared value of the type, or null if there is none.
inline void* take_recycled(std::size_t type) {
  internal::Magazine& m = internal::cache.recycled[type];
  if (GOAKT_UNLIKELY(m.count == 0) && !internal::refill_recycled(type)) return nullptr;
  internal::cache.count(1);
  return m.blocks[--m.count];
}

// Returns false, and leaves the envelope to the caller, if the pool has enough of them.
inline bool recycle(std::size_t type, void* envelope) noexcept {
  internal::Magazine& m = internal::cache.recycled[type];
  if (GOAKT_UNLIKELY(m.count == m.capacity) && !internal::drain_recycled(type)) return false;
  internal::cache.count(-1);
  m.blocks[m.count++] = envelope;
  return true;
}

inline void* allocate_envelope_memory() {
  internal::cache.count(1);
  if constexpr (internal::kBypassPool) return internal::allocate_unpooled(internal::kEnvelopeSize);
  return internal::take(internal::kEnvelopeClass);
}

inline void free_envelope_memory(void* memory) noexcept {
  internal::cache.count(-1);
  if constexpr (internal::kBypassPool)
    return internal::free_unpooled(memory, internal::kEnvelopeSize);
  internal::put(internal::kEnvelopeClass, memory);
}

inline void* allocate_block(std::size_t size) {
  const std::size_t size_class = internal::class_of(size);
  if (internal::kBypassPool || size_class == internal::kClasses)
    return internal::allocate_unpooled(size);
  return internal::take(size_class);
}

inline void free_block(void* block, std::size_t size) noexcept {
  const std::size_t size_class = internal::class_of(size);
  if (internal::kBypassPool || size_class == internal::kClasses)
    return internal::free_unpooled(block, size);
  internal::put(size_class, block);
}

// Returns the size of the free blocks that all threads share. They are never returned to the
// system.
GOAKT_API std::size_t free_bytes();

// Returns the number of allocated envelopes of all threads. Exact only while no thread allocates or
// frees one.
GOAKT_API std::int64_t live_envelopes();

}  // namespace goakt::pool
