#include "goakt/node/telemetry/audit_log.h"

#include <utility>

namespace goakt::telemetry {

namespace {

Logger audit_logger(std::shared_ptr<LogSink> sink) {
  LogOptions options;
  options.lines_per_site_and_second = 0;  // the audit log must be complete
  return Logger(std::move(sink), options).named("audit");
}

Status file_error(const Error& error) {
  return fail(ErrorCode::invalid_argument, "admin.audit-file: " + error.message());
}

}  // namespace

AuditLog::AuditLog(std::shared_ptr<LogSink> node_log)
    : node_log_(std::move(node_log)), destination_{{}, nullptr, audit_logger(node_log_)} {}

Status AuditLog::open(const std::string& path) {
  const Destination before = destination();
  if (before.file && before.path == path) {
    before.file->reopen();
    return {};
  }
  Destination fresh{path, nullptr, audit_logger(node_log_)};
  if (!path.empty()) {
    auto output = LogOutput::open({.format = LogFormat::json, .file = path});
    if (!output) return file_error(output.error());
    fresh.file = *std::move(output);
    fresh.log = audit_logger(fresh.file);
  }
  MutexLock lock(mutex_);
  destination_ = std::move(fresh);
  return {};
}

Status AuditLog::check(const std::string& path) {
  const Status usable = LogOutput::check(path);
  return usable ? Status() : file_error(usable.error());
}

void AuditLog::reopen() {
  if (const auto current = file()) current->reopen();
}

Logger AuditLog::log() const {
  return destination().log;
}

std::shared_ptr<LogOutput> AuditLog::file() const {
  return destination().file;
}

AuditLog::Destination AuditLog::destination() const {
  MutexLock lock(mutex_);
  return destination_;
}

}  // namespace goakt::telemetry
