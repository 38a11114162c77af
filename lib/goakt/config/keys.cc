#include "goakt/config/keys.h"

#include "goakt/base/text.h"

#include <algorithm>

namespace goakt::config {

std::span<const Key> keys() {
  static constexpr Key kAll[] = {
#define GOAKT_KEY(constant, text, kind, ...) {.name = text, .type = KeyType::kind, __VA_ARGS__},
#include "goakt/config/node_keys.inc"
#undef GOAKT_KEY
  };
  return kAll;
}

const Key* find_key(std::string_view name) {
  for (const Key& key : keys())
    if (key.name == name) return &key;
  return nullptr;
}

KeyTable::KeyTable() : keys_(keys().begin(), keys().end()) {}

void KeyTable::add(Key key) {
  for (std::string_view* text : {&key.name, &key.default_value, &key.choices, &key.doc})
    *text = *texts_.emplace_back(std::make_shared<const std::string>(*text));
  keys_.push_back(key);
}

const Key* KeyTable::find(std::string_view name) const {
  const auto found = std::ranges::find(keys_, name, &Key::name);
  return found == keys_.end() ? nullptr : &*found;
}

std::string KeyTable::nearest(std::string_view name) const {
  std::vector<std::string> known;
  for (const Key& key : keys_) known.emplace_back(key.name);
  const std::string near = goakt::nearest(std::string(name), known);
  if (!near.empty()) return near;
  // The key may have left a section: "cluster.etcd.user" for "etcd.user".
  if (const Key* key = find(name.substr(name.find('.') + 1))) return std::string(key->name);
  // The section may be missing or wrong: "level" for "log.level".
  const std::string_view last = name.substr(name.rfind('.') + 1);
  for (const Key& key : keys_)
    if (key.name.substr(key.name.rfind('.') + 1) == last && !last.empty())
      return std::string(key.name);
  return {};
}

std::string environment_name(std::string_view key) {
  std::string name = "GOAKTD_";
  for (const char c : upper_case(key)) name += is_letter_or_digit(c) ? c : '_';
  return name;
}

std::string section_of(std::string_view key) {
  return std::string(key.substr(0, key.find('.')));
}

}  // namespace goakt::config
