#include "goakt/server/daemon/quorum_loss.h"

#include <doctest/doctest.h>

namespace quorum_loss_test {

using namespace goakt;
using namespace std::chrono_literals;

TEST_CASE("the time without a quorum begins again whenever the quorum has returned") {
  FakeClock clock;
  daemon::QuorumLoss loss(10s);
  CHECK(!loss.update(true, clock.now()));
  clock.advance(1h);
  CHECK(!loss.update(false, clock.now()));
  clock.advance(9s);
  CHECK(!loss.update(false, clock.now()));
  clock.advance(1s);
  CHECK(!loss.update(true, clock.now()));
  clock.advance(1s);
  CHECK(!loss.update(false, clock.now()));
  clock.advance(9999ms);
  CHECK(!loss.update(false, clock.now()));
  clock.advance(1ms);
  CHECK(loss.update(false, clock.now()));
}

}  // namespace quorum_loss_test
