#pragma once

#include "goakt/daemon/command_line.h"
#include "goakt/daemon/daemon.h"

namespace goakt::daemon {

// Runs `goaktd config ...` and `goaktd docs`. Returns the exit code.
int run_config_command(const CommandLine& line, const Program& program);

}  // namespace goakt::daemon
