#pragma once

#include "goakt/base/export.h"

#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <numeric>

namespace goakt {

// A histogram of 64-bit values. It has a fixed size of 15 KB. Each value below 32 has its own
// bucket. Above that, there are 32 buckets per power of two, so a bucket ends at most 1/32 above
// its values. Not thread-safe.
class GOAKT_INTERNAL_API Histogram {
 public:
  static constexpr std::size_t kBuckets = 60 * 32;

  void record(std::uint64_t value) noexcept {
    ++buckets_[bucket_of(value)];
    ++count_;
    sum_ += value;
  }

  std::uint64_t count() const noexcept { return count_; }

  std::uint64_t sum() const noexcept { return sum_; }

  double mean() const noexcept;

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
  std::array<std::uint64_t, kBuckets> buckets_{};
  std::uint64_t count_ = 0;
  std::uint64_t sum_ = 0;
};

}  // namespace goakt
