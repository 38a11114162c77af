#include "goakt/server/daemon/token_file.h"

#include "goakt/base/formats/plain_text.h"
#include "goakt/base/formats/read_file.h"
#include "goakt/base/replace_file.h"
#include "goakt/base/text.h"

#include <algorithm>
#include <sys/random.h>

namespace goakt::daemon {

namespace {

constexpr std::size_t kSecretBytes = 32;
constexpr std::size_t kMaxNameLength = 64;

Result<std::string> content_of(const std::string& path) {
  if (is_missing_file(path)) return std::string();
  return read_text_file(path);
}

bool is_valid_name(const std::string& name) {
  return !name.empty() && name.size() <= kMaxNameLength &&
         std::all_of(name.begin(), name.end(), [](char c) {
           return is_letter_or_digit(c) || c == '.' || c == '_' || c == '@' || c == '-';
         });
}

// The prefix lets scanners for leaked secrets recognise tokens. All characters are valid in URLs.
Result<std::string> make_secret() {
  std::string bytes(kSecretBytes, '\0');
  if (::getrandom(bytes.data(), bytes.size(), 0) != static_cast<ssize_t>(bytes.size()))
    return fail(ErrorCode::internal, "the kernel returned no random bytes");
  return "goakt_" + base64url_encode(bytes);
}

}  // namespace

Result<std::vector<server::Token>> TokenFile::list() const {
  if (is_missing_file(path_)) return std::vector<server::Token>();
  return server::read_tokens(path_);
}

Result<std::string> TokenFile::add(const server::Grant& grant, const std::string& name) {
  if (!is_valid_name(name)) {
    return fail(ErrorCode::invalid_id, "\"" + name + "\" is not a valid token name: use 1 to " +
                                           std::to_string(kMaxNameLength) +
                                           " letters, digits and . _ @ -");
  }
  const FileLock lock(path_);
  GOAKT_TRY(const auto tokens, list());
  for (const server::Token& token : tokens) {
    if (token.name != name) continue;
    return unexpected(
        Error(ErrorCode::invalid_id, "a token named " + name + " exists in " + path_)
            .with_hint("run goaktd token revoke " + name + " first, or choose another name"));
  }
  GOAKT_TRY(std::string secret, make_secret());
  GOAKT_TRY(std::string content, content_of(path_));
  const char* const line_end = content.find("\r\n") == std::string::npos ? "\n" : "\r\n";
  if (!content.empty() && !content.ends_with('\n')) content += line_end;
  content += server::token_line({grant, name, server::sha256(secret)}) + line_end;
  GOAKT_CHECK(replace_file(path_, content));
  return secret;
}

Status TokenFile::revoke(const std::string& name) {
  const FileLock lock(path_);
  GOAKT_TRY(const std::string content, content_of(path_));
  std::string kept;
  for (std::string_view rest = content; !rest.empty();) {
    const std::string_view before = rest;
    const auto token = server::parse_token(pop_line(rest));
    if (!token || token->name != name) kept += before.substr(0, before.size() - rest.size());
  }
  if (kept.size() == content.size())
    return fail(ErrorCode::invalid_id, "there is no token named " + name + " in " + path_);
  return replace_file(path_, kept);
}

}  // namespace goakt::daemon
