#include "goakt/remote/wire/durations.h"

#include "goakt/base/checked_time.h"

#include <google/protobuf/duration.pb.h>

namespace goakt::wire {

namespace {

constexpr std::int64_t kSecond = 1'000'000'000;

}  // namespace

std::chrono::nanoseconds to_nanoseconds(std::int64_t seconds, std::int32_t nanos) noexcept {
  return saturated_sum(std::chrono::seconds(seconds), std::chrono::nanoseconds(nanos));
}

std::chrono::nanoseconds to_nanoseconds(const google::protobuf::Duration& duration) {
  return to_nanoseconds(duration.seconds(), duration.nanos());
}

void set_duration(google::protobuf::Duration& duration, std::chrono::nanoseconds value) {
  duration.set_seconds(value.count() / kSecond);
  duration.set_nanos(static_cast<std::int32_t>(value.count() % kSecond));
}

}  // namespace goakt::wire
