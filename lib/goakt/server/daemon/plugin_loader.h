#pragma once

#include "goakt/base/result.h"
#include "goakt/plugin/plugin.h"

#include <functional>
#include <optional>
#include <string>
#include <string_view>

namespace goakt::daemon {

// Finds the PluginInfo in the content of a shared object, without loading it. Returns nothing if
// the file is not a plugin.
std::optional<PluginInfo> find_plugin_info(std::string_view file_content);
// Checks that this process can run a plugin with this info. Error: invalid_argument with the reason
// and a hint.
[[nodiscard]] Status check_compatible(const PluginInfo& info);

// Returns the path of a plugin: `name` if it contains a slash, otherwise the file in `folder`.
std::string plugin_path(const std::string& name, const std::string& folder);

// Runs the body of a plugin. Error: its first failed registration, or its exception.
[[nodiscard]] Status register_plugin(Kinds& kinds, const std::string& name,
                                     const std::function<void(Plugin&)>& body);

// Checks a plugin, loads it for the lifetime of the process, and lets it register its kinds.
//
// Loading a shared object whose protobuf types are already registered aborts the process. Therefore
// the plugin is first loaded in a forked process: call this before any other thread exists.
// Error: invalid_argument, with a hint.
[[nodiscard]] Status load_plugin(const std::string& path, Kinds& kinds);

}  // namespace goakt::daemon
