#include "goakt/base/async/quota.h"

#include "goakt/base/limits.h"

#include <doctest/doctest.h>

#include <cstdint>

namespace quota_test {

using namespace goakt;

TEST_CASE("a quota refuses and counts shares while it is used up") {
  Quota quota(Limit::requests_pool, 10);
  const std::uint64_t before = times_reached(Limit::requests_pool);
  const Quota::Share small = quota.take(9);
  Quota::Share large = quota.take(100);
  CHECK((small && large));
  CHECK(times_reached(Limit::requests_pool) == before);
  CHECK(!quota.take());
  CHECK(times_reached(Limit::requests_pool) == before + 1);
  large.reset();
  CHECK(quota.used() == 9);
  CHECK(quota.take() != nullptr);
}

}  // namespace quota_test
