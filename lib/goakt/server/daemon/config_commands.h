#pragma once

#include "goakt/server/daemon/command_line.h"

namespace goakt::daemon {

// Runs `goaktd config ...` and `goaktd docs`. `registered` is the result of
// register_kinds(). Returns the exit code.
int run_config_command(const CommandLine& line, const Result<Kinds>& registered);

}  // namespace goakt::daemon
