#pragma once

#include "goakt/base/async/executor.h"
#include "goakt/base/async/timer_queue.h"
#include "goakt/base/export.h"
#include "goakt/base/log.h"

#include <chrono>
#include <memory>
#include <optional>

namespace goakt::coro {
class Strand;
}

namespace goakt::telemetry {

// Controls the log level of a node. Normally the configured level applies. An operator can override
// it, either for a limited time or until the configuration is next reloaded. Thread-safe.
class GOAKT_INTERNAL_API LogLevelControl {
 public:
  // `timers` ends the overrides that have a time limit.
  LogLevelControl(Logger log, LogLevel configured, Executor timers);
  ~LogLevelControl();
  LogLevelControl(const LogLevelControl&) = delete;
  LogLevelControl& operator=(const LogLevelControl&) = delete;

  LogLevel level() const;
  // Overrides the configured level. After `duration`, if given, the configured level returns.
  void set(LogLevel level, std::optional<std::chrono::milliseconds> duration);
  // Sets the configured level. This ends an override without a time limit, and no other.
  void configure(LogLevel level);

 private:
  // Sets the level, and cancels the end of the previous override.
  void apply(LogLevel level);

  const Logger log_;
  const std::shared_ptr<coro::Strand> strand_;  // guards the members below
  LogLevel configured_;
  LogLevel current_;
  std::optional<TimerId> end_of_override_;
};

}  // namespace goakt::telemetry
