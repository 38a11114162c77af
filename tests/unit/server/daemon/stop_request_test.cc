#include "goakt/server/daemon/signals.h"

#include <doctest/doctest.h>

namespace stop_request_test {

using namespace goakt;
using namespace std::chrono_literals;

TEST_CASE("signals within a second of the first one are the same request, later ones escalate") {
  FakeClock clock;
  const daemon::StopRequest request(clock.now());
  CHECK(!request.is_escalation(clock.now()));
  clock.advance(999ms);
  CHECK(!request.is_escalation(clock.now()));
  clock.advance(1ms);
  CHECK(request.is_escalation(clock.now()));
  clock.advance(1h);
  CHECK(request.is_escalation(clock.now()));
}

}  // namespace stop_request_test
