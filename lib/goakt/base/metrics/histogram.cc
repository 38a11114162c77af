#include "goakt/base/metrics/histogram.h"

#include <limits>

namespace goakt {

static_assert(Histogram::bucket_of(std::numeric_limits<std::uint64_t>::max()) ==
              Histogram::kBuckets - 1);
static_assert(Histogram::upper_end(Histogram::kBuckets - 1) ==
              std::numeric_limits<std::uint64_t>::max());

double Histogram::mean() const noexcept {
  return count_ == 0 ? 0 : static_cast<double>(sum_) / static_cast<double>(count_);
}

}  // namespace goakt
