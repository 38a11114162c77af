#include "goakt/base/metrics/histogram.h"

#include "goakt/base/random.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <cstdint>

namespace goakt::histogram_test {
namespace {

TEST_CASE("every value falls into the bucket whose ends hold it") {
  Rng rng(3);
  for (int i = 0; i < 100'000; ++i) {
    const auto value = rng() >> rng.below(64);
    const auto bucket = Histogram::bucket_of(value);
    REQUIRE(bucket < Histogram::kBuckets);
    REQUIRE(value <= Histogram::upper_end(bucket));
    if (bucket > 0) REQUIRE(value > Histogram::upper_end(bucket - 1));
  }
}

TEST_CASE("bucket ends grow by at most a thirty-second") {
  for (std::size_t i = 1; i < Histogram::kBuckets; ++i) {
    const auto lower = Histogram::upper_end(i - 1);
    const auto upper = Histogram::upper_end(i);
    REQUIRE(upper > lower);
    REQUIRE(upper - lower <= std::max<std::uint64_t>(1, lower / 32 + 1));
  }
}

TEST_CASE("all values of an empty histogram are zero") {
  const Histogram histogram;
  CHECK(histogram.count() == 0);
  CHECK(histogram.sum() == 0);
  CHECK(histogram.mean() == 0);
  CHECK(histogram.at_most(1'000) == 0);
}

TEST_CASE("a histogram counts the values up to the end of a bound's bucket") {
  Histogram histogram;
  for (std::uint64_t value = 1; value <= 2'000; ++value) histogram.record(value);
  CHECK(histogram.count() == 2'000);
  CHECK(histogram.sum() == 2'001'000);
  CHECK(histogram.mean() == 1'000.5);
  CHECK(histogram.at_most(0) == 0);
  CHECK(histogram.at_most(31) == 31);
  // This bucket has the values from 992 to 1007.
  CHECK(histogram.at_most(1'000) == 1'007);
  CHECK(histogram.at_most(1'000'000) == 2'000);
}

}  // namespace
}  // namespace goakt::histogram_test
