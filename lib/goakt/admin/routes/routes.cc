#include "goakt/admin/routes/routes.h"

#include "goakt/admin/findings/monitor.h"
#include "goakt/admin/resources/rates.h"
#include "goakt/admin/routes/grains.h"

#include <memory>

namespace goakt::admin {

ProblemDetails not_clustered() {
  return ProblemDetails(Problem::not_clustered, "this node is not a member of a cluster")
      .with_hint("set cluster.enabled = true to join one");
}

void add_routes(Router& router, node::Node& node, AdminMetrics& admin_metrics) {
  const auto rates = std::make_shared<Rates>();
  const auto monitor = std::make_shared<FindingMonitor>(node);
  add_health_routes(router, node);
  add_metric_routes(router, node, admin_metrics, monitor);
  add_meta_routes(router, node);
  add_node_routes(router, node, admin_metrics);
  add_actor_routes(router, node, rates);
  add_message_routes(router, node, admin_metrics);
  add_grain_routes(router, node, admin_metrics, rates);
  add_tree_routes(router, node, rates);
  add_top_routes(router, node, admin_metrics);
  add_kind_routes(router, node);
  add_schedule_routes(router, node);
  add_state_routes(router, node, admin_metrics);
  add_dead_letter_routes(router, node, admin_metrics);
  add_event_routes(router, node, admin_metrics);
  add_log_routes(router, node, admin_metrics);
  add_operation_routes(router, node, admin_metrics);
  add_topic_routes(router, node, admin_metrics);
  add_trace_routes(router, node, admin_metrics);
  add_bench_routes(router, node);
  add_debug_routes(router, node, admin_metrics);
  add_split_brain_routes(router, node);
  add_cluster_routes(router, node);
  add_check_routes(router, node, monitor);
  add_drain_routes(router, node);
  add_move_routes(router, node);
  add_placement_routes(router, node);
  add_quarantine_routes(router, node);
  add_partition_routes(router, node);
  add_datacenter_routes(router, node);
  add_discovery_routes(router, node);
}

}  // namespace goakt::admin
