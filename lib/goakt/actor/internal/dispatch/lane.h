#pragma once

#include "goakt/actor/internal/cell/cell.h"
#include "goakt/actor/internal/cell/spin.h"

#include <atomic>
#include <chrono>
#include <cstdint>

namespace goakt::internal {

struct Worker;

// A queue through which one thread outside the worker pool sends messages. The thread appends
// envelopes to a ring buffer with plain stores, and a worker moves them into the actors' inboxes in
// batches. A tell from such a thread thus needs no atomic read-modify-write, and never contends
// with a worker for the cache line of an inbox.
//
// The thread that owns the lane is its only producer. There is one consumer at a time, namely the
// thread that holds `draining_`. The producer's messages therefore keep their order. The worker
// that drained a lane last keeps draining it, and other workers step in only if that worker makes
// no progress. If the ring stays full, the producer drains the ring itself. A lane therefore never
// drops a message, and does not limit the size of a mailbox.
//
// While an envelope is in the ring, its member `next` identifies the receiver: it holds the address
// of the receiver's Cell and the low half of that cell's generation number.
class alignas(64) SubmissionLane {
 public:
  static constexpr std::uint32_t kCapacity = 4096;
  static constexpr std::chrono::nanoseconds kMaxWait = std::chrono::microseconds(400);

  // Appends a message for an actor. Returns false if the ring is full. Producer only.
  bool append(Envelope* envelope, Cell* target, std::uint32_t generation) {
    const std::uint32_t tail = tail_.load(std::memory_order_relaxed);
    if (GOAKT_UNLIKELY(tail - known_head_ == kCapacity)) {
      known_head_ = head_.load(std::memory_order_acquire);
      if (tail - known_head_ == kCapacity) return false;
    }
    envelope->next = reinterpret_cast<Envelope*>(reinterpret_cast<std::uint64_t>(target) |
                                                 std::uint64_t{generation} << 48);
    ring_[tail % kCapacity] = envelope;
    tail_.store(tail + 1, std::memory_order_release);
    return true;
  }

  bool empty() const {
    return head_.load(std::memory_order_relaxed) == tail_.load(std::memory_order_relaxed);
  }

  std::uint32_t size() const {
    return tail_.load(std::memory_order_relaxed) - head_.load(std::memory_order_relaxed);
  }

  // Number of envelopes drained so far, modulo 2^32. Shows whether the lane moves.
  std::uint32_t drained_count() const { return head_.load(std::memory_order_relaxed); }

  // The worker that drained the lane last, or null.
  std::atomic<Worker*> last_drainer{nullptr};

  // How long the producer waits for a worker to drain a full lane. Shorter after it waited in vain.
  // Producer only.
  std::chrono::nanoseconds max_wait = kMaxWait;

  // Removes up to `limit` envelopes and passes them to `deliver(Cell*, generation16, oldest,
  // newest, count)`: those for one actor as one chain, linked in the order of sending. Returns how
  // many there were; 0 also if another thread is draining the lane.
  template <class Deliver>
  std::uint32_t drain(std::uint32_t limit, Deliver&& deliver) {
    if (empty() || !draining_.try_lock()) return 0;
    const std::uint32_t head = head_.load(std::memory_order_relaxed);
    const std::uint32_t available = tail_.load(std::memory_order_acquire) - head;
    const std::uint32_t count = available < limit ? available : limit;
    const auto deliver_chain = [&](const Chain& chain) {
      deliver(cell_of(chain.target), chain.target >> 48, chain.oldest, chain.newest, chain.count);
    };
    constexpr std::uint32_t kAhead = 12;  // prefetch: another CPU wrote the envelopes
    std::uint32_t used = 0;
    Chain* chain = nullptr;
    for (std::uint32_t i = 0; i < count; ++i) {
      if (i + kAhead < count) __builtin_prefetch(ring_[(head + i + kAhead) % kCapacity], 1);
      Envelope* const envelope = ring_[(head + i) % kCapacity];
      const auto target = reinterpret_cast<std::uint64_t>(envelope->next);
      if (chain == nullptr || chain->target != target) {
        const std::uint32_t slot = slot_of(target);
        chain = &chains_[slot];
        if (chain->target != target) {
          if (chain->target == 0)
            used_[used++] = static_cast<std::uint8_t>(slot);
          else
            deliver_chain(*chain);
          __builtin_prefetch(cell_of(target));
          __builtin_prefetch(&cell_of(target)->inbox, 1);
          *chain = {target, envelope, envelope, 1};
          continue;
        }
      }
      chain->newest->next = envelope;
      chain->newest = envelope;
      ++chain->count;
    }
    for (std::uint32_t i = 0; i < used; ++i) {
      deliver_chain(chains_[used_[i]]);
      chains_[used_[i]].target = 0;
    }
    head_.store(head + count, std::memory_order_release);
    draining_.unlock();
    return count;
  }

 private:
  static Cell* cell_of(std::uint64_t target) {
    return reinterpret_cast<Cell*>(target & 0x0000'ffff'ffff'ffffull);
  }

  // A linked list of messages for one actor, in the order in which they were sent.
  struct Chain {
    std::uint64_t target = 0;
    Envelope* oldest;
    Envelope* newest;
    std::uint32_t count;
  };

  static constexpr std::uint32_t kChains = 256;

  static std::uint32_t slot_of(std::uint64_t target) {
    return static_cast<std::uint32_t>((target >> 6) * 0x9e37'79b9'7f4a'7c15ull >> 56);
  }

  alignas(64) std::atomic<std::uint32_t> tail_{0};
  std::uint32_t known_head_ = 0;  // the producer's last value of head_
  alignas(64) std::atomic<std::uint32_t> head_{0};
  SpinLock draining_;
  // Working memory of drain(). A chain is in use while its target is not 0.
  Chain chains_[kChains];
  std::uint8_t used_[kChains];
  alignas(64) Envelope* ring_[kCapacity];
};

}  // namespace goakt::internal
