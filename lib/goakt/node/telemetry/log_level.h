#pragma once

#include "goakt/base/async/executor.h"
#include "goakt/base/export.h"
#include "goakt/base/log.h"

#include <chrono>
#include <memory>
#include <optional>

namespace goakt::telemetry {

// The log level of a node: the configured one, or an override that an operator has set, for a
// limited time or until the next reload. Thread-safe.
class GOAKT_INTERNAL_API LogLevelControl {
 public:
  // `timers` ends the overrides that have a time limit.
  LogLevelControl(Logger log, LogLevel configured, Executor timers);

  LogLevel level() const;
  // Overrides the configured level. After `duration`, if given, the configured level returns.
  void set(LogLevel level, std::optional<std::chrono::milliseconds> duration);
  // Sets the configured level. This ends an override without a time limit, and no other.
  void configure(LogLevel level);

 private:
  class Levels;

  const Executor timers_;
  const std::shared_ptr<Levels> levels_;  // shared with the timers, which cannot be cancelled
};

}  // namespace goakt::telemetry
