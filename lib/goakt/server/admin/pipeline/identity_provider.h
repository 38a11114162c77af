#pragma once

#include "goakt/base/log.h"
#include "goakt/base/result.h"
#include "goakt/server/admin/rest.h"
#include "goakt/server/common/auth/role_rule.h"
#include "goakt/server/common/jwt/issuer.h"

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::operations {
class Health;
}

namespace goakt::admin {

// The provider whose JSON Web Tokens the admin API accepts, as admin.jwt.* describes it. The claims
// of a token determine its role. Thread-safe.
class IdentityProvider {
 public:
  // Describes each invalid rule in admin.jwt.roles.
  static std::vector<std::string> rule_problems(const config::Settings& settings);
  // Returns null without admin.jwt.jwks. `health` must outlive it. Errors: those of Issuer.
  [[nodiscard]] static Result<std::unique_ptr<IdentityProvider>> open(
      const config::Settings& settings, operations::Health& health, Logger log);

  // See Issuer::prepare_reload().
  [[nodiscard]] Result<std::function<void()>> prepare_reload() { return issuer_->prepare_reload(); }

  // Returns true if authenticate() may have to check the signature of the request's token.
  bool has_new_token(const Request& request) const;

  // Returns a credential of the caller "jwt:SUBJECT", whose role is none if no rule matches. Never
  // blocks. Problems: those of Issuer::authenticate().
  OrProblem<Credential> authenticate(std::string_view token) const;

 private:
  explicit IdentityProvider(const config::Settings& settings);

  Role role_of(const Caller& holder) const;

  const std::string end_user_audience_;
  std::vector<RoleRule> rules_;
  std::unique_ptr<Issuer> issuer_;
};

}  // namespace goakt::admin
