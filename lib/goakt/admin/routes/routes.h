#pragma once

#include "goakt/admin/rest.h"

#include <memory>

namespace goakt::node {
class Node;
}

// The routes of the admin API, with a function and a file for each resource. Handlers are thin:
// they read the request, call the node and write the response. All arguments must outlive the
// router.
namespace goakt::admin {

class Rates;
class AdminMetrics;
class FindingMonitor;

// The effective configuration as a list of keys, with secrets masked.
Json config_json(node::Node& node);
// The response of GET /v1/nodes/self.
Response own_node_response(node::Node& node);
// How many partitions of the distributed map there are, belong to this node, and are being moved.
// Requires: the node has a part of the map.
Json partition_counts(const node::Node& node);

void add_health_routes(Router& router, node::Node& node);
void add_metric_routes(Router& router, node::Node& node, const AdminMetrics& admin_metrics,
                       std::shared_ptr<const FindingMonitor> monitor);
void add_meta_routes(Router& router, node::Node& node);
void add_node_routes(Router& router, node::Node& node, AdminMetrics& admin_metrics);
void add_actor_routes(Router& router, node::Node& node, std::shared_ptr<Rates> rates);
void add_message_routes(Router& router, node::Node& node, AdminMetrics& admin_metrics);
void add_tree_routes(Router& router, node::Node& node, std::shared_ptr<Rates> rates);
void add_top_routes(Router& router, node::Node& node, AdminMetrics& admin_metrics);
void add_kind_routes(Router& router, node::Node& node);
void add_schedule_routes(Router& router, node::Node& node);
void add_state_routes(Router& router, node::Node& node, AdminMetrics& admin_metrics);
void add_dead_letter_routes(Router& router, node::Node& node, AdminMetrics& admin_metrics);
void add_event_routes(Router& router, node::Node& node, AdminMetrics& admin_metrics);
void add_log_routes(Router& router, node::Node& node, AdminMetrics& admin_metrics);
void add_operation_routes(Router& router, node::Node& node, AdminMetrics& admin_metrics);
void add_topic_routes(Router& router, node::Node& node, AdminMetrics& admin_metrics);
void add_trace_routes(Router& router, node::Node& node, AdminMetrics& admin_metrics);
void add_bench_routes(Router& router, node::Node& node);
void add_debug_routes(Router& router, node::Node& node, const AdminMetrics& admin_metrics);
void add_split_brain_routes(Router& router, node::Node& node);
void add_cluster_routes(Router& router, node::Node& node);
void add_check_routes(Router& router, node::Node& node, std::shared_ptr<FindingMonitor> monitor);
void add_drain_routes(Router& router, node::Node& node);
void add_move_routes(Router& router, node::Node& node);
void add_placement_routes(Router& router, node::Node& node);
void add_quarantine_routes(Router& router, node::Node& node);
void add_partition_routes(Router& router, node::Node& node);
void add_datacenter_routes(Router& router, node::Node& node);
void add_discovery_routes(Router& router, node::Node& node);

// The problem of a request that needs a cluster, on a node without one.
ProblemDetails not_clustered();

// Says that the node is starting, and what it waits for.
// That includes addresses and errors of servers, so callers without a role do not get it.
std::string startup_text(const Request& request, const node::Node& node);
// Adds the routes that work while the node starts: health checks and the log.
void add_startup_routes(Router& router, node::Node& node, AdminMetrics& admin_metrics);

// Adds the routes of a node that has started.
void add_routes(Router& router, node::Node& node, AdminMetrics& admin_metrics);

}  // namespace goakt::admin
