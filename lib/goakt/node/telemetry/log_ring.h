#pragma once

#include "goakt/base/export.h"
#include "goakt/base/log.h"
#include "goakt/base/mutex.h"
#include "goakt/node/telemetry/fair_ring.h"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>

namespace goakt::telemetry {

// A log line, formatted as JSON.
struct LogLine {
  WallTime time;
  LogLevel level = LogLevel::info;
  std::string logger;
  std::string json;
};

// A log sink that keeps the most recent lines in memory, for `goaktctl logs` and debug bundles, and
// passes all lines on to another sink. When it is full, it drops the oldest line of the logger that
// has the most lines. Readers never block writers for long. Thread-safe.
class GOAKT_INTERNAL_API LogRing final : public LogSink {
 public:
  static constexpr std::size_t kDefaultCapacity = 10'000;

  // `next` may be null.
  explicit LogRing(std::shared_ptr<LogSink> next, std::size_t capacity = kDefaultCapacity)
      : next_(std::move(next)), lines_(capacity) {}

  void write(const LogRecord& record) noexcept override;
  void flush() noexcept override;

  // See SequenceRing::after().
  RingPage<LogLine> after(std::uint64_t id, std::size_t most) const;

 private:
  const std::shared_ptr<LogSink> next_;
  mutable Mutex mutex_;
  FairRing<LogLine> lines_ GOAKT_GUARDED_BY(mutex_);
};

}  // namespace goakt::telemetry
