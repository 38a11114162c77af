#include "goakt/actor/internal/cell/failure_log.h"

#include "goakt/base/metrics/valid_text.h"

#include <algorithm>
#include <functional>
#include <utility>

namespace goakt::internal {

namespace {

bool is_recent_failure(TimePoint at, TimePoint now) {
  return now - at < KindOutcomes::kRecent;
}

}  // namespace

void FailureLog::add(Cause cause, std::string_view source, std::string_view error, TimePoint now) {
  const std::uint64_t id = std::hash<std::string_view>()(source);
  std::string text = metrics::valid_text(error, KindOutcomes::kMaxErrorBytes);
  MutexLock lock(mutex_);
  ++(counts_.*cause);
  last_error_.swap(text);
  std::erase_if(sources_, [id](const Source& one) { return one.id == id; });
  if (sources_.size() == KindOutcomes::kMaxSources) sources_.erase(sources_.begin());
  sources_.push_back({id, now});
}

void FailureLog::add_restart() {
  MutexLock lock(mutex_);
  ++counts_.restarts;
}

void FailureLog::extend_streak(const Pid& actor, std::uint64_t processed, std::string_view error,
                               TimePoint now) {
  Streak streak{actor, 1, processed, now, metrics::valid_text(error, KindOutcomes::kMaxErrorBytes)};
  MutexLock lock(mutex_);
  if (const auto former = std::ranges::find(streaks_, actor, &Streak::actor);
      former != streaks_.end()) {
    if (processed <= former->processed + 1 && is_recent_failure(former->at, now))
      streak.restarts += former->restarts;
    streaks_.erase(former);
  } else if (streaks_.size() == kMaxStreaks) {
    // Many actors that fail once must not displace one that keeps failing.
    streaks_.erase(std::ranges::min_element(streaks_, {}, [now](const Streak& one) {
      return is_recent_failure(one.at, now) ? one.restarts : 0;
    }));
  }
  streaks_.push_back(std::move(streak));
}

void FailureLog::add_to(KindOutcomes& outcomes, TimePoint now) const {
  MutexLock lock(mutex_);
  outcomes.counts += counts_;
  if (!last_error_.empty()) outcomes.last_error = last_error_;
  for (const Source& one : sources_)
    if (is_recent_failure(one.at, now)) outcomes.sources.push_back(one.id);
}

std::vector<FailureLog::Streak> FailureLog::streaks(TimePoint now) const {
  std::vector<Streak> recent;
  MutexLock lock(mutex_);
  for (const Streak& one : streaks_)
    if (is_recent_failure(one.at, now)) recent.push_back(one);
  return recent;
}

}  // namespace goakt::internal
