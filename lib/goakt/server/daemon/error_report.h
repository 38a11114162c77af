#pragma once

#include "goakt/base/error.h"
#include "goakt/config/settings.h"

#include <string>
#include <string_view>

namespace goakt::daemon {

// Prints lines on standard error, without credentials and control characters.
void print_diagnostic(std::string_view lines);

// Prints an error and a hint on standard error, and returns `exit`. If the message starts with the
// name of a setting, "admin.listen: ...", the location of its value is added. An error without a
// hint gets the usual one for this exit code.
int report_error(int exit, const Error& error, const config::Settings* settings = nullptr);

// Writes the result of a command to standard output. Returns kOk, or reports why that has failed
// and returns kIo.
[[nodiscard]] int print_output(const std::string& text);

// Returns the exit code for an error of Settings::load().
int settings_exit(const Error& error);
// Returns the exit code for an error that prevents the node from starting.
int start_exit(const Error& error);

}  // namespace goakt::daemon
