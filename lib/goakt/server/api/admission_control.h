#pragma once

#include "goakt/base/async/rate_limit.h"
#include "goakt/base/log.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"
#include "goakt/net/http/server/message.h"
#include "goakt/server/api/user_quota.h"
#include "goakt/server/common/auth/authenticator.h"
#include "goakt/server/common/jwt/issuer.h"
#include "goakt/server/common/message.h"
#include "goakt/server/common/problem_details.h"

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

// Decides from the head of a request who sends it, and whether that caller may use the port now.
// What the caller may reach is decided afterwards. Thread-safe, and never waits.
class Authenticator {
 public:
  // `health` must outlive it. Errors: those of server::Access and server::Issuer.
  [[nodiscard]] static Result<std::unique_ptr<Authenticator>> open(const config::Settings& settings,
                                                                   operations::Health& health,
                                                                   Logger log);

  // Reads and checks a new configuration and its files. The returned function applies them.
  [[nodiscard]] Result<std::function<void()>> prepare_reload(const config::Settings& fresh);

  // Sets the request's `allowed_origin`. Returns the response if the request is a preflight.
  std::optional<server::Response> apply_cors(const http::server::Request& head,
                                             server::Request& request) const;

  // Returns the origin of the pages that may read the refusal of an invalid request, if any.
  std::string allowed_origin(const http::server::InvalidRequest& invalid) const;

  bool has_end_users() const { return issuer_ != nullptr; }

  // Returns true if admit() may have to check a signature. Anybody can make it do so, with a token
  // that is forged. Requires has_end_users().
  bool has_new_token(const server::Request& request) const;

  // Sets the request's `identity` and `validity`, removes a token from its query, and counts
  // it against the caller's limits.
  server::OrProblem<server::Grant> admit(const http::server::Request& head,
                                         server::Request& request);

  void write_metrics(metrics::Exposition& out) const;

 private:
  Authenticator(const config::Settings& settings, const operations::Health& health, Logger log);

  server::OrProblem<server::Credential> identify(const http::server::Request& head,
                                                 const server::Request& request) const;
  bool trusts_loopback(const config::Settings& settings) const;
  void set_loopback(bool is_trusted);
  server::OrProblem<void> apply_limits(server::Request& request);
  // Logs who has reached the limit of that setting, and returns the problem.
  server::ProblemDetails refuse(const server::Request& request, std::string_view setting,
                                std::string detail);

  const operations::Health& health_;
  const Logger log_;
  const std::vector<std::string> names_;
  const bool is_tls_;
  Guarded<std::vector<std::string>> origins_;
  // The revocation token of the callers without credentials, or null if they are refused.
  Guarded<std::shared_ptr<const void>> loopback_{nullptr};
  RateLimit service_rate_;
  RateLimit user_rate_;
  UserQuota user_places_;
  // One line in two seconds for each caller, so that one of them cannot hide the others.
  RateLimit warnings_{0.5, 0.5, SystemClock::instance()};
  std::unique_ptr<server::Access> access_;
  std::unique_ptr<server::Issuer> issuer_;  // null without api.jwt.jwks
};

}  // namespace goakt::api
