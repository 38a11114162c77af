#include "goakt/node/telemetry/log_level.h"

#include "goakt/base/mutex.h"

#include <cstdint>
#include <utility>

namespace goakt::telemetry {

class LogLevelControl::Levels {
 public:
  Levels(Logger log, LogLevel configured) : log_(std::move(log)), configured_(configured) {}

  LogLevel current() const {
    MutexLock lock(mutex_);
    return override_ ? override_->level : configured_;
  }

  // Returns the number of the override.
  std::uint64_t begin_override(LogLevel level, bool has_limit) {
    MutexLock lock(mutex_);
    override_ = Override{level, has_limit};
    log_.set_level(level);
    return ++overrides_;
  }

  // Has no effect if a later override has replaced that one.
  void end_override(std::uint64_t number) {
    MutexLock lock(mutex_);
    if (number != overrides_) return;
    override_.reset();
    log_.set_level(configured_);
  }

  void configure(LogLevel level) {
    MutexLock lock(mutex_);
    configured_ = level;
    if (override_ && override_->has_limit) return;
    override_.reset();
    log_.set_level(level);
  }

 private:
  struct Override {
    LogLevel level;
    bool has_limit;
  };

  const Logger log_;
  mutable Mutex mutex_;
  LogLevel configured_ GOAKT_GUARDED_BY(mutex_);
  std::optional<Override> override_ GOAKT_GUARDED_BY(mutex_);
  std::uint64_t overrides_ GOAKT_GUARDED_BY(mutex_) = 0;
};

LogLevelControl::LogLevelControl(Logger log, LogLevel configured, Executor timers)
    : timers_(std::move(timers)), levels_(std::make_shared<Levels>(std::move(log), configured)) {}

LogLevel LogLevelControl::level() const {
  return levels_->current();
}

void LogLevelControl::set(LogLevel level, std::optional<std::chrono::milliseconds> duration) {
  const std::uint64_t number = levels_->begin_override(level, duration.has_value());
  if (duration) timers_(*duration, [levels = levels_, number] { levels->end_override(number); });
}

void LogLevelControl::configure(LogLevel level) {
  levels_->configure(level);
}

}  // namespace goakt::telemetry
