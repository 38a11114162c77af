#pragma once

#include "goakt/actor/pid.h"
#include "goakt/base/mutex.h"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <unordered_map>

namespace goakt::admin {

// Computes how many messages per second an actor handles. The runtime only counts messages, so a
// rate needs two samples. An actor that is idle, or that has just started, needs only one.
// Sampling does not slow actors down. Thread-safe.
class Rates {
 public:
  using Clock = std::chrono::steady_clock;

  struct Rate {
    double per_second = 0;
    double window_seconds = 0;  // the length of the interval
  };

  // The number of samples that are kept. It bounds the memory of a request for a million actors.
  static constexpr std::size_t kMaxSamples = 16'384;

  // A rate over a longer time would not be a current one.
  static constexpr std::chrono::seconds kLongestWindow{5};
  static constexpr std::chrono::milliseconds kFirstWindow{200};

  // Returns nothing if it has only taken the first sample. Call it again after await_samples()
  // then.
  std::optional<Rate> of(const Pid& pid, Clock::time_point now = Clock::now());
  // Blocks for kFirstWindow.
  static void await_samples();

 private:
  struct Sample {
    Clock::time_point at;
    std::uint64_t processed = 0;
    std::optional<Rate> rate;
  };

  Mutex mutex_;
  std::unordered_map<Pid, Sample> samples_ GOAKT_GUARDED_BY(mutex_);
};

}  // namespace goakt::admin
