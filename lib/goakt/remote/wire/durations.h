#pragma once

#include "goakt/base/export.h"

#include <chrono>
#include <cstdint>

namespace google::protobuf {
class Duration;
}

// Converts protobuf's durations, which have seconds and nanoseconds, to 64-bit nanoseconds and
// back. Values beyond 292 years are clamped.
namespace goakt::wire {

GOAKT_INTERNAL_API std::chrono::nanoseconds to_nanoseconds(std::int64_t seconds,
                                                           std::int32_t nanos) noexcept;
GOAKT_INTERNAL_API std::chrono::nanoseconds to_nanoseconds(
    const google::protobuf::Duration& duration);
GOAKT_INTERNAL_API void set_duration(google::protobuf::Duration& duration,
                                     std::chrono::nanoseconds value);

}  // namespace goakt::wire
