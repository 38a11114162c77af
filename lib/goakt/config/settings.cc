#include "goakt/config/settings.h"

#include "goakt/base/formats/plain_text.h"
#include "goakt/base/formats/safe_text.h"
#include "goakt/base/text.h"

#include <cstdlib>

namespace goakt::config {

std::string_view to_string(Origin origin) noexcept {
  switch (origin) {
    case Origin::default_value:
      return "default";
    case Origin::file:
      return "file";
    case Origin::environment:
      return "environment";
    case Origin::flag:
      return "flag";
  }
  return "";
}

std::string to_text(const std::vector<Diagnostic>& diagnostics) {
  std::string all;
  for (const Diagnostic& diagnostic : diagnostics) {
    if (!all.empty()) all += '\n';
    if (!diagnostic.location.empty()) all += diagnostic.location + ": ";
    all += diagnostic.text;
  }
  return mask_credentials(all);
}

Settings::Settings(KeyTable table) : keys_(std::move(table)) {
  for (const Key& key : keys_) values_[std::string(key.name)] = value_of(key, key.default_value);
}

Settings::Value Settings::value_of(const Key& key, std::string_view text) {
  Value value{.text = std::string(text)};
  if (key.type == KeyType::list || key.type == KeyType::map) value.items = split_list(text);
  return value;
}

Result<Settings> Settings::load(const KeyValues& flags, const Environment& environment) {
  return load(Sources{.flags = flags, .environment = environment});
}

std::optional<std::string> Settings::process_environment(const std::string& name) {
  const char* text = std::getenv(name.c_str());
  return text ? std::optional<std::string>(text) : std::nullopt;
}

const Settings::Value& Settings::value(KeyRef key) const {
  // The key of a plugin is missing if the settings were loaded without that plugin's table.
  static const Value kNone;
  const auto it = values_.find(key.name_);
  return it == values_.end() ? kNone : it->second;
}

const std::string& Settings::text(KeyRef key) const {
  return value(key).text;
}

std::int64_t Settings::get(NumberKey key) const {
  return parse_whole_number(value(key).text).value_or(0);
}

std::int64_t Settings::get(TypedKey<KeyType::size> key) const {
  return parse_size(value(key).text).value_or(0);
}

double Settings::get(TypedKey<KeyType::real> key) const {
  return parse_real(value(key).text).value_or(0);
}

bool Settings::get(FlagKey key) const {
  return value(key).text == "true";
}

std::chrono::milliseconds Settings::get(DurationKey key) const {
  std::chrono::milliseconds duration{};
  if (!parse_duration(value(key).text, duration)) return {};
  return duration;
}

std::vector<std::string> Settings::get(TypedKey<KeyType::list> key) const {
  return value(key).items;
}

std::vector<std::pair<std::string, std::string>> Settings::get(TypedKey<KeyType::map> key) const {
  return parse_map(value(key).items).value_or(std::vector<std::pair<std::string, std::string>>());
}

Origin Settings::origin(KeyRef key) const {
  return value(key).origin;
}

const std::string& Settings::location(KeyRef key) const {
  return value(key).location;
}

Diagnostic Settings::diagnostic(KeyRef key, const std::string& text) const {
  const std::string name = key.name();
  const std::string& where = location(key);
  if (where.empty()) return {name, text};
  // The location "--log.level" already names the key, "goaktd.toml:3:8" does not.
  if (where == "--" + name) return {where, text};
  return {where, name + ": " + text};
}

void Settings::copy_value(KeyRef key, const Settings& from) {
  values_[key.name()] = from.value(key);
}

}  // namespace goakt::config
