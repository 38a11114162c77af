#pragma once

#include <string_view>

namespace goaktctl {

// Takes over the terminal for full-screen output: switches to the alternate screen and hides the
// cursor. The terminal is restored when this object is destroyed, or when goaktctl is interrupted
// by a signal. Only one instance may exist at a time.
class Terminal {
 public:
  Terminal();
  ~Terminal();
  Terminal(const Terminal&) = delete;
  Terminal& operator=(const Terminal&) = delete;

  // Replaces the content of the screen. Lines beyond its height are not drawn. Each line overwrites
  // the previous one, which avoids flicker.
  void draw(std::string_view text);
};

// A progress line on stderr that is overwritten in place.
class StatusLine {
 public:
  // Prints nothing unless `enabled`.
  explicit StatusLine(bool enabled) : enabled_(enabled) {}

  ~StatusLine() { clear(); }

  StatusLine(const StatusLine&) = delete;
  StatusLine& operator=(const StatusLine&) = delete;

  void show(std::string_view text);
  void clear();

 private:
  const bool enabled_;
  bool shown_ = false;
};

}  // namespace goaktctl
