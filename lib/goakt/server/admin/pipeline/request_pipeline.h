#pragma once

#include "goakt/base/async/rate_limit.h"
#include "goakt/base/clock.h"
#include "goakt/base/result.h"
#include "goakt/server/admin/admin_metrics.h"
#include "goakt/server/admin/forwarding/forwarder.h"
#include "goakt/server/admin/pipeline/idempotency.h"
#include "goakt/server/admin/pipeline/identity_provider.h"
#include "goakt/server/admin/pipeline/request_audit.h"
#include "goakt/server/admin/rest.h"
#include "goakt/server/common/auth/authenticator.h"

#include <atomic>
#include <functional>
#include <memory>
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

// Handles the requests of all listeners: authentication, rate limit and authorization from the
// head; then the choice of the node, idempotency and the route itself; and finally the audit log
// and metrics. Thread-safe.
class RequestPipeline {
 public:
  // All of these must outlive the pipeline.
  struct Dependencies {
    const operations::LocalNode& node;
    const operations::Health& health;
    telemetry::AuditLog& audit_log;
    const Router& router;
    const Router& startup_routes;
    AdminMetrics& admin_metrics;
    const IdentityProvider* provider;  // null without admin.jwt.jwks
    bool trusts_nodes;                 // see node::Remoting
  };

  // Errors: those of Access::open.
  [[nodiscard]] static Result<std::unique_ptr<RequestPipeline>> open(
      const config::Settings& settings, const Dependencies& dependencies);

  // Sets the caller and the role of a request whose body has not been read, and returns the
  // response if it is refused. Does not block.
  std::optional<Response> admit(Request& request);
  // Handles a request that has been admitted.
  Response handle(Request& request);
  // Handles a request that another node forwards. That node has authenticated the caller and chosen
  // this node.
  Response handle_forwarded(Request& request);

  const Access& access() const { return *access_; }

  // Ends the startup phase, in which only the startup routes are served.
  void open_all_routes() { is_open_ = true; }

  bool is_open() const { return is_open_; }

  // Reads and checks what the pipeline takes from a new configuration, without using it. The
  // returned function applies it. Errors: those of Access.
  [[nodiscard]] Result<std::function<void()>> prepare_reload(const config::Settings& settings);

 private:
  RequestPipeline(const config::Settings& settings, const Dependencies& dependencies,
                  std::unique_ptr<Access> access);

  // Returns why the request has no role if its token is that of the identity provider.
  std::optional<ProblemDetails> identify(Request& request) const;
  std::optional<Response> find_refusal(Request& request);
  std::optional<Response> authorize(Request& request) const;
  Response process(Request& request);
  bool is_served_while_starting(const Request& request) const;
  Response starting_response(const Request& request) const;
  Response respond_while_starting(Request& request) const;
  // These count a request, and audit it if it would change something or lacks a role.
  void record(const Request& request, const Response& response, Duration took);
  void record_refusal(const Request& request, const Response& response, Duration took = {});
  void count(const Request& request, const Response& response, Duration took);

  const operations::LocalNode& node_;
  const operations::Health& health_;
  const Router& router_;
  AdminMetrics& admin_metrics_;
  const Forwarder forwarder_;
  Router console_routes_;
  const Router& startup_routes_;
  std::atomic<bool> is_open_{false};
  std::unique_ptr<Access> access_;
  const IdentityProvider* const provider_;
  RateLimit rate_limit_;
  IdempotencyStore idempotency_;
  RequestAudit audit_;
};

}  // namespace goakt::admin
