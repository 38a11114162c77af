#include "goakt/actor/internal/dispatch/timing_wheel.h"

#include "goakt/base/random.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <utility>
#include <vector>

namespace timing_wheel_test {

using goakt::internal::TimerEntry;
using goakt::internal::TimingWheel;

namespace {

TimerEntry& add(TimingWheel& wheel, std::int64_t tick) {
  TimerEntry& entry = *wheel.acquire();
  wheel.insert(entry, tick);
  return entry;
}

// The ticks of all entries that are due at `now`, in the order in which the wheel returns them.
std::vector<std::int64_t> due(TimingWheel& wheel, std::int64_t now) {
  std::vector<std::int64_t> ticks;
  while (TimerEntry* entry = wheel.take_due(now)) {
    ticks.push_back(entry->tick);
    wheel.release(*entry);
  }
  return ticks;
}

using Ticks = std::vector<std::int64_t>;

}  // namespace

TEST_CASE("a timing wheel returns entries at their tick and not before") {
  TimingWheel wheel;
  CHECK(wheel.bound() == TimingWheel::kNever);
  add(wheel, 5);
  add(wheel, 3);
  CHECK(wheel.size() == 2);
  CHECK(due(wheel, 2).empty());
  CHECK(due(wheel, 3) == Ticks{3});
  CHECK(due(wheel, 4).empty());
  CHECK(due(wheel, 100) == Ticks{5});
  CHECK(wheel.size() == 0);
}

TEST_CASE("entries of every level and beyond come in the order of their ticks") {
  const Ticks ticks = {0,          1,
                       255,        256,
                       257,        65'535,
                       65'536,     0xff'ffff,
                       0x100'0000, 0xffff'ffff,
                       1LL << 32,  (1LL << 32) + 1,
                       1LL << 40,  (1LL << 40) + 300};
  TimingWheel wheel;
  for (auto tick = ticks.rbegin(); tick != ticks.rend(); ++tick) add(wheel, *tick);
  for (const std::int64_t tick : ticks) {
    CHECK(due(wheel, tick - 1).empty());
    CHECK(due(wheel, tick) == Ticks{tick});
  }
}

TEST_CASE("entries of one tick keep the order in which they were inserted") {
  constexpr std::int64_t kTick = 70'000;  // above the lowest level
  TimingWheel wheel;
  TimerEntry& first = add(wheel, kTick);
  CHECK(due(wheel, kTick - 10).empty());  // moves the first one down to the lowest level
  TimerEntry& second = add(wheel, kTick);
  CHECK(wheel.take_due(kTick) == &first);
  CHECK(wheel.take_due(kTick) == &second);
}

TEST_CASE("an overdue entry is due at once") {
  TimingWheel wheel;
  add(wheel, 1'000);
  CHECK(due(wheel, 1'000) == Ticks{1'000});
  add(wheel, 10);
  CHECK(wheel.bound() <= 1'000);
  CHECK(due(wheel, 1'000).size() == 1);
}

TEST_CASE("a removed entry does not become due, and its id ends with its release") {
  TimingWheel wheel;
  TimerEntry& entry = add(wheel, 10);
  add(wheel, 10);
  const std::uint32_t index = entry.index;
  const std::uint32_t generation = entry.generation;
  CHECK(wheel.find(index, generation) == &entry);
  CHECK(wheel.find(index, generation + 1) == nullptr);
  CHECK(wheel.find(1'000'000, generation) == nullptr);
  wheel.remove(entry);
  CHECK(wheel.find(index, generation) == nullptr);
  wheel.release(entry);
  CHECK(due(wheel, 20) == Ticks{10});
  TimerEntry& again = add(wheel, 30);
  CHECK(wheel.find(again.index, again.generation) == &again);
  CHECK(wheel.find(index, generation) == nullptr);
}

TEST_CASE("the bound is never later than the next entry") {
  TimingWheel wheel;
  goakt::Rng rng(1);
  Ticks waiting;
  std::int64_t now = 0;
  for (int i = 0; i < 5'000; ++i) {
    // Distances of all magnitudes.
    const std::int64_t tick = now + static_cast<std::int64_t>(rng.below(1ull << rng.below(34)));
    add(wheel, tick);
    waiting.push_back(tick);
    std::sort(waiting.begin(), waiting.end());
    REQUIRE(wheel.bound() <= wheel.close_bound());
    REQUIRE(wheel.close_bound() <= waiting.front());
    if (waiting.size() <= 16) REQUIRE(wheel.close_bound() == waiting.front());
    if (i % 3 != 0) continue;
    now = std::max(now, waiting[waiting.size() / 8]);
    const auto end = std::upper_bound(waiting.begin(), waiting.end(), now);
    REQUIRE(due(wheel, now) == Ticks(waiting.begin(), end));
    waiting.erase(waiting.begin(), end);
  }
  CHECK(wheel.size() == waiting.size());
}

TEST_CASE("an empty wheel jumps over the time in which it stood still") {
  TimingWheel wheel;
  wheel.jump(1LL << 33);
  add(wheel, (1LL << 33) + 2);
  CHECK(wheel.bound() == (1LL << 33) + 2);
  CHECK(due(wheel, (1LL << 33) + 2).size() == 1);
}

}  // namespace timing_wheel_test
