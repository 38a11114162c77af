#pragma once

#include "goakt/base/result.h"
#include "goakt/server/admin/rest.h"

#include <string>

namespace goakt::operations {
class Operation;
}

namespace goakt::operations {
class LocalNode;
}

namespace goakt::admin {

struct BundleOptions {
  std::string since;  // omit events, dead letters and log lines before this time (RFC 3339)
  bool logs = true;   // include the log
};

// Collects diagnostic data of the node in a tar.zst archive: the responses of its read-only routes,
// without the contents of messages and with secrets masked, and the stacks of all threads. Reports
// progress to the operation. Returns an empty text if the operation was cancelled.
[[nodiscard]] Result<std::string> make_bundle(operations::Operation& operation,
                                              const Router& router,
                                              const operations::LocalNode& node,
                                              const BundleOptions& options = {});

}  // namespace goakt::admin
