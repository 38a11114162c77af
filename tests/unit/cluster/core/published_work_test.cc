#include "goakt/cluster/members/published_work.h"

#include "goakt/base/metrics/plausible_work.h"
#include "goakt/base/random.h"
#include "goakt/cluster/members/member_status.h"

#include <doctest/doctest.h>

#include <limits>
#include <string>

namespace published_work_test {

using namespace goakt;
using namespace goakt::cluster;

struct Publisher {
  void measure(const NodeWork& work) {
    const NodeWork next = work_to_publish(published, work);
    if (next != published) ++changes;
    published = next;
  }

  NodeWork published;
  int changes = 0;
};

NodeWork received(const std::string& work) {
  return MemberStatus::decode(R"({"id":"a","work":)" + work + "}").value().work;
}

TEST_CASE("the work in a status is read as it was written, and is 0 in a status that has none") {
  const MemberStatus status{.id = "a", .work = {12.07, 0.93}};
  CHECK((MemberStatus::decode(status.encode()) == status));
  CHECK((MemberStatus::decode(R"({"id":"a"})").value().work == NodeWork()));
}

TEST_CASE("absurd figures of work are brought into their ranges") {
  CHECK((received(R"({"load":-3,"utilization":-0.5})") == NodeWork()));
  CHECK((received(R"({"load":1e308,"utilization":7})") == NodeWork{kMaxPlausibleLoad, 1}));
  CHECK_FALSE(MemberStatus::decode(R"({"id":"a","work":{"load":"NaN"}})"));
  using Limits = std::numeric_limits<double>;
  CHECK((plausible_work({Limits::quiet_NaN(), Limits::infinity()}) ==
         NodeWork{kMaxPlausibleLoad, 1}));
}

TEST_CASE("steady work with noise is published once, or twice at the limit of saturation") {
  for (int percent = 0; percent <= 100; ++percent) {
    INFO(percent, "%");
    Rng random(1);
    Publisher node;
    for (int i = 0; i < 1'000; ++i) {
      const double utilization = percent / 100.0 + 0.08 * (random.uniform() - 0.5);
      node.measure({utilization, utilization});
    }
    CHECK(node.changes <= (percent <= 10 ? 0 : percent >= 75 && percent <= 84 ? 2 : 1));
  }
  Publisher backlog;
  for (int i = 0; i < 100; ++i) backlog.measure({11.0 + i % 3, 1});
  CHECK(backlog.changes == 1);
}

TEST_CASE("saturation, its end, a longer backlog and idleness are published") {
  CHECK(work_to_publish({0.78, 0.78}, {0.8, 0.8}).is_saturated());
  CHECK(work_to_publish({0.8, 0.8}, {0.75, 0.75}).is_saturated());
  CHECK_FALSE(work_to_publish({0.8, 0.8}, {0.69, 0.69}).is_saturated());
  CHECK((work_to_publish({4, 1}, {6, 1}) == NodeWork{6, 1}));
  CHECK((work_to_publish({0.1, 0.1}, {0.01, 0.01}) == NodeWork()));
}

}  // namespace published_work_test
