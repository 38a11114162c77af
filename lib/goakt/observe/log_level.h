#pragma once

#include "goakt/base/export.h"
#include "goakt/base/log.h"
#include "goakt/base/mutex.h"

#include <chrono>
#include <optional>
#include <thread>

namespace goakt::observe {

// The log level of a node: the configured one, or an override that an operator has set, for a
// limited time or until the next reload. Thread-safe.
class GOAKT_API LogLevelControl {
 public:
  LogLevelControl(Logger log, LogLevel configured)
      : log_(std::move(log)), configured_(configured) {}

  ~LogLevelControl();

  LogLevel level() const;
  // Overrides the configured level. After `duration`, if given, the configured level returns.
  void set(LogLevel level, std::optional<std::chrono::milliseconds> duration);
  // Sets the configured level. This ends an override without a time limit, and no other.
  void configure(LogLevel level);

 private:
  void end_overrides();

  const Logger log_;
  mutable Mutex mutex_;
  CondVar changed_;
  LogLevel configured_ GOAKT_GUARDED_BY(mutex_);
  std::optional<LogLevel> override_ GOAKT_GUARDED_BY(mutex_);
  std::optional<std::chrono::steady_clock::time_point> override_end_ GOAKT_GUARDED_BY(mutex_);
  bool stopping_ GOAKT_GUARDED_BY(mutex_) = false;
  std::thread thread_;  // runs end_overrides(); started with the first override that has an end
};

}  // namespace goakt::observe
