#include "goakt/base/limits.h"
#include "goakt/base/resources.h"
#include "goakt/node/operations/health.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/node/operations/operations.h"
#include "goakt/node/remoting.h"
#include "goakt/node/telemetry/audit_log.h"
#include "goakt/node/telemetry/trace_exporter.h"
#include "goakt/plugin/plugin.h"
#include "goakt/server/admin/admin_metrics.h"
#include "goakt/server/admin/certificate_expiries.h"
#include "goakt/server/admin/metrics/families.h"
#include "goakt/server/admin/routes/routes.h"

#include <chrono>
#include <cstdio>
#include <dirent.h>
#include <optional>
#include <sys/resource.h>
#include <unistd.h>
#include <utility>

namespace goakt::admin {

namespace {

std::size_t open_files() {
  std::size_t count = 0;
  if (DIR* const folder = ::opendir("/proc/self/fd")) {
    while (::readdir(folder) != nullptr) ++count;
    ::closedir(folder);
  }
  return count > 3 ? count - 3 : 0;  // ".", ".." and the folder itself
}

}  // namespace

void add_administration_metrics(Exposition& out, const MetricSources& sources,
                                const AdminMetrics& admin_metrics) {
  out.gauge("goakt_operation_running", "Operations that have not finished.",
            static_cast<double>(sources.operations.running()));
  out.family("goakt_operations_total", MetricType::counter, "Operations that have finished.");
  for (const auto& count : sources.operations.counts())
    out.sample({{"type", count.type}, {"result", count.result}}, static_cast<double>(count.count));
  out.family("goakt_log_lines_lost_total", MetricType::counter,
             "Lines of the log and the audit file that were lost.");
  const auto add_losses = [&out](std::string_view name, const LogOutput* log) {
    if (log == nullptr) return;
    out.sample({{"log", name}, {"reason", "queue"}}, static_cast<double>(log->dropped()));
    out.sample({{"log", name}, {"reason", "write"}}, static_cast<double>(log->failed()));
  };
  add_losses("audit", sources.audit_log.file().get());
  add_losses("node", sources.log_output);
  out.gauge("goakt_admin_streams", "Open streams.",
            static_cast<double>(admin_metrics.streams.requests()));
  out.counter("goakt_admin_unaudited_refusals_total",
              "Refused requests that exceeded the rate of the audit log.",
              static_cast<double>(admin_metrics.unaudited_refusals));
  out.gauge("goakt_admin_jwks_failing", "1 if the last attempt to fetch admin.jwt.jwks has failed.",
            sources.health.admin_jwks_error.get().empty() ? 0 : 1);
  admin_metrics.requests.write(out, "goakt_admin", "the admin API");
  if (admin_metrics.write_others) admin_metrics.write_others(out);
}

void add_limit_metrics(Exposition& out) {
  out.family("goakt_limit_reached_total", MetricType::counter,
             "How often a queue or table was full, and whether work was refused or delayed, or "
             "data was evicted.");
  for (const LimitInfo& info : all_limits())
    out.sample({{"limit", info.name}, {"effect", info.effect}},
               static_cast<double>(times_reached(info.limit)));
}

void add_certificate_metrics(Exposition& out, const MetricSources& sources,
                             const AdminMetrics& admin_metrics) {
  const auto expiries = certificate_expiries(admin_metrics.tls(), sources.remoting);
  if (expiries.empty()) return;
  out.family("goakt_certificate_expiry_timestamp_seconds", MetricType::gauge,
             "When the certificate in use expires, in seconds since the Unix epoch: that of the "
             "admin API (admin), that for other nodes (node), and the authorities that each trusts "
             "(admin-authority, node-authority).");
  for (const auto& [use, time] : expiries)
    out.sample({{"certificate", use}}, static_cast<double>(time.time_since_epoch().count()));
}

void add_process_metrics(Exposition& out, const operations::LocalNode& node) {
  out.counter("process_cpu_seconds_total", "Processor time.", cpu_seconds());
  unsigned long size = 0;
  unsigned long resident = 0;
  if (std::FILE* const file = std::fopen("/proc/self/statm", "r")) {
    if (std::fscanf(file, "%lu %lu", &size, &resident) != 2) size = resident = 0;
    std::fclose(file);
  }
  const auto page = static_cast<double>(::sysconf(_SC_PAGESIZE));
  out.gauge("process_virtual_memory_bytes", "Virtual memory size.",
            static_cast<double>(size) * page);
  out.gauge("process_resident_memory_bytes", "Resident memory size.",
            static_cast<double>(resident) * page);
  out.gauge("process_open_fds", "Open file descriptors.", static_cast<double>(open_files()));
  rlimit files{};
  if (::getrlimit(RLIMIT_NOFILE, &files) == 0)
    out.gauge("process_max_fds", "Maximum number of open file descriptors.",
              static_cast<double>(files.rlim_cur));
  out.gauge("process_start_time_seconds", "Start time since the Unix epoch.",
            std::chrono::duration<double>(node.birthdate().time_since_epoch()).count());
}

void add_application_metrics(Exposition& out, const MetricSources& sources) {
  if (const telemetry::TraceExporter* const exporter = sources.trace_exporter)
    out.family("goakt_spans_total", MetricType::counter,
               "Spans that the collector has accepted, and spans that were dropped.")
        .sample({{"result", "exported"}}, static_cast<double>(exporter->exported()))
        .sample({{"result", "dropped"}}, static_cast<double>(exporter->dropped()));
  for (const metrics::Metric& metric : sources.node.kinds().metrics()) metric.write(out);
}

}  // namespace goakt::admin
