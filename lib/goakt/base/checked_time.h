#pragma once

#include "goakt/base/clock.h"

#include <chrono>
#include <concepts>
#include <cstdint>

// Arithmetic for times that come from outside: configuration, requests, other nodes, and callers of
// the library. 64-bit nanoseconds hold 292 years. A result beyond that becomes the nearest possible
// value, whereas the operators of std::chrono would overflow, which is undefined behaviour.
namespace goakt {

template <std::integral Rep, class Period>
constexpr Duration saturated(std::chrono::duration<Rep, Period> value) noexcept {
  using Factor = std::ratio_divide<Period, std::nano>;
  static_assert(Factor::den == 1, "the unit must be a multiple of a nanosecond");
  std::int64_t count = 0;
  if (__builtin_mul_overflow(value.count(), Factor::num, &count))
    return value.count() < 0 ? Duration::min() : Duration::max();
  return Duration(count);
}

template <std::integral A, class UnitA, std::integral B, class UnitB>
constexpr Duration saturated_sum(std::chrono::duration<A, UnitA> a,
                                 std::chrono::duration<B, UnitB> b) noexcept {
  std::int64_t sum = 0;
  if (__builtin_add_overflow(std::int64_t{saturated(a).count()}, std::int64_t{saturated(b).count()},
                             &sum))
    return b.count() < 0 ? Duration::min() : Duration::max();
  return Duration(sum);
}

// Returns the time at which `duration` has passed since `time`.
template <class Clock, std::integral Rep, class Period>
constexpr std::chrono::time_point<Clock, Duration> time_after(
    std::chrono::time_point<Clock, Duration> time,
    std::chrono::duration<Rep, Period> duration) noexcept {
  return std::chrono::time_point<Clock, Duration>(saturated_sum(time.time_since_epoch(), duration));
}

// Splits a wall-clock time into whole seconds, rounded down, and the remaining nanoseconds. Use it
// instead of std::chrono::floor, which overflows for times close to WallTime::min().
struct SplitTime {
  std::chrono::sys_seconds whole;
  Duration rest;

  constexpr explicit SplitTime(WallTime time) noexcept
      : whole(std::chrono::seconds(time.time_since_epoch() / std::chrono::seconds(1))),
        rest(time.time_since_epoch() % std::chrono::seconds(1)) {
    if (rest >= Duration::zero()) return;
    whole -= std::chrono::seconds(1);
    rest += std::chrono::seconds(1);
  }
};

}  // namespace goakt
