#pragma once

#include "goakt/base/export.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <numeric>

namespace goakt {

// A histogram of 64-bit values, for computing percentiles. It has a fixed size of 15 KB. Each value
// below 32 has its own bucket. Above that, there are 32 buckets per power of two, so a percentile
// is too high by at most 1/32. Not thread-safe: use one per thread and merge them.
class GOAKT_INTERNAL_API Histogram {
 public:
  static constexpr std::size_t kBuckets = 60 * 32;

  void record(std::uint64_t value) noexcept { add(bucket_of(value), 1, value, value, value); }

  void merge(const Histogram& other) noexcept;

  std::uint64_t count() const noexcept { return count_; }

  std::uint64_t sum() const noexcept { return sum_; }

  double mean() const noexcept;

  // The exact minimum and maximum, or 0 if the histogram is empty.
  std::uint64_t min() const noexcept { return count_ == 0 ? 0 : min_; }

  std::uint64_t max() const noexcept { return max_; }

  // Returns a value that `percent` percent of the values do not exceed, for example
  // percentile(99.9). Returns 0 if the histogram is empty.
  std::uint64_t percentile(double percent) const noexcept;

  // Returns the number of values up to `end`, including all of its bucket.
  std::uint64_t at_most(std::uint64_t end) const noexcept {
    return std::accumulate(buckets_.data(), buckets_.data() + bucket_of(end) + 1, std::uint64_t{0});
  }

  static constexpr std::size_t bucket_of(std::uint64_t value) noexcept {
    if (value < 32) return value;
    const auto power = static_cast<unsigned>(std::bit_width(value)) - 1;
    return (power - 4) * 32 + ((value >> (power - 5)) & 31);
  }

  // Returns the largest value in a bucket.
  static constexpr std::uint64_t upper_end(std::size_t bucket) noexcept {
    if (bucket < 32) return bucket;
    const auto shift = bucket / 32 - 1;
    return ((std::uint64_t{bucket % 32} + 33) << shift) - 1;
  }

 private:
  void add(std::size_t bucket, std::uint64_t count, std::uint64_t sum, std::uint64_t min,
           std::uint64_t max) noexcept {
    buckets_[bucket] += count;
    count_ += count;
    sum_ += sum;
    min_ = std::min(min_, min);
    max_ = std::max(max_, max);
  }

  std::array<std::uint64_t, kBuckets> buckets_{};
  std::uint64_t count_ = 0;
  std::uint64_t sum_ = 0;
  std::uint64_t min_ = std::numeric_limits<std::uint64_t>::max();
  std::uint64_t max_ = 0;
};

}  // namespace goakt
