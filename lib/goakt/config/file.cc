#include "goakt/config/file.h"

#include "goakt/base/formats/json.h"
#include "goakt/base/formats/plain_text.h"
#include "goakt/base/formats/read_file.h"
#include "goakt/base/text.h"
#include "goakt/config/toml_text.h"

#include <toml++/toml.h>

#include <algorithm>
#include <filesystem>

namespace goakt::config {

namespace {

namespace fs = std::filesystem;

// Collects the settings that a parser finds in one configuration file, with their locations, and
// expands the environment variables in their values. The TOML and JSON parsers both use it.
class Reader {
 public:
  Reader(const std::string& path, const Environment& environment, const KeyTable& table)
      : keys(table), path_(path), environment_(environment) {}

  const KeyTable& keys;

  bool is_of_type(const std::string& key, KeyType type) const {
    const Key* known = keys.find(key);
    return known != nullptr && known->type == type;
  }

  void add(std::string key, std::optional<std::string> text, std::string error, std::uint32_t line,
           std::uint32_t column) {
    FileEntry entry;
    entry.key = std::move(key);
    entry.line = line;
    entry.location = location(line, column);
    if (text)
      entry.text = *std::move(text);
    else
      entry.error = std::move(error);
    entries_.push_back(std::move(entry));
  }

  // Adds a value of any type but `table` and `tables`.
  void add_value(const std::string& key, const Json& value, std::uint32_t line,
                 std::uint32_t column) {
    const Key* const known = keys.find(key);
    if (known == nullptr) return add(key, "", "", line, column);
    std::string error;
    if (!value.is_array() && !value.is_object()) {
      auto text = scalar(*known, value, error);
      return add(key, std::move(text), error, line, column);
    }
    if (known->type != KeyType::list && known->type != KeyType::map)
      return add(key, std::nullopt, "must be a single value, not a list", line, column);
    std::vector<std::string> items;
    const auto append = [&](const std::string& prefix, const Json& item) {
      const std::string text = prefix + scalar(*known, item, error).value_or("");
      if (!trimmed(text).empty()) items.emplace_back(trimmed(text));
    };
    for (const Json& item : value.items()) append("", item);
    for (const auto& [name, item] : value.members()) {
      if (name.find('=') != std::string::npos) error = "must not have = in a name";
      append(name + "=", item);
    }
    add(key, std::nullopt, error, line, column);
    entries_.back().items = std::move(items);
  }

  // Adds the value of a key of type `table`. An empty one is the same as none.
  void add_table(const std::string& key, Json table, std::uint32_t line, std::uint32_t column) {
    std::string error;
    std::optional<std::string> text;
    if (!table.is_object())
      error = "must be a table: write [" + key + "]";
    else if (expand_strings(table, error))
      text = table.members().empty() ? std::string() : table.dump();
    add(key, std::move(text), std::move(error), line, column);
  }

  // Adds the value of a key of type `tables`.
  void add_tables(const std::string& key, Json list, std::uint32_t line, std::uint32_t column,
                  std::vector<std::string> item_locations = {}) {
    std::string error;
    std::string text;
    if (!list.is_array() || (!list.items().empty() && !list.items().front().is_object()))
      error = "must be a list of tables: write [[" + key + "]]";
    else if (expand_strings(list, error))
      text = list.dump();
    // The syntax of flags has no brackets, so that several flags can be joined.
    if (error.empty()) text = text.substr(1, text.size() - 2);
    add(key, error.empty() ? std::optional(text) : std::nullopt, error, line, column);
    entries_.back().item_locations = std::move(item_locations);
  }

  std::string location(std::uint32_t line, std::uint32_t column) const {
    if (line == 0) return path_;
    return path_ + ":" + std::to_string(line) + ":" + std::to_string(column);
  }

  std::vector<FileEntry> take() {
    std::stable_sort(entries_.begin(), entries_.end(),
                     [](const FileEntry& a, const FileEntry& b) { return a.line < b.line; });
    return std::move(entries_);
  }

 private:
  std::optional<std::string> single(std::string text, std::string& error) const {
    if (const auto bad = expand(text, environment_)) {
      error = *bad;
      return std::nullopt;
    }
    return text;
  }

  std::optional<std::string> scalar(const Key& key, const Json& value, std::string& error) const {
    if (value.is_bool() || value.integer()) return value.dump();
    const bool wants_text =
        key.type == KeyType::text || key.type == KeyType::list || key.type == KeyType::map;
    if (value.is_number() && !wants_text) return real_text(value.number().value_or(0));
    if (!value.is_string()) {
      error = value.is_number()
                  ? "is text, so a number such as 1.10 would lose its form; write it in quotes"
                  : "must be a string, a number, true or false";
      return std::nullopt;
    }
    const std::string written = value.text();
    auto text = single(written, error);
    if (!key.secret || text != "" || written.empty() || written.find(":-") != std::string::npos)
      return text;
    error = "refers to a variable that is empty; write ${NAME:-} if it may be";
    return std::nullopt;
  }

  // Expands the variables in all strings of a value. Returns false if one of them is invalid.
  bool expand_strings(Json& value, std::string& error) const {
    if (value.is_string()) {
      const auto text = single(value.text(), error);
      if (text) value = *text;
      return text.has_value();
    }
    for (Json& item : value.items())
      if (!expand_strings(item, error)) return false;
    for (Json::Member& member : value.members())
      if (!expand_strings(member.value, error)) return false;
    return true;
  }

  const std::string& path_;
  const Environment& environment_;
  std::vector<FileEntry> entries_;
};

// Returns false for such forms as 0x10, 1_000 and +1.
bool is_plain_decimal(const toml::value<std::int64_t>& number) {
  const toml::source_region& at = number.source();
  return number.flags() == toml::value_flags::none &&
         at.end.column - at.begin.column == std::to_string(number.get()).size();
}

// Returns null for a date or a time. With `keeps_form`, a number remains an integer only if it
// would be printed as it was written.
Json json_of(const toml::node& node, bool keeps_form) {
  if (const auto* text = node.as_string()) return text->get();
  if (const auto* number = node.as_integer()) {
    if (keeps_form && !is_plain_decimal(*number)) return static_cast<double>(number->get());
    return number->get();
  }
  if (const auto* number = node.as_floating_point()) return number->get();
  if (const auto* flag = node.as_boolean()) return flag->get();
  if (const auto* array = node.as_array()) {
    Json items = Json::array();
    for (const toml::node& item : *array) items.push_back(json_of(item, keeps_form));
    return items;
  }
  const auto* table = node.as_table();
  if (table == nullptr) return Json();
  std::vector<Json::Member> members;
  for (const auto& [name, item] : *table)
    members.push_back({std::string(name.str()), json_of(item, keeps_form)});
  return Json::object(std::move(members));
}

// Returns the location of each table in a list.
std::vector<std::string> item_locations(const toml::node& list, const Reader& reader) {
  std::vector<std::string> locations;
  if (const auto* array = list.as_array()) {
    for (const toml::node& item : *array) {
      const auto at = item.source().begin;
      locations.push_back(reader.location(at.line, at.column));
    }
  }
  return locations;
}

void walk(const toml::table& table, const std::string& prefix, Reader& reader) {
  for (const auto& [name, node] : table) {
    const auto at = name.source().begin;
    const std::string word(name.str());
    const std::string key = prefix + word;
    // In TOML, the quoted key "a.b" differs from the dotted key a.b. It would be taken for a.b
    // here, and override it.
    if (word.find('.') != std::string::npos) {
      reader.add(key, std::nullopt, "must not be quoted: write " + key + " or [section]", at.line,
                 at.column);
    } else if (reader.is_of_type(key, KeyType::table)) {
      reader.add_table(key, json_of(node, false), at.line, at.column);
    } else if (reader.is_of_type(key, KeyType::tables)) {
      reader.add_tables(key, json_of(node, false), at.line, at.column,
                        item_locations(node, reader));
    } else if (const auto* inner = node.as_table();
               inner != nullptr && !reader.is_of_type(key, KeyType::map)) {
      if (inner->empty() && reader.keys.find(key) != nullptr)
        reader.add(key, std::nullopt, "must be a value, not a table", at.line, at.column);
      walk(*inner, key + ".", reader);
    } else {
      reader.add_value(key, json_of(node, true), at.line, at.column);
    }
  }
}

Result<std::vector<FileEntry>> read_toml(const std::string& path, const std::string& content,
                                         Reader& reader) {
  GOAKT_CHECK(check_toml_nesting(content, path));
  try {
    const toml::table table = toml::parse(content, path);
    walk(table, "", reader);
    return reader.take();
  } catch (const toml::parse_error& error) {
    const auto at = error.source().begin;
    std::string why(error.description());
    // The parser quotes a whole number, which may be a password that lacks its quotes.
    if (const auto quote = why.find(": '"); quote != std::string::npos)
      why.replace(quote + 2, why.find('\'', quote + 3) - quote - 1, "the value");
    return fail(ErrorCode::invalid_argument, path + ":" + std::to_string(at.line) + ":" +
                                                 std::to_string(at.column) + ": " + why);
  }
}

void walk(const Json& json, const std::string& prefix, Reader& reader) {
  for (const auto& [name, value] : json.members()) {
    const std::string key = prefix + name;
    if (reader.is_of_type(key, KeyType::table))
      reader.add_table(key, value, 0, 0);
    else if (reader.is_of_type(key, KeyType::tables))
      reader.add_tables(key, value, 0, 0);
    else if (value.is_object() && !reader.is_of_type(key, KeyType::map))
      walk(value, key + ".", reader);
    else
      reader.add_value(key, value, 0, 0);
  }
}

Result<std::vector<FileEntry>> read_json(const std::string& path, const std::string& content,
                                         Reader& reader) {
  const auto json = Json::parse(content, Json::Duplicates::refuse);
  if (!json) return fail(ErrorCode::invalid_argument, path + ": " + json.error().message());
  if (!json->is_object()) return fail(ErrorCode::invalid_argument, path + ": is not a JSON object");
  walk(*json, "", reader);
  return reader.take();
}

}  // namespace

Result<std::vector<FileEntry>> read_settings(const std::string& path,
                                             const Environment& environment,
                                             const KeyTable& table) {
  GOAKT_TRY(const std::string content, read_text_file(path));
  Reader reader(path, environment, table);
  return lower_case(path).ends_with(".json") ? read_json(path, content, reader)
                                             : read_toml(path, content, reader);
}

std::vector<std::string> find_files(const std::string& path, const Environment& environment,
                                    const std::string& folder) {
  std::vector<std::string> files;
  std::string main = path;
  if (main.empty()) main = environment("GOAKTD_CONFIG").value_or("");
  const bool is_explicit = !main.empty();
  main = is_explicit ? resolve_path(main) : folder + "/goaktd.toml";
  if (is_explicit || !is_missing_file(main)) files.push_back(main);

  const std::string directory = (fs::path(main).parent_path() / "conf.d").string();
  if (is_missing_file(directory)) return files;
  const auto more = list_directory(directory, {".toml", ".json"})
                        .value_or(std::vector<std::string>{directory + "/"});
  files.insert(files.end(), more.begin(), more.end());
  return files;
}

}  // namespace goakt::config
