#pragma once

#include "goakt/base/error.h"
#include "goakt/config/settings.h"

namespace goakt::daemon {

// Prints an error and a hint on standard error, and returns `exit`. If the message starts with the
// name of a setting, "admin.listen: ...", the location of its value is added. An error without a
// hint gets the usual one for this exit code.
int report_error(int exit, const Error& error, const config::Settings* settings = nullptr);

// Returns the exit code for an error of Settings::load().
int settings_exit(const Error& error);
// Returns the exit code for an error that prevents the node from starting.
int start_exit(const Error& error);

}  // namespace goakt::daemon
