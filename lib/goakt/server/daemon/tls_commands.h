#pragma once

#include "goakt/server/daemon/command_line.h"

namespace goakt::daemon {

// Runs `goaktd tls ...`, which creates the certificate authorities of a cluster, and the
// directories of its nodes and clients (config/tls_directory.h). Returns the exit code.
int run_tls_command(const CommandLine& line);

}  // namespace goakt::daemon
