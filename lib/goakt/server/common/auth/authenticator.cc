#include "goakt/server/common/auth/authenticator.h"

#include "goakt/config/node_keys.h"
#include "goakt/config/settings.h"

#include <openssl/crypto.h>

#include <algorithm>

namespace goakt::server {

namespace {

// Returns "alice" for "CN=alice,O=ops" (RFC 2253). It names the caller, so no text within another
// attribute may pass for it.
std::string common_name(const std::string& subject) {
  for (std::size_t begin = 0, end = 0; begin < subject.size(); begin = ++end) {
    while (end < subject.size() && subject[end] != ',') end += subject[end] == '\\' ? 2U : 1U;
    const std::string_view attribute = std::string_view(subject).substr(begin, end - begin);
    if (attribute.starts_with("CN=")) return std::string(attribute.substr(3));
  }
  return subject;
}

}  // namespace

std::vector<RoleRule> Access::parse_rules(const config::Settings& settings,
                                          std::vector<std::string>& problems) {
  std::vector<RoleRule> rules;
  for (const std::string& text : settings.get(config::kAdminTlsRoles)) {
    if (const auto rule = RoleRule::parse(text))
      rules.push_back(*rule);
    else
      problems.push_back("\"" + text + "\" is not a rule such as CN=ops-*:operator");
  }
  return rules;
}

std::vector<std::string> Access::rule_problems(const config::Settings& settings) {
  std::vector<std::string> problems;
  parse_rules(settings, problems);
  return problems;
}

Result<Access::Rules> Access::read(const config::Settings& settings,
                                   const RevocationTokens& previous) {
  Rules rules;
  parse_role(settings.get(config::kAdminLoopbackRole), rules.loopback);
  // Users who come through a proxy on this machine must not gain by omitting their token.
  if (!settings.get(config::kAdminJwtJwks).empty() &&
      settings.is_default(config::kAdminLoopbackRole))
    rules.loopback = Role::none;
  std::vector<std::string> problems;
  rules.certificates = parse_rules(settings, problems);
  if (!problems.empty())
    return fail(ErrorCode::invalid_argument, "admin.tls.roles: " + problems.front());
  const auto revocation_token_of = [&](config::KeyRef key) {
    return rules.revocation_tokens.issue(key.name() + "=" + settings.text(key), previous);
  };
  rules.of_loopback = revocation_token_of(config::kAdminLoopbackRole);
  rules.of_certificates = revocation_token_of(config::kAdminTlsRoles);
  const std::string& file = settings.get(config::kAdminTokenFile);
  if (file.empty()) return rules;
  GOAKT_TRY(const std::vector<Token> tokens, read_tokens(file));
  for (const Token& token : tokens)
    rules.tokens.push_back({token, rules.revocation_tokens.issue(token_line(token), previous),
                            Caller::service("token:" + token.name)});
  return rules;
}

Result<std::unique_ptr<Access>> Access::open(const config::Settings& settings) {
  auto access = std::make_unique<Access>();
  GOAKT_TRY(const auto apply, access->prepare_reload(settings));
  apply();
  return access;
}

Result<std::function<void()>> Access::prepare_reload(const config::Settings& settings) {
  const auto current = rules();
  GOAKT_TRY(Rules fresh, read(settings, current ? current->revocation_tokens : RevocationTokens()));
  return [this, fresh = std::make_shared<const Rules>(std::move(fresh))] {
    MutexLock lock(mutex_);
    rules_ = fresh;
  };
}

std::shared_ptr<const Access::Rules> Access::rules() const {
  MutexLock lock(mutex_);
  return rules_;
}

void Access::identify(Request& request) const {
  const auto rules = this->rules();
  switch (request.listener) {
    case ListenerKind::socket:
      request.caller = "socket";
      request.role = Role::admin;
      break;
    case ListenerKind::loopback:
      request.caller = "loopback";
      request.role = rules->loopback;
      request.validity = {rules->of_loopback};
      break;
    case ListenerKind::network:
    case ListenerKind::proxy:
      request.caller = request.peer;
      request.role = Role::none;
      break;
  }
  const auto raise = [&](Role role, std::string name, Validity validity) {
    if (role >= request.role) request.validity = std::move(validity);
    request.role = std::max(request.role, role);
    request.caller = std::move(name);
  };
  const RoleRule* const rule = rules->find_rule(request.certificate);
  if (rule != nullptr && rule->grant.role != Role::caller)
    raise(rule->grant.role, "cert:" + common_name(request.certificate),
          {rules->of_certificates, request.certificate_expiry});
  const std::string_view given = request.header("authorization");
  if (given.empty()) return;
  const KnownToken* const token = rules->find_token(given);
  if (token != nullptr) raise(token->grant.role, "token:" + token->name, {token->revocation_token});
  if (token == nullptr || token->grant.role == Role::caller) request.role = Role::none;
}

std::optional<Credential> Access::credential_of(const Request& request) const {
  const std::string_view authorization = request.header("authorization");
  if (authorization.empty() && request.certificate.empty()) return std::nullopt;
  const auto rules = this->rules();
  if (!authorization.empty()) {
    const KnownToken* const token = rules->find_token(authorization);
    if (token == nullptr) return std::nullopt;
    return Credential{token->grant, token->identity, {token->revocation_token}};
  }
  const RoleRule* const rule = rules->find_rule(request.certificate);
  if (rule == nullptr) return std::nullopt;
  return Credential{rule->grant,
                    Caller::service("cert:" + common_name(request.certificate)),
                    {rules->of_certificates, request.certificate_expiry}};
}

std::optional<Token> Access::token_of(std::string_view authorization) const {
  const auto rules = this->rules();
  if (const Token* const token = rules->find_token(authorization)) return *token;
  return std::nullopt;
}

const Access::KnownToken* Access::Rules::find_token(std::string_view authorization) const {
  const std::string digest = sha256(bearer_token(authorization));
  // All tokens are compared, so that the duration reveals nothing about them.
  const KnownToken* found = nullptr;
  for (const KnownToken& token : tokens)
    if (CRYPTO_memcmp(token.sha256.data(), digest.data(), digest.size()) == 0) found = &token;
  return found;
}

// The first match counts.
const RoleRule* Access::Rules::find_rule(std::string_view certificate) const {
  for (const RoleRule& rule : certificates)
    if (!certificate.empty() && rule.matches(certificate)) return &rule;
  return nullptr;
}

}  // namespace goakt::server
