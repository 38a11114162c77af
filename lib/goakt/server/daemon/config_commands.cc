#include "goakt/server/daemon/config_commands.h"

#include "goakt/base/text.h"
#include "goakt/config/documents.h"
#include "goakt/config/node_keys.h"
#include "goakt/config/remoting.h"
#include "goakt/config/topology.h"
#include "goakt/node/settings_check.h"
#include "goakt/node/state_engine.h"
#include "goakt/plugin/schema/message_types.h"
#include "goakt/server/daemon/data_directory.h"
#include "goakt/server/daemon/documents.h"
#include "goakt/server/daemon/error_report.h"
#include "goakt/server/daemon/exit_codes.h"
#include "goakt/server/daemon/initial_actors.h"
#include "goakt/server/daemon/node_log.h"
#include "goakt/server/daemon/registration.h"

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <functional>
#include <set>
#include <string>
#include <utility>

namespace goakt::daemon {

namespace {

int print_errors(const Error& error) {
  print_diagnostic(error.message() + "\n");
  return error.is(ErrorCode::permission_denied) ? kPermission : kConfiguration;
}

using KeyNames = std::set<std::string, std::less<>>;

// Checks the files that the settings refer to as a start would, without creating any. Prints all
// errors, except for those that may be due to the defaults of `invalid_keys`. Returns the exit code
// for the first one, which is where a start would end.
int check_files(const config::Settings& settings, const KeyNames& invalid_keys,
                const Result<Kinds>& kinds) {
  const bool knows_kinds =
      std::none_of(invalid_keys.begin(), invalid_keys.end(), [](const std::string& key) {
        return key.starts_with("plugins.") || key.starts_with("demo.");
      });
  int exit = kOk;
  const auto report = [&](int code, const Error& error) {
    report_error(code, error, &settings);
    if (exit == kOk) exit = code;
  };
  if (knows_kinds) {
    if (!kinds) {
      report(kPlugin, kinds.error());
    } else {
      if (const Status shared = node::check_state_engine(settings, *kinds); !shared)
        report(kConfiguration, shared.error());
      for (const Error& error : read_initial_actors(settings, *kinds).errors)
        report(kConfiguration, error);
    }
    if (const auto types = schema::load_types(settings); !types) report(kPlugin, types.error());
  }
  if (const Status log = NodeLog::check(settings); !log) report(kIo, log.error());
  if (const Status data = check_data_directory(settings, kinds.value_or(Kinds())); !data)
    report(kNoDataDirectory, data.error());
  return exit;
}

int check(const CommandLine& line, const Result<Kinds>& registered, const Kinds& kinds) {
  const config::Sources sources = sources_of(line, kinds);
  const auto settings = config::Settings::load(sources);
  if (!settings) {
    const int exit = print_errors(settings.error());
    KeyNames invalid_keys;
    if (const auto valid = config::Settings::load_valid(sources, invalid_keys))
      check_files(*valid, invalid_keys, registered);
    return exit;
  }
  for (const config::Diagnostic& warning : settings->warnings())
    print_diagnostic("warning: " + config::to_text({warning}) + "\n");
  if (const int exit = check_files(*settings, {}, registered); exit != kOk) return exit;
  // Factories get valid settings only: their errors could repeat a password that is part of a URL.
  if (const Status made = node::check_adapters(*settings, kinds.adapters()); !made)
    return report_error(kConfiguration, made.error(), &*settings);
  if (line.connect) {
    // A server that closes its connection must not end the process.
    std::signal(SIGPIPE, SIG_IGN);
    int exit = kOk;
    if (config::is_remoting_enabled(*settings)) {
      const auto address = node::check_address(*settings, kinds.adapters());
      exit = address ? print_output("address: " + *address + "\n")
                     : report_error(start_exit(address.error()), address.error(), &*settings);
    }
    auto errors = node::check_servers(*settings, kinds.adapters());
    if (Status tried = node::try_state_engine(*settings, kinds, /*compares_marks=*/true); !tried)
      errors.push_back(std::move(tried).error());
    for (const Error& error : errors)
      exit = report_error(error.is(ErrorCode::state_unreadable) ? kPlugin : kUnavailable, error,
                          &*settings);
    if (exit != kOk) return exit;
  }
  std::string files;
  for (const std::string& file : sources.files) files += (files.empty() ? "" : ", ") + file;
  return print_output("valid: " + (files.empty() ? "no configuration file" : files) + "\n");
}

int show(const CommandLine& line, const Kinds& kinds) {
  const auto settings = config::Settings::load(sources_of(line, kinds));
  if (!settings) return print_errors(settings.error());
  if (line.json) return print_output(config::settings_as_json(*settings));
  // On PostgreSQL, "true" says more than "auto": it adds a kind that writes to the database.
  const bool has_demo_kinds =
      settings->get(config::kStateEngine) != "postgres" &&
      std::ranges::any_of(kinds.all(), [](const Kind* kind) { return kind->from == "demo"; });
  const config::ShowOptions options{
      .origin = line.origin, .omit_defaults = line.omit_defaults, .has_demo_kinds = has_demo_kinds};
  return print_output("# topology: " + to_string(config::topology_of(*settings)) + "\n\n" +
                      config::settings_as_toml(*settings, options));
}

// Prints the settings of one file, regardless of flags and variables.
int convert(const CommandLine& line, const Kinds& kinds) {
  if (line.arguments.size() != 1) {
    std::fputs("goaktd: config convert requires one file\n", stderr);
    return kUsage;
  }
  config::Sources sources;
  sources.keys = kinds.keys();
  sources.files = line.arguments;
  sources.permissive = line.permissive;
  sources.check_files = false;
  // The file may refer to variables, but variables must not override its settings.
  sources.environment = [](const std::string& name) -> std::optional<std::string> {
    if (name.starts_with("GOAKTD_")) return std::nullopt;
    return config::Settings::process_environment(name);
  };
  const auto settings = config::Settings::load(sources);
  if (!settings) return print_errors(settings.error());
  return print_output(config::settings_as_toml(*settings, {.omit_defaults = true}));
}

int docs(const CommandLine& line) {
  const std::string what = line.arguments.empty() ? "" : line.arguments.front();
  if (what == "reference") return print_output(config::reference_as_markdown());
  if (what == "defaults") return print_output(config::defaults_as_toml());
  if (what == "goaktd.8") return print_output(man_page());
  if (what == "goaktd.toml.5") return print_output(file_man_page());
  if (what == "bash") return print_output(bash_completion());
  if (what == "zsh") return print_output(zsh_completion());
  if (what == "fish") return print_output(fish_completion());
  std::fputs(
      "goaktd: docs requires one of reference, defaults, goaktd.8, goaktd.toml.5, bash, zsh, "
      "fish\n",
      stderr);
  return kUsage;
}

}  // namespace

int run_config_command(const CommandLine& line, const Result<Kinds>& registered) {
  const Kinds kinds = registered.value_or(Kinds());
  if (line.command == "config check") return check(line, registered, kinds);
  if (!registered) print_diagnostic("warning: " + registered.error().message() + "\n");
  if (line.command == "config show") return show(line, kinds);
  if (line.command == "config defaults")
    return print_output(config::defaults_as_toml(kinds.keys()));
  if (line.command == "config schema") return print_output(config::json_schema(kinds.keys()));
  if (line.command == "config convert") return convert(line, kinds);
  return docs(line);
}

}  // namespace goakt::daemon
