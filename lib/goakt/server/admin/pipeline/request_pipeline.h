#pragma once

#include "goakt/base/async/rate_limit.h"
#include "goakt/base/clock.h"
#include "goakt/server/admin/admin_metrics.h"
#include "goakt/server/admin/forwarding/forwarder.h"
#include "goakt/server/admin/pipeline/batches.h"
#include "goakt/server/admin/pipeline/idempotency.h"
#include "goakt/server/admin/pipeline/request_audit.h"
#include "goakt/server/admin/rest.h"
#include "goakt/server/common/auth/authenticator.h"

#include <atomic>
#include <optional>
#include <string>

namespace goakt::config {
class Settings;
}

namespace goakt::operations {
class Health;
class LocalNode;
}  // namespace goakt::operations

namespace goakt::admin {

// Processes each request to the admin API in three steps. As soon as the headers have arrived, it
// authenticates the caller and applies the rate limit and authorization. It then checks the
// idempotency key, and runs the route on this node or forwards the request. Finally it updates the
// audit log and the metrics. Thread-safe.
class RequestPipeline {
 public:
  // The components of a node that are needed to process admin requests, such as the audit log. All
  // of them must outlive the RequestPipeline.
  struct Dependencies {
    const operations::LocalNode& node;
    const operations::Health& health;
    telemetry::AuditLog& audit_log;
    Router& router;  // gets the route of batches
    const Router& startup_routes;
    AdminMetrics& admin_metrics;
    StreamPump& pump;
    const Authenticator& authenticator;
    bool trusts_nodes;  // see node::Remoting
  };

  RequestPipeline(const config::Settings& settings, const Dependencies& dependencies);

  // Sets the caller and the role of a request whose body has not been read, and returns the
  // response if it is refused. Does not block.
  std::optional<Response> admit(Request& request);
  // Handles a request that has been admitted.
  Response handle(Request& request);
  // Handles a request that another node forwards. That node has authenticated the caller. If it is
  // a member, it has also chosen this node.
  Response handle_forwarded(Request& request);

  // Counts a refused request, and audits it if it would change something or lacks a role.
  void record_refusal(const Request& request, const Response& response, Duration took = {});

  const Router& router() const { return router_; }

  const Authenticator& authenticator() const { return authenticator_; }

  // Ends the startup phase, in which only the startup routes are served.
  void open_all_routes() { is_open_ = true; }

  bool is_open() const { return is_open_; }

 private:
  std::optional<Response> find_refusal(Request& request);
  std::optional<Response> authorize(Request& request) const;
  // Handles a request of a batch, for which the rate limit has counted the batch.
  Response handle_batched(Request& request);
  // Calls process(), and leaves the request as the audit log shows it.
  Response process_as_sent(Request& request);
  Response process(Request& request);
  bool is_served_while_starting(const Request& request) const;
  Response starting_response(const Request& request) const;
  Response respond_while_starting(Request& request) const;
  // Counts a request, and audits it if it would change something or lacks a role.
  void record(const Request& request, const Response& response, Duration took);
  void count(const Request& request, const Response& response, Duration took);

  const operations::LocalNode& node_;
  const operations::Health& health_;
  const Router& router_;
  AdminMetrics& admin_metrics_;
  const Forwarder forwarder_;
  Router console_routes_;
  const Router& startup_routes_;
  std::atomic<bool> is_open_{false};
  const Authenticator& authenticator_;
  RateLimit rate_limit_;
  IdempotencyStore idempotency_;
  RequestAudit audit_;
  Batches batches_;  // last, because its threads use the others
};

}  // namespace goakt::admin
