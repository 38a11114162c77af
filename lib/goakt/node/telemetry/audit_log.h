#pragma once

#include "goakt/base/export.h"
#include "goakt/base/log.h"
#include "goakt/base/logging/log_output.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"

#include <memory>
#include <string>

namespace goakt::telemetry {

// Writes the audit log, which records every change that is made to a node: through the admin API,
// by another node, or by a signal. The lines go to admin.audit-file, or to the node's ordinary log
// if that setting is empty. Thread-safe.
class GOAKT_INTERNAL_API AuditLog {
 public:
  explicit AuditLog(std::shared_ptr<LogSink> node_log);

  // Writes to that file from now on; reopens it if it is the current one. An empty path stands for
  // the log of the node. Error: invalid_argument; the previous destination then stays in use.
  [[nodiscard]] Status open(const std::string& path);
  // Checks whether open() would succeed, without creating the file.
  [[nodiscard]] static Status check(const std::string& path);
  // Opens the file again after another program, such as logrotate, has moved it.
  void reopen();

  // The logger for audit lines. Get it for each line, because open() replaces it.
  Logger log() const;
  // Null if no file is configured.
  std::shared_ptr<LogOutput> file() const;

 private:
  struct Destination {
    std::string path;
    std::shared_ptr<LogOutput> file;
    Logger log;
  };

  Destination destination() const;

  const std::shared_ptr<LogSink> node_log_;
  mutable Mutex mutex_;
  Destination destination_ GOAKT_GUARDED_BY(mutex_);
};

}  // namespace goakt::telemetry
