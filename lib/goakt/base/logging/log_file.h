#pragma once

#include "goakt/base/result.h"

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace goakt {

// The file, pipe or standard error that a LogOutput writes to. Collects lines in a buffer, and
// rotates a file that becomes too large.
//
// Not thread-safe, except for lost_lines() and set_deadline().
class LogFile {
 public:
  struct Options {
    std::string path = {};  // Empty for standard error.
    // A file that would exceed this size is renamed to PATH.1, PATH.1 to PATH.2, and so on up to
    // PATH.<keep>. With `keep` 0 it is truncated instead. 0 disables rotation.
    std::uint64_t max_size = 0;
    unsigned keep = 0;
  };

  explicit LogFile(Options options);
  ~LogFile();
  LogFile(const LogFile&) = delete;
  LogFile& operator=(const LogFile&) = delete;

  // Opens the file, or opens it again after it has been moved. After an error, the previous file
  // stays in use.
  [[nodiscard]] Status open();
  // Adds a line to the buffer. Rotates the file first if it would become too large. Call open()
  // before.
  void append(std::string_view line);
  // Writes the buffer and clears it. Blocks while a pipe is full, but not beyond the deadline.
  // Returns false if lines were lost.
  bool write();

  std::size_t buffered_bytes() const noexcept { return buffer_.size(); }

  // The number of lines that could not be written. Thread-safe.
  std::uint64_t lost_lines() const noexcept { return lost_lines_; }

  // Limits how long write() may block from now on. There is no limit before. Thread-safe.
  void set_deadline(std::chrono::steady_clock::time_point deadline) noexcept {
    deadline_ = deadline.time_since_epoch().count();
  }

 private:
  void close() noexcept;
  void rotate();
  bool wait_until_writable() const;

  const Options options_;
  int descriptor_ = -1;
  bool is_regular_ = false;
  bool is_line_incomplete_ = false;  // The last line in the file has no line end.
  std::uint64_t size_ = 0;           // Includes the buffer.
  std::string buffer_;
  std::atomic<std::uint64_t> lost_lines_{0};
  std::atomic<std::chrono::steady_clock::rep> deadline_{0};  // 0 if there is none.
};

}  // namespace goakt
