#pragma once

#include "goakt/base/export.h"
#include "goakt/base/log.h"
#include "goakt/base/mutex.h"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <vector>

namespace goakt::telemetry {

// A log line, formatted as JSON.
struct LogLine {
  std::uint64_t id = 0;
  WallTime time;
  LogLevel level = LogLevel::info;
  std::string logger;
  std::string json;
};

// A log sink that keeps the most recent lines in memory, for `goaktctl logs` and debug bundles,
// and passes all lines on to another sink. Readers never block writers for long. Thread-safe.
class GOAKT_INTERNAL_API LogRing final : public LogSink {
 public:
  static constexpr std::size_t kDefaultCapacity = 10'000;

  // `next` may be null.
  explicit LogRing(std::shared_ptr<LogSink> next, std::size_t capacity = kDefaultCapacity)
      : next_(std::move(next)), capacity_(capacity) {}

  void write(const LogRecord& record) noexcept override;
  void flush() noexcept override;

  struct Tail {
    std::vector<LogLine> lines;
    std::uint64_t missed = 0;  // Number of lines that had already been dropped.
  };

  // Returns up to `max_lines` lines with a greater id than `id`, oldest first. If there are none,
  // waits for one, at most until `timeout`.
  Tail after(std::uint64_t id, std::size_t max_lines, std::chrono::milliseconds timeout);
  // Returns the id of the newest line, or 0 if there has been none.
  std::uint64_t last_id() const;

 private:
  const std::shared_ptr<LogSink> next_;
  const std::size_t capacity_;
  mutable Mutex mutex_;
  CondVar arrived_;
  std::deque<LogLine> lines_ GOAKT_GUARDED_BY(mutex_);
  std::uint64_t last_id_ GOAKT_GUARDED_BY(mutex_) = 0;
};

}  // namespace goakt::telemetry
