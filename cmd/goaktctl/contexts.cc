#include "contexts.h"

#include "context_text.h"
#include "goakt/base/formats/plain_text.h"
#include "goakt/base/formats/read_file.h"
#include "goakt/base/replace_file.h"
#include "goakt/base/text.h"
#include "goakt/config/toml_text.h"
#include "output/text.h"
#include "settings.h"

#include <toml++/toml.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <sstream>
#include <sys/stat.h>
#include <unistd.h>

namespace goaktctl {

namespace {

namespace fs = std::filesystem;

std::string place_of(const std::string& path, const toml::source_position& at) {
  return path + ":" + std::to_string(at.line) + ":" + std::to_string(at.column) + ": ";
}

// Reports a mistake as the parser does, so that parse_contexts() adds its place.
[[noreturn]] void refuse_toml(const std::string& why, const toml::source_region& where) {
  throw toml::parse_error(why.c_str(), where);
}

bool takes_number(std::string_view key) {
  return std::ranges::any_of(setting_rows(), [&](const SettingRow& row) {
    return row.key == key && (row.kind == SettingKind::number || row.kind == SettingKind::duration);
  });
}

std::string value_text(const std::string& key, const toml::node& node) {
  std::ostringstream out;
  if (const auto text = node.value_exact<std::string>())
    out << *text;
  else if (const auto number = node.value_exact<std::int64_t>(); number && takes_number(key))
    out << *number;
  else if (const auto real = node.value_exact<double>(); real && takes_number(key))
    out << *real;
  // An empty value would count as an absent one, and select the default.
  if (out.view().empty()) refuse_toml(key + " must be a string that is not empty", node.source());
  if (key == "confirm")
    if (const auto error = confirm_mode_error(out.str())) refuse_toml(*error, node.source());
  return out.str();
}

Context read_context(const std::string& name, const toml::node& node) {
  const toml::table* table = node.as_table();
  if (!table) refuse_toml("[context." + name + "] must be a table", node.source());
  Context context;
  context.name = name;
  for (const auto& [key, value] : *table) {
    const std::string word(key.str());
    const auto& known = context_keys();
    if (std::find(known.begin(), known.end(), word) == known.end()) {
      const std::string near = goakt::nearest(word, known);
      refuse_toml(
          "unknown key " + in_quotes(word) + (near.empty() ? "" : "; did you mean " + near + "?"),
          key.source());
    }
    std::vector<std::string> values;
    if (const toml::array* list = value.as_array(); list && word == "endpoints") {
      if (list->empty()) refuse_toml("endpoints must not be empty", value.source());
      for (const toml::node& item : *list)
        values.emplace_back(goakt::trimmed(value_text(word, item)));
    } else if (word == "endpoints") {
      values = goakt::split_list(value_text(word, value));
      if (values.empty()) refuse_toml("endpoints must not be empty", value.source());
    } else {
      values.push_back(value_text(word, value));
    }
    context.values.emplace(word, std::move(values));
  }
  return context;
}

// Returns false if the file contains a token that other users can read.
bool is_private_enough(ContextFile& file, std::string& error) {
  struct stat info {};

  if (::stat(file.path.c_str(), &info) != 0) return true;
  const bool has_token = std::any_of(file.contexts.begin(), file.contexts.end(),
                                     [](const Context& c) { return c.values.contains("token"); });
  if (has_token && (info.st_mode & 077) != 0) {
    error =
        file.path + " contains a token and is readable by other users; run: chmod 600 " + file.path;
    return false;
  }
  if ((info.st_mode & 022) != 0)
    file.warnings.push_back(file.path + " is writable by other users; run: chmod 600 " + file.path);
  return true;
}

}  // namespace

std::string Context::text(const std::string& key) const {
  const auto it = values.find(key);
  return it == values.end() || it->second.empty() ? std::string() : it->second.back();
}

const Context* ContextFile::find(const std::string& name) const {
  for (const Context& context : contexts)
    if (context.name == name) return &context;
  return nullptr;
}

Context* ContextFile::find(const std::string& name) {
  return const_cast<Context*>(std::as_const(*this).find(name));
}

const std::vector<std::string>& context_keys() {
  static const std::vector<std::string> keys = [] {
    std::vector<std::string> all = {"confirm", "color-hint"};
    for (const SettingRow& row : setting_rows())
      if (row.in_context) all.emplace_back(row.key);
    return all;
  }();
  return keys;
}

std::optional<std::string> confirm_mode_error(const std::string& value) {
  if (value == "none" || value == "yes-no" || value == "type-name") return std::nullopt;
  return "confirm: " + in_quotes(value) + " must be one of none, yes-no, type-name";
}

std::string contexts_path(const std::string& configured) {
  if (!configured.empty()) return goakt::resolve_path(configured);
  const char* base = std::getenv("XDG_CONFIG_HOME");
  const std::string own =
      (base && *base ? std::string(base) : goakt::home_directory() + "/.config") +
      "/goaktctl/config.toml";
  const std::string system = "/etc/goaktctl/config.toml";
  return ::access(own.c_str(), F_OK) != 0 && ::access(system.c_str(), R_OK) == 0 ? system : own;
}

bool parse_contexts(std::string_view text, ContextFile& file, std::string& error) {
  file.contexts.clear();
  file.current.clear();
  file.previous.clear();
  if (const auto flat = goakt::config::check_toml_nesting(text, file.path); !flat) {
    error = flat.error().message();
    return false;
  }
  try {
    const toml::table table = toml::parse(text, file.path);
    for (const auto& [key, value] : table) {
      if (key == "current-context") {
        file.current = value_text("current-context", value);
      } else if (key == "previous-context") {
        file.previous = value_text("previous-context", value);
      } else if (const toml::table* all = value.as_table(); key == "context" && all) {
        for (const auto& [name, context] : *all)
          file.contexts.push_back(read_context(std::string(name.str()), context));
      } else {
        refuse_toml(
            "unknown key " + in_quotes(key.str()) + "; expected current-context or [context.NAME]",
            key.source());
      }
    }
  } catch (const toml::parse_error& invalid) {
    error = place_of(file.path, invalid.source().begin) + std::string(invalid.description());
    return false;
  }
  return true;
}

bool read_contexts(const std::string& path, ContextFile& file, std::string& error) {
  file = {};
  file.path = path;
  // A user whose home directory is closed to them, as after su, has no contexts.
  if (::access(path.c_str(), F_OK) != 0) return true;
  file.exists = true;
  const auto text = goakt::read_text_file(path);
  if (!text) {
    error = text.error().message();
    return false;
  }
  file.text = *text;
  return parse_contexts(file.text, file, error) && is_private_enough(file, error);
}

bool write_contexts(const ContextFile& file, std::string& error) {
  const auto written = goakt::replace_file(file.path, edit_contexts(file.text, file), 0600);
  if (!written) error = written.error().message();
  return written.has_value();
}

}  // namespace goaktctl
