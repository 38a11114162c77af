#include "tests/fuzz/budget.h"

#include "goakt/base/sanitizers.h"
#include "tests/fuzz/driver.h"

#include <atomic>
#include <cerrno>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <malloc.h>

namespace fuzz {

namespace {

// The fixed parts cover what is initialized at its first use.
constexpr std::int64_t kFixedHeap = 16 << 20;
constexpr std::int64_t kHeapPerByte = 400;
constexpr double kFixedSeconds = 0.5;
constexpr double kSecondsPerByte = 5e-6;
constexpr double kSlowdown = GOAKT_ASAN || GOAKT_TSAN ? 8 : 1;

// Only differences of the first have a meaning.
std::atomic<std::int64_t> heap_in_use = 0;
std::atomic<std::int64_t> heap_limit = INT64_MAX;

void count_allocation(std::size_t size) {
  if ((heap_in_use += static_cast<std::int64_t>(size)) <= heap_limit) return;
  heap_limit = INT64_MAX;
  std::fputs("The input exceeds its budget of memory.\n", stderr);
  std::abort();
}

void count_release(std::size_t size) {
  heap_in_use -= static_cast<std::int64_t>(size);
}

}  // namespace

}  // namespace fuzz

// NOLINTBEGIN(bugprone-reserved-identifier)
#if GOAKT_ASAN || GOAKT_TSAN

extern "C" {
std::size_t __sanitizer_get_allocated_size(const volatile void* block);

// The sanitizer calls these two if the program defines them.
[[gnu::visibility("default")]] void __sanitizer_malloc_hook(const volatile void*,
                                                            std::size_t size) {
  fuzz::count_allocation(size);
}

[[gnu::visibility("default")]] void __sanitizer_free_hook(const volatile void* block) {
  fuzz::count_release(__sanitizer_get_allocated_size(block));
}
}

#else

namespace {

void* counted_block(void* block) {
  fuzz::count_allocation(::malloc_usable_size(block));
  return block;
}

}  // namespace

// These replace the functions of glibc in the whole process, including operator new and C
// libraries.
#pragma GCC visibility push(default)
extern "C" {
void* __libc_malloc(std::size_t size);
void* __libc_calloc(std::size_t count, std::size_t size);
void* __libc_realloc(void* block, std::size_t size);
void* __libc_memalign(std::size_t alignment, std::size_t size);
void __libc_free(void* block);

void* malloc(std::size_t size) noexcept {
  return counted_block(__libc_malloc(size));
}

void* calloc(std::size_t count, std::size_t size) noexcept {
  return counted_block(__libc_calloc(count, size));
}

void* realloc(void* block, std::size_t size) noexcept {
  fuzz::count_release(::malloc_usable_size(block));
  return counted_block(__libc_realloc(block, size));
}

void* aligned_alloc(std::size_t alignment, std::size_t size) noexcept {
  return counted_block(__libc_memalign(alignment, size));
}

int posix_memalign(void** block, std::size_t alignment, std::size_t size) noexcept {
  *block = aligned_alloc(alignment, size);
  return *block != nullptr ? 0 : ENOMEM;
}

void free(void* block) noexcept {
  fuzz::count_release(::malloc_usable_size(block));
  __libc_free(block);
}
}
#pragma GCC visibility pop

#endif
// NOLINTEND(bugprone-reserved-identifier)

namespace fuzz {

void run_within_budget(std::size_t bytes, const std::function<void()>& work) {
  require(heap_in_use != 0);  // Otherwise allocations are not counted, and nothing could fail.
  const double allowed = kSlowdown * (kFixedSeconds + kSecondsPerByte * static_cast<double>(bytes));
  const auto measure = [&] {
    heap_limit = heap_in_use + kFixedHeap + kHeapPerByte * static_cast<std::int64_t>(bytes);
    const std::clock_t begin = std::clock();
    work();
    heap_limit = INT64_MAX;
    return static_cast<double>(std::clock() - begin) / CLOCKS_PER_SEC;
  };
  if (measure() <= allowed) return;
  const double seconds = measure();
  if (seconds <= allowed) return;
  std::fprintf(
      stderr, "The input exceeds its budget of CPU time: %.2f s instead of %.2f s for %zu bytes.\n",
      seconds, allowed, bytes);
  std::abort();
}

}  // namespace fuzz
