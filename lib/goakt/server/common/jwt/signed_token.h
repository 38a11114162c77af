#pragma once

#include "goakt/base/formats/json.h"

#include <optional>
#include <string>
#include <string_view>

namespace goakt::server {

// The decoded parts of a JSON Web Signature in the compact form (RFC 7515). They are untrusted
// until KeySet::verify() has accepted the token.
struct SignedToken {
  // Returns nothing if the text is malformed. The result refers to the text.
  static std::optional<SignedToken> parse(std::string_view text);

  std::string key_id() const { return header.text("kid"); }

  std::string algorithm() const { return header.text("alg"); }

  // The part of the text that the signature covers.
  std::string_view signed_text() const { return text.substr(0, text.rfind('.')); }

  std::string_view text;
  Json header;  // an object
  std::string payload;
  std::string signature;
};

// Returns true if the token has three parts, as a signed JSON Web Token does.
bool has_form_of_jwt(std::string_view token);

}  // namespace goakt::server
