#include "goakt/server/common/auth/tokens.h"

#include "goakt/base/formats/plain_text.h"
#include "goakt/base/formats/read_file.h"
#include "goakt/base/text.h"

#include <openssl/evp.h>

namespace goakt::server {

std::string sha256(std::string_view bytes) {
  unsigned char digest[32];
  EVP_Digest(bytes.data(), bytes.size(), digest, nullptr, EVP_sha256(), nullptr);
  return {reinterpret_cast<const char*>(digest), sizeof digest};
}

std::string_view bearer_token(std::string_view authorization) {
  constexpr std::string_view kScheme = "Bearer ";
  // Clients copy the scheme from the `token_type` of their issuer, which may be "bearer".
  const bool is_bearer = equal_ignoring_case(authorization.substr(0, kScheme.size()), kScheme);
  return is_bearer ? authorization.substr(kScheme.size()) : std::string_view();
}

std::optional<Token> parse_token(std::string_view line) {
  const auto first = line.find(':');
  const auto last = line.rfind(':');
  if (first == std::string_view::npos || last == first) return std::nullopt;
  const auto digest = hex_decode(line.substr(last + 1));
  const auto grant = Grant::parse(line.substr(0, first));
  if (!grant || !digest || digest->size() != 32) return std::nullopt;
  Token token;
  token.grant = *grant;
  token.sha256 = *digest;
  token.name = line.substr(first + 1, last - first - 1);
  return token;
}

std::string token_line(const Token& token) {
  return token.grant.text() + ":" + token.name + ":" + hex_encode(token.sha256);
}

std::vector<Token> scan_tokens(std::string_view text, const std::string& file,
                               std::vector<std::string>& problems) {
  std::vector<Token> tokens;
  for (int number = 1; !text.empty(); ++number) {
    const std::string_view line = pop_line(text);
    // With CR alone as the line end, a comment or a name would swallow the following tokens.
    const bool is_one_line = line.find('\r') == std::string_view::npos;
    if (line.empty() || (is_one_line && line.front() == '#')) continue;
    if (auto token = parse_token(line); token && is_one_line)
      tokens.push_back(*std::move(token));
    else
      problems.push_back(
          file + ":" + std::to_string(number) +
          " is not a token; lines are role:name:SHA-256 of the token in hexadecimal, "
          "as goaktd token new writes them");
  }
  return tokens;
}

Result<std::vector<Token>> read_tokens(const std::string& file) {
  auto text = read_text_file(file);
  if (!text) return unexpected(std::move(text).error().while_doing("admin.token-file"));
  std::vector<std::string> problems;
  auto tokens = scan_tokens(*text, file, problems);
  if (!problems.empty())
    return fail(ErrorCode::invalid_argument, "admin.token-file: " + problems.front());
  return tokens;
}

}  // namespace goakt::server
