#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/config/keys.h"
#include "goakt/config/values.h"

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace goakt::config {

// The source of a value, in increasing precedence.
enum class Origin : std::uint8_t { default_value, file, environment, flag };

// "default", "file", "environment" or "flag".
GOAKT_API std::string_view to_string(Origin origin) noexcept;

// An error or a warning about the configuration.
struct Diagnostic {
  // "goaktd.toml:3:8", "--log.level", "GOAKTD_LOG_LEVEL", or the key if its value is the default.
  std::string location;
  // What is wrong, without the location.
  std::string text;
};

class Settings;

// One line for each diagnostic: "goaktd.toml:3:8: log.level: ...".
GOAKT_API std::string to_text(const std::vector<Diagnostic>& diagnostics);

// The inputs from which a node's configuration is read, such as its flags, its environment
// variables and its configuration file.
struct Sources {
  // Pairs of a key and its value as text: {{"cluster.enabled", "true"}}.
  using KeyValues = std::vector<std::pair<std::string, std::string>>;

  KeyTable keys = {};  // the valid keys
  // Like flags, but everything else takes precedence over them.
  KeyValues presets = {};
  KeyValues flags = {};  // in the order of the command line
  // Looks up environment variables. Pass Settings::process_environment for those of the process.
  Environment environment = {};
  // The names of all environment variables, to detect mistyped ones. May be empty.
  std::vector<std::string> variables = {};
  std::vector<std::string> files = {};  // in increasing precedence
  // Unknown keys in files are warnings instead of errors.
  bool permissive = false;
  // Check that the files that settings refer to can be read, and call `extra_checks`.
  bool check_files = true;
  // Checks by the program of settings whose values are all valid. Returns the errors.
  std::function<std::vector<Diagnostic>(const Settings&)> extra_checks = {};
  // Returns further warnings about valid settings. Called if `check_files` is set.
  std::function<std::vector<Diagnostic>(const Settings&)> extra_warnings = {};
  // The loopback roles keep their defaults even if credentials are configured, as with --dev.
  bool trusts_local_users = false;
};

// The configuration of a node. It has a valid value for every setting in the node's KeyTable. Value
// type.
class GOAKT_API Settings {
 public:
  // Pairs of a key and its value as text.
  using KeyValues = Sources::KeyValues;
  // A function that returns the value of an environment variable, or nothing if it is not set.
  using Environment = config::Environment;

  // Every key has its default.
  explicit Settings(KeyTable table);

  // As above, without the keys of plugins.
  Settings() : Settings(KeyTable()) {}

  // Flags take precedence over the environment, the environment over files, and files over
  // defaults. The error lists all problems, one per line, each with its location; for unknown keys
  // it suggests the nearest one. Errors: invalid_argument; permission_denied if a file may not be
  // read.
  [[nodiscard]] static Result<Settings> load(const Sources& sources);
  // As above, without files.
  [[nodiscard]] static Result<Settings> load(const KeyValues& flags,
                                             const Environment& environment);
  // Finds out more about a configuration that load() rejects: returns the settings without those
  // that are invalid, which have their defaults and are added to `invalid_keys`. Returns nothing if
  // a file cannot be read.
  static std::optional<Settings> load_valid(const Sources& sources,
                                            std::set<std::string, std::less<>>& invalid_keys);
  // Reads a variable of this process.
  static std::optional<std::string> process_environment(const std::string& name);

  // Returns the keys, including those of plugins.
  const KeyTable& keys() const { return keys_; }

  // Returns the value of a setting. The library declares its keys in config/node_keys.h.
  const std::string& get(TextKey key) const { return text(key); }

  // Returns a whole number.
  std::int64_t get(NumberKey key) const;
  // Returns a size in bytes.
  std::int64_t get(TypedKey<KeyType::size> key) const;
  // Returns a floating-point number.
  double get(TypedKey<KeyType::real> key) const;
  // Returns a boolean.
  bool get(FlagKey key) const;
  // Returns a duration, which is zero if the value is a word such as "off".
  std::chrono::milliseconds get(DurationKey key) const;
  // Returns the items of a list.
  std::vector<std::string> get(TypedKey<KeyType::list> key) const;
  // Returns the names and values of a map.
  std::vector<std::pair<std::string, std::string>> get(TypedKey<KeyType::map> key) const;
  // Returns a value of any type as it is written on the command line.
  const std::string& text(KeyRef key) const;

  // Returns which source has set the value.
  Origin origin(KeyRef key) const;
  // The file and line, variable or flag that set the value; empty for a default.
  const std::string& location(KeyRef key) const;

  // Returns true if no source has set the key. A value that merely equals the default gives false.
  bool is_default(KeyRef key) const { return origin(key) == Origin::default_value; }

  // Makes a diagnostic about the value of a key, with the location of that value.
  Diagnostic diagnostic(KeyRef key, const std::string& text) const;
  // Replaces the value of a key by that of other settings.
  void copy_value(KeyRef key, const Settings& from);

  // Returns the problems that load() has found but that do not make the settings invalid.
  const std::vector<Diagnostic>& warnings() const { return warnings_; }

 private:
  friend class Loader;

  struct Value {
    std::string text;
    Origin origin = Origin::default_value;
    std::string location = {};
    std::vector<std::string> items = {};  // of a list or a map; `text` then only shows them
  };

  // Returns the value for a text in the syntax of flags.
  static Value value_of(const Key& key, std::string_view text);

  const Value& value(KeyRef key) const;

  KeyTable keys_;
  std::map<std::string, Value, std::less<>> values_;
  std::vector<Diagnostic> warnings_;
};

}  // namespace goakt::config
