#pragma once

#include "goakt/config/settings.h"
#include "goakt/plugin/kinds.h"
#include "goakt/server/admin/settings_check.h"

#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace goakt::daemon {

struct CommandLine {
  // "config check", "kinds", ...; empty to run the node.
  std::string command;
  std::vector<std::string> arguments;
  config::Settings::KeyValues presets;  // those of --dev, and the node's own directory
  config::Settings::KeyValues flags;    // values of settings
  std::string config_file;
  bool is_dev = false;  // --dev
  bool permissive = false;
  bool origin = false;             // config show --origin
  bool json = false;               // config show --json
  bool omit_defaults = false;      // config show --changed
  bool connect = false;            // config check --connect
  std::string role;                // token new --role, tls issue --role
  std::string name;                // token new --name
  std::string authority;           // tls issue --ca
  std::vector<std::string> hosts;  // tls issue --host; each is a list
  std::optional<int> days;         // tls init --days, tls issue --days
  // Set if the process should end now. The help or an error has been printed.
  std::optional<int> exit;
};

// Accepts a flag for each key of the configuration, further flags, and commands.
CommandLine parse_command_line(int argc, char** argv, const config::KeyTable& keys = {});
// The same before the plugins are loaded: skips what may be their settings, and prints nothing.
CommandLine preview_command_line(int argc, char** argv);

// The list of goaktd's commands and flags, with their descriptions. The man page and shell
// completion are generated from it.
struct Grammar {
  std::vector<std::pair<std::string, std::string>> commands;
  std::vector<std::pair<std::string, std::string>> flags;  // except those for configuration keys
};

const Grammar& grammar();

// Returns the sources of the configuration for this command line, with all checks that the start of
// a node or its reload requires.
config::Sources sources_of(const CommandLine& line, const Kinds& kinds,
                           admin::CheckPhase phase = admin::CheckPhase::start);

// Returns the value of an environment variable, or "" if it is not set.
std::string variable(const char* name);

// Returns true if the node is one of the seeds that --dev gives to all members, and has no others.
bool is_dev_seed(const CommandLine& line, const config::Settings& settings);

}  // namespace goakt::daemon
