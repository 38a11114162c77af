#pragma once

#include "goakt/base/mutex.h"
#include "goakt/base/result.h"
#include "goakt/server/common/auth/credential.h"
#include "goakt/server/common/auth/role_rule.h"
#include "goakt/server/common/auth/tokens.h"
#include "goakt/server/common/message.h"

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

// Determines the identity and the role of a caller from the listener, the bearer token and the
// client certificate. The highest role counts. Thread-safe.
class Access {
 public:
  // Error: invalid_argument for an invalid rule in admin.tls.roles, and for a token file that
  // cannot be read or has an invalid line.
  [[nodiscard]] static Result<std::unique_ptr<Access>> open(const config::Settings& settings);

  // Describes each invalid rule in admin.tls.roles.
  static std::vector<std::string> rule_problems(const config::Settings& settings);

  // Reads and checks the rules and the token file of a new configuration without using them. The
  // returned function applies them; it cannot fail. Errors: those of open().
  [[nodiscard]] Result<std::function<void()>> prepare_reload(const config::Settings& settings);

  // Sets the request's caller, role and validity. The role is none if the request has an unknown
  // token or that of an application.
  void identify(Request& request) const;

  // For the API for applications. Returns the credential of the header Authorization or, without
  // that header, of the certificate. Returns nothing if it is unknown.
  std::optional<Credential> credential_of(const Request& request) const;

  // Returns the token in the value of a header Authorization, if it is known.
  std::optional<Token> token_of(std::string_view authorization) const;

 private:
  struct KnownToken : Token {
    RevocationToken revocation_token;
    Caller identity;
  };

  struct Rules {
    Role loopback = Role::viewer;
    std::vector<KnownToken> tokens;
    std::vector<RoleRule> certificates;
    RevocationTokens revocation_tokens;
    RevocationToken of_loopback;
    RevocationToken
        of_certificates;  // One for all rules, because a new rule can shadow the others.

    // Both return null if there is none.
    const KnownToken* find_token(std::string_view authorization) const;
    const RoleRule* find_rule(std::string_view certificate) const;
  };

  static std::vector<RoleRule> parse_rules(const config::Settings& settings,
                                           std::vector<std::string>& problems);
  [[nodiscard]] static Result<Rules> read(const config::Settings& settings,
                                          const RevocationTokens& previous);
  std::shared_ptr<const Rules> rules() const;

  mutable Mutex mutex_;
  std::shared_ptr<const Rules> rules_ GOAKT_GUARDED_BY(mutex_);
};

}  // namespace goakt::server
