#pragma once

#include "goakt/config/settings.h"
#include "goakt/daemon/command_line.h"
#include "goakt/daemon/daemon.h"
#include "goakt/plugin/kinds.h"
#include "goakt/schema/message_types.h"

#include <memory>

namespace goakt::daemon {

// Registers all kinds of a node: those of the program, the demo kinds if demo.kinds enables them,
// and those of plugins. Call it before any other thread exists, see load_plugin(). Error:
// invalid_argument.
[[nodiscard]] Result<Kinds> register_kinds(const CommandLine& line, const Program& program);

// Loads the message types in plugins.proto-dir, in addition to those that are compiled in.
[[nodiscard]] Result<std::shared_ptr<const schema::MessageTypes>> load_types(
    const config::Settings& settings);

}  // namespace goakt::daemon
