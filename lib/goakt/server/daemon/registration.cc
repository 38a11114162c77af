#include "goakt/server/daemon/registration.h"

#include "goakt/config/node_keys.h"
#include "goakt/plugin/plugin.h"
#include "goakt/server/daemon/plugin_loader.h"

#include <set>
#include <string>

namespace goakt::daemon {

namespace {

Status register_with(Kinds& kinds, const std::string& name, const Registrar& registrar) {
  if (!registrar) return {};
  Status registered = register_plugin(kinds, name, registrar);
  if (registered) return {};
  return unexpected(std::move(registered).error().while_doing(name));
}

// With demo.kinds = "auto", a configuration file or a program of its own means that the node is not
// just being tried out.
bool has_demo_kinds(const config::Settings& settings, const Program& program) {
  if (settings.get(config::kDemoKinds) != "auto") return settings.get(config::kDemoKinds) == "true";
  for (const config::Key& key : config::keys())
    if (settings.origin(key) == config::Origin::file) return false;
  return !program.body;
}

// A durable kind makes a node open a database, which all members must share. --dev provides one.
// PostgreSQL is opened anyway, but holds the data of production, so "auto" does not suffice.
bool has_database_for_demo(const config::Settings& settings, const CommandLine& line) {
  return line.is_dev || (settings.get(config::kDemoKinds) == "true" &&
                         settings.get(config::kStateEngine) == "postgres");
}

}  // namespace

Result<Kinds> register_kinds(const CommandLine& line, const Program& program) {
  // Errors in the settings are reported when those of the plugins are known, too.
  std::set<std::string, std::less<>> invalid_keys;
  config::Sources sources = sources_of(line, Kinds());
  auto valid = config::Settings::load_valid(sources, invalid_keys);
  if (!valid) {
    sources.files.clear();
    valid = config::Settings::load_valid(sources, invalid_keys);
  }
  const config::Settings& settings = *valid;
  Kinds kinds(program.adapters);
  GOAKT_CHECK(register_with(kinds, program.name, program.body));
  if (has_demo_kinds(settings, program))
    GOAKT_CHECK(register_with(
        kinds, "demo",
        has_database_for_demo(settings, line) ? program.durable_demo_kinds : program.demo_kinds));
  for (const std::string& name : settings.get(config::kPluginsLoad))
    GOAKT_CHECK(load_plugin(plugin_path(name, settings.get(config::kPluginsDir)), kinds));
  return kinds;
}

}  // namespace goakt::daemon
