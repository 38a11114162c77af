#include "goakt/server/daemon/token_commands.h"

#include "goakt/base/text.h"
#include "goakt/config/node_keys.h"
#include "goakt/server/daemon/error_report.h"
#include "goakt/server/daemon/exit_codes.h"
#include "goakt/server/daemon/token_file.h"

#include <cstdio>

namespace goakt::daemon {

namespace {

int report(const Error& error, const config::Settings& settings) {
  return report_error(error.is(ErrorCode::invalid_id)          ? kUsage
                      : error.is(ErrorCode::permission_denied) ? kPermission
                      : error.is(ErrorCode::invalid_argument)  ? kConfiguration
                                                               : kIo,
                      error, &settings);
}

int usage_error(const char* text) {
  std::fprintf(stderr, "goaktd: %s\n", text);
  return kUsage;
}

// Prints only the secret on standard output, so that it can be redirected to a file.
int make(const CommandLine& line, const config::Settings& settings, TokenFile& file) {
  if (line.role.empty() || line.name.empty())
    return usage_error("token new requires --role viewer|operator|admin|caller and --name NAME");
  const auto grant = server::Grant::parse(line.role);
  if (!grant || grant->role == server::Role::none)
    return usage_error("--role must be one of viewer|operator|admin|caller|caller=KIND+KIND");
  const auto secret = file.add(*grant, line.name);
  if (!secret) return report(secret.error(), settings);
  std::fprintf(
      stderr,
      "This is the token. It is not stored and cannot be shown again. A running node accepts "
      "it after a\nreload (systemctl reload goaktd, or goaktctl config reload):\n");
  if (print_output(*secret + "\n") == kOk) return kOk;
  // The secret is lost, and its entry would make a retry with the same name fail.
  const Status revoked = file.revoke(line.name);
  return revoked ? kIo : report(revoked.error(), settings);
}

int list(const config::Settings& settings, const TokenFile& file) {
  const auto tokens = file.list();
  if (!tokens) return report(tokens.error(), settings);
  std::string lines;
  for (const server::Token& token : *tokens) {
    std::string role = token.grant.text();
    if (role.size() < 8) role.resize(8, ' ');
    lines += role + "  " + token.name + "  sha256:" + hex_encode(token.sha256).substr(0, 12) + "\n";
  }
  return print_output(lines);
}

int revoke(const CommandLine& line, const config::Settings& settings, TokenFile& file) {
  if (line.arguments.size() != 1) return usage_error("token revoke requires the name of a token");
  if (const Status revoked = file.revoke(line.arguments.front()); !revoked)
    return report(revoked.error(), settings);
  std::fprintf(stderr, "revoked; a running node rejects the token after a reload\n");
  return kOk;
}

}  // namespace

int run_token_command(const CommandLine& line) {
  config::Sources sources = sources_of(line, Kinds());
  sources.permissive = true;    // The plugins, which may have settings, are not loaded.
  sources.check_files = false;  // The token file may not exist yet.
  const auto settings = config::Settings::load(sources);
  if (!settings) return report_error(settings_exit(settings.error()), settings.error());
  if (settings->get(config::kAdminTokenFile).empty()) {
    const Error error = Error(ErrorCode::invalid_argument, "admin.token-file is not set")
                            .with_hint(
                                "set it in the configuration, or use goaktd "
                                "--admin.token-file FILE " +
                                line.command);
    return report_error(kConfiguration, error);
  }
  TokenFile file(settings->get(config::kAdminTokenFile));
  if (line.command == "token new") return make(line, *settings, file);
  if (line.command == "token list") return list(*settings, file);
  return revoke(line, *settings, file);
}

}  // namespace goakt::daemon
