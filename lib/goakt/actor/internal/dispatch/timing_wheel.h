#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <memory>
#include <vector>

namespace goakt::internal {

// One timer in a TimingWheel: its due time and the function to call. An entry occupies two cache
// lines, and is reused for later timers.
struct alignas(64) TimerEntry {
  TimerEntry* next = nullptr;
  TimerEntry* previous = nullptr;
  std::int64_t tick = 0;
  // Calls the stored function if `run` is set. Destroys it in any case.
  void (*use)(TimerEntry& entry, bool run) = nullptr;
  std::uint32_t index = 0;
  std::uint32_t generation = 1;  // of this use: distinguishes it from former ones
  std::int16_t place = -1;       // level * 256 + slot, or -1 if the entry is in no list
  bool trivial = false;          // the function has a trivial destructor
  alignas(std::max_align_t) std::byte storage[80];
};

static_assert(sizeof(TimerEntry) == 128);

// A hierarchical timing wheel, which stores timers by the tick at which they are due. Its four
// levels of 256 slots cover 2^32 ticks; timers beyond that range are kept in an overflow list.
//
// To place a timer, its tick and the current tick are compared as numbers in base 256. The highest
// digit in which they differ selects the level, and the timer's value of that digit selects the
// slot. Timers with the same tick are therefore always in the same slot, and keep the order in
// which they were inserted. Not thread-safe.
class TimingWheel {
 public:
  static constexpr std::int64_t kNever = std::numeric_limits<std::int64_t>::max();

  // Returns an unused entry, to be filled and inserted.
  TimerEntry* acquire();
  // Makes an entry that is in no list available again.
  void release(TimerEntry& entry);
  // Returns null if that use of the entry has ended or the entry is in no list.
  TimerEntry* find(std::uint32_t index, std::uint32_t generation);

  void insert(TimerEntry& entry, std::int64_t tick);
  void remove(TimerEntry& entry);
  // Advances to `now` at most, and removes and returns the next entry that is due. Returns null if
  // there is none.
  TimerEntry* take_due(std::int64_t now);
  // Removes and returns any entry, or null if the wheel is empty.
  TimerEntry* take_any();

  // A lower bound for the tick of the next entry; kNever if the wheel is empty.
  std::int64_t bound() const;
  // The same, but exact unless many entries share the next slot. A thread that sleeps until then
  // does not wake merely to move a few entries to a lower level.
  std::int64_t close_bound() const;

  std::size_t size() const { return size_; }

  // Advances an empty wheel in one step.
  void jump(std::int64_t now) { current_ = now > current_ ? now : current_; }

 private:
  static constexpr int kLevels = 4;
  static constexpr int kSlots = 256;
  static constexpr int kFar = kLevels * kSlots;  // place of the list for later entries
  static constexpr std::size_t kChunk = 64;      // entries allocated at once

  struct List {
    TimerEntry* first = nullptr;
    TimerEntry* last = nullptr;
  };

  // Returns the list for entries of that tick.
  int place_of(std::int64_t tick) const;
  void place(TimerEntry& entry);
  void unlink(TimerEntry& entry);
  // Distributes the entries of a slot over the lower levels.
  void cascade(int place);
  // Returns the first used slot of a level behind `slot`, or -1.
  int next_slot(int level, int slot) const;

  std::int64_t current_ = 0;
  std::size_t size_ = 0;
  std::array<List, kFar + 1> lists_;
  std::array<std::array<std::uint64_t, kSlots / 64>, kLevels> used_{};  // one bit per slot
  std::vector<std::unique_ptr<TimerEntry[]>> chunks_;
  TimerEntry* free_ = nullptr;
};

}  // namespace goakt::internal
