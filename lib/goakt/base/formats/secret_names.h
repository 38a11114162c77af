#pragma once

#include "goakt/base/text.h"

#include <string>
#include <string_view>

// The words by which the name of a header, a field or a setting shows that its value is secret.
namespace goakt {

// A name with one of these is that of a secret wherever it appears.
inline constexpr std::string_view kSecretWords[] = {
    "accesskey",  "apikey", "authorization", "passphrase", "passwd", "password",
    "privatekey", "pwd",    "secret",        "secretkey",  "token"};

// These have harmless meanings too, so they count only in the parts of HTTP messages.
inline constexpr std::string_view kHttpSecretWords[] = {
    "auth", "cookie", "credential", "jwt", "key", "pass", "session", "sig", "signature"};

// Returns the name as these lists spell it: "apikey" for "API_KEY", "api-key" or "apiKey".
inline std::string plain_spelling(std::string_view name) {
  std::string plain = lower_case(name);
  std::erase_if(plain, [](char c) { return c == '_' || c == '-'; });
  return plain;
}

}  // namespace goakt
