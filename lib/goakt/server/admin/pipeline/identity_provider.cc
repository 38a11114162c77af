#include "goakt/server/admin/pipeline/identity_provider.h"

#include "goakt/config/node_keys.h"
#include "goakt/config/settings.h"
#include "goakt/node/operations/health.h"
#include "goakt/server/common/auth/tokens.h"

#include <optional>
#include <utility>

namespace goakt::admin {

namespace {

// Returns "groups" for the rule "groups=ops-*:operator".
std::string claim_of(const RoleRule& rule) {
  return rule.pattern.substr(0, rule.pattern.find('='));
}

std::optional<RoleRule> parse_claim_rule(std::string_view text) {
  auto rule = RoleRule::parse(text);
  if (!rule || rule->grant.role == Role::caller) return std::nullopt;
  const std::string claim = claim_of(*rule);
  if (claim.empty() || claim == rule->pattern || claim.find('*') != std::string::npos)
    return std::nullopt;
  return rule;
}

}  // namespace

std::vector<std::string> IdentityProvider::rule_problems(const config::Settings& settings) {
  std::vector<std::string> problems;
  for (const std::string& text : settings.get(config::kAdminJwtRoles))
    if (!parse_claim_rule(text))
      problems.push_back("\"" + text + "\" is not a rule such as groups=ops-*:operator");
  return problems;
}

IdentityProvider::IdentityProvider(const config::Settings& settings)
    : end_user_audience_(settings.get(config::kApiJwtAudience)) {
  for (const std::string& text : settings.get(config::kAdminJwtRoles))
    if (auto rule = parse_claim_rule(text)) rules_.push_back(*std::move(rule));
}

Result<std::unique_ptr<IdentityProvider>> IdentityProvider::open(const config::Settings& settings,
                                                                 operations::Health& health,
                                                                 Logger log) {
  if (settings.get(config::kAdminJwtJwks).empty()) return nullptr;
  std::unique_ptr<IdentityProvider> self(new IdentityProvider(settings));
  const auto note = [&health](const std::string& error) { health.admin_jwks_error.set(error); };
  GOAKT_TRY(self->issuer_, Issuer::open(settings, kOperatorIssuer, std::move(log), note));
  return self;
}

bool IdentityProvider::has_new_token(const Request& request) const {
  return issuer_->is_new(bearer_token(request.header("authorization")));
}

OrProblem<Credential> IdentityProvider::authenticate(std::string_view token) const {
  auto credential = issuer_->authenticate(token);
  if (!credential) return credential;
  const Caller holder = credential->identity;
  // A token can have several audiences. Those of end users pass through web pages and addresses.
  if (!end_user_audience_.empty() && holder.has_claim("aud", end_user_audience_))
    return problem(Problem::unauthenticated, "the token is also for the audience of end users");
  credential->grant = Grant{role_of(holder)};
  credential->identity = Caller::service("jwt:" + holder.subject());
  return credential;
}

// The first match counts.
Role IdentityProvider::role_of(const Caller& holder) const {
  for (const RoleRule& rule : rules_) {
    const std::string claim = claim_of(rule);
    for (const std::string& value : holder.claims(claim))
      if (rule.matches(claim + "=" + std::string(value))) return rule.grant.role;
  }
  return Role::none;
}

}  // namespace goakt::admin
