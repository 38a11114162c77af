#pragma once

#include "goakt/actor/internal/cell/spin.h"
#include "goakt/actor/message/envelope.h"

#include <atomic>
#include <cstdint>

namespace goakt::internal {

// The lock-free part of a mailbox, into which senders push messages. It is a stack of envelopes
// whose head is one atomic word. Any thread may push, and the runner, which is the thread that is
// running the actor, takes the whole stack at once. The runner then puts the messages into their
// final order (mailbox.h). The same word also says whether the actor must be scheduled, so a send
// costs one compare-and-swap.
//
// Word: [63:48] messages pushed since the last take (saturating; the excess is in `overflow_`),
//       [47:6]  newest envelope (64-byte aligned),
//       [5:2]   low bits of the cell's generation, so that a push through a stale handle fails
//               even if the cell was reused between the sender's check and its swap,
//       [1:0]   0 active (scheduled or running), 1 idle, 2 closed.
class Inbox {
 public:
  enum class Push : std::uint8_t { queued, activated, closed };

  // Opens the inbox of a cell that other threads cannot reach yet. The actor starts active; the
  // spawn makes it idle.
  void open(std::uint32_t generation) {
    word_.store(gen_bits(generation), std::memory_order_release);
    overflow_.store(0, std::memory_order_relaxed);
  }

  // Pushes a chain of `count` envelopes, linked from the newest to the oldest. If the result is
  // `activated`, the caller must schedule the actor. If it is `closed`, the chain stays the
  // caller's. Thread-safe.
  Push push(Envelope* newest, Envelope* oldest, std::uint32_t count, std::uint32_t generation) {
    std::uint64_t word = word_.load(std::memory_order_relaxed);
    for (;;) {
      if ((word & (kGenMask | kClosed)) != gen_bits(generation)) return Push::closed;
      oldest->next = pointer(word);
      const std::uint64_t counted = (word >> kCountShift) + count;
      const std::uint64_t kept = counted > kCountMax ? kCountMax : counted;
      const std::uint64_t next =
          (kept << kCountShift) | reinterpret_cast<std::uint64_t>(newest) | (word & kGenMask);
      // Release: the runner sees the messages. Acquire: a sender that activates the actor has seen
      // the effects of its last turn, and passes them on to the next runner.
      if (word_.compare_exchange_weak(word, next, std::memory_order_acq_rel,
                                      std::memory_order_relaxed)) {
        if (GOAKT_UNLIKELY(counted > kCountMax))
          overflow_.fetch_add(static_cast<std::uint32_t>(counted - kept),
                              std::memory_order_relaxed);
        return (word & kIdle) != 0 ? Push::activated : Push::queued;
      }
      spin_pause();
    }
  }

  // Removes all messages and returns them from the oldest to the newest; `count` is their number.
  // Runner only.
  Envelope* take_all(std::int64_t& count) {
    std::uint64_t word = word_.load(std::memory_order_relaxed);
    if (pointer(word) == nullptr) {
      count = 0;
      return nullptr;
    }
    word = word_.exchange(word & kGenMask, std::memory_order_acquire);
    return reversed(word, count);
  }

  // Makes the actor idle if the inbox is empty; the caller must then no longer touch the actor.
  // Returns false if there are messages. Runner only. seq_cst pairs with post_control(): either
  // that sees the idle inbox, or the runner sees the control message.
  bool try_idle() {
    std::uint64_t word = word_.load(std::memory_order_relaxed) & kGenMask;
    return word_.compare_exchange_strong(word, word | kIdle, std::memory_order_seq_cst,
                                         std::memory_order_relaxed);
  }

  // Unsynchronized reads that avoid attempts which would fail.
  bool seems_idle() const { return (word_.load(std::memory_order_relaxed) & kIdle) != 0; }

  bool seems_empty() const { return pointer(word_.load(std::memory_order_relaxed)) == nullptr; }

  // Makes an idle actor active. If the result is true, the caller must run or schedule the actor.
  bool try_activate(std::uint32_t generation) {
    std::uint64_t word = gen_bits(generation) | kIdle;
    return word_.compare_exchange_strong(word, word & ~kIdle, std::memory_order_seq_cst,
                                         std::memory_order_relaxed);
  }

  // Closes the inbox and returns its messages as take_all() does. Runner only.
  Envelope* close(std::int64_t& count) {
    const std::uint64_t word = word_.exchange(
        (word_.load(std::memory_order_relaxed) & kGenMask) | kClosed, std::memory_order_acq_rel);
    return reversed(word, count);
  }

  // Returns null if the inbox is empty. Runner only.
  Envelope* newest() const { return pointer(word_.load(std::memory_order_acquire)); }

  void prefetch_newest() const {
    __builtin_prefetch(pointer(word_.load(std::memory_order_relaxed)), 1);
  }

  // Number of messages pushed and not yet taken. Thread-safe.
  std::int64_t depth() const {
    return static_cast<std::int64_t>(word_.load(std::memory_order_relaxed) >> kCountShift) +
           static_cast<std::int64_t>(overflow_.load(std::memory_order_relaxed));
  }

 private:
  static constexpr std::uint64_t kCountShift = 48;
  static constexpr std::uint64_t kCountMax = 0xffff;
  static constexpr std::uint64_t kGenMask = 0xf << 2;
  static constexpr std::uint64_t kIdle = 1;
  static constexpr std::uint64_t kClosed = 2;
  static constexpr std::uint64_t kPointerMask = 0x0000'ffff'ffff'ffc0;

  static std::uint64_t gen_bits(std::uint32_t generation) { return (generation & 0xf) << 2; }

  static Envelope* pointer(std::uint64_t word) {
    return reinterpret_cast<Envelope*>(word & kPointerMask);
  }

  Envelope* reversed(std::uint64_t word, std::int64_t& count) {
    std::uint64_t counted = word >> kCountShift;
    // A sender adds to overflow_ after its swap. What comes late is counted by the next take.
    if (GOAKT_UNLIKELY(counted == kCountMax))
      counted += overflow_.exchange(0, std::memory_order_relaxed);
    count = static_cast<std::int64_t>(counted);
    Envelope* oldest_first = nullptr;
    for (Envelope* e = pointer(word); e != nullptr;) {
      Envelope* next = e->next;
      if (next != nullptr) __builtin_prefetch(next);
      e->next = oldest_first;
      oldest_first = e;
      e = next;
    }
    return oldest_first;
  }

  std::atomic<std::uint64_t> word_{kClosed};
  std::atomic<std::uint32_t> overflow_{0};
};

}  // namespace goakt::internal
