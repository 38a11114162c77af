#include "goakt/cluster/datacenter/core/silent_datacenters.h"

#include <doctest/doctest.h>

namespace silent_datacenters_test {

using namespace goakt;
using datacenter::SilentDatacenters;
using Request = SilentDatacenters::Request;

TEST_CASE("after a timeout, a datacenter gets one probe at a time until it responds") {
  const TimePoint now;
  SilentDatacenters silent;
  CHECK(silent.begin("nyc", now) == Request::awaited);
  silent.finish("nyc", true, now);
  CHECK(silent.begin("nyc", now) == Request::probe);
  CHECK(silent.begin("nyc", now) == Request::none);
  CHECK(silent.begin("fra", now) == Request::awaited);
  silent.finish("nyc", true, now);
  CHECK(silent.begin("nyc", now) == Request::probe);
  silent.finish("nyc", false, now);
  CHECK(silent.begin("nyc", now) == Request::awaited);
}

TEST_CASE("a timeout of a datacenter is forgotten if no lookup follows") {
  const TimePoint now;
  SilentDatacenters silent;
  silent.finish("nyc", true, now);
  CHECK(silent.begin("nyc", now + SilentDatacenters::kPeriod) == Request::awaited);
}

}  // namespace silent_datacenters_test
