#pragma once

#include "goakt/actor/message/caller.h"
#include "goakt/base/clock.h"
#include "goakt/server/common/auth/role.h"

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

namespace goakt::server {

// The token, rule or key for which a caller was admitted. It expires when that is removed.
using RevocationToken = std::weak_ptr<const void>;

// Lets the server revoke the credentials of open requests without keeping a list of those requests.
// A credential can become invalid when the server reloads its configuration, or the key set with
// which it verifies JSON Web Tokens.
//
// One instance belongs to one version of the configuration or key set. It owns a small object for
// each valid credential. A request holds a weak pointer to that object; this pointer is called a
// revocation token. On a reload, the new instance takes over the objects of the credentials that
// are still valid. The other objects are destroyed with the old instance, so their weak pointers
// expire.
class RevocationTokens {
 public:
  // Returns the revocation token that `text` describes, which is the one of `previous` if that has
  // it.
  RevocationToken issue(const std::string& text, const RevocationTokens& previous);

 private:
  std::map<std::string, std::shared_ptr<const void>> by_text_;
};

// Says whether the credentials of a request are still valid, so that a long streaming response can
// end when they expire or are revoked. It is a plain value, which may outlive the server.
struct Validity {
  std::optional<RevocationToken> revocation_token = {};  // empty if nothing can revoke them
  WallTime until = WallTime::max();
  // If it is set, it tells whether the application still admits the caller. Not thread-safe.
  std::function<bool()> is_admitted = {};

  // Returns false once they have expired or were revoked, or the caller is no longer admitted.
  bool holds() const;
};

// Converts seconds since 1970, and limits them to the range of WallTime.
WallTime expiry_at(double seconds);

// The result of verifying a token or a client certificate: the caller's permissions, its identity,
// and how long they remain valid.
struct Credential {
  Grant grant;
  Caller identity;
  Validity validity;
};

}  // namespace goakt::server
