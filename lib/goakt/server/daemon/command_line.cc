#include "goakt/server/daemon/command_line.h"

#include "goakt/base/text.h"
#include "goakt/config/file.h"
#include "goakt/config/keys.h"
#include "goakt/config/node_keys.h"
#include "goakt/node/settings_check.h"
#include "goakt/plugin/application.h"
#include "goakt/server/common/listen_address.h"
#include "goakt/server/daemon/error_report.h"
#include "goakt/server/daemon/exit_codes.h"

#include <CLI/CLI.hpp>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <unistd.h>

namespace goakt::daemon {

namespace {

constexpr const char* kFolder = "/etc/goaktd";
constexpr int kAdminPort = 4258;
constexpr int kDevSeeds = 3;
// GoAkt's default is among the ephemeral ports, which Linux may give to any outgoing connection.
constexpr int kDevRemotingPort = 3321;

constexpr const char* kSettingsGroup = "Settings";

constexpr const char* kHelpFooter = R"(Settings:
  `goaktd config defaults` describes all settings, with --plugin also those of a plugin.
  Each is also a flag and a variable: the key `listen` in the table [admin] of the
  configuration file is --admin.listen and GOAKTD_ADMIN_LISTEN.

Examples:
  goaktd
  goaktd --plugin ./bank.so --system.name bank
  goaktd --dev 1 --cluster
  goaktd state init --database "$DATABASE_URL"
  goaktd --cluster --database "$DATABASE_URL" --tls node --admin.listen 0.0.0.0:4258
  goaktd config defaults > goaktd.toml
  goaktd -c goaktd.toml config check

Run "goaktd SUBCOMMAND --help" for the flags of a command.)";

// Requires: the grammar has the flag.
std::string flag_doc(std::string_view flag) {
  const auto& flags = grammar().flags;
  return std::ranges::find_if(flags, [flag](const auto& one) { return one.first == flag; })->second;
}

// Returns a port, shifted for node N of --dev.
std::string dev_port(std::int64_t port, int number) {
  return std::to_string(port + 100 * number);
}

std::filesystem::path dev_directory(const std::string& name) {
  return std::filesystem::temp_directory_path() /
         ("goaktd-" + std::to_string(::geteuid()) + "-" + name);
}

std::vector<std::string> dev_seeds() {
  const auto port = config::Settings().get(config::kClusterDiscoveryPort);
  std::vector<std::string> seeds;
  for (int member = 1; member <= kDevSeeds; ++member)
    seeds.push_back("127.0.0.1:" + dev_port(port, member));
  return seeds;
}

// Adds the settings of a cluster member for --dev: trust in the other members on this machine, a
// database for all of them, ports of its own and, unless the command line names others or a
// PostgreSQL database, the first members as seeds.
void add_dev_cluster(int number, CommandLine& line) {
  line.presets.emplace_back("state.sqlite.path", dev_directory("dev") / "state.db");
  line.presets.emplace_back("remoting.trust-loopback", "true");
  const config::Settings defaults;
  for (const auto port : {config::kClusterDiscoveryPort, config::kClusterPeersPort})
    line.presets.emplace_back(port.name(), dev_port(defaults.get(port), number));
  line.presets.emplace_back("remoting.port", dev_port(kDevRemotingPort, number));
  line.presets.emplace_back("remoting.bind", "127.0.0.1");
  const auto has_flag = [&line](std::string_view name) {
    return std::ranges::any_of(line.flags, [name](const auto& flag) { return flag.first == name; });
  };
  const bool has_url =
      has_flag("state.postgres.url") || !variable("GOAKTD_STATE_POSTGRES_URL").empty();
  // Only the members of a map find each other in the database by default.
  if (has_flag("discovery.static.hosts") || (has_url && !has_flag("cluster.store"))) return;
  for (const std::string& seed : dev_seeds())
    line.presets.emplace_back("discovery.static.hosts", seed);
}

// Adds the settings of --dev N: a name, addresses and directories that no other node on this
// machine uses. Those that the user has configured take precedence.
void add_dev_node(int number, CommandLine& line) {
  const std::string name = "dev-" + std::to_string(number);
  const auto folder = std::filesystem::path(server::default_socket_path()).parent_path();
  line.is_dev = true;
  line.presets = {
      {"node.name", "n" + std::to_string(number)},
      {"admin.listen", "127.0.0.1:" + dev_port(kAdminPort, number)},
      {"admin.socket", folder / ("admin-" + name + ".sock")},
      {"data.dir", dev_directory(name)},
      {"state.store-id", "any"},  // The directory outlasts the databases of experiments.
      {"state.create", "true"},
  };
  const config::Settings::KeyValues::value_type clustered{"cluster.enabled", "true"};
  if (std::find(line.flags.begin(), line.flags.end(), clustered) != line.flags.end())
    add_dev_cluster(number, line);
}

// Returns an error for each unknown argument, with the most similar valid one.
std::string describe_extra_arguments(const std::vector<std::string>& words,
                                     const config::KeyTable& keys) {
  std::string text;
  std::vector<std::string> flags;
  std::vector<std::string> commands;
  for (const config::Key& key : keys) flags.push_back("--" + std::string(key.name));
  for (const auto& [flag, doc] : grammar().flags) flags.push_back(flag);
  for (const auto& [command, doc] : grammar().commands) {
    commands.push_back(command);
    commands.push_back(command.substr(command.rfind(' ') + 1));
  }
  // Only names are repeated. Any other word may be a secret, or the rest of one that has a space.
  for (const std::string& argument : words) {
    const bool is_flag = argument.starts_with('-');
    if (!is_flag && !text.empty()) continue;
    const std::string word = argument.substr(0, argument.find_first_of("=: "));
    std::string near = nearest(word, is_flag ? flags : commands);
    if (near.empty() && word.starts_with("--"))
      if (const std::string key = keys.nearest(word.substr(2)); !key.empty()) near = "--" + key;
    text += is_flag ? "goaktd: unknown flag" : "goaktd: unknown command";
    if (!near.empty())
      text += " " + word + "; did you mean " + near + "?\n";
    else if (is_flag)
      text += " " + (word.starts_with("--") ? word : word.substr(0, 2)) + "\n";
    else
      text += ", or a value with spaces that lacks quotes; see goaktd --help\n";
  }
  return text;
}

// Adds the value of a short flag for a setting that has a single value. CLI11 has handled the
// setting's own flag by now, wherever it is on the command line, so neither can count as the later
// one. The error omits the values, because a URL may contain a password.
void add_short_flag(CommandLine& line, const std::string& flag, const std::string& key,
                    const std::string& value) {
  if (value.empty()) throw CLI::ValidationError(flag + " must not be empty");
  const auto own = std::find_if(line.flags.rbegin(), line.flags.rend(),
                                [&key](const auto& given) { return given.first == key; });
  if (own != line.flags.rend() && own->second != value)
    throw CLI::ValidationError(flag + " contradicts --" + key +
                               ", for which it is short; use only one of them");
  line.flags.emplace_back(key, value);
}

void add_key_flags(CLI::App& app, CommandLine& line, const config::KeyTable& keys) {
  for (const config::Key& key : keys) {
    app.add_option_function<std::vector<std::string>>(
           "--" + std::string(key.name),
           [&line, name = std::string(key.name)](const std::vector<std::string>& values) {
             for (const std::string& value : values) line.flags.emplace_back(name, value);
           })
        ->allow_extra_args(false)
        ->group(kSettingsGroup);
  }
  // A switch, whose callback also gets the value of --cluster=false.
  app.add_option_function<bool>(
         "--cluster",
         [&line](bool on) {
           add_short_flag(line, "--cluster", "cluster.enabled", on ? "true" : "false");
         },
         flag_doc("--cluster"))
      ->take_last()
      ->expected(0)
      ->type_name("");
  app.add_option_function<std::string>(
         "--database",
         [&line](const std::string& url) {
           add_short_flag(line, "--database", "state.postgres.url", url);
         },
         flag_doc("--database"))
      ->type_name("URL");
  app.add_option_function<std::vector<std::string>>(
         "--peer",
         [&line](const std::vector<std::string>& values) {
           for (const std::string& value : values)
             line.flags.emplace_back("discovery.static.hosts", value);
         },
         flag_doc("--peer"))
      ->type_name("IP:PORT")
      ->allow_extra_args(false);
  app.add_option_function<std::vector<std::string>>(
         "--plugin",
         [&line](const std::vector<std::string>& values) {
           for (const std::string& value : values) line.flags.emplace_back("plugins.load", value);
         },
         flag_doc("--plugin"))
      ->type_name("A,B")
      ->allow_extra_args(false);
  app.add_option_function<std::string>(
         "--tls",
         [&line](const std::string& value) { add_short_flag(line, "--tls", "tls.dir", value); },
         flag_doc("--tls"))
      ->type_name("DIR");
}

void add_tls_flags(CLI::App& command, CommandLine& line) {
  const bool is_init = command.get_name() == "init";
  command.add_option("DIR", line.arguments,
                     is_init ? "directory of the authorities"
                             : "directory to write, whose name also names the holder");
  command
      .add_option("--days", line.days,
                  is_init ? "days of validity (default: 3650)" : "days of validity (default: 365)")
      ->option_text("N")
      ->check(CLI::Range(1, 36'500));
  if (is_init) return;
  command.add_option("--ca", line.authority, "directory that tls init has written")
      ->type_name("DIR");
  command.add_option("--role", line.role, "node; for a client, admin, operator, viewer or caller")
      ->type_name("ROLE");
  command
      .add_option("--host", line.hosts,
                  "host name or IP address of the node, for HTTPS clients other than goaktctl")
      ->option_text("A,B")
      ->allow_extra_args(false);
}

// Adds the commands of the grammar. "config check" becomes the subcommand `check` of `config`.
void add_commands(CLI::App& app, CommandLine& line) {
  for (const auto& [command, doc] : grammar().commands) {
    CLI::App* at = &app;
    for (std::size_t begin = 0; begin < command.size();) {
      const auto end = std::min(command.find(' ', begin), command.size());
      const std::string word = command.substr(begin, end - begin);
      CLI::App* next = nullptr;
      for (CLI::App* known :
           at->get_subcommands([&](CLI::App* sub) { return sub->get_name() == word; }))
        next = known;
      if (next == nullptr) next = at->add_subcommand(word, end == command.size() ? doc : "");
      at = next;
      begin = end + 1;
    }
    at->callback([&line, command = command] { line.command = command; });
    if (command == "config show") {
      at->add_flag("--origin", line.origin, "with the location of each value");
      at->add_flag("--changed", line.omit_defaults,
                   "only settings that differ from their defaults");
      at->add_flag("--json", line.json, "as JSON")->excludes("--origin", "--changed");
    }
    if (command == "config check")
      at->add_flag("--connect", line.connect,
                   "also try the servers and the database that the node needs");
    if (command == "config check" || command == "config convert" || command == "docs")
      at->add_option("WHAT", line.arguments, "file or document");
    if (command == "token new") {
      at->add_option("--role", line.role,
                     "viewer, operator or admin; for applications, caller or caller=KIND+KIND")
          ->type_name("ROLE");
      at->add_option("--name", line.name, "name of the token")->type_name("NAME");
    }
    if (command == "token revoke") at->add_option("NAME", line.arguments, "name of the token");
    if (command.starts_with("tls ")) add_tls_flags(*at, line);
    if (command == "docs") at->group("");
  }
  app.get_subcommand("config")->description("check and print the configuration");
  app.get_subcommand("state")->description("prepare the database of durable grains");
  app.get_subcommand("tls")->description("create and renew the certificates of nodes and clients");
  app.get_subcommand("token")->description("manage the tokens of operators and applications");
}

// Returns the arguments. Splits "--admin.listen=" into "--admin.listen" and "", because CLI11 would
// otherwise use the next argument as the value.
std::vector<std::string> arguments_of(int argc, char** argv) {
  std::vector<std::string> words;
  bool has_flags = true;  // until "--"
  for (int i = 1; i < argc; ++i) {
    const std::string word = argv[i];
    has_flags = has_flags && word != "--";
    const auto equals = word.find('=');
    if (has_flags && word.starts_with("--") && equals == word.size() - 1) {
      words.push_back(word.substr(0, equals));
      words.emplace_back();
    } else {
      words.push_back(word);
    }
  }
  return words;
}

// Returns true if the command reads a flag that is not one of its own.
bool reads_flag(const CommandLine& line, std::string_view flag) {
  const std::string& command = line.command;
  if (flag == "--version") return command == "version";
  if (flag == "--dry-run") return command == "config check";
  if (command.empty() || command == "config show" || command == "kinds" || command == "state init")
    return true;
  if (command == "config check") return flag != "--config" || line.arguments.empty();
  if (command.starts_with("token ")) return flag == "--config" || flag == "--admin.token-file";
  if (!command.starts_with("config ")) return false;
  // The other commands need only the plugins, which add settings.
  return flag.starts_with("--plugin") ||
         flag == (command == "config convert" ? "--config-permissive" : "--config");
}

// Returns an error for each flag or argument that would have no effect.
std::string describe_unused(const CLI::App& app, const CommandLine& line) {
  std::string text;
  for (const CLI::Option* option : app.get_options())
    if (option->count() != 0 && !reads_flag(line, option->get_name()))
      text += "goaktd: " + option->get_name() + " cannot be used with " + line.command +
              (line.arguments.empty() ? "" : " " + line.arguments.front()) + "\n";
  if (line.arguments.size() > 1) text += "goaktd: " + line.command + " takes only one argument\n";
  return text;
}

// Sets `output` to the help or to the errors.
CommandLine parse_words(std::vector<std::string> words, const config::KeyTable& keys,
                        std::string& output) {
  CommandLine line;
  CLI::App app{"Runs a node of the GoAkt actor system.", "goaktd"};
  app.set_help_flag("-h,--help", flag_doc("--help"));
  app.allow_extras();
  app.fallthrough();
  app.require_subcommand(0, 1);  // inherited by the commands
  bool version = false;
  bool dry_run = false;
  int dev = 0;
  app.add_flag("--version", version, flag_doc("--version"));
  app.add_option("-c,--config", line.config_file, flag_doc("--config"))->type_name("FILE");
  app.add_flag("--config-permissive", line.permissive, flag_doc("--config-permissive"));
  app.add_option("--dev", dev, flag_doc("--dev"))->option_text("N")->check(CLI::Range(1, 99));
  app.add_flag("--dry-run", dry_run, flag_doc("--dry-run"));
  add_key_flags(app, line, keys);
  add_commands(app, line);
  app.footer(kHelpFooter);
  try {
    std::reverse(words.begin(), words.end());  // as CLI11 expects them
    app.parse(std::move(words));
  } catch (const CLI::CallForHelp&) {
    // They are hidden only now, because CLI11 omits the name of a hidden flag from its errors.
    for (CLI::Option* option : app.get_options())
      if (option->get_group() == kSettingsGroup) option->group("");
    output = app.help();
    line.exit = kOk;
    return line;
  } catch (const CLI::ParseError& error) {
    output = "goaktd: " + std::string(error.what()) + "\n";
    line.exit = kUsage;
    return line;
  }
  if (dry_run && line.command.empty()) line.command = "config check";
  if ((line.command == "config check" || line.command == "config convert") &&
      !line.arguments.empty())
    line.config_file = line.arguments.front();
  if (version && line.command.empty()) line.command = "version";
  if (dev != 0) add_dev_node(dev, line);
  const auto extras = app.remaining(true);
  if (!extras.empty()) {
    output = describe_extra_arguments(extras, keys);
    line.exit = kUsage;
  } else if (line.command.empty() && !app.get_subcommands().empty()) {
    const std::string name = app.get_subcommands().front()->get_name();
    output = "goaktd: " + name + " requires a subcommand; see goaktd " + name + " --help\n";
    line.exit = kUsage;
  } else if (line.config_file.empty() &&
             (app.count("--config") != 0 ||
              (line.command == "config check" && !line.arguments.empty()))) {
    output = "goaktd: the name of the configuration file must not be empty\n";
    line.exit = kUsage;
  } else if (output = describe_unused(app, line); !output.empty()) {
    line.exit = kUsage;
  }
  return line;
}

std::vector<config::Diagnostic> combined(std::vector<config::Diagnostic> one,
                                         const std::vector<config::Diagnostic>& other) {
  one.insert(one.end(), other.begin(), other.end());
  return one;
}

}  // namespace

const Grammar& grammar() {
  static const Grammar kGrammar = {
      {
          {"config check", "validate the configuration and print all errors"},
          {"config show", "print the effective configuration"},
          {"config defaults", "print a configuration file with all settings"},
          {"config schema", "print the JSON Schema of configuration files"},
          {"config convert", "convert a JSON or TOML file to TOML"},
          {"state init", "create the store of a new cluster in its database"},
          {"tls init", "create or renew the certificate authorities of a cluster: DIR [--days N]"},
          {"tls issue",
           "create or renew the certificate of a node or client: DIR --ca DIR --role ROLE [--host "
           "A,B] [--days N]"},
          {"token new", "create a token for an operator or application: --role ROLE --name NAME"},
          {"token list", "list the tokens in admin.token-file, without their secrets"},
          {"token revoke", "remove a token from admin.token-file"},
          {"kinds", "list the kinds that the node would provide"},
          {"version", "print version and build id"},
          {"docs", "print the reference, man pages or shell completion"},
      },
      {
          {"--config", "settings file (default: $GOAKTD_CONFIG or /etc/goaktd/goaktd.toml)"},
          {"--config-permissive", "report unknown settings in files and variables as warnings"},
          {"--cluster", "join a cluster; short for --cluster.enabled true"},
          {"--database", "PostgreSQL database; short for --state.postgres.url"},
          {"--dev", "run as node N of several on this machine, with admin port 4258 + 100 N"},
          {"--dry-run", "validate the configuration without starting, like `config check`"},
          {"--peer", "member to join; short for --discovery.static.hosts"},
          {"--plugin", "plugins to load; short for --plugins.load"},
          {"--tls", "directory that tls issue has written; short for --tls.dir"},
          {"--version", "print version and build id"},
          {"--help", "print this help"},
      },
  };
  return kGrammar;
}

CommandLine parse_command_line(int argc, char** argv, const config::KeyTable& keys) {
  std::string output;
  CommandLine line = parse_words(arguments_of(argc, argv), keys, output);
  if (line.exit == kOk)
    line.exit = print_output(output);
  else
    print_diagnostic(output);
  return line;
}

CommandLine preview_command_line(int argc, char** argv) {
  const config::KeyTable keys;
  const std::vector<std::string> all = arguments_of(argc, argv);
  std::vector<std::string> known;
  for (std::size_t i = 0; i < all.size(); ++i) {
    const std::string flag = all[i].substr(0, all[i].find('='));
    if (!flag.starts_with("--") || flag.find('.') == flag.npos || keys.find(flag.substr(2)))
      known.push_back(all[i]);
    else if (flag == all[i])
      ++i;  // its value
  }
  std::string output;
  return parse_words(std::move(known), keys, output);
}

config::Sources sources_of(const CommandLine& line, const Kinds& kinds, admin::CheckPhase phase) {
  config::Sources sources;
  sources.keys = kinds.keys();
  sources.presets = line.presets;
  sources.trusts_local_users = line.is_dev;
  sources.flags = line.flags;
  sources.environment = config::Settings::process_environment;
  for (char** variable = environ; variable != nullptr && *variable != nullptr; ++variable) {
    const std::string text = *variable;
    sources.variables.push_back(text.substr(0, text.find('=')));
  }
  sources.files = config::find_files(line.config_file, sources.environment, kFolder);
  sources.permissive = line.permissive;
  sources.extra_checks = [phase, kinds](const config::Settings& settings) {
    return combined(
        combined(node::check_settings(settings), admin::check_settings(settings, phase)),
        plugin::check_application_settings(kinds, settings));
  };
  sources.extra_warnings = [](const config::Settings& settings) {
    return combined(node::find_warnings(settings), admin::find_warnings(settings));
  };
  return sources;
}

std::string variable(const char* name) {
  const char* const text = std::getenv(name);
  return text == nullptr ? std::string() : std::string(text);
}

bool is_dev_seed(const CommandLine& line, const config::Settings& settings) {
  const std::vector<std::string> seeds = dev_seeds();
  const std::string own = settings.get(config::kRemotingBind) + ":" +
                          std::to_string(settings.get(config::kClusterDiscoveryPort));
  return line.is_dev && settings.is_default(config::kDiscoveryProviders) &&
         settings.get(config::kDiscoveryStaticHosts) == seeds &&
         std::ranges::count(seeds, own) != 0;
}

}  // namespace goakt::daemon
