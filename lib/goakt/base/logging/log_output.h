#pragma once

#include "goakt/base/logging/log_format.h"
#include "goakt/base/result.h"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>

namespace goakt {

// A log sink that writes to a file or to standard error. Thread-safe.
//
// write() only formats a line and adds it to a bounded queue; a separate thread writes the lines.
// If the queue is full, the oldest line is dropped. Therefore neither a slow disk nor a pipe that
// is not being read can block an actor. Lost lines are counted, and reported in the log as soon as
// lines can be written again. The destructor writes the queued lines, but waits at most two seconds
// for a pipe that is not being read.
class GOAKT_API LogOutput final : public LogSink {
 public:
  // The destination, the format and the rotation of a log.
  struct Options {
    // format_log() shows a line in each format.
    LogFormat format = LogFormat::json;
    // Empty for standard error.
    std::string file = {};
    std::size_t queue = 2048;  // Maximum number of lines that wait for the writer.
    // A file that would exceed this size is renamed to FILE.1, FILE.1 to FILE.2, and so on up to
    // FILE.<keep>. With `keep` 0 it is truncated instead. 0 disables rotation.
    std::uint64_t max_size = 0;
    // The number of rotated files that are kept.
    unsigned keep = 5;
  };

  // Opens the destination. Error: invalid_argument if the file cannot be opened.
  [[nodiscard]] static Result<std::shared_ptr<LogOutput>> open(Options options);
  // Checks whether open() would succeed, without creating the file.
  [[nodiscard]] static Status check(const std::string& file);

  ~LogOutput() override;

  void write(const LogRecord& record) noexcept override;
  void flush() noexcept override;

  // Opens the file again, before any line that is logged from now on is written. Call it after
  // another program, such as logrotate, has moved the file. If it cannot be opened, the old file
  // stays in use.
  void reopen() noexcept;

  // Returns the number of lines that were lost because the queue was full.
  std::uint64_t dropped() const noexcept;
  // Returns the number of lines that could not be written, for example because the disk was full.
  std::uint64_t failed() const noexcept;

 private:
  class Writer;

  explicit LogOutput(std::unique_ptr<Writer> writer);

  std::unique_ptr<Writer> writer_;
};

}  // namespace goakt
