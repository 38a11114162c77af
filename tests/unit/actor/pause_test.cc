#include "goakt/actor/ports/remote.h"
#include "tests/unit/actor/seeded_system.h"

#include <doctest/doctest.h>

#include <chrono>
#include <functional>

namespace pause_test {

using namespace goakt;
using namespace std::chrono_literals;

namespace {

struct Work {};

struct Leased {
  void send(int count = 1) {
    while (count-- > 0) REQUIRE(actor.tell(Work()));
    system.run();
  }

  void pause_in(Duration time) { runtime.actors().pause_actors_at(system.clock->now() + time); }

  testing::SeededSystem system;
  const RemoteAccess runtime{*system};
  int handled = 0;
  std::function<void()> in_handler = [] {};
  const Pid actor = *system->spawn_function("a", [this](ReceiveContext& ctx) -> Status {
    if (ctx.message<Work>() == nullptr) return {};
    ++handled;
    in_handler();
    return {};
  });
};

}  // namespace

TEST_CASE_FIXTURE(Leased, "no turn starts after the deadline, although nothing reports it") {
  pause_in(8s);
  system.advance(7999ms);
  send();
  CHECK(handled == 1);
  CHECK_FALSE(runtime.actors().are_actors_paused());
  system.advance(1ms);
  send(2);
  CHECK(handled == 1);
  CHECK(runtime.actors().are_actors_paused());

  pause_in(8s);
  system.run();
  CHECK(handled == 3);
}

TEST_CASE_FIXTURE(Leased, "an actor stays paused if the new deadline passes before its turn") {
  pause_in(0s);
  send();
  pause_in(1s);
  system.advance(1s);
  CHECK(handled == 0);
  pause_in(1s);
  system.run();
  CHECK(handled == 1);
}

TEST_CASE_FIXTURE(Leased, "an immediate pause ends a turn after its current message") {
  in_handler = [this] { runtime.actors().pause_actors_at(TimePoint::min()); };
  send(5);
  CHECK(handled == 1);
}

TEST_CASE_FIXTURE(Leased, "a paused actor can be stopped") {
  pause_in(0s);
  send();
  CHECK(actor.stop_blocking());
  CHECK(handled == 0);
}

}  // namespace pause_test
