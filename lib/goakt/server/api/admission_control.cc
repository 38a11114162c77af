#include "goakt/server/api/admission_control.h"

#include "goakt/base/metrics/exposition.h"
#include "goakt/config/node_keys.h"
#include "goakt/config/settings.h"
#include "goakt/node/operations/health.h"
#include "goakt/server/common/auth/cors.h"
#include "goakt/server/common/auth/request_guard.h"

#include <string_view>
#include <utility>

namespace goakt::api {

using server::problem;
using server::ProblemDetails;

namespace {

RateLimit rate_limit_of(const config::Settings& settings, config::NumberKey key) {
  const auto rate = static_cast<double>(settings.get(key));
  return {rate, rate, SystemClock::instance()};
}

// A browser's EventSource cannot set headers (RFC 6750, section 2.3). No later step sees the token
// in the query, so none can log it or pass it on.
server::OrProblem<void> move_token_from_query(server::Request& request) {
  const auto found = request.query.find("access_token");
  if (found == request.query.end()) return {};
  const std::string token = std::move(request.query.extract(found).mapped());
  if (request.is_safe() && request.headers.emplace("authorization", "Bearer " + token).second)
    return {};
  return problem(Problem::invalid_argument,
                 "access_token is only for GET requests without the header Authorization");
}

}  // namespace

Authenticator::Authenticator(const config::Settings& settings, const operations::Health& health,
                             Logger log)
    : health_(health),
      log_(std::move(log)),
      names_(settings.get(config::kAdminNames)),
      is_tls_(!settings.get(config::kAdminTlsCert).empty()),
      origins_(settings.get(config::kApiAllowedOrigins)),
      service_rate_(rate_limit_of(settings, config::kApiRate)),
      user_rate_(rate_limit_of(settings, config::kApiJwtRate)),
      user_places_(static_cast<std::size_t>(settings.get(config::kApiJwtMaxOpen))) {}

Result<std::unique_ptr<Authenticator>> Authenticator::open(const config::Settings& settings,
                                                           operations::Health& health, Logger log) {
  std::unique_ptr<Authenticator> self(new Authenticator(settings, health, log));
  GOAKT_TRY(self->access_, server::Access::open(settings));
  if (!settings.get(config::kApiJwtJwks).empty()) {
    const auto note = [&health](const std::string& error) { health.api_jwks_error.set(error); };
    GOAKT_TRY(self->issuer_,
              server::Issuer::open(settings, server::kEndUserIssuer, std::move(log), note));
  }
  self->set_loopback(self->trusts_loopback(settings));
  return self;
}

// End users who come through a proxy on this machine must not gain by omitting their token.
bool Authenticator::trusts_loopback(const config::Settings& settings) const {
  return !issuer_ && settings.get(config::kApiLoopbackRole) == "caller";
}

void Authenticator::set_loopback(bool is_trusted) {
  if (!is_trusted) return loopback_.set(nullptr);
  if (!loopback_.get()) loopback_.set(std::make_shared<char>());
}

Result<std::function<void()>> Authenticator::prepare_reload(const config::Settings& fresh) {
  GOAKT_TRY(auto apply_access, access_->prepare_reload(fresh));
  std::function<void()> apply_keys;
  if (issuer_) {
    GOAKT_TRY(apply_keys, issuer_->prepare_reload());
  }
  return [this, apply_access, apply_keys, trusts = trusts_loopback(fresh),
          origins = fresh.get(config::kApiAllowedOrigins),
          service_rate = static_cast<double>(fresh.get(config::kApiRate)),
          user_rate = static_cast<double>(fresh.get(config::kApiJwtRate)),
          places = static_cast<std::size_t>(fresh.get(config::kApiJwtMaxOpen))] {
    apply_access();
    if (apply_keys) apply_keys();
    set_loopback(trusts);
    origins_.set(origins);
    service_rate_.set_rates(service_rate, service_rate);
    user_rate_.set_rates(user_rate, user_rate);
    user_places_.set_capacity(places);
  };
}

std::optional<server::Response> Authenticator::apply_cors(const http::server::Request& head,
                                                          server::Request& request) const {
  const std::string_view origin = head.header("origin");
  if (origin.empty()) return std::nullopt;
  if (server::allows_origin(origins_.get(), origin)) request.allowed_origin = origin;
  if (!server::is_preflight(head)) return std::nullopt;
  return server::preflight_response(head, request);
}

std::string Authenticator::allowed_origin(const http::server::InvalidRequest& invalid) const {
  const std::vector<std::string> patterns = origins_.get();
  if (!invalid.origin.empty())
    return server::allows_origin(patterns, invalid.origin) ? invalid.origin : "";
  // Origin may be in the part of the head that was not read. The response tells only the limit.
  const bool is_cut = invalid.status == 414 || invalid.status == 431;
  return is_cut && !patterns.empty() ? "*" : "";
}

bool Authenticator::has_new_token(const server::Request& request) const {
  const std::string_view token = request.headers.contains("authorization")
                                     ? server::bearer_token(request.header("authorization"))
                                     : request.query_value("access_token");
  return issuer_->is_new(token);
}

server::OrProblem<server::Grant> Authenticator::admit(const http::server::Request& head,
                                                      server::Request& request) {
  if (auto moved = move_token_from_query(request); !moved) return problem(std::move(moved).error());
  auto credential = identify(head, request);
  if (!credential) return problem(std::move(credential).error());
  if (credential->grant.role == server::Role::viewer)
    return problem(Problem::forbidden, "this needs the role caller, the caller has viewer");
  request.identity = std::move(credential->identity);
  request.validity = std::move(credential->validity);
  if (auto counted = apply_limits(request); !counted) return problem(std::move(counted).error());
  return std::move(credential->grant);
}

server::OrProblem<void> Authenticator::apply_limits(server::Request& request) {
  const bool is_user = request.identity.is_user();
  const std::string_view id = goakt::internal::id_view(request.identity);
  const Duration wait = (is_user ? user_rate_ : service_rate_).take(id, false);
  if (wait > Duration::zero())
    return problem(refuse(request, is_user ? "api.jwt.rate" : "api.rate",
                          "too many requests from this caller"));
  if (!is_user) return {};
  request.place = user_places_.take(id);
  if (request.place) return {};
  return problem(
      refuse(request, "api.jwt.max-open", "this caller has too many open calls and streams"));
}

ProblemDetails Authenticator::refuse(const server::Request& request, std::string_view setting,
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

server::OrProblem<server::Credential> Authenticator::identify(
    const http::server::Request& head, const server::Request& request) const {
  const std::string_view authorization = request.header("authorization");
  auto credential = access_->credential_of(request);
  const std::string_view token = server::bearer_token(authorization);
  if (!credential && issuer_ && server::has_form_of_jwt(token)) return issuer_->authenticate(token);
  // Credentials decide if there are any, so that a limited token is limited on loopback, too.
  if (!credential && authorization.empty() && request.listener == server::ListenerKind::loopback)
    if (const auto revocation_token = loopback_.get())
      credential =
          server::Credential{server::Grant{server::Role::caller}, Caller(), {revocation_token}};
  if (!credential || credential->grant.role == server::Role::none)
    return problem(server::missing_credentials(request).with_hint(
        issuer_ ? "send Authorization: Bearer TOKEN"
                : "send Authorization: Bearer TOKEN, with a token of the role "
                  "caller; see goaktd token new"));
  // A web page can use the address and the certificate of a browser, but it has no token.
  if (authorization.empty())
    if (auto refusal = server::check_site(head, is_tls_, names_))
      return problem(*std::move(refusal));
  return *std::move(credential);
}

void Authenticator::write_metrics(metrics::Exposition& out) const {
  out.gauge("goakt_api_jwks_keys", "Keys with which this node verifies the tokens of end users.",
            issuer_ ? static_cast<double>(issuer_->keys()) : 0);
  out.counter(
      "goakt_api_token_checks_total",
      "Checks of tokens of end users: one for a valid token, and one for each use of others.",
      issuer_ ? static_cast<double>(issuer_->checks()) : 0);
  out.gauge("goakt_api_jwks_failing", "1 if the last attempt to fetch these keys has failed.",
            health_.api_jwks_error.get().empty() ? 0 : 1);
}

}  // namespace goakt::api
