#pragma once

#include "goakt/base/result.h"

#include <chrono>
#include <string>

namespace goaktctl {

// Runs a command with /bin/sh, and returns its exit status. It has neither input nor a terminal,
// and its output goes to stderr, so that stdout has only the result of goaktctl.
//
// The command continues if goaktctl is interrupted or killed. In any case, its process group is
// killed after `timeout`. Errors: request_timeout; internal if no process can be created.
[[nodiscard]] goakt::Result<int> run_shell_command(const std::string& command,
                                                   std::chrono::milliseconds timeout);

}  // namespace goaktctl
