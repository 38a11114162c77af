#pragma once

#include "goakt/base/log.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"
#include "goakt/server/common/auth/credential.h"
#include "goakt/server/common/auth/role_rule.h"
#include "goakt/server/common/auth/tokens.h"
#include "goakt/server/common/jwt/issuer.h"
#include "goakt/server/common/message.h"
#include "goakt/server/common/problem_response.h"

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::config {
class Settings;
}

namespace goakt::server {

// The configuration of an Authenticator. It holds those authentication rules that differ between
// the admin API and the HTTP API for applications.
struct PortPolicy {
  IssuerSettings issuer;
  // Returns the role of a caller on loopback who has no credentials.
  Role (*loopback_role)(const config::Settings& settings, bool has_issuer);
  // If true, the highest role of the listener, the certificate and the token counts. Otherwise the
  // last of them decides, so that a limited token is limited on loopback, too.
  bool combines_roles;
  // If true, the role `caller` counts, and JSON Web Tokens are those of end users. Otherwise that
  // role grants nothing, and the tokens are those of operators, whose claims determine their roles.
  bool serves_applications;

  static PortPolicy admin();
  static PortPolicy api();
};

// Determines who has sent an HTTP request, and which role that caller has. It considers the
// listener on which the request arrived, the client certificate, and the bearer token. A bearer
// token is either a JSON Web Token or one of the static tokens in the configured token file. The
// admin API and the API for applications each have an instance. Thread-safe, and never blocks.
class Authenticator {
 public:
  struct Outcome {
    // The role is none if the request has an invalid token. The identity is empty if only the
    // listener vouches for the caller.
    Credential credential;
    // Explains why a JSON Web Token grants no role.
    std::optional<ProblemDetails> token_problem = {};
  };

  // Errors: those of Issuer, and invalid_argument for an invalid rule in admin.tls.roles or a token
  // file that cannot be read or has an invalid line.
  [[nodiscard]] static Result<std::unique_ptr<Authenticator>> open(const PortPolicy& policy,
                                                                   const config::Settings& settings,
                                                                   Logger log,
                                                                   Issuer::Observer observe_keys);

  // These describe each invalid rule in admin.tls.roles and in admin.jwt.roles.
  static std::vector<std::string> certificate_rule_problems(const config::Settings& settings);
  static std::vector<std::string> claim_rule_problems(const config::Settings& settings);

  // Reads and checks the rules, tokens and keys of a new configuration without using them. The
  // returned function applies them; it cannot fail. Errors: those of open().
  [[nodiscard]] Result<std::function<void()>> prepare_reload(const config::Settings& settings);

  Outcome authenticate(const Request& request) const;

  // Returns true if authenticate() may have to check a signature. Anybody can make it do so, with a
  // forged token. Requires an issuer.
  bool has_new_token(const Request& request) const;
  // Returns true if the request should wait for the key of its token; see Issuer::await_key().
  // Requires an issuer.
  [[nodiscard]] bool await_key(const Request& request, std::function<void()> resume) const;

  // Returns null if the port accepts no JSON Web Tokens.
  const Issuer* issuer() const { return issuer_.get(); }

  // Returns the token in the value of a header Authorization, if it is known.
  std::optional<Token> token_of(std::string_view authorization) const;

 private:
  struct KnownToken : Token {
    RevocationToken revocation_token;
    Caller identity;
  };

  struct Rules {
    Role loopback = Role::none;
    std::vector<KnownToken> tokens;
    std::vector<RoleRule> certificates;
    RevocationTokens revocation_tokens;
    RevocationToken of_loopback;
    // One for all rules, because a new rule can shadow the others.
    RevocationToken of_certificates;

    // Both return null if there is none.
    const KnownToken* find_token(std::string_view authorization) const;
    const RoleRule* find_rule(std::string_view certificate) const;
  };

  Authenticator(const PortPolicy& policy, const config::Settings& settings);

  [[nodiscard]] Result<Rules> read(const config::Settings& settings) const;
  Credential of_listener(ListenerKind listener, const Rules& rules) const;
  void add_evidence(Credential& credential, Credential evidence) const;
  std::string_view presented_token(const Request& request) const;
  OrProblem<Credential> of_jwt(std::string_view token) const;
  Role role_of_claims(const Caller& holder) const;

  const PortPolicy policy_;
  const std::string end_user_audience_;
  std::vector<RoleRule> claim_rules_;
  Guarded<std::shared_ptr<const Rules>> rules_;
  std::unique_ptr<Issuer> issuer_;
};

// Returns the name under which the rate limit, the stored responses and the audit log of the admin
// API know a caller. See Request::caller.
std::string caller_name(const Request& request, const Credential& credential);

}  // namespace goakt::server
