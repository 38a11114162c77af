#pragma once

#include "goakt/base/export.h"
#include "goakt/base/metrics/histogram.h"

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace goakt {

namespace internal {
// Begins the name of the actor that runs one attempt.
inline constexpr std::string_view kAttemptActorPrefix = "GoAktActivity-";
}  // namespace internal

class ActorSystem;

enum class AttemptEnd : std::uint8_t {
  succeeded,
  failed,
  refused,  // with a final error
  timed_out,
  canceled,
  postponed,  // The node had no room for its request.
  accepted,   // by the service, but without a result
};

inline constexpr std::array<std::string_view, 7> kAttemptEndNames = {
    "succeeded", "failed", "refused", "timed_out", "canceled", "postponed", "accepted"};

// The metrics of one kind of activity on one node.
struct ActivityMetric {
  std::string kind;
  std::uint64_t running = 0;  // slots in use
  std::uint64_t waiting = 0;  // in line for one
  std::array<std::uint64_t, kAttemptEndNames.size()> ended = {};
  Histogram duration_ns = {};
  // The last error, if attempts have done nothing but fail or time out for a minute. Else empty.
  std::string lasting_error = {};
};

// Returns them in the order of the kinds. Thread-safe.
GOAKT_INTERNAL_API std::vector<ActivityMetric> activity_metrics(const ActorSystem& system);

}  // namespace goakt
