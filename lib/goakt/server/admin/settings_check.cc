#include "goakt/server/admin/settings_check.h"

#include "goakt/base/formats/ipv6_advice.h"
#include "goakt/base/formats/read_file.h"
#include "goakt/base/host_port.h"
#include "goakt/config/auto_values.h"
#include "goakt/config/node_keys.h"
#include "goakt/server/admin/rest.h"
#include "goakt/server/admin/unsafe_settings.h"
#include "goakt/server/common/auth/authenticator.h"
#include "goakt/server/common/auth/cors.h"
#include "goakt/server/common/auth/tokens.h"
#include "goakt/server/common/jwt/issuer.h"
#include "goakt/server/common/listen_address.h"
#include "goakt/server/common/tls.h"

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <unistd.h>

namespace goakt::admin {

namespace {

namespace fs = std::filesystem;

constexpr std::size_t kMaxTokenProblems = 10;  // reported per file

class Checks {
 public:
  Checks(const config::Settings& settings, CheckPhase phase) : settings_(settings), phase_(phase) {}

  std::vector<config::Diagnostic> run() {
    const bool has_tokens = check_tokens();
    for (const std::string& text : Authenticator::certificate_rule_problems(settings_))
      report(config::kAdminTlsRoles, text);
    const bool has_tls = check_tls();
    check_audit_file();
    check_socket();
    const bool is_secure =
        has_tls && (has_tokens || !settings_.get(config::kAdminTlsClientCa).empty());
    for (const std::string& text : Authenticator::claim_rule_problems(settings_))
      report(config::kAdminJwtRoles, text);
    const bool has_provider = check_issuer(kOperatorIssuer);
    check_listen(config::kAdminListen, is_secure || (has_tls && has_provider),
                 ", or the unix socket through ssh");
    const bool has_end_users = check_issuer(kEndUserIssuer);
    check_listen(config::kApiListen, is_secure || (has_tls && has_end_users), "");
    if (has_end_users) check_no_anonymous_callers();
    check_origins();
    return std::move(findings_);
  }

 private:
  void report(config::KeyRef key, const std::string& text) {
    findings_.push_back(settings_.diagnostic(key, text));
  }

  // Returns true if there are tokens, also if some of them are invalid.
  bool check_tokens() {
    const std::string& file = settings_.get(config::kAdminTokenFile);
    if (file.empty()) return false;
    const auto bytes = read_file(file);
    if (!bytes) return true;  // reported by config::Settings
    const auto text = decode_file(*bytes, file);
    if (!text) {
      report(config::kAdminTokenFile, text.error().message());
      return true;
    }
    std::vector<std::string> problems;
    const auto tokens = scan_tokens(*text, file, problems);
    for (std::size_t i = 0; i < std::min(problems.size(), kMaxTokenProblems); ++i)
      report(config::kAdminTokenFile, problems[i]);
    if (problems.size() > kMaxTokenProblems) {
      report(config::kAdminTokenFile,
             "and " + std::to_string(problems.size() - kMaxTokenProblems) + " more lines");
    }
    return !tokens.empty() || !problems.empty() || phase_ == CheckPhase::reload;
  }

  // Returns true if that issuer is configured.
  bool check_issuer(const IssuerSettings& names) {
    if (settings_.get(names.jwks).empty()) return false;
    if (const Status valid = server::Issuer::check(settings_, names); !valid)
      report(names.jwks, valid.error().message());
    return true;
  }

  void check_no_anonymous_callers() {
    if (!config::is_auto(settings_, config::kApiLoopbackRole) &&
        settings_.get(config::kApiLoopbackRole) != "none")
      report(config::kApiLoopbackRole,
             "must be none with api.jwt.jwks, because end users behind a proxy could omit their "
             "tokens; give services a token with `goaktd token new --role caller`");
  }

  void check_origins() {
    for (const std::string& origin : settings_.get(config::kApiAllowedOrigins))
      if (!is_origin_pattern(origin))
        report(config::kApiAllowedOrigins,
               with_ipv6_advice(
                   "\"" + origin + "\" is neither * nor an origin such as https://shop.example",
                   origin));
  }

  bool check_tls() {
    const bool has_certificate = !settings_.get(config::kAdminTlsCert).empty();
    // Missing and unreadable files are reported by config::Settings.
    if (!has_certificate || settings_.get(config::kAdminTlsKey).empty()) return has_certificate;
    for (const auto& [key, text] : tls_problems(settings_))
      if (read_file(settings_.text(key))) report(key, text);
    return true;
  }

  // Does not create the file.
  void check_audit_file() {
    const std::string& file = settings_.get(config::kAdminAuditFile);
    if (file.empty()) return;
    std::error_code error;
    if (fs::is_directory(file, error))
      return report(config::kAdminAuditFile, "\"" + file + "\" is a directory, not a file");
    const bool exists = fs::exists(file, error);
    const fs::path folder = fs::path(file).parent_path();
    const std::string what = exists ? file : folder.empty() ? "." : folder.string();
    if (::access(what.c_str(), exists ? W_OK : W_OK | X_OK) != 0)
      report(config::kAdminAuditFile,
             "\"" + file + "\" cannot be written: " + std::strerror(errno));
  }

  void check_socket() {
    const std::string& socket = settings_.get(config::kAdminSocket);
    if (socket.empty()) return;
    const Status usable = net::check_socket_path(socket == "auto" ? default_socket_path() : socket);
    if (!usable) report(config::kAdminSocket, usable.error().message());
  }

  void check_listen(config::KeyRef key, bool is_secure, const char* alternative) {
    const std::string& listen = settings_.text(key);
    if (listen.empty()) return;
    const auto at = parse_listen_address(listen);
    if (!at) return report(key, at.error().message());
    if (is_loopback(at->ip()) || is_secure) return;
    report(key, at->ip() +
                    " is reachable from other machines, which requires admin.tls.cert "
                    "and admin.tls.key, and admin.token-file with a token or "
                    "admin.tls.client-ca; otherwise use 127.0.0.1" +
                    alternative);
  }

  const config::Settings& settings_;
  const CheckPhase phase_;
  std::vector<config::Diagnostic> findings_;
};

}  // namespace

std::vector<config::Diagnostic> check_settings(const config::Settings& settings, CheckPhase phase) {
  return Checks(settings, phase).run();
}

std::vector<config::Diagnostic> find_warnings(const config::Settings& settings) {
  std::vector<config::Diagnostic> warnings;
  for (const auto& [key, text] : tls_warnings(settings))
    warnings.push_back(settings.diagnostic(key, text));
  for (const auto& [key, reason] : find_unsafe_settings(settings))
    warnings.push_back(settings.diagnostic(key, reason));
  return warnings;
}

}  // namespace goakt::admin
