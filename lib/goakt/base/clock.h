#pragma once

#include "goakt/base/export.h"

#include <atomic>
#include <chrono>
#include <concepts>
#include <cstdint>
#include <utility>

namespace goakt {

// A length of time, of at most 292 years. Parameters and options have the type Timespan instead.
using Duration = std::chrono::nanoseconds;
// A point of the monotonic clock. Condition variables accept this type directly.
using TimePoint = std::chrono::time_point<std::chrono::steady_clock, std::chrono::nanoseconds>;
// A time of day. Use TimePoint for deadlines, because the wall clock can jump.
using WallTime = std::chrono::time_point<std::chrono::system_clock, std::chrono::nanoseconds>;

// The longest timeout, delay or interval. Adding it to the current time cannot overflow.
inline constexpr std::chrono::years kLongestTimespan{100};

namespace internal {

// True for the period of a duration that converts to Unit without loss.
template <class Period, class Unit>
concept MultipleOf = std::convertible_to<std::chrono::duration<std::int64_t, Period>, Unit>;

}  // namespace internal

// A duration in the unit `Unit` that cannot overflow when it is converted from a coarser unit.
// Instead, any value beyond kLongestTimespan (100 years) becomes kLongestTimespan. With the
// conversions of std::chrono, 400 years or hours::max() would overflow into a negative number of
// nanoseconds.
template <class Unit>
class TimespanIn : public Unit {
 public:
  // Zero.
  constexpr TimespanIn() noexcept : Unit(0) {}

  // Converts a duration such as 5s.
  template <std::integral Rep, internal::MultipleOf<Unit> Period>
  constexpr TimespanIn(std::chrono::duration<Rep, Period> value) noexcept  // NOLINT
      : Unit(bounded(value)) {}

 private:
  template <class Given>
  static constexpr Unit bounded(Given value) noexcept {
    using Wide = std::chrono::duration<std::int64_t, typename Given::period>;
    constexpr std::int64_t kMost = std::chrono::duration_cast<Wide>(kLongestTimespan).count();
    if (std::cmp_greater(value.count(), kMost)) return kLongestTimespan;
    if (std::cmp_less(value.count(), -kMost)) return -kLongestTimespan;
    return value;
  }
};

// The type in which the API takes timeouts, delays and intervals. Use it as a Duration.
using Timespan = TimespanIn<Duration>;
// The same, for options that count whole milliseconds.
using CoarseTimespan = TimespanIn<std::chrono::milliseconds>;

// The source of time. Code that needs the time takes a Clock as a parameter, so that tests and
// simulations can control it. Thread-safe.
class GOAKT_API Clock {
 public:
  Clock() = default;
  Clock(const Clock&) = delete;
  Clock& operator=(const Clock&) = delete;
  virtual ~Clock();

  // Returns the monotonic time, for deadlines and measurements.
  virtual TimePoint now() const noexcept = 0;
  // Returns now() in milliseconds, but may lag behind it by one kernel tick (4 ms). Costs a quarter
  // of now(). Monotonic.
  virtual std::int64_t coarse_ms() const noexcept = 0;
  // Returns the time of day, for display and for messages. It can jump forwards and backwards.
  virtual WallTime wall() const noexcept = 0;
  // Blocks the calling thread. In an actor, use ReceiveContext::sleep instead.
  virtual void sleep_for(Duration duration) = 0;
};

// The clocks of the operating system.
class GOAKT_API SystemClock final : public Clock {
 public:
  // Returns the object that the whole process shares.
  static SystemClock& instance() noexcept;

  TimePoint now() const noexcept override;
  std::int64_t coarse_ms() const noexcept override;
  WallTime wall() const noexcept override;
  void sleep_for(Duration duration) override;
};

// A clock for tests, whose time moves only when the test moves it. sleep_for() does not block, but
// advances the clock by the given duration, as advance() does.
class GOAKT_API FakeClock final : public Clock {
 public:
  // now() starts at about 11 days, so that tests can subtract from it.
  explicit FakeClock(WallTime wall = WallTime(std::chrono::seconds(1'700'000'000)));

  // Moves the monotonic clock and the wall clock forward.
  void advance(Duration duration) noexcept;
  // Sets the wall clock, as an operator or NTP would, but not the monotonic one.
  void set_wall(WallTime wall) noexcept;

  TimePoint now() const noexcept override;
  std::int64_t coarse_ms() const noexcept override;
  WallTime wall() const noexcept override;
  void sleep_for(Duration duration) override;

 private:
  std::atomic<std::int64_t> now_ns_;
  std::atomic<std::int64_t> wall_offset_ns_;
};

}  // namespace goakt
