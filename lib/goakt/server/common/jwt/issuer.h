#pragma once

#include "goakt/base/formats/json.h"
#include "goakt/base/log.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"
#include "goakt/config/keys.h"
#include "goakt/server/common/auth/credential.h"
#include "goakt/server/common/jwt/key_fetcher.h"
#include "goakt/server/common/jwt/key_set.h"
#include "goakt/server/common/jwt/signed_token.h"
#include "goakt/server/common/jwt/token_cache.h"
#include "goakt/server/common/problem_response.h"

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace goakt::config {
class Settings;
}

namespace goakt::server {

// The names of the settings that configure an issuer of JSON Web Tokens.
struct IssuerSettings {
  config::TextKey issuer, audience, jwks;
  config::DurationKey refresh;
  config::TextKey tls_ca;
};

extern const IssuerSettings kOperatorIssuer;  // admin.jwt.*
extern const IssuerSettings kEndUserIssuer;   // api.jwt.*

// An issuer of JSON Web Tokens (RFC 7519), with the keys that verify its tokens. The keys are read
// from a file or fetched from a URL. If a refresh fails, the last keys stay in use. Thread-safe.
class Issuer {
 public:
  // Gets the error of the fetches from the URL whenever it changes, on another thread. It is empty
  // when they succeed again.
  using Observer = std::function<void(const std::string& error)>;

  // Checks the URL or the file of the keys, without fetching anything. Error: invalid_argument.
  [[nodiscard]] static Status check(const config::Settings& settings, const IssuerSettings& names);
  // Reads the file, or begins to fetch the URL. Errors: those of check().
  [[nodiscard]] static Result<std::unique_ptr<Issuer>> open(const config::Settings& settings,
                                                            const IssuerSettings& names, Logger log,
                                                            Observer observe);

  // The returned function applies the keys that the file has now, or fetches them soon.
  // Errors: those of check().
  [[nodiscard]] Result<std::function<void()>> prepare_reload();

  // Never blocks. Problems: unauthenticated, and starting while there is no key.
  OrProblem<Credential> authenticate(std::string_view token);

  // Returns true if the token may be valid, but has a key that is not known yet. The keys are then
  // fetched, and `resume` is called on another thread when authenticate() should be tried. See
  // KeyFetcher::await(). Never blocks.
  [[nodiscard]] bool await_key(std::string_view token, std::function<void()> resume);

  // Returns true if authenticate() would have to check a signature.
  bool is_new(std::string_view token) { return has_form_of_jwt(token) && !accepted_.find(token); }

  // Returns how many tokens have been checked, whatever the outcome.
  std::uint64_t checks() const { return checks_; }

  std::size_t keys() const { return keys_.get()->size(); }

 private:
  Issuer(const config::Settings& settings, const IssuerSettings& names);

  [[nodiscard]] Status replace_keys(Result<std::string> fetched);
  // Returns the claims if they are acceptable. It does not check the signature.
  OrProblem<Json> claims_of(const SignedToken& token) const;

  const IssuerSettings settings_;
  const std::string name_;
  const std::string audience_;
  const std::string source_;
  Guarded<std::shared_ptr<const KeySet>> keys_{std::make_shared<const KeySet>()};
  TokenCache accepted_;
  std::atomic<std::uint64_t> checks_ = 0;
  std::optional<KeyFetcher> fetcher_;  // last, because its thread uses the other members
};

}  // namespace goakt::server
