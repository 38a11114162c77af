#pragma once

#include "goakt/base/result.h"
#include "goakt/server/common/auth/role.h"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::server {

// A bearer token as a node stores it: its name, its permissions, and the hash of its secret. The
// secret itself is not stored.
struct Token {
  Grant grant;
  std::string name;
  std::string sha256;  // 32 bytes, not hexadecimal
};

// Parses a line of a token file, "operator:ci:9f86d0...". Returns nothing if it is invalid.
std::optional<Token> parse_token(std::string_view line);
std::string token_line(const Token& token);

// Reads the tokens of a file, in its order. Empty lines and lines that begin with # are skipped.
// Error: invalid_argument if the file cannot be read or has an invalid line.
[[nodiscard]] Result<std::vector<Token>> read_tokens(const std::string& file);

// Reads the valid lines in the text of a file, and describes each invalid one in `problems`.
std::vector<Token> scan_tokens(std::string_view text, const std::string& file,
                               std::vector<std::string>& problems);

// Returns the token in the value of a header Authorization, or an empty text.
std::string_view bearer_token(std::string_view authorization);

// The SHA-256 hash: 32 bytes.
std::string sha256(std::string_view bytes);

}  // namespace goakt::server
