#pragma once

#include "goakt/base/log.h"
#include "goakt/base/logging/log_output.h"
#include "goakt/config/settings.h"
#include "goakt/node/telemetry/log_ring.h"

#include <memory>

namespace goakt::daemon {

// Returns true if standard error is a terminal.
bool on_terminal();

// Holds the logging objects of a node: the Logger, the output to which it writes, and a buffer of
// the most recent lines for the admin API.
struct NodeLog {
  std::shared_ptr<LogOutput> output;
  std::shared_ptr<telemetry::LogRing> lines;
  Logger logger;
  LogFormat format = LogFormat::json;

  // Error: the log file cannot be opened.
  [[nodiscard]] static Result<NodeLog> open(const config::Settings& settings);

  // Checks whether open() would succeed, without creating a file.
  [[nodiscard]] static Status check(const config::Settings& settings);

  // Applies a changed log.levels. The general level, log.level, is set by the node.
  void set_levels(const config::Settings& before, const config::Settings& now) const;
  // Logs the stack of each thread of the process.
  void write_stacks() const;
};

}  // namespace goakt::daemon
