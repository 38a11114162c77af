#include "goakt/server/daemon/error_report.h"

#include "goakt/base/formats/safe_text.h"
#include "goakt/server/daemon/exit_codes.h"

#include <cstdio>
#include <string>
#include <string_view>

namespace goakt::daemon {

namespace {

// Adds the location of the value to a message such as "admin.listen: ...".
std::string with_location(std::string message, const config::Settings& settings) {
  const std::string name = message.substr(0, message.find(':'));
  const config::Key* const key = settings.keys().find(name);
  if (key == nullptr || settings.location(*key).empty()) return message;
  const std::string& location = settings.location(*key);
  // The location "--admin.listen" replaces the name of the key, others precede it.
  if (location == "--" + name) return location + message.substr(name.size());
  return location + ": " + message;
}

std::string_view usual_hint(int exit) {
  switch (exit) {
    case kOsRefusal:
      return "set another address, or stop the program that uses this one";
    case kNoDataDirectory:
      return "make it writable for the user that runs goaktd, or choose another directory";
    case kIo:
      return "check the permissions and the free space of the directory";
    case kPermission:
      return "check its owner and mode, and the user that runs goaktd";
    default:
      return {};
  }
}

}  // namespace

void print_diagnostic(std::string_view lines) {
  std::fputs(printable(mask_credentials(lines), "\n\t").c_str(), stderr);
}

int report_error(int exit, const Error& error, const config::Settings* settings) {
  const std::string message =
      settings == nullptr ? error.message() : with_location(error.message(), *settings);
  print_diagnostic("goaktd: " + message + "\n");
  const std::string hint(error.hint().empty() ? usual_hint(exit) : error.hint());
  if (!hint.empty()) print_diagnostic("  hint: " + hint + "\n");
  return exit;
}

int print_output(const std::string& text) {
  if (std::fputs(text.c_str(), stdout) >= 0 && std::fflush(stdout) == 0) return kOk;
  std::perror("goaktd: cannot write the output");
  return kIo;
}

int settings_exit(const Error& error) {
  return error.is(ErrorCode::permission_denied) ? kPermission : kConfiguration;
}

int start_exit(const Error& error) {
  switch (error.code()) {
    case ErrorCode::invalid_argument:
    case ErrorCode::invalid_actor_system_name:
    case ErrorCode::name_required:
    case ErrorCode::invalid_timeout:
    case ErrorCode::invalid_tls_configuration:
      return kConfiguration;
    case ErrorCode::permission_denied:
      return kPermission;
    case ErrorCode::state_unreadable:
      return kPlugin;
    case ErrorCode::state_unavailable:
      return kIo;
    case ErrorCode::cluster_quorum:
      return kBootstrap;
    case ErrorCode::unreachable:
    case ErrorCode::address_in_use:
    case ErrorCode::internal:
      return kOsRefusal;
    default:
      return kFailed;
  }
}

}  // namespace goakt::daemon
