#include "goakt/node/telemetry/log_level.h"

#include "tests/unit/manual_executor.h"

#include <doctest/doctest.h>

#include <chrono>
#include <optional>

namespace log_level_test {

using namespace goakt;
using namespace std::chrono_literals;

TEST_CASE("an override of the log level ends at its own time, not at that of an earlier one") {
  FakeClock clock;
  ManualExecutor timers(clock);
  telemetry::LogLevelControl control(Logger(), LogLevel::info, timers.executor());
  const auto level_after = [&](Duration time) {
    clock.advance(time);
    timers.run_due();
    return control.level();
  };
  control.set(LogLevel::debug, 1s);
  control.set(LogLevel::warn, 3s);
  control.configure(LogLevel::error);
  CHECK(level_after(2s) == LogLevel::warn);
  CHECK(level_after(1s) == LogLevel::error);

  control.set(LogLevel::debug, 1s);
  control.set(LogLevel::warn, std::nullopt);
  CHECK(level_after(2s) == LogLevel::warn);
  control.configure(LogLevel::info);
  CHECK(control.level() == LogLevel::info);
}

}  // namespace log_level_test
