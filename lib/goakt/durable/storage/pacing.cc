#include "goakt/durable/storage/pacing.h"

#include <algorithm>

namespace goakt::storage {

namespace {

// A commit that just misses a flush of the log takes twice as long even on an idle server.
constexpr int kSlowBatchFactor = 3;
constexpr int kMaxGaugeScore = 32;
// The database may have moved since.
constexpr auto kGaugeMemory = std::chrono::seconds(30);

}  // namespace

void Pacing::Gauge::record(Duration duration, TimePoint now) {
  if (duration <= fastest_ || now >= valid_until_) {
    fastest_ = duration;
    valid_until_ = now + kGaugeMemory;
  }
  const bool is_slow = duration / kSlowBatchFactor > fastest_;
  score_ = std::clamp(score_ + (is_slow ? 1 : -1), 0, kMaxGaugeScore);
}

bool Pacing::Gauge::is_busy() const {
  return score_ > kMaxGaugeScore / 4;
}

std::optional<TimePoint> Pacing::hold_until(const Batcher& batcher, TimePoint now) const {
  const auto oldest = std::ranges::upper_bound(departures_, now - kPatience);
  const auto under_way = static_cast<std::size_t>(departures_.end() - oldest);
  if (under_way == 0 || !batcher.has_work_of(1) ||
      batcher.has_work_of(under_way * kWorthwhileCalls))
    return {};
  return *oldest + kPatience;
}

Batcher::Mixing Pacing::mixing() const {
  return commits_.is_busy() || commits_.fastest() / 2 <= reads_.fastest()
             ? Batcher::Mixing::all
             : Batcher::Mixing::reads_or_writes;
}

void Pacing::on_departure(const Batch& batch, TimePoint now) {
  const Gauge& gauge = std::ranges::any_of(batch.calls, &Call::writes) ? commits_ : reads_;
  if (gauge.is_busy() && !batch.is_apart) departures_.push_back(now);
}

void Pacing::record(const Batch& batch, TimePoint departure, TimePoint now) {
  if (!batch.results || batch.is_apart) return;
  bool has_written = false;
  for (std::size_t i = 0; i < batch.calls.size() && !has_written; ++i)
    has_written = batch.calls[i]->writes() && (*batch.results)[i].has_value();
  (has_written ? commits_ : reads_).record(now - departure, now);
}

void Pacing::on_return(TimePoint departure) {
  if (const auto found = std::ranges::find(departures_, departure); found != departures_.end())
    departures_.erase(found);
}

}  // namespace goakt::storage
