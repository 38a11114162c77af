#pragma once

#include "goakt/plugin/kinds.h"
#include "goakt/server/daemon/command_line.h"
#include "goakt/server/daemon/daemon.h"

namespace goakt::daemon {

// Registers all kinds of a node: those of the program, the demo kinds if demo.kinds enables them,
// and those of plugins. Call it before any other thread exists, see load_plugin(). Error:
// invalid_argument.
[[nodiscard]] Result<Kinds> register_kinds(const CommandLine& line, const Program& program);

}  // namespace goakt::daemon
