#pragma once

#include "goakt/base/async/rate_limit.h"
#include "goakt/base/log.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"
#include "goakt/net/http/server/message.h"
#include "goakt/server/common/auth/authenticator.h"
#include "goakt/server/common/caller_quota.h"
#include "goakt/server/common/message.h"
#include "goakt/server/common/problem_response.h"

#include <atomic>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::operations {
class Health;
}

namespace goakt::metrics {
class Exposition;
}

namespace goakt::api {

// Returns the number of connections that the port accepts.
std::size_t max_api_connections(const config::Settings& settings);

// Decides whether a request to the HTTP API for applications is admitted, using only the request's
// headers. The request needs valid credentials, and its caller must not exceed the limits on
// request rate and on concurrent requests. Whether the caller may reach a particular grain is
// decided later. Thread-safe, and never blocks.
class AdmissionControl {
 public:
  // `health` must outlive it. Errors: those of server::Authenticator.
  [[nodiscard]] static Result<std::unique_ptr<AdmissionControl>> open(
      const config::Settings& settings, operations::Health& health, Logger log);

  // Reads and checks a new configuration and its files. The returned function applies them.
  [[nodiscard]] Result<std::function<void()>> prepare_reload(const config::Settings& fresh);

  // Sets the request's `allowed_origin`. Returns the response if the request is a preflight.
  std::optional<server::Response> apply_cors(const http::server::Request& head,
                                             server::Request& request) const;

  // Returns the origin of the pages that may read the refusal of an invalid request, if any.
  std::string allowed_origin(const http::server::InvalidRequest& invalid) const;

  const server::Authenticator& authenticator() const { return *authenticator_; }

  // Sets the request's `identity` and `validity`, removes a token from its query, and counts
  // it against the caller's limits.
  OrProblem<server::Grant> admit(const http::server::Request& head, server::Request& request);
  // The last of these steps, for a request that has got its `identity` in another way.
  OrProblem<void> apply_limits(server::Request& request);

  void write_metrics(metrics::Exposition& out) const;

 private:
  AdmissionControl(const config::Settings& settings, const operations::Health& health, Logger log);

  // Logs who has reached the limit of that setting, and returns the problem.
  ProblemDetails refuse(const server::Request& request, std::string_view setting,
                        std::string detail);

  const operations::Health& health_;
  const Logger log_;
  const std::vector<std::string> names_;
  const bool is_tls_;
  Guarded<std::vector<std::string>> origins_;
  RateLimit service_rate_;
  RateLimit user_rate_;
  // The server cannot replace a connection that has an open request, whatever that waits for.
  server::CallerQuota open_requests_;
  std::atomic<std::size_t> max_open_of_user_;
  // One line in two seconds for each caller, so that one of them cannot hide the others.
  RateLimit warnings_{0.5, 0.5, SystemClock::instance()};
  std::unique_ptr<server::Authenticator> authenticator_;
};

}  // namespace goakt::api
