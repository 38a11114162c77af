#include "goakt/node/telemetry/log_ring.h"

#include "goakt/base/limits.h"
#include "goakt/base/logging/log_format.h"

#include <utility>

namespace goakt::telemetry {

void LogRing::write(const LogRecord& record) noexcept {
  try {
    LogLine line{record.time, record.level, std::string(record.logger), {}};
    format_log(record, LogFormat::json, line.json);
    MutexLock lock(mutex_);
    if (lines_.add(std::move(line))) count_limit(Limit::recent_log_lines);
  } catch (const std::bad_alloc&) {
    // The line is missing here, but the next sink still gets it.
  }
  if (next_) next_->write(record);
}

void LogRing::flush() noexcept {
  if (next_) next_->flush();
}

RingPage<LogLine> LogRing::after(std::uint64_t id, std::size_t most) const {
  MutexLock lock(mutex_);
  return lines_.after(id, most);
}

}  // namespace goakt::telemetry
