#include "goakt/node/telemetry/log_level.h"

#include "goakt/base/async/strand.h"

#include <utility>

namespace goakt::telemetry {

LogLevelControl::LogLevelControl(Logger log, LogLevel configured, Executor timers)
    : log_(std::move(log)),
      strand_(std::make_shared<coro::Strand>(SystemClock::instance(), std::move(timers))),
      configured_(configured),
      current_(configured) {}

LogLevelControl::~LogLevelControl() {
  strand_->close();
}

LogLevel LogLevelControl::level() const {
  return strand_->access([this] { return current_; });
}

void LogLevelControl::set(LogLevel level, std::optional<std::chrono::milliseconds> duration) {
  const auto inside = strand_->enter();
  apply(level);
  if (duration) end_of_override_ = strand_->set_timer(*duration, [this] { apply(configured_); });
}

void LogLevelControl::configure(LogLevel level) {
  const auto inside = strand_->enter();
  configured_ = level;
  if (!end_of_override_) apply(level);
}

void LogLevelControl::apply(LogLevel level) {
  if (end_of_override_) strand_->cancel(*std::exchange(end_of_override_, std::nullopt));
  current_ = level;
  log_.set_level(level);
}

}  // namespace goakt::telemetry
