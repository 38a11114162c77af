#pragma once

#include "goakt/base/log.h"
#include "goakt/base/result.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/node/operations/operations.h"
#include "goakt/server/common/router.h"

#include <string>

namespace goakt::daemon {

// Starts an operation that writes a debug bundle into a directory, with mode 0600. Logs the path,
// or the error, when it has finished. Error: too many operations are running.
[[nodiscard]] Status write_bundle(const operations::LocalNode& node,
                                  operations::Operations& operations, const server::Router& router,
                                  const std::string& directory, const Logger& log);

}  // namespace goakt::daemon
