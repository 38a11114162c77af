#include "goakt/config/file.h"

#include "goakt/base/formats/json.h"

#include <toml++/toml.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>

namespace goakt::config {

namespace {

namespace fs = std::filesystem;

// Limits the memory that a wrong path, such as a device, can take.
constexpr std::uintmax_t kMaxBytes = 4 << 20;

Result<std::string> content_of(const std::string& path) {
  std::error_code error;
  if (fs::is_directory(path, error))
    return fail(ErrorCode::invalid_argument, path + ": is a directory, not a file");
  std::ifstream in(path, std::ios::binary);
  if (!in) {
    return fail(errno == EACCES ? ErrorCode::permission_denied : ErrorCode::invalid_argument,
                path + ": cannot be read: " + std::strerror(errno));
  }
  std::string content(kMaxBytes + 1, '\0');
  in.read(content.data(), static_cast<std::streamsize>(content.size()));
  content.resize(static_cast<std::size_t>(in.gcount()));
  if (content.size() > kMaxBytes)
    return fail(ErrorCode::invalid_argument, path + ": is larger than 4 MiB");
  return content;
}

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

  // Expands an item of a list or a map. Items are joined by commas, so they must not contain any.
  std::optional<std::string> item(std::string text, std::string& error) const {
    if (const auto bad = expand(text, environment_)) {
      error = *bad;
      return std::nullopt;
    }
    if (text.find(',') == std::string::npos) return text;
    error = "must not have a comma in an item";
    return std::nullopt;
  }

  std::optional<std::string> single(std::string text, std::string& error) const {
    if (const auto bad = expand(text, environment_)) {
      error = *bad;
      return std::nullopt;
    }
    return text;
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

std::optional<std::string> scalar(const toml::node& node, const Reader& reader, std::string& error,
                                  bool in_list) {
  if (const auto* text = node.as_string())
    return in_list ? reader.item(text->get(), error) : reader.single(text->get(), error);
  if (const auto* number = node.as_integer()) return std::to_string(number->get());
  if (const auto* number = node.as_floating_point()) return real_text(number->get());
  if (const auto* flag = node.as_boolean()) return std::string(flag->get() ? "true" : "false");
  error = "must be a string, a number, true or false";
  return std::nullopt;
}

// Converts [a, b] and {x = a} to the syntax of flags: "a,b" and "x=a".
std::optional<std::string> joined(const toml::node& node, const Reader& reader,
                                  std::string& error) {
  std::string all;
  const auto append = [&](const std::string& before, const toml::node& item) {
    const auto text = scalar(item, reader, error, true);
    if (text) all += (all.empty() ? "" : ",") + before + *text;
    return text.has_value();
  };
  if (const auto* array = node.as_array()) {
    for (const toml::node& item : *array)
      if (!append("", item)) return std::nullopt;
  } else if (const auto* table = node.as_table()) {
    for (const auto& [name, item] : *table)
      if (!append(std::string(name.str()) + "=", item)) return std::nullopt;
  }
  return all;
}

// Returns null for a date or a time.
Json json_of(const toml::node& node) {
  if (const auto* text = node.as_string()) return text->get();
  if (const auto* number = node.as_integer()) return number->get();
  if (const auto* number = node.as_floating_point()) return number->get();
  if (const auto* flag = node.as_boolean()) return flag->get();
  Json json;
  if (const auto* array = node.as_array()) {
    json = Json::array();
    for (const toml::node& item : *array) json.push_back(json_of(item));
  } else if (const auto* table = node.as_table()) {
    json = Json::object();
    for (const auto& [name, item] : *table) json[std::string(name.str())] = json_of(item);
  }
  return json;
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
      reader.add_table(key, json_of(node), at.line, at.column);
    } else if (reader.is_of_type(key, KeyType::tables)) {
      reader.add_tables(key, json_of(node), at.line, at.column, item_locations(node, reader));
    } else if (const auto* inner = node.as_table();
               inner != nullptr && !reader.is_of_type(key, KeyType::map)) {
      if (inner->empty() && reader.keys.find(key) != nullptr)
        reader.add(key, std::nullopt, "must be a value, not a table", at.line, at.column);
      walk(*inner, key + ".", reader);
    } else {
      std::string error;
      const bool many = node.is_array() || node.is_table();
      auto text = many ? joined(node, reader, error) : scalar(node, reader, error, false);
      reader.add(key, std::move(text), std::move(error), at.line, at.column);
    }
  }
}

Result<std::vector<FileEntry>> read_toml(const std::string& path, const std::string& content,
                                         Reader& reader) {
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

std::optional<std::string> scalar(const Json& json, const Reader& reader, std::string& error,
                                  bool in_list) {
  if (json.is_string()) {
    return in_list ? reader.item(json.text(), error) : reader.single(json.text(), error);
  }
  if (json.is_number() || json.is_bool()) return json.dump();
  error = "must be a string, a number, true or false";
  return std::nullopt;
}

std::optional<std::string> joined(const Json& json, const Reader& reader, std::string& error) {
  std::string all;
  const auto append = [&](const std::string& prefix, const Json& item) {
    const auto text = scalar(item, reader, error, true);
    if (text) all += (all.empty() ? "" : ",") + prefix + *text;
    return text.has_value();
  };
  for (const Json& item : json.items())
    if (!append("", item)) return std::nullopt;
  for (const auto& [name, item] : json.members())
    if (!append(name + "=", item)) return std::nullopt;
  return all;
}

void walk(const Json& json, const std::string& prefix, Reader& reader) {
  for (const auto& [name, value] : json.members()) {
    const std::string key = prefix + name;
    if (reader.is_of_type(key, KeyType::table)) {
      reader.add_table(key, value, 0, 0);
      continue;
    }
    if (reader.is_of_type(key, KeyType::tables)) {
      reader.add_tables(key, value, 0, 0);
      continue;
    }
    if (value.is_object() && !reader.is_of_type(key, KeyType::map)) {
      walk(value, key + ".", reader);
      continue;
    }
    std::string error;
    auto text = value.is_array() || value.is_object() ? joined(value, reader, error)
                                                      : scalar(value, reader, error, false);
    reader.add(key, std::move(text), std::move(error), 0, 0);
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

bool is_json(const std::string& path) {
  return path.ends_with(".json");
}

}  // namespace

Result<std::vector<FileEntry>> read_file(const std::string& path, const Environment& environment,
                                         const KeyTable& table) {
  GOAKT_TRY(const std::string content, content_of(path));
  Reader reader(path, environment, table);
  return is_json(path) ? read_json(path, content, reader) : read_toml(path, content, reader);
}

std::vector<std::string> find_files(const std::string& path, const Environment& environment,
                                    const std::string& folder) {
  std::error_code error;
  std::vector<std::string> files;
  std::string main = path;
  if (main.empty()) main = environment("GOAKTD_CONFIG").value_or("");
  const bool is_explicit = !main.empty();
  if (!is_explicit) main = folder + "/goaktd.toml";
  if (is_explicit || fs::exists(main, error)) files.push_back(main);

  std::vector<std::string> more;
  fs::directory_iterator entries(fs::path(main).parent_path() / "conf.d", error);
  for (; !error && entries != fs::directory_iterator(); entries.increment(error)) {
    const std::string entry = entries->path().string();
    if (entry.ends_with(".toml") || is_json(entry)) more.push_back(entry);
  }
  std::sort(more.begin(), more.end());
  files.insert(files.end(), more.begin(), more.end());
  return files;
}

}  // namespace goakt::config
