#include "goakt/config/data_directory.h"

#include "goakt/config/node_keys.h"
#include "goakt/config/topology.h"

#include <filesystem>
#include <unistd.h>

namespace goakt::config {

std::string data_directory(const Settings& settings) {
  const std::string& path = settings.get(kDataDir);
  if (path != "auto") return path;
  const auto variable = [](const char* name) {
    return Settings::process_environment(name).value_or("");
  };
  // systemd separates several directories by colons. The first one is ours.
  if (const std::string state = variable("STATE_DIRECTORY"); !state.empty())
    return state.substr(0, state.find(':'));
  if (::geteuid() == 0) return "/var/lib/goaktd";
  if (const std::string state = variable("XDG_STATE_HOME"); state.starts_with('/'))
    return state + "/goaktd";
  if (const std::string home = variable("HOME"); home.starts_with('/'))
    return home + "/.local/state/goaktd";
  return (std::filesystem::temp_directory_path() / ("goaktd-" + std::to_string(::geteuid())) /
          "state")
      .string();
}

std::string replicated_data_file(const Settings& settings) {
  return "replicated-" + settings.get(kSystemName) + ".pb";
}

bool shares_data_directory(const Settings& settings) {
  return settings.get(kDataDir) == "auto" &&
         Settings::process_environment("STATE_DIRECTORY").value_or("").empty();
}

bool has_default_sqlite_file(const Settings& settings) {
  return settings.get(kStateEngine) == "sqlite" && settings.get(kStateSqlitePath).empty();
}

bool is_alone_on_default_file(const Settings& settings) {
  return has_default_sqlite_file(settings) && !topology_of(settings).is_cluster;
}

bool has_private_database(const Settings& settings) {
  return is_alone_on_default_file(settings) && !shares_data_directory(settings);
}

}  // namespace goakt::config
