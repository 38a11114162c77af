#include "goakt/base/formats/plain_text.h"
#include "goakt/config/values.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/server/admin/findings/monitor.h"
#include "goakt/server/admin/metrics/families.h"
#include "goakt/server/admin/routes/datacenters.h"
#include "goakt/server/admin/routes/routes.h"

#include <memory>
#include <string>
#include <utility>

namespace goakt::admin {

namespace {

// Returns the metrics in the text format of Prometheus or OpenMetrics.
std::string metrics_text(const MetricSources& sources, const AdminMetrics& admin_metrics,
                         const FindingMonitor& monitor, Exposition out) {
  const operations::LocalNode& node = sources.node;
  add_actor_metrics(out, node);
  add_grain_metrics(out, node);
  add_stream_metrics(out, node);
  add_data_metrics(out, node);
  add_flow_metrics(out, node);
  add_mailbox_metrics(out, node);
  add_runtime_metrics(out, node);
  if (sources.remoting != nullptr) add_remoting_metrics(out, *sources.remoting);
  if (const operations::Cluster* const joined = node.cluster()) {
    add_membership_metrics(out, node, *joined);
    monitor.add_metrics(out);
    add_discovery_metrics(out, joined->peer_finder);
    add_datacenter_metrics(out, node);
  }
  if (const operations::Registry* const registry = node.registry()) {
    add_registry_metrics(out, *registry);
    add_relocation_metrics(out, registry->relocator);
    if (registry->map != nullptr)
      add_map_metrics(out, node.id(), *registry->map, registry->relocator);
  }
  add_quarantine_metrics(out, node);
  add_state_metrics(out, node, sources.health);
  add_activity_metrics(out, node.system());
  add_index_metrics(out, node);
  add_administration_metrics(out, sources, admin_metrics);
  add_limit_metrics(out);
  add_certificate_metrics(out, sources, admin_metrics);
  add_process_metrics(out, node);
  add_application_metrics(out, sources);
  return std::move(out).finish();
}

}  // namespace

void add_metric_routes(Router& router, const MetricSources& sources,
                       const AdminMetrics& admin_metrics,
                       std::shared_ptr<const FindingMonitor> monitor) {
  router.add(
      "GET", "/metrics", Role::viewer,
      [sources, &admin_metrics, monitor](const Request& request) -> HandlerResult {
        const bool open_metrics =
            request.header("accept").find("application/openmetrics-text") != std::string_view::npos;
        Response response;
        response.content_type = open_metrics
                                    ? "application/openmetrics-text; version=1.0.0; charset=utf-8"
                                    : "text/plain; version=0.0.4; charset=utf-8";
        response.body =
            metrics_text(sources, admin_metrics, *monitor,
                         Exposition(open_metrics, split_list(request.query_value("names"))));
        return response;
      });
}

}  // namespace goakt::admin
