#include "goakt/server/admin/routes/routes.h"

#include "goakt/config/node_keys.h"
#include "goakt/config/topology.h"
#include "goakt/node/node.h"
#include "goakt/server/admin/admin_metrics.h"
#include "goakt/server/admin/findings/monitor.h"
#include "goakt/server/admin/resources/rates.h"
#include "goakt/server/admin/routes/grains.h"

#include <algorithm>
#include <cstddef>
#include <memory>

namespace goakt::admin {

void add_startup_routes(Router& router, node::Node& whole, const Router& all) {
  add_startup_health_routes(router, whole.health());
  add_startup_node_routes(router, {whole.local(), whole.health(), whole.attributes()},
                          whole.reloader());
  add_acceptance_routes(router, whole.local(), whole.types());
  // These describe the process. Requests about the cluster are refused, so that clients turn to a
  // member. So are /v1 and /metrics, by which scripts and alerts tell that the node serves.
  constexpr std::string_view kDiagnostics[] = {"/v1/version",   "/v1/nodes/{node}/config",
                                               "/v1/discovery", "/v1/events",
                                               "/v1/logs",      "/v1/debug/stacks"};
  for (const Route& route : all.routes())
    if (route.method == "GET" && std::ranges::count(kDiagnostics, route.path) != 0)
      router.add(route.method, route.path, route.role, route.handler);
}

void add_routes(Router& router, node::Node& whole, AdminMetrics& admin_metrics, StreamPump& pump) {
  const config::Settings settings = whole.reloader().settings();
  const operations::LocalNode& node = whole.local();
  const operations::Health& health = whole.health();
  const schema::CurrentTypes& types = whole.types();
  operations::Operations& operations = whole.operations();
  const OwnNode own{node, health, whole.attributes()};
  const MetricSources sources{node,
                              health,
                              operations,
                              whole.audit_log(),
                              whole.options().log_output.get(),
                              whole.remoting(),
                              whole.trace_exporter()};
  const auto rates = std::make_shared<Rates>();
  const auto monitor = std::make_shared<FindingMonitor>(
      node, health, config::topology_of(settings).is_cluster ? whole.remoting() : nullptr,
      whole.reloader(),
      [&admin_metrics, remoting = whole.remoting()] {
        return certificate_expiries(admin_metrics.tls(), remoting);
      },
      whole.events(), whole.options().log.named("cluster"));
  add_health_routes(router, node.system(), health);
  add_metric_routes(router, sources, admin_metrics, monitor);
  add_meta_routes(router, node);
  add_node_routes(router, own, whole.reloader(), whole.events());
  add_actor_routes(router, node, types, whole.spawner(), rates, whole.events());
  add_message_routes(router, node, types, admin_metrics);
  add_grain_routes(router, node, types, rates);
  add_tree_routes(router, node, rates);
  add_top_routes(router, node);
  add_kind_routes(router, node, types);
  add_schedule_routes(router, node, types);
  add_state_routes(router, node, types, operations, settings.get(config::kStateEngine) == "sqlite",
                   admin_metrics);
  add_projection_routes(router, node, types);
  add_data_routes(router, node, types);
  add_dead_letter_routes(router, node, types, operations, pump);
  add_event_routes(router, node, whole.events(), pump);
  add_log_routes(router, *whole.options().logs, whole.events(), pump);
  add_operation_routes(router, node, operations, pump);
  add_topic_routes(router, node, types, pump);
  add_trace_routes(router, node, types, pump);
  add_debug_routes(router, node, operations);
  add_split_brain_routes(router, node);
  add_cluster_routes(router, node, health);
  add_check_routes(router, node, whole.remoting(), monitor);
  add_drain_routes(router, own);
  add_roll_routes(router, node, operations);
  add_move_routes(router, node);
  add_explanation_routes(router, node);
  add_placement_document_routes(router, node, types, whole.events());
  add_declaration_routes(router, node, types, whole.events());
  add_placement_routes(router, node, whole.events());
  add_quarantine_routes(router, node);
  add_partition_routes(router, node,
                       static_cast<std::size_t>(settings.get(config::kClusterReplicaCount)));
  add_datacenter_routes(router, node);
  add_datacenter_transfer_routes(router, node, operations);
  add_discovery_routes(router, node, health);
}

}  // namespace goakt::admin
