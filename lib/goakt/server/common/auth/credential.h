#pragma once

#include "goakt/actor/message/caller.h"
#include "goakt/base/clock.h"
#include "goakt/server/common/auth/role.h"

#include <map>
#include <memory>
#include <optional>
#include <string>

namespace goakt::server {

// The token, rule or key for which a caller was admitted. It expires when that is removed.
using RevocationToken = std::weak_ptr<const void>;

// The revocation tokens of one configuration or key set. A request holds such a token, and its
// credential counts as revoked once the token has expired. Tokens expire with this object, unless
// its successor takes them over, so a revocation needs no list of the affected requests.
class RevocationTokens {
 public:
  // Returns the revocation token that `text` describes, which is the one of `previous` if that has
  // it.
  RevocationToken issue(const std::string& text, const RevocationTokens& previous);

 private:
  std::map<std::string, std::shared_ptr<const void>> by_text_;
};

// How long the credentials of a request are valid, and so its stream may last. A plain value, which
// may outlive the port.
struct Validity {
  std::optional<RevocationToken> revocation_token = {};  // empty if nothing can revoke them
  WallTime until = WallTime::max();

  // Returns false once they have expired or were revoked. Takes no lock.
  bool holds() const;
};

// Converts seconds since 1970, and limits them to the range of WallTime.
WallTime expiry_at(double seconds);

// What a token or a certificate proves about a caller.
struct Credential {
  Grant grant;
  Caller identity;
  Validity validity;
};

}  // namespace goakt::server
