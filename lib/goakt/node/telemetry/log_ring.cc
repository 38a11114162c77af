#include "goakt/node/telemetry/log_ring.h"

#include "goakt/base/limits.h"
#include "goakt/base/logging/log_format.h"

#include <algorithm>

namespace goakt::telemetry {

void LogRing::write(const LogRecord& record) noexcept {
  try {
    LogLine line{0, record.time, record.level, std::string(record.logger), {}};
    format_log(record, LogFormat::json, line.json);
    MutexLock lock(mutex_);
    line.id = ++last_id_;
    lines_.push_back(std::move(line));
    if (at_limit(Limit::recent_log_lines, lines_.size() > capacity_)) lines_.pop_front();
  } catch (const std::bad_alloc&) {
    // The line is missing here, but the next sink still gets it.
  }
  arrived_.notify_all();
  if (next_) next_->write(record);
}

void LogRing::flush() noexcept {
  if (next_) next_->flush();
}

LogRing::Tail LogRing::after(std::uint64_t id, std::size_t max_lines,
                             std::chrono::milliseconds timeout) {
  Tail tail;
  MutexLock lock(mutex_);
  arrived_.wait_for(lock, timeout, [&]() GOAKT_REQUIRES(mutex_) { return last_id_ > id; });
  if (lines_.empty()) return tail;
  const std::uint64_t first = lines_.front().id;
  if (id != 0 && id + 1 < first) tail.missed = first - id - 1;
  const std::size_t from = id < first ? 0 : static_cast<std::size_t>(id + 1 - first);
  for (std::size_t i = from; i < lines_.size() && tail.lines.size() < max_lines; ++i)
    tail.lines.push_back(lines_[i]);
  return tail;
}

std::uint64_t LogRing::last_id() const {
  MutexLock lock(mutex_);
  return last_id_;
}

}  // namespace goakt::telemetry
