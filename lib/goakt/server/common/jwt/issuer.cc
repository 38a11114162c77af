#include "goakt/server/common/jwt/issuer.h"

#include "goakt/base/clock.h"
#include "goakt/base/formats/read_file.h"
#include "goakt/config/node_keys.h"
#include "goakt/config/settings.h"
#include "goakt/server/common/jwt/token_purpose.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace goakt::server {

namespace {

// A new token must work although the issuer's clock is ahead. An expired one gets no such grace.
constexpr std::chrono::seconds kIssuerClockSkew{60};
// In bytes. It bounds the memory of a request that waits for its key.
constexpr std::size_t kMaxAwaitedKeyId = 255;

bool is_key_url(std::string_view source) {
  return source.find("://") != std::string_view::npos;
}

Result<KeySet> read_key_file(const std::string& file, const KeySet& previous) {
  GOAKT_TRY(const std::string bytes, read_file(file, KeySet::kMaxBytes));
  GOAKT_TRY(const std::string json, decode_file(bytes, file));
  GOAKT_TRY(KeySet keys, KeySet::parse(json, KeySet::Secrets::accepted, previous));
  GOAKT_CHECK(keys.check_has_keys());
  return keys;
}

// Json::text() would also print a value of another type.
std::string string_claim(const Json& claims, std::string_view name) {
  const Json* const value = claims.find(name);
  return value != nullptr && value->is_string() ? value->text() : std::string();
}

bool is_for_audience(const Json& claims, const std::string& audience) {
  // An access token of Amazon Cognito names only the application that has asked for it.
  if (claims.find("aud") == nullptr && string_claim(claims, "token_use") == "access")
    return string_claim(claims, "client_id") == audience;
  const auto is_audience = [&](const Json& one) {
    return one.is_string() && one.text() == audience;
  };
  return string_claim(claims, "aud") == audience ||
         std::ranges::any_of(claims.items("aud"), is_audience);
}

}  // namespace

constexpr IssuerSettings kOperatorIssuer{config::kAdminJwtIssuer, config::kAdminJwtAudience,
                                         config::kAdminJwtJwks, config::kAdminJwtRefresh,
                                         config::kAdminJwtTlsCa};
constexpr IssuerSettings kEndUserIssuer{config::kApiJwtIssuer, config::kApiJwtAudience,
                                        config::kApiJwtJwks, config::kApiJwtRefresh,
                                        config::kApiJwtTlsCa};

Status Issuer::check(const config::Settings& settings, const IssuerSettings& names) {
  const std::string& source = settings.get(names.jwks);
  if (is_key_url(source)) {
    GOAKT_CHECK(parse_key_url(source));
  } else {
    GOAKT_CHECK(read_key_file(source, KeySet()));
  }
  return {};
}

Issuer::Issuer(const config::Settings& settings, const IssuerSettings& names)
    : settings_(names),
      name_(settings.get(names.issuer)),
      audience_(settings.get(names.audience)),
      source_(settings.get(names.jwks)) {}

Result<std::unique_ptr<Issuer>> Issuer::open(const config::Settings& settings,
                                             const IssuerSettings& names, Logger log,
                                             Observer observe) {
  std::unique_ptr<Issuer> issuer(new Issuer(settings, names));
  if (!is_key_url(issuer->source_)) {
    GOAKT_TRY(const auto apply, issuer->prepare_reload());
    apply();
    return issuer;
  }
  GOAKT_TRY(http::Address url, parse_key_url(issuer->source_));
  GOAKT_TRY(const http::Proxy proxy, http::Proxy::parse(settings.get(config::kHttpClientProxy)));
  auto receive = [self = issuer.get(), what = "the keys of " + names.jwks.name(),
                  log = std::move(log), observe = std::move(observe),
                  previous = std::string()](Result<std::string> fetched) mutable {
    const Status replaced = self->replace_keys(std::move(fetched));
    const std::string error = replaced ? std::string() : replaced.error().message();
    if (std::exchange(previous, error) == error) return replaced.has_value();
    observe(error);
    if (replaced)
      log.info(what + " have been fetched");
    else
      log.warn(what + " cannot be fetched", {{"error", error}});
    return replaced.has_value();
  };
  issuer->fetcher_.emplace(std::move(url), http::Tls{.ca_file = settings.get(names.tls_ca)}, proxy,
                           settings.get(names.refresh), std::move(receive));
  return issuer;
}

Result<std::function<void()>> Issuer::prepare_reload() {
  if (fetcher_) return [this] { fetcher_->refresh_now(); };
  GOAKT_TRY(KeySet fresh, read_key_file(source_, *keys_.get()));
  return [this, kept = std::make_shared<const KeySet>(std::move(fresh))] { keys_.set(kept); };
}

Status Issuer::replace_keys(Result<std::string> fetched) {
  GOAKT_TRY(const std::string json, std::move(fetched));
  GOAKT_TRY(KeySet fresh, KeySet::parse(json, KeySet::Secrets::ignored, *keys_.get()));
  // A set without keys counts, too, or the issuer could not withdraw its last one.
  keys_.set(std::make_shared<const KeySet>(std::move(fresh)));
  return keys_.get()->check_has_keys();
}

bool Issuer::await_key(std::string_view token, std::function<void()> resume) {
  if (!fetcher_) return false;
  const auto parsed = SignedToken::parse(token);
  if (!parsed || parsed->key_id().size() > kMaxAwaitedKeyId) return false;
  auto has_key = [this, id = parsed->key_id(), algorithm = parsed->algorithm()] {
    return !keys_.get()->lacks_key(id, algorithm);
  };
  if (has_key() || !claims_of(*parsed)) return false;
  return fetcher_->await({std::move(has_key), std::move(resume)});
}

OrProblem<Credential> Issuer::authenticate(std::string_view token) {
  if (auto known = accepted_.find(token)) return *std::move(known);
  ++checks_;
  const auto parsed = SignedToken::parse(token);
  if (!parsed) return problem(Problem::unauthenticated, "the token is malformed");
  // The claims come first, because they explain more. A refresh token, or the token of another
  // issuer, would otherwise be refused for its unknown key.
  const auto claims = claims_of(*parsed);
  if (!claims) return problem(claims.error());
  const auto keys = keys_.get();
  if (keys->size() == 0 && keys->lacks_key(parsed->key_id(), parsed->algorithm()))
    return problem(
        ProblemDetails(Problem::starting, "the node has no key of the issuer yet").disclosed());
  const auto revocation_token = keys->verify(*parsed);
  if (!revocation_token)
    return problem(Problem::unauthenticated, revocation_token.error().message());
  auto user = Caller::of_claims(*claims);
  if (!user) return problem(Problem::unauthenticated, user.error().message());
  Credential credential{Grant{Role::caller}, *std::move(user),
                        Validity{*revocation_token, expiry_at(claims->number("exp").value_or(0))}};
  accepted_.add(token, credential);
  return credential;
}

OrProblem<Json> Issuer::claims_of(const SignedToken& token) const {
  const auto refuse = [](const std::string& why, std::string hint = {}) {
    return problem(
        ProblemDetails(Problem::unauthenticated, "the token " + why).with_hint(std::move(hint)));
  };
  Json claims = Json::parse(token.payload).value_or(Json());
  if (!claims.is_object()) return refuse("has claims that are not a valid JSON object");
  if (auto meant = check_purpose(token.header, claims); !meant)
    return problem(std::move(meant).error());
  if (string_claim(claims, "iss") != name_)
    return refuse("is from another issuer", "its claim iss must equal " + settings_.issuer.name() +
                                                ", including any slash at the end");
  if (!is_for_audience(claims, audience_))
    return refuse("is for another audience",
                  "its claim aud must be or contain " + settings_.audience.name());
  const WallTime now = SystemClock::instance().wall();
  const auto expires = claims.number("exp");
  if (!expires) return refuse("needs a claim exp");
  if (now >= expiry_at(*expires)) return refuse("has expired");
  if (const Json* const begins = claims.find("nbf");
      begins != nullptr &&
      (!begins->is_number() || now + kIssuerClockSkew < expiry_at(*begins->number())))
    return refuse("is not valid yet");
  return claims;
}

}  // namespace goakt::server
