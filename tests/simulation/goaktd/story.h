#pragma once

#include "goakt/base/clock.h"

#include <chrono>
#include <functional>
#include <string>

// What a run has done so far, and how it fails.
namespace sim::goaktd {

using goakt::Duration;
using goakt::TimePoint;

// Prints each line of the story at once, and not only if the run fails.
inline bool is_verbose = false;

// Adds a line with the current time.
void note(const std::string& line);

// Prints the story and ends the run.
[[noreturn]] void violation(const std::string& text);

// Returns what is still missing, or an empty text.
using Condition = std::function<std::string()>;

// Waits until nothing is missing. It is a violation if that takes longer than `limit`.
void within(Duration limit, const std::string& what, const Condition& missing);
// It is a violation if something is missing at any time during that period.
void throughout(Duration period, const std::string& what, const Condition& missing,
                Duration interval = std::chrono::seconds(2));

}  // namespace sim::goaktd
