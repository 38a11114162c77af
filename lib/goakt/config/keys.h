#pragma once

#include "goakt/base/export.h"

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::config {

enum class KeyType : std::uint8_t {
  text,
  number,
  real,
  flag,
  duration,  // "250ms", "1h30m", or a number of seconds
  size,      // "16MiB", or a number of bytes
  list,      // "a,b"
  map,       // "a=1,b=2"
  table,     // {"a": 1}, a JSON object
  tables,    // {"a": 1},{"a": 2}
};

// The syntax that a value of type `text` must have.
enum class Form : std::uint8_t {
  any,
  system_name,
  node_name,
  ip,
  ipv4,
  host_port,
  store_id,
  path,  // may begin with "~/"; in a configuration file, it is relative to that file
  file,  // a path that must be readable
};

// The definition of one setting of a node: its name, type, default and limits. Flags, environment
// variables, configuration files, the help, the reference, the man page and the JSON schema are all
// derived from one table of these definitions, so none of them can lack a setting.
struct Key {
  std::string_view name;  // "admin.listen"
  KeyType type;
  // Written as on the command line. Only a key whose default is empty accepts an empty value.
  std::string_view default_value = {};
  std::int64_t min = 0;  // for numbers and sizes
  std::int64_t max = 0;
  // "a|b|c": the only valid texts. For other types: words that are valid besides numbers and
  // durations, for example "off".
  std::string_view choices = {};
  Form form = Form::any;
  bool reload = false;  // A running node applies a changed value when it reloads its configuration.
  bool secret = false;  // The value is never printed.
  // The value is checked, but has no effect on a node that is not a member of a cluster.
  bool cluster_only = false;
  std::string_view doc = {};
};

// A reference to a configuration setting of any type. It holds the setting's name, such as
// "admin.listen", as a string view, so that string must outlive the KeyRef.
class KeyRef {
 public:
  // Refers to a row of a table, which must outlive this object.
  constexpr KeyRef(const Key& key) : name_(key.name) {}  // NOLINT(google-explicit-constructor)

  // Returns the name, for messages: "admin.listen".
  std::string name() const { return std::string(name_); }

  // Compares the names.
  friend bool operator==(KeyRef, KeyRef) = default;

 protected:
  // For TypedKey.
  constexpr explicit KeyRef(std::string_view name) : name_(name) {}

 private:
  friend class Settings;

  std::string_view name_;
};

// Identifies a setting whose type is known at compile time. The template argument determines the
// return type of Settings::get.
template <KeyType Type>
class TypedKey : public KeyRef {
 public:
  // For the declarations of settings only: those in node_keys.h, and those of plugins.
  constexpr explicit TypedKey(std::string_view key_name) : KeyRef(key_name) {}
};

// The key of a string.
using TextKey = TypedKey<KeyType::text>;
// The key of a whole number.
using NumberKey = TypedKey<KeyType::number>;
// The key of a boolean.
using FlagKey = TypedKey<KeyType::flag>;
// The key of a duration.
using DurationKey = TypedKey<KeyType::duration>;

// The keys that every node has.
GOAKT_API std::span<const Key> keys();
// Returns null if none of them has that name.
GOAKT_API const Key* find_key(std::string_view name);

// The definitions of all settings that a node accepts: the built-in ones from keys(), followed by
// those of the node's plugins. Value type.
class GOAKT_API KeyTable {
 public:
  // Begins with keys().
  KeyTable();

  // Appends a key, with copies of its texts.
  void add(Key key);
  // Returns null if there is no key of that name.
  const Key* find(std::string_view name) const;
  // Returns the key that resembles a mistyped name most, or "" if none is similar.
  std::string nearest(std::string_view name) const;

  // The first key.
  auto begin() const { return keys_.begin(); }

  // The end of the keys.
  auto end() const { return keys_.end(); }

 private:
  std::vector<Key> keys_;
  std::vector<std::shared_ptr<const std::string>> texts_;  // of the added keys
};

// The variable that sets a key: "admin.listen" becomes "GOAKTD_ADMIN_LISTEN".
GOAKT_API std::string environment_name(std::string_view key);
// The first part of a key, which is a table in configuration files: "admin" for "admin.listen". A
// key without a dot is a section by itself.
GOAKT_API std::string section_of(std::string_view key);

}  // namespace goakt::config
