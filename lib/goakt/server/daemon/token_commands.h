#pragma once

#include "goakt/server/daemon/command_line.h"

namespace goakt::daemon {

// Runs `goaktd token ...`, which manages the bearer tokens in admin.token-file. Returns the exit
// code.
int run_token_command(const CommandLine& line);

}  // namespace goakt::daemon
