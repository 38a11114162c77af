#pragma once

#include "goakt/cluster/members/member_id.h"
#include "goakt/node/operations/health.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/plugin/schema/message_types.h"
#include "goakt/server/admin/rest.h"

#include <cstddef>
#include <memory>
#include <string>

namespace goakt {
class LogOutput;
}

namespace goakt::config {
class Reloader;
}

namespace goakt::operations {
class Operations;
}

namespace goakt::operations {
class Spawner;
}

namespace goakt::node {
class Node;
class Remoting;
}  // namespace goakt::node

namespace goakt::telemetry {
class AuditLog;
class EventLog;
class LogRing;
class TraceExporter;
}  // namespace goakt::telemetry

// The routes of the admin API, with a function and a file for each resource. Each function
// gets only the components of the node that its routes use, which must outlive the router. Handlers
// are thin: they read the request, call a component and write the response.
namespace goakt::admin {

class Rates;
class AdminMetrics;
class FindingMonitor;
class StreamPump;

// The components from which the admin API builds its description of this node.
struct OwnNode {
  const operations::LocalNode& node;
  const operations::Health& health;
  operations::Attributes& attributes;
};

// The components whose metrics the route /metrics reports.
struct MetricSources {
  const operations::LocalNode& node;
  const operations::Health& health;
  const operations::Operations& operations;
  const telemetry::AuditLog& audit_log;
  // Each of these is null if the node does not have it.
  const LogOutput* log_output;
  node::Remoting* remoting;
  const telemetry::TraceExporter* trace_exporter;
};

// The response of GET /v1/nodes/self.
Response own_node_response(const OwnNode& own);
// How many partitions of the distributed map there are, belong to that member, and are being moved.
Json partition_counts(const dmap::MapService& map, const cluster::MemberId& id);
// Says that the node is starting, and what it waits for.
// That includes addresses and errors of servers, so callers without a role do not get it.
std::string startup_text(const Request& request, const operations::Health& health);

void add_startup_health_routes(Router& router, const operations::Health& health);
void add_health_routes(Router& router, ActorSystem& system, const operations::Health& health);
void add_metric_routes(Router& router, const MetricSources& sources,
                       const AdminMetrics& admin_metrics,
                       std::shared_ptr<const FindingMonitor> monitor);
void add_meta_routes(Router& router, const operations::LocalNode& node);
void add_startup_node_routes(Router& router, const OwnNode& own, config::Reloader& reloader);
void add_node_routes(Router& router, const OwnNode& own, config::Reloader& reloader,
                     telemetry::EventLog& events);
void add_actor_routes(Router& router, const operations::LocalNode& node,
                      const schema::CurrentTypes& types, const operations::Spawner& spawner,
                      std::shared_ptr<Rates> rates, telemetry::EventLog& events);
void add_message_routes(Router& router, const operations::LocalNode& node,
                        const schema::CurrentTypes& types, AdminMetrics& admin_metrics);
void add_tree_routes(Router& router, const operations::LocalNode& node,
                     std::shared_ptr<Rates> rates);
void add_top_routes(Router& router, const operations::LocalNode& node);
void add_kind_routes(Router& router, const operations::LocalNode& node,
                     const schema::CurrentTypes& types);
void add_schedule_routes(Router& router, const operations::LocalNode& node,
                         const schema::CurrentTypes& types);
// A part of add_state_routes() that also works while the node starts.
void add_acceptance_routes(Router& router, const operations::LocalNode& node,
                           const schema::CurrentTypes& types);
void add_state_routes(Router& router, const operations::LocalNode& node,
                      const schema::CurrentTypes& types, operations::Operations& operations,
                      bool is_sqlite, AdminMetrics& admin_metrics);
void add_projection_routes(Router& router, const operations::LocalNode& node,
                           const schema::CurrentTypes& types);
void add_data_routes(Router& router, const operations::LocalNode& node,
                     const schema::CurrentTypes& types);
void add_dead_letter_routes(Router& router, const operations::LocalNode& node,
                            const schema::CurrentTypes& types, operations::Operations& operations,
                            StreamPump& pump);
void add_event_routes(Router& router, const operations::LocalNode& node,
                      telemetry::EventLog& events, StreamPump& pump);
void add_log_routes(Router& router, telemetry::LogRing& lines, telemetry::EventLog& events,
                    StreamPump& pump);
void add_operation_routes(Router& router, const operations::LocalNode& node,
                          operations::Operations& operations, StreamPump& pump);
void add_topic_routes(Router& router, const operations::LocalNode& node,
                      const schema::CurrentTypes& types, StreamPump& pump);
void add_trace_routes(Router& router, const operations::LocalNode& node,
                      const schema::CurrentTypes& types, StreamPump& pump);
void add_debug_routes(Router& router, const operations::LocalNode& node,
                      operations::Operations& operations);
void add_split_brain_routes(Router& router, const operations::LocalNode& node);
void add_cluster_routes(Router& router, const operations::LocalNode& node,
                        const operations::Health& health);
void add_check_routes(Router& router, const operations::LocalNode& node, node::Remoting* remoting,
                      std::shared_ptr<FindingMonitor> monitor);
void add_drain_routes(Router& router, const OwnNode& own);
void add_roll_routes(Router& router, const operations::LocalNode& node,
                     operations::Operations& operations);
void add_move_routes(Router& router, const operations::LocalNode& node);
void add_explanation_routes(Router& router, const operations::LocalNode& node);
void add_placement_document_routes(Router& router, const operations::LocalNode& node,
                                   const schema::CurrentTypes& types, telemetry::EventLog& events);
void add_declaration_routes(Router& router, const operations::LocalNode& node,
                            const schema::CurrentTypes& types, telemetry::EventLog& events);
// Makes the stop of a declared actor last until the next apply, also if the actor does not run.
Prepared keep_declared_actor_stopped(const Request& request, const operations::LocalNode& node,
                                     Prepared stop);
void add_placement_routes(Router& router, const operations::LocalNode& node,
                          telemetry::EventLog& events);
void add_quarantine_routes(Router& router, const operations::LocalNode& node);
// Ends the verdicts of that name, and waits a few seconds until the other members know it.
void release_from_quarantine(const operations::LocalNode& node, const std::string& name);
void add_partition_routes(Router& router, const operations::LocalNode& node,
                          std::size_t replica_count);
void add_datacenter_routes(Router& router, const operations::LocalNode& node);
void add_datacenter_transfer_routes(Router& router, const operations::LocalNode& node,
                                    operations::Operations& operations);
void add_discovery_routes(Router& router, const operations::LocalNode& node,
                          const operations::Health& health);

// These two hand out the components. The first adds the routes that work while the node starts:
// health checks and diagnostics. The second adds those of a node that has started, which are `all`.
void add_startup_routes(Router& router, node::Node& whole, const Router& all);
void add_routes(Router& router, node::Node& whole, AdminMetrics& admin_metrics, StreamPump& pump);

}  // namespace goakt::admin
