// No clock or counter wraps in the life of a node, and no long duration becomes a short one.
#include "goakt/actor/internal/cell/cell_store.h"
#include "goakt/actor/internal/dispatch/timing_wheel.h"
#include "goakt/actor/metric.h"
#include "seeded_system.h"

#include <doctest/doctest.h>

#include <cstdint>

namespace long_life_test {

using namespace goakt;
using namespace goakt::testing;
using namespace std::chrono_literals;
using std::chrono::days;
using std::chrono::years;

static_assert(Timespan(years(99)) == years(99));
static_assert(Timespan(years(400)) == kLongestTimespan);
static_assert(Timespan(years(-400)) == -kLongestTimespan);
static_assert(Timespan(Duration::max()) == kLongestTimespan);
static_assert(Timespan(std::chrono::duration<std::uint64_t>::max()) == kLongestTimespan);
static_assert(CoarseTimespan(std::chrono::hours::max()) == kLongestTimespan);

struct Ring {};

struct Wait {
  days time;
};

class Sleeper final : public Actor {
  void ring(const Ring&) { ++*rings_; }

  Task<> wait(const Wait& m, ReceiveContext& ctx) {
    ctx.schedule_once(Ring{}, m.time, "once");
    const Status slept = co_await ctx.sleep(m.time);
    if (slept) ++*rings_;
  }

  int* rings_;

 public:
  explicit Sleeper(int* rings) : rings_(rings) {}

  static constexpr auto handles = handlers(&Sleeper::ring, &Sleeper::wait);
};

struct LongLife {
  Pid spawn(SpawnOptions options = {}) {
    const auto pid = system->spawn<Sleeper>("sleeper", std::move(options), &rings);
    REQUIRE(pid);
    system.run();
    return *pid;
  }

  int rings = 0;
  SeededSystem system;
};

TEST_CASE_FIXTURE(LongLife, "uptimes and idle times go on after 2^32 milliseconds") {
  const Pid pid = spawn();
  system.advance(days(51));
  CHECK(system->uptime() / days(1) == 51);
  CHECK(pid.uptime() / days(1) == 51);
  CHECK(pid.metric()->since_last_message / days(1) == 51);
}

TEST_CASE_FIXTURE(LongLife, "an actor is passivated after a timeout of months") {
  for (const days timeout : {days(30), days(60), days(365)}) {
    const Pid pid = spawn({.passivation = Passivation::time_based(timeout)});
    system.advance(timeout - 1ms);
    CHECK(pid.is_running());
    system.advance(1ms);
    REQUIRE(!pid.is_running());
  }
}

TEST_CASE_FIXTURE(LongLife, "timers, sleeps and schedules of any length are not early") {
  days time(60);
  SUBCASE("beyond 2^32 milliseconds") {}
  SUBCASE("beyond 2^63 nanoseconds") {
    time = days(400 * 365);
  }
  const Pid pid = spawn();
  REQUIRE(system->schedule_once(pid, Ring{}, time));
  REQUIRE(pid.tell(Wait{time}));
  system.run();
  system.advance(days(60) - 1ms);
  CHECK(rings == 0);
  system.advance(1ms);
  CHECK(rings == (time == days(60) ? 3 : 0));
}

TEST_CASE_FIXTURE(LongLife, "restarts are counted beyond 2^16") {
  constexpr std::uint64_t kRestarts = 65'537;
  const Pid pid = spawn();
  for (std::uint64_t i = 0; i < kRestarts && pid.restart(); ++i) system.run();
  CHECK(pid.restart_count() == kRestarts);
}

TEST_CASE("a cell that has used up its generations is not used again") {
  internal::CellStore store([](internal::Cell&) {});
  internal::Cell& cell = store.allocate("old");
  cell.generation = UINT32_MAX - 2;
  store.release(cell);
  CHECK(store.free_bytes(0) == 0);
  store.release(store.allocate("young"));
  CHECK(store.free_bytes(0) == sizeof cell);
}

TEST_CASE("a timer entry that has used up its generations is not used again") {
  internal::TimingWheel wheel;
  internal::TimerEntry* const entry = wheel.acquire();
  entry->generation = UINT32_MAX - 1;
  wheel.release(*entry);
  REQUIRE(wheel.acquire() == entry);
  wheel.release(*entry);
  CHECK(wheel.acquire() != entry);
}

}  // namespace long_life_test
