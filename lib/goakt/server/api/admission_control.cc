#include "goakt/server/api/admission_control.h"

#include "goakt/base/metrics/exposition.h"
#include "goakt/config/node_keys.h"
#include "goakt/config/settings.h"
#include "goakt/net/listener.h"
#include "goakt/node/operations/health.h"
#include "goakt/server/common/auth/cors.h"
#include "goakt/server/common/auth/request_guard.h"

#include <cstdint>
#include <string_view>
#include <utility>

namespace goakt::api {

namespace {

RateLimit rate_limit_of(const config::Settings& settings, config::NumberKey key) {
  const auto rate = static_cast<double>(settings.get(key));
  return {rate, rate, SystemClock::instance()};
}

// A browser's EventSource cannot set headers (RFC 6750, section 2.3). No later step sees the token
// in the query, so none can log it or pass it on.
OrProblem<void> move_token_from_query(server::Request& request) {
  const auto found = request.query.find("access_token");
  if (found == request.query.end()) return {};
  const std::string token = std::move(request.query.extract(found).mapped());
  if (request.is_safe() && request.headers.emplace("authorization", "Bearer " + token).second)
    return {};
  return problem(Problem::invalid_argument,
                 "access_token is only for GET requests without the header Authorization");
}

}  // namespace

std::size_t max_api_connections(const config::Settings& settings) {
  return net::connection_limit(static_cast<std::size_t>(settings.get(config::kApiMaxConnections)));
}

AdmissionControl::AdmissionControl(const config::Settings& settings,
                                   const operations::Health& health, Logger log)
    : health_(health),
      log_(std::move(log)),
      names_(settings.get(config::kAdminNames)),
      is_tls_(!settings.get(config::kAdminTlsCert).empty()),
      origins_(settings.get(config::kApiAllowedOrigins)),
      service_rate_(rate_limit_of(settings, config::kApiRate)),
      user_rate_(rate_limit_of(settings, config::kApiJwtRate)),
      // The rest is for probes and webhooks.
      open_requests_(Limit::api_requests,
                     max_api_connections(settings) - max_api_connections(settings) / 16),
      max_open_of_user_(static_cast<std::size_t>(settings.get(config::kApiJwtMaxOpen))) {}

Result<std::unique_ptr<AdmissionControl>> AdmissionControl::open(const config::Settings& settings,
                                                                 operations::Health& health,
                                                                 Logger log) {
  std::unique_ptr<AdmissionControl> self(new AdmissionControl(settings, health, log));
  const auto note = [&health](const std::string& error) { health.api_jwks_error.set(error); };
  GOAKT_TRY(self->authenticator_,
            server::Authenticator::open(server::PortPolicy::api(), settings, std::move(log), note));
  return self;
}

Result<std::function<void()>> AdmissionControl::prepare_reload(const config::Settings& fresh) {
  GOAKT_TRY(auto apply_access, authenticator_->prepare_reload(fresh));
  return [this, apply_access, origins = fresh.get(config::kApiAllowedOrigins),
          service_rate = static_cast<double>(fresh.get(config::kApiRate)),
          user_rate = static_cast<double>(fresh.get(config::kApiJwtRate)),
          places = static_cast<std::size_t>(fresh.get(config::kApiJwtMaxOpen))] {
    apply_access();
    origins_.set(origins);
    service_rate_.set_rates(service_rate, service_rate);
    user_rate_.set_rates(user_rate, user_rate);
    max_open_of_user_ = places;
  };
}

std::optional<server::Response> AdmissionControl::apply_cors(const http::server::Request& head,
                                                             server::Request& request) const {
  const std::string_view origin = head.header("origin");
  if (origin.empty()) return std::nullopt;
  if (server::allows_origin(origins_.get(), origin)) request.allowed_origin = origin;
  if (!server::is_preflight(head)) return std::nullopt;
  return server::preflight_response(head, request);
}

std::string AdmissionControl::allowed_origin(const http::server::InvalidRequest& invalid) const {
  const std::vector<std::string> patterns = origins_.get();
  if (!invalid.origin.empty())
    return server::allows_origin(patterns, invalid.origin) ? invalid.origin : "";
  // Origin may be in the part of the head that was not read. The response tells only the limit.
  const bool is_cut = invalid.status == 414 || invalid.status == 431;
  return is_cut && !patterns.empty() ? "*" : "";
}

OrProblem<server::Grant> AdmissionControl::admit(const http::server::Request& head,
                                                 server::Request& request) {
  if (auto moved = move_token_from_query(request); !moved) return problem(std::move(moved).error());
  auto [credential, token_problem] = authenticator_->authenticate(request);
  if (token_problem) return problem(*std::move(token_problem));
  if (credential.grant.role == server::Role::none)
    return problem(server::missing_credentials(request).with_hint(
        authenticator_->issuer() != nullptr
            ? "send Authorization: Bearer TOKEN"
            : "send Authorization: Bearer TOKEN, with a token of the role "
              "caller; see goaktd token new"));
  // A web page can use the address and the certificate of a browser, but it has no token.
  if (request.header("authorization").empty())
    if (auto refusal = server::check_site(head, is_tls_, names_))
      return problem(*std::move(refusal));
  if (credential.grant.role == server::Role::viewer)
    return problem(Problem::forbidden, "this needs the role caller, the caller has viewer");
  // A call or a stream keeps its request, in which a token would take more memory than all the
  // rest.
  request.headers.erase("authorization");
  request.identity = std::move(credential.identity);
  request.validity = std::move(credential.validity);
  if (auto counted = apply_limits(request); !counted) return problem(std::move(counted).error());
  return std::move(credential.grant);
}

OrProblem<void> AdmissionControl::apply_limits(server::Request& request) {
  const bool is_user = request.identity.is_user();
  const std::string_view id = goakt::internal::id_view(request.identity);
  const Duration wait = (is_user ? user_rate_ : service_rate_).take(id, false);
  if (wait > Duration::zero())
    return problem(refuse(request, is_user ? "api.jwt.rate" : "api.rate",
                          "too many requests from this caller"));
  auto place = open_requests_.take_one_of(is_user ? max_open_of_user_.load() : SIZE_MAX,
                                          server::Claimant::of(request));
  if (!place && place.error() == Limit::user_requests)
    return problem(
        refuse(request, "api.jwt.max-open", "this caller has too many open calls and streams"));
  if (!place)
    return problem(refuse(request, "api.max-connections",
                          "too many calls and streams are open, for this caller or in total"));
  request.place = *std::move(place);
  return {};
}

ProblemDetails AdmissionControl::refuse(const server::Request& request, std::string_view setting,
                                        std::string detail) {
  constexpr std::size_t kMaxText = 256;
  if (warnings_.take(request.identity.id(), false) == Duration::zero())
    log_.warn("a caller has reached its limit",
              {{"subject", request.identity.subject().substr(0, kMaxText)},
               {"setting", setting},
               {"peer", request.peer},
               {"path", std::string_view(request.path).substr(0, kMaxText)}});
  return ProblemDetails(Problem::rate_limited, std::move(detail))
      .with_hint(std::string(setting) + " sets the limit");
}

void AdmissionControl::write_metrics(metrics::Exposition& out) const {
  const server::Issuer* const issuer = authenticator_->issuer();
  out.gauge("goakt_api_jwks_keys", "Keys with which this node verifies the tokens of end users.",
            issuer != nullptr ? static_cast<double>(issuer->keys()) : 0);
  out.counter(
      "goakt_api_token_checks_total",
      "Checks of tokens of end users: one for a valid token, and one for each use of others.",
      issuer != nullptr ? static_cast<double>(issuer->checks()) : 0);
  out.gauge("goakt_api_jwks_failing", "1 if the last attempt to fetch these keys has failed.",
            health_.api_jwks_error.get().empty() ? 0 : 1);
}

}  // namespace goakt::api
