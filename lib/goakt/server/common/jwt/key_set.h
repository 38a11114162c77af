#pragma once

#include "goakt/base/result.h"
#include "goakt/server/common/auth/credential.h"
#include "goakt/server/common/jwt/signed_token.h"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::server {

// The keys that verify the JSON Web Tokens of one issuer: a JSON Web Key Set (RFC 7517). Immutable.
//
// The key, and not the token's header, determines which signature algorithms are accepted. A forged
// header therefore can neither choose the algorithm "none", nor cause a public key to be used as an
// HMAC secret. Keys and URLs in a header are ignored.
class KeySet {
 public:
  static constexpr std::size_t kMaxBytes = 1 << 20;

  // Whether the document may have keys for HMAC. One that a server publishes must not.
  enum class Secrets : std::uint8_t { ignored, accepted };

  // Skips the keys that are not for signatures, of an unknown type, or weak. Takes over the
  // revocation tokens of those that `previous` has, too. Error: invalid_argument if it is no key
  // set.
  [[nodiscard]] static Result<KeySet> parse(std::string_view json, Secrets secrets,
                                            const KeySet& previous);

  // Checks the signature, and returns the revocation token of its key. Error: permission_denied,
  // which quotes nothing of the token.
  [[nodiscard]] Result<RevocationToken> verify(const SignedToken& token) const;

  // Returns true if the algorithm is supported, but verify() would find no key.
  bool lacks_key(std::string_view id, std::string_view algorithm) const;

  // Error: invalid_argument, which says what a usable key is.
  [[nodiscard]] Status check_has_keys() const;

  std::size_t size() const { return keys_.size(); }

 private:
  struct Key;

  const Key* find(std::string_view id, std::string_view algorithm) const;

  std::vector<std::shared_ptr<const Key>> keys_;
  RevocationTokens revocation_tokens_;
};

}  // namespace goakt::server
