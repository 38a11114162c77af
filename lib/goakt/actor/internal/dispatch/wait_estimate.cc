#include "goakt/actor/internal/dispatch/wait_estimate.h"

#include <algorithm>

namespace goakt::internal {

namespace {

// The pace is measured in periods of at least this time, each of which has seen progress.
constexpr std::chrono::milliseconds kPacePeriod{250};

// Divides, because the product could overflow.
bool takes_longer(std::uint64_t items, Duration pace, Duration time) {
  return items != 0 && pace > time / static_cast<Duration::rep>(items);
}

}  // namespace

void WaitEstimate::observe(std::uint64_t length, std::uint64_t taken, TimePoint now) {
  const bool may_have_emptied = length == 0 || taken - taken_ >= length_;
  length_ = length;
  taken_ = taken;
  observed_at_ = now;
  if (may_have_emptied) {
    filled_since_ = now;
    has_emptied_in_period_ = true;
    // In an overload the pace is kept, because the queue would overflow while it is measured again.
    if (!is_overloaded(now)) {
      paces_ = {};
      return begin_period(now);
    }
  }
  const auto progress = static_cast<Duration::rep>(taken - taken_before_period_);
  if (progress == 0 || now - period_begin_ < kPacePeriod) return;
  Duration pace = (now - period_begin_) / progress;
  // A period with idle time can only show that the queue has become faster.
  if (has_emptied_in_period_) pace = std::min(pace, std::ranges::max(paces_));
  paces_ = {pace, paces_[0], paces_[1]};
  begin_period(now);
}

void WaitEstimate::begin_period(TimePoint now) {
  period_begin_ = now;
  taken_before_period_ = taken_;
  has_emptied_in_period_ = false;
}

bool WaitEstimate::would_time_out(std::uint64_t ahead, Duration timeout, TimePoint now) const {
  return now - filled_since_ >= timeout / 5 &&
         takes_longer(ahead, std::ranges::min(paces_), timeout);
}

bool WaitEstimate::may_outlast(std::uint64_t ahead, Duration time) const {
  return takes_longer(ahead, std::ranges::max(paces_), time);
}

// All calls of a queue have expired after one timeout. If it still has no room after two, other
// work keeps it long, and refusing the calls that it could serve would not shorten it.
bool WaitEstimate::is_overloaded(TimePoint now) const {
  return has_refused_since(now - kCalm) && (now - admitted_at_) / 2 < refused_timeout_;
}

// Calls with the same timeout differ in how much of it is left when they arrive.
bool WaitEstimate::is_overloaded_for(Duration timeout, TimePoint now) const {
  return is_overloaded(now) && timeout - timeout / 4 <= refused_timeout_;
}

void WaitEstimate::note_refusal(Duration timeout, TimePoint now) {
  if (!is_overloaded(now)) {
    refused_timeout_ = timeout;
    admitted_at_ = now;
  }
  // Impatient callers do not prolong an overload either.
  if (timeout < refused_timeout_ / 2) return;
  refused_timeout_ = std::max(refused_timeout_, timeout);
  refused_at_ = now;
}

}  // namespace goakt::internal
