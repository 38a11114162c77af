#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace goaktctl {

// A batch of consecutive input lines, as a LineBatcher returns it.
struct Batch {
  std::string text;              // each line ends with a line feed
  std::uint64_t first_line = 1;  // number of the first line in the input
  std::size_t lines = 0;
};

// Splits a stream of bytes into batches of complete lines, with a maximum number of lines and bytes
// per batch. A line is never split: if it is longer than the byte limit, it forms a batch of its
// own. Does no I/O; the caller decides when to take a batch that is not full.
class LineBatcher {
 public:
  struct Limits {
    std::size_t lines = 1'000;
    std::size_t bytes = 4 << 20;
  };

  explicit LineBatcher(Limits limits) : limits_(limits) {}

  void set_max_lines(std::size_t lines) { limits_.lines = lines; }

  void feed(std::string_view bytes) { pending_.append(bytes); }

  // Marks the end of the input, which completes a last line without a line feed.
  void finish();

  // Returns a full batch, or nothing if there is none. Call it repeatedly after feed().
  std::optional<Batch> full() { return take(false); }

  // Returns a batch of all complete lines, or nothing if there are none.
  std::optional<Batch> rest() { return take(true); }

  bool has_lines() const {
    return lines_ != 0 || pending_.find('\n', searched_) != std::string::npos;
  }

  // Returns the size of the line whose end has not arrived, after full() has returned nothing.
  std::size_t unfinished_bytes() const { return pending_.size() - scanned_; }

  // Returns the number of the first line that no batch has had.
  std::uint64_t next_line() const { return next_line_; }

 private:
  std::optional<Batch> take(bool partial);

  Limits limits_;
  std::string pending_;
  std::size_t scanned_ = 0;   // end of the lines that have been counted
  std::size_t searched_ = 0;  // no line ends between scanned_ and this position
  std::size_t lines_ = 0;     // in pending_[0, scanned_)
  std::uint64_t next_line_ = 1;
};

// Returns the most lines for the next request, after one with that many has taken that long. Large
// requests stay below the node's rate limit, and brief ones show progress and leave little in
// doubt.
std::size_t next_batch_lines(std::size_t lines, std::chrono::duration<double> took);

}  // namespace goaktctl
