#include "goakt/actor/internal/reply_slot.h"

#include "goakt/actor/internal/cell/spin.h"
#include "goakt/actor/internal/dispatch/worker_pool.h"
#include "goakt/actor/internal/origin.h"
#include "goakt/base/checked_time.h"
#include "goakt/base/limits.h"
#include "goakt/base/mutex.h"
#include "goakt/base/problem/ask_outcome.h"

#include <array>
#include <atomic>
#include <linux/futex.h>
#include <sched.h>
#include <string>
#include <sys/syscall.h>
#include <thread>
#include <type_traits>
#include <unistd.h>
#include <utility>
#include <vector>

namespace goakt::internal {

namespace {

constexpr std::uint64_t kGenerationMask = (1ull << 38) - 1;
constexpr std::uint32_t kSlotsPerChunk = 1024;
constexpr std::uint32_t kChunks = 1u << 14;  // for 16 million open asks
constexpr std::uint32_t kLocalSlots = 64;    // free slots that a thread keeps
// A thread that waits for a reply polls for kPoll before it sleeps. After kReplySpin it yields its
// CPU between polls, because the threads that produce the reply may need it.
constexpr auto kReplySpin = std::chrono::microseconds(2);
constexpr auto kPoll = std::chrono::microseconds(50);
// After a reply that took this long, the next one is unlikely to come within kPoll. The thread then
// sleeps after kReplySpin.
constexpr auto kSlowReply = 10 * kPoll;
constinit thread_local bool had_slow_reply = false;

// All slots of the process. Chunks are added and never freed.
struct Table {
  Mutex mutex;
  ReplySlot* free GOAKT_GUARDED_BY(mutex) = nullptr;
  std::uint32_t chunks GOAKT_GUARDED_BY(mutex) = 0;
  bool is_frozen GOAKT_GUARDED_BY(mutex) = false;
  std::atomic<ReplySlot*> chunk[kChunks] = {};

  ReplySlot* take() GOAKT_REQUIRES(mutex) {
    if (free == nullptr) {
      if (at_limit(Limit::open_asks, chunks == kChunks || is_frozen)) return nullptr;
      grow();
    }
    return std::exchange(free, free->next_free);
  }

  void give(ReplySlot* slot) GOAKT_REQUIRES(mutex) { slot->next_free = std::exchange(free, slot); }

 private:
  void grow() GOAKT_REQUIRES(mutex) {
    auto* slots = new ReplySlot[kSlotsPerChunk];
    for (std::uint32_t i = 0; i < kSlotsPerChunk; ++i) {
      slots[i].index = chunks * kSlotsPerChunk + i;
      slots[i].next_free = i + 1 < kSlotsPerChunk ? &slots[i + 1] : nullptr;
    }
    chunk[chunks].store(slots, std::memory_order_release);
    ++chunks;
    free = slots;
  }
};

constinit Table table;
static_assert(std::is_trivially_destructible_v<Table>,
              "threads that end after main() still use it");

// Free slots of this thread. Plain data, because access to it then needs no function call.
struct LocalSlots {
  ReplySlot* head;
  std::uint32_t count;
  bool is_owned;
};

[[gnu::tls_model("initial-exec")]] constinit thread_local LocalSlots local{};

// Returns the slots to the table when the thread ends.
struct LocalSlotsOwner {
  ~LocalSlotsOwner() {
    MutexLock lock(table.mutex);
    while (local.head != nullptr) table.give(std::exchange(local.head, local.head->next_free));
    local.count = kLocalSlots;  // slots released later go to the table
  }
};

[[gnu::noinline]] void own_slots() {
  static thread_local LocalSlotsOwner owner;
  local.is_owned = true;
}

// Remote asks are often opened by one thread and ended by another. These two functions therefore
// leave the thread with half of its limit, which spares the following asks the mutex.

[[gnu::noinline]] ReplySlot* take_from_table() {
  if (!local.is_owned) own_slots();
  MutexLock lock(table.mutex);
  ReplySlot* const taken = table.take();
  for (; local.count < kLocalSlots / 2 && table.free != nullptr; ++local.count) {
    ReplySlot* const spare = table.take();
    spare->next_free = std::exchange(local.head, spare);
  }
  return taken;
}

[[gnu::noinline]] void give_to_table(ReplySlot& slot) {
  MutexLock lock(table.mutex);
  table.give(&slot);
  for (; local.count > kLocalSlots / 2 && local.head != nullptr; --local.count)
    table.give(std::exchange(local.head, local.head->next_free));
}

std::uint64_t origin_at(const ReplySlot& slot, std::uint64_t word) {
  return (ReplySlot::generation_of(word) & kGenerationMask) << 26 | std::uint64_t{slot.index} << 2 |
         static_cast<std::uint64_t>(OriginKind::slot);
}

std::uint64_t with_state(std::uint64_t word, ReplySlot::State state) {
  return (word & ~std::uint64_t{0xff}) | state;
}

std::uint32_t* futex_word(ReplySlot& slot) {
  return reinterpret_cast<std::uint32_t*>(&slot.word);
}

void futex_wait(ReplySlot& slot, std::uint32_t expected, std::chrono::nanoseconds timeout) {
  timespec ts;
  ts.tv_sec = timeout.count() / 1'000'000'000;
  ts.tv_nsec = timeout.count() % 1'000'000'000;
  syscall(SYS_futex, futex_word(slot), FUTEX_WAIT_PRIVATE, expected, &ts, nullptr, 0);
}

void futex_wake(ReplySlot& slot) {
  syscall(SYS_futex, futex_word(slot), FUTEX_WAKE_PRIVATE, 1, nullptr, nullptr, 0);
}

// Waits for a reply that has won the slot and is being stored.
void wait_until_done(ReplySlot& slot) {
  while (ReplySlot::state_of(slot.word.load(std::memory_order_acquire)) != ReplySlot::done)
    spin_pause();
}

// Returns true if the word is that of the ask of that origin, and the ask is open.
[[gnu::always_inline]] inline bool is_open_ask(std::uint64_t word, std::uint64_t origin) {
  const auto state = ReplySlot::state_of(word);
  return (ReplySlot::generation_of(word) & kGenerationMask) == origin >> 26 &&
         (state == ReplySlot::waiting || state == ReplySlot::sleeping);
}

// Returns the error for an ask that has had an effect. A refusal is kept only as text, because
// callers that find its code would retry.
Error error_after_effect(Error error) {
  const AskOutcome outcome = outcome_of(error);
  if (outcome != AskOutcome::refused && outcome != AskOutcome::undelivered) return error;
  return Error(ErrorCode::state_outcome_unknown,
               std::string(error_text(ErrorCode::state_outcome_unknown)) +
                   ": the handler may have taken effect before this error: " + error.message());
}

// Claims the slot for a reply to the ask of that origin. Returns null if the ask is over.
ReplySlot* win(std::uint64_t origin, std::uint64_t& before) {
  ReplySlot& slot = slot_of(origin);
  std::uint64_t word = slot.word.load(std::memory_order_acquire);
  for (;;) {
    if (!is_open_ask(word, origin)) return nullptr;
    if (slot.word.compare_exchange_weak(word, with_state(word, ReplySlot::writing),
                                        std::memory_order_acq_rel, std::memory_order_acquire)) {
      before = word;
      return &slot;
    }
  }
}

void finish(ReplySlot& slot, std::uint64_t before) {
  // Read these first: when the reply is stored, the waiting side may release the slot.
  const auto notify = slot.notify;
  Cell* asker = slot.asker.load(std::memory_order_relaxed);
  const std::uint32_t generation = slot.asker_generation.load(std::memory_order_relaxed);
  const std::uint64_t word = with_state(before, ReplySlot::done);
  slot.word.store(word, std::memory_order_release);
  if (notify != nullptr)
    notify(slot, word, *asker, generation);
  else if (ReplySlot::state_of(before) == ReplySlot::sleeping)
    futex_wake(slot);
}

}  // namespace

ReplySlot& slot_of(std::uint64_t origin) {
  const auto index = static_cast<std::uint32_t>(origin >> 2) & 0xff'ffff;
  return table.chunk[index / kSlotsPerChunk].load(
      std::memory_order_acquire)[index % kSlotsPerChunk];
}

ReplySlot* acquire_slot() {
  ReplySlot* slot = local.head;
  if (slot != nullptr) {
    local.head = slot->next_free;
    --local.count;
  } else {
    slot = take_from_table();
    if (slot == nullptr) return nullptr;
  }
  const std::uint64_t generation =
      ReplySlot::generation_of(slot->word.load(std::memory_order_relaxed)) + 1;
  slot->notify = nullptr;
  slot->waiter = nullptr;
  slot->asker.store(nullptr, std::memory_order_relaxed);
  slot->word.store(generation << 8 | ReplySlot::waiting, std::memory_order_release);
  return slot;
}

Error too_many_asks() {
  return Error(ErrorCode::mailbox_full, "too many asks are open in this process; the limit is " +
                                            std::to_string(kChunks * kSlotsPerChunk));
}

void freeze_slots(bool is_frozen) {
  MutexLock lock(table.mutex);
  table.is_frozen = is_frozen;
}

void release_slot(ReplySlot& slot) noexcept {
  if (slot.reply != nullptr) delete_envelope(std::exchange(slot.reply, nullptr));
  slot.error.reset();
  slot.word.store(with_state(slot.word.load(std::memory_order_relaxed), ReplySlot::free),
                  std::memory_order_release);
  if (GOAKT_UNLIKELY(!local.is_owned)) own_slots();
  if (local.count < kLocalSlots) {
    slot.next_free = local.head;
    local.head = &slot;
    ++local.count;
  } else {
    give_to_table(slot);
  }
}

std::uint64_t origin_of(const ReplySlot& slot) {
  return origin_at(slot, slot.word.load(std::memory_order_relaxed));
}

bool abandon(ReplySlot& slot) noexcept {
  std::uint64_t word = slot.word.load(std::memory_order_acquire);
  for (;;) {
    const auto state = ReplySlot::state_of(word);
    if (state == ReplySlot::free) return true;
    if (state == ReplySlot::writing || state == ReplySlot::done) return false;
    if (slot.word.compare_exchange_weak(word, with_state(word, ReplySlot::free),
                                        std::memory_order_acq_rel, std::memory_order_acquire))
      return true;
  }
}

void drop_slot(ReplySlot& slot) noexcept {
  if (!abandon(slot)) wait_until_done(slot);
  release_slot(slot);
}

bool wait_for_reply(ReplySlot& slot, std::chrono::nanoseconds timeout) {
  using Clock = std::chrono::steady_clock;
  if (ReplySlot::state_of(slot.word.load(std::memory_order_acquire)) == ReplySlot::done)
    return true;
  WorkerPool::hand_over();
  const auto start = Clock::now();
  const auto deadline = start + timeout;
  for (auto now = start; now - start < kPoll; now = Clock::now()) {
    for (int i = 0; i < 16; ++i) {
      if (ReplySlot::state_of(slot.word.load(std::memory_order_acquire)) == ReplySlot::done)
        return true;
      spin_pause();
    }
    if (now - start <= kReplySpin) continue;
    if (had_slow_reply) break;
    sched_yield();
  }
  for (;;) {
    std::uint64_t word = slot.word.load(std::memory_order_acquire);
    switch (ReplySlot::state_of(word)) {
      case ReplySlot::done:
      case ReplySlot::writing:
        wait_until_done(slot);
        had_slow_reply = Clock::now() - start > kSlowReply;
        return true;
      case ReplySlot::waiting:
        slot.word.compare_exchange_strong(word, with_state(word, ReplySlot::sleeping),
                                          std::memory_order_acq_rel);
        continue;
      case ReplySlot::sleeping: {
        const auto left = deadline - Clock::now();
        if (left.count() <= 0) {
          if (abandon(slot)) return false;
          continue;
        }
        futex_wait(slot, static_cast<std::uint32_t>(word), left);
        continue;
      }
      case ReplySlot::free:
        return false;
    }
  }
}

bool is_waiting(std::uint64_t origin) {
  return is_open_ask(slot_of(origin).word.load(std::memory_order_acquire), origin);
}

void note_effect(std::uint64_t origin) {
  if (origin_kind(origin) != OriginKind::slot) return;
  ReplySlot& slot = slot_of(origin);
  std::uint64_t word = slot.word.load(std::memory_order_acquire);
  while (is_open_ask(word, origin) &&
         !slot.word.compare_exchange_weak(word, word | ReplySlot::kHasEffect,
                                          std::memory_order_acq_rel, std::memory_order_acquire)) {
  }
}

bool complete(std::uint64_t origin, Envelope* reply) {
  std::uint64_t before;
  ReplySlot* slot = win(origin, before);
  if (slot == nullptr) {
    delete_envelope(reply);
    return false;
  }
  slot->reply = reply;
  finish(*slot, before);
  return true;
}

bool complete_with_error(std::uint64_t origin, Error error) {
  std::uint64_t before;
  ReplySlot* slot = win(origin, before);
  if (slot == nullptr) return false;
  if ((before & ReplySlot::kHasEffect) != 0) error = error_after_effect(std::move(error));
  slot->error = std::make_unique<Error>(std::move(error));
  finish(*slot, before);
  return true;
}

Pid asker_of(std::uint64_t origin) {
  if (origin_kind(origin) != OriginKind::slot) return {};
  ReplySlot& slot = slot_of(origin);
  Cell* cell = slot.asker.load(std::memory_order_relaxed);
  const std::uint32_t generation = slot.asker_generation.load(std::memory_order_relaxed);
  if (cell == nullptr || !is_waiting(origin)) return {};
  return PidAccess::make(cell, generation);
}

namespace {

using Word = std::atomic<std::int64_t>;

// What is known about an ask beyond the cache line of its slot.
struct AskTerms {
  // 0: no deadline; positive: the deadline in nanoseconds of the clock; negative: a timeout that
  // has not been converted to a deadline yet.
  Word deadline;
  std::atomic<const void*> group;
};

struct AllTerms {
  // Allocated for the first ask of the chunk and never freed.
  std::array<std::atomic<AskTerms*>, kChunks> chunks{};

  AskTerms& of(std::uint32_t index) {
    std::atomic<AskTerms*>& chunk = chunks[index / kSlotsPerChunk];
    AskTerms* terms = chunk.load(std::memory_order_acquire);
    if (terms == nullptr) terms = make(chunk);
    return terms[index % kSlotsPerChunk];
  }

 private:
  static AskTerms* make(std::atomic<AskTerms*>& chunk) {
    AskTerms* made = new AskTerms[kSlotsPerChunk]();
    AskTerms* there = nullptr;
    if (chunk.compare_exchange_strong(there, made, std::memory_order_acq_rel)) return made;
    delete[] made;
    return there;
  }
};

constinit AllTerms ask_terms;

}  // namespace

// Release: a thread that reads the word of a later ask also sees that the slot has a new
// generation.
void set_ask_deadline(const ReplySlot& slot, std::optional<TimePoint> deadline) {
  ask_terms.of(slot.index)
      .deadline.store(deadline ? deadline->time_since_epoch().count() : 0,
                      std::memory_order_release);
}

void set_ask_timeout(const ReplySlot& slot, std::chrono::nanoseconds timeout) {
  ask_terms.of(slot.index).deadline.store(-timeout.count(), std::memory_order_release);
}

std::optional<TimePoint> ask_deadline(std::uint64_t origin, const Clock& clock) {
  Word& word = ask_terms.of(slot_of(origin).index).deadline;
  std::int64_t value = word.load(std::memory_order_acquire);
  if (!is_waiting(origin)) return clock.now();
  if (value == 0) return {};
  if (value < 0) {
    const std::int64_t deadline =
        time_after(clock.now(), std::chrono::nanoseconds(-value)).time_since_epoch().count();
    // If several threads convert the timeout at the same time, the first result counts.
    if (word.compare_exchange_strong(value, deadline, std::memory_order_acq_rel)) value = deadline;
    if (value <= 0) return {};
  }
  return TimePoint(Duration(value));
}

void set_ask_group(const ReplySlot& slot, const void* group) {
  ask_terms.of(slot.index).group.store(group, std::memory_order_seq_cst);
}

void clear_ask_group(const ReplySlot& slot) {
  ask_terms.of(slot.index).group.store(nullptr, std::memory_order_release);
}

void fail_ask_group(const void* group, ErrorCode why) {
  MutexLock lock(table.mutex);
  const std::uint32_t slots = table.chunks * kSlotsPerChunk;
  lock.unlock();
  for (std::uint32_t index = 0; index < slots; ++index) {
    const std::atomic<const void*>& mark = ask_terms.of(index).group;
    while (mark.load() == group) {
      const ReplySlot& slot = slot_of(std::uint64_t{index} << 2);
      const std::uint64_t origin = origin_at(slot, slot.word.load(std::memory_order_acquire));
      // The mark that is read now belongs to that use of the slot, or else the use is over. If the
      // slot takes no reply, another thread is about to open or to release it.
      if (mark.load() != group || !complete_with_error(origin, Error(why)))
        std::this_thread::yield();
    }
  }
}

}  // namespace goakt::internal
