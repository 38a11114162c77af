#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>

namespace goakt::internal {

// A bounded FIFO ring in which one worker queues the actors or the I/O jobs that are ready to run.
// Only the worker that owns the ring may push. Any thread may take items from the head, so that
// idle workers can steal work.
template <class Item>
class RunRing {
 public:
  static constexpr std::uint32_t kCapacity = 256;
  static constexpr std::uint32_t kMaxStolen = 128;

  // Returns false if the ring is full. Owner only.
  bool push(Item* item) {
    const std::uint32_t tail = tail_.load(std::memory_order_relaxed);
    if (tail - head_.load(std::memory_order_acquire) == kCapacity) return false;
    slots_[tail % kCapacity].store(item, std::memory_order_relaxed);
    tail_.store(tail + 1, std::memory_order_release);
    return true;
  }

  // Returns null if the ring is empty.
  Item* pop() {
    std::uint32_t head = head_.load(std::memory_order_acquire);
    for (;;) {
      if (head == tail_.load(std::memory_order_acquire)) return nullptr;
      Item* item = slots_[head % kCapacity].load(std::memory_order_relaxed);
      if (head_.compare_exchange_weak(head, head + 1, std::memory_order_acq_rel,
                                      std::memory_order_acquire))
        return item;
    }
  }

  // Moves the older half of this ring into `to`, which is empty and owned by the caller. Returns
  // the first of these items instead of moving it, or null if there is none. For stealing workers.
  Item* steal_into(RunRing& to) {
    std::uint32_t head = head_.load(std::memory_order_acquire);
    for (;;) {
      const std::uint32_t tail = tail_.load(std::memory_order_acquire);
      const std::uint32_t available = tail - head;
      // A stale head may lie behind a tail that has wrapped around: read it again.
      if (available == 0 || available > kCapacity) {
        const std::uint32_t again = head_.load(std::memory_order_acquire);
        if (again == head) return nullptr;
        head = again;
        continue;
      }
      const std::uint32_t count = std::min(available - available / 2, kMaxStolen);
      Item* taken[kMaxStolen];
      for (std::uint32_t i = 0; i < count; ++i)
        taken[i] = slots_[(head + i) % kCapacity].load(std::memory_order_relaxed);
      // The owner reuses a slot only after the head has passed it, so a successful exchange proves
      // that the slots held what was read.
      if (head_.compare_exchange_strong(head, head + count, std::memory_order_acq_rel,
                                        std::memory_order_acquire)) {
        for (std::uint32_t i = 1; i < count; ++i) to.push(taken[i]);
        return taken[0];
      }
    }
  }

  // Returns the item `ahead` places behind the next one, or null, for prefetching. It may be
  // stolen before pop() reaches it. Owner only.
  Item* peek(std::uint32_t ahead) const {
    const std::uint32_t at = head_.load(std::memory_order_relaxed) + ahead;
    if (static_cast<std::int32_t>(tail_.load(std::memory_order_relaxed) - at) <= 0) return nullptr;
    return slots_[at % kCapacity].load(std::memory_order_relaxed);
  }

  bool empty() const {
    return head_.load(std::memory_order_relaxed) == tail_.load(std::memory_order_relaxed);
  }

  // For other threads than the owner, this is an estimate. The head is read first, because it could
  // pass a tail that was read earlier.
  std::uint32_t size() const {
    const std::uint32_t head = head_.load(std::memory_order_acquire);
    return std::min(tail_.load(std::memory_order_relaxed) - head, kCapacity);
  }

  // The numbers of items that have entered and left the ring, modulo 2^32.
  std::uint32_t added() const { return tail_.load(std::memory_order_relaxed); }

  std::uint32_t taken() const { return head_.load(std::memory_order_relaxed); }

 private:
  alignas(64) std::atomic<std::uint32_t> head_{0};
  alignas(64) std::atomic<std::uint32_t> tail_{0};
  std::atomic<Item*> slots_[kCapacity] = {};
};

}  // namespace goakt::internal
