#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/logging/log_format.h"

#include <array>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <span>
#include <string_view>

namespace goakt::daemon {

// Builds the log line that reports a fatal signal, in the same format as the node's other log lines
// (see format_log()). This class neither allocates memory nor takes any of the program's locks, so
// a signal handler can use it. Long values are truncated.
class CrashLine {
 public:
  void begin(LogFormat format, WallTime time);
  // The value is the concatenation of `parts`. An empty one is left out.
  void add(std::string_view key, std::initializer_list<std::string_view> parts);
  // Ends the line with the stack, and returns it.
  std::string_view finish(std::span<void* const> frames);

 private:
  void append(std::string_view text);
  void append_escaped(std::string_view text);
  void append_number(std::uint64_t number, std::size_t digits, int base = 10);
  void append_frame(const void* address);

  bool is_json_ = false;
  std::size_t size_ = 0;
  std::array<char, std::size_t{32} * 1024> text_{};
};

}  // namespace goakt::daemon
