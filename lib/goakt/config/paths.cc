#include "goakt/config/paths.h"

#include "goakt/base/formats/json.h"
#include "goakt/base/formats/read_file.h"
#include "goakt/config/auto_values.h"
#include "goakt/config/node_keys.h"

#include <filesystem>

namespace goakt::config {

namespace {

// Returns the directory at which the relative paths in a configuration file begin. The files in
// conf.d continue the main file, and a pipe has no directory.
std::string base_of_paths(const std::filesystem::path& file) {
  std::error_code ignored;
  if (!std::filesystem::is_regular_file(file, ignored) || file == "/dev/stdin") return {};
  const std::filesystem::path directory = file.parent_path();
  return (directory.filename() == "conf.d" ? directory.parent_path() : directory).string();
}

Result<std::string> resolve_setting(const std::string& path, const std::string& file) {
  if (path.starts_with('~') && ((path.size() > 1 && path[1] != '/') || home_directory().empty()))
    return fail(ErrorCode::invalid_argument,
                "begins with an unknown home directory; write the absolute path");
  std::string resolved = resolve_path(path, base_of_paths(file));
  // The node would otherwise begin with new data while the data that is meant lies elsewhere.
  if (!path.starts_with('~') && !is_missing_file(path) && is_missing_file(resolved))
    return fail(ErrorCode::invalid_argument,
                "is relative to this file and means " + resolved +
                    ", but exists only in the working directory; write the absolute path");
  return resolved;
}

}  // namespace

Result<std::string> resolve_paths(const Key& key, const std::string& text,
                                  const std::string& file) {
  if (KeyRef(key) == kDiscoveryEtcdConnection || KeyRef(key) == kDatacenterEtcdConnection) {
    Json table = Json::parse(text).value_or(Json());
    if (table.find("tls") == nullptr || !table.is_object()) return text;
    for (Json::Member& member : table["tls"].members()) {
      if (!member.value.is_string()) continue;
      GOAKT_TRY(member.value, resolve_setting(member.value.text(), file));
    }
    return table.dump();
  }
  // Some of these settings also take "auto", a URL, or the name of a plugin.
  const bool is_path = (key.form == Form::path || key.form == Form::file) &&
                       text != key.default_value && !(text == kAutoValue && accepts_auto(key)) &&
                       text.find("://") == std::string::npos &&
                       (key.type != KeyType::list || text.find('/') != std::string::npos);
  if (!is_path) return text;
  return resolve_setting(text, file);
}

}  // namespace goakt::config
