#include "goakt/server/daemon/token_file.h"

#include "goakt/base/replace_file.h"
#include "goakt/base/text.h"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <fstream>
#include <iterator>
#include <sys/random.h>

namespace goakt::daemon {

namespace {

constexpr std::size_t kSecretBytes = 32;
constexpr std::size_t kMaxNameLength = 64;

Result<std::string> content_of(const std::string& path) {
  std::ifstream in(path, std::ios::binary);
  if (in) return std::string(std::istreambuf_iterator<char>(in), {});
  if (errno == ENOENT) return std::string();
  const ErrorCode code = errno == EACCES ? ErrorCode::permission_denied : ErrorCode::internal;
  return fail(code, "cannot read " + path + ": " + std::strerror(errno));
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
  GOAKT_TRY(const std::string content, content_of(path_));
  if (content.empty()) return std::vector<server::Token>();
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
  if (!content.empty() && !content.ends_with('\n')) content += '\n';
  content += server::token_line({grant, name, server::sha256(secret)}) + "\n";
  GOAKT_CHECK(replace_file(path_, content));
  return secret;
}

Status TokenFile::revoke(const std::string& name) {
  const FileLock lock(path_);
  GOAKT_TRY(const std::string content, content_of(path_));
  std::string kept;
  for (std::size_t begin = 0; begin < content.size();) {
    const auto end = std::min(content.find('\n', begin), content.size() - 1) + 1;
    const std::string line = content.substr(begin, end - begin);
    const auto token = server::parse_token(line.substr(0, line.find_last_not_of("\r\n") + 1));
    if (!token || token->name != name) kept += line;
    begin = end;
  }
  if (kept.size() == content.size())
    return fail(ErrorCode::invalid_id, "there is no token named " + name + " in " + path_);
  return replace_file(path_, kept);
}

}  // namespace goakt::daemon
