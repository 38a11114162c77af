#include "tests/simulation/goaktd/story.h"

#include "tests/simulation/goaktd/os/scheduler.h"

#include <chrono>
#include <cstdio>
#include <cstdlib>

namespace sim::goaktd {

namespace {

constexpr Duration kPollInterval = std::chrono::milliseconds(500);

std::string story;

void print_story() {
  std::fputs(story.c_str(), stdout);
  std::fflush(stdout);
  story.clear();
}

std::string seconds_text(Duration time) {
  const auto tenths = time / std::chrono::milliseconds(100);
  return std::to_string(tenths / 10) + "." + std::to_string(tenths % 10) + " s";
}

}  // namespace

void note(const std::string& line) {
  const std::chrono::hh_mm_ss time(os::now().time_since_epoch());
  char stamp[32];
  std::snprintf(stamp, sizeof stamp, "  %02d:%06.3f  ", static_cast<int>(time.minutes().count()),
                std::chrono::duration<double>(time.seconds() + time.subseconds()).count());
  story += stamp + line + "\n";
  if (is_verbose) print_story();
}

void violation(const std::string& text) {
  note("VIOLATION: " + text);
  print_story();
  std::_Exit(1);
}

void within(Duration limit, const std::string& what, const Condition& missing) {
  for (const TimePoint begun = os::now();; os::sleep(kPollInterval)) {
    const TimePoint asked = os::now();
    const std::string lack = missing();
    if (lack.empty()) return note(what + " after " + seconds_text(asked - begun));
    if (os::now() - begun >= limit)
      violation("expected within " + seconds_text(limit) + " that " + what + ", but " + lack);
  }
}

void throughout(Duration period, const std::string& what, const Condition& missing,
                Duration interval) {
  for (const TimePoint end = os::now() + period; os::now() < end; os::sleep(interval))
    if (const std::string lack = missing(); !lack.empty())
      violation("expected for " + seconds_text(period) + " that " + what + ", but " + lack);
  note(what + " for " + seconds_text(period));
}

}  // namespace sim::goaktd
