#include "bench/counts/library_calls.h"

#include <cstdio>
#include <cstdlib>
#include <dlfcn.h>
#include <new>
#include <sys/mman.h>
#include <sys/socket.h>

namespace goakt::bench {

namespace {

// In memory that forked processes share. It is null while nothing is counted.
LibraryCalls* calls = nullptr;

void count_allocation() {
  if (calls != nullptr) calls->allocations.fetch_add(1, std::memory_order_relaxed);
}

ssize_t count_send(ssize_t sent) {
  if (calls != nullptr && sent > 0) calls->sends.fetch_add(1, std::memory_order_relaxed);
  return sent;
}

// Returns the function that the program would call without this file.
template <class Function>
Function* original_of(Function*, const char* name) {
  return reinterpret_cast<Function*>(::dlsym(RTLD_NEXT, name));
}

void* or_throw(void* block) {
  if (block == nullptr) throw std::bad_alloc();
  return block;
}

}  // namespace

const LibraryCalls& count_library_calls() {
  void* const page = ::mmap(nullptr, sizeof(LibraryCalls), PROT_READ | PROT_WRITE,
                            MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  if (page == MAP_FAILED) {
    std::perror("goakt_bench: shared memory for the counts");
    std::exit(1);
  }
  calls = new (page) LibraryCalls();
  return *calls;
}

}  // namespace goakt::bench

#pragma GCC visibility push(default)
extern "C" {
void* malloc(std::size_t size) noexcept {
  static auto* const original = goakt::bench::original_of(&malloc, "malloc");
  goakt::bench::count_allocation();
  return original(size);
}

void* calloc(std::size_t count, std::size_t size) noexcept {
  static auto* const original = goakt::bench::original_of(&calloc, "calloc");
  goakt::bench::count_allocation();
  return original(count, size);
}

void* realloc(void* block, std::size_t size) noexcept {
  static auto* const original = goakt::bench::original_of(&realloc, "realloc");
  goakt::bench::count_allocation();
  return original(block, size);
}

void* aligned_alloc(std::size_t alignment, std::size_t size) noexcept {
  static auto* const original = goakt::bench::original_of(&aligned_alloc, "aligned_alloc");
  goakt::bench::count_allocation();
  return original(alignment, size);
}

ssize_t send(int socket, const void* bytes, std::size_t size, int flags) {
  static auto* const original = goakt::bench::original_of(&send, "send");
  return goakt::bench::count_send(original(socket, bytes, size, flags));
}

ssize_t sendmsg(int socket, const msghdr* message, int flags) {
  static auto* const original = goakt::bench::original_of(&sendmsg, "sendmsg");
  return goakt::bench::count_send(original(socket, message, flags));
}
}

// The operators of jemalloc do not call malloc. Its operator delete accepts blocks from malloc.
void* operator new(std::size_t size) {
  return goakt::bench::or_throw(malloc(size));
}

void* operator new[](std::size_t size) {
  return goakt::bench::or_throw(malloc(size));
}

void* operator new(std::size_t size, const std::nothrow_t&) noexcept {
  return malloc(size);
}

void* operator new(std::size_t size, std::align_val_t alignment) {
  return goakt::bench::or_throw(aligned_alloc(static_cast<std::size_t>(alignment), size));
}

#pragma GCC visibility pop
