#include "goakt/base/metrics/histogram.h"

#include <cmath>

namespace goakt {

static_assert(Histogram::bucket_of(std::numeric_limits<std::uint64_t>::max()) ==
              Histogram::kBuckets - 1);
static_assert(Histogram::upper_end(Histogram::kBuckets - 1) ==
              std::numeric_limits<std::uint64_t>::max());

void Histogram::merge(const Histogram& other) noexcept {
  for (std::size_t i = 0; i < kBuckets; ++i) buckets_[i] += other.buckets_[i];
  count_ += other.count_;
  sum_ += other.sum_;
  min_ = std::min(min_, other.min_);
  max_ = std::max(max_, other.max_);
}

double Histogram::mean() const noexcept {
  return count_ == 0 ? 0 : static_cast<double>(sum_) / static_cast<double>(count_);
}

std::uint64_t Histogram::percentile(double percent) const noexcept {
  if (count_ == 0) return 0;
  const double share = std::clamp(percent, 0.0, 100.0) / 100;
  const auto wanted = std::max<std::uint64_t>(
      1, static_cast<std::uint64_t>(std::ceil(share * static_cast<double>(count_))));
  std::uint64_t seen = 0;
  for (std::size_t i = 0; i < kBuckets; ++i) {
    seen += buckets_[i];
    if (seen >= wanted) return std::clamp(upper_end(i), min_, max_);
  }
  return max_;
}

}  // namespace goakt
