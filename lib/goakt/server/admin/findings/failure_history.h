#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/metrics/outcomes.h"
#include "goakt/base/mutex.h"

#include <cstdint>
#include <deque>
#include <functional>
#include <vector>

namespace goakt::admin {

// Returns true if the kind has failed recently, and has never been seen to work. Actors that run
// prove a kind whose only failures are those of other starts.
GOAKT_INTERNAL_API bool has_only_failed(const KindOutcomes& kind);

enum class KindHealth : std::uint8_t { sound, failing, broken };

// Judges a kind of this node by whether it has ever worked in this version. `others` has the
// outcomes of all other members with that version. A single success makes it sound, so no number of
// bad messages can make a kind broken that works. Nor can one end user, or the messages to one
// actor.
GOAKT_INTERNAL_API KindHealth judge_version(KindOutcomes kind, const std::vector<Outcomes>& others);

// Finds the kinds of this node whose attempts have recently failed more often than not, by
// comparing the counts of successive checks. Thread-safe.
class GOAKT_INTERNAL_API FailureHistory {
 public:
  struct Assessed {
    KindOutcomes outcomes;
    bool is_failing = false;
  };

  // `failures` is the result of count_failures(). Calls `count`, which visits all actors, only if
  // there can be a finding, and otherwise returns nothing. Leaves out activities and projections,
  // which retry by themselves and have their own findings.
  std::vector<Assessed> assess(const Outcomes& failures, const std::function<Outcomes()>& count,
                               TimePoint now);

 private:
  struct Sample {
    TimePoint at;
    Outcomes outcomes;
  };

  bool is_failing(const KindOutcomes& kind) const GOAKT_REQUIRES(mutex_);

  Mutex mutex_;
  // The oldest first. Only that one can be older than KindOutcomes::kRecent. Initially it stands
  // for the start of the process.
  std::deque<Sample> samples_ GOAKT_GUARDED_BY(mutex_){Sample{TimePoint::min(), {}}};
  // At the last count.
  std::uint64_t failures_ GOAKT_GUARDED_BY(mutex_) = 0;
  bool had_trouble_ GOAKT_GUARDED_BY(mutex_) = false;
};

}  // namespace goakt::admin
