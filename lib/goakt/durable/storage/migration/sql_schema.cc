#include "goakt/durable/storage/migration/sql_schema.h"

#include <algorithm>
#include <charconv>

namespace goakt::storage {

namespace {

// Returns 6 for "migrations/006_events.sql", and 0 for a file that is no migration.
std::int64_t version_of_migration(std::string_view name) {
  constexpr std::string_view kFolder = "migrations/";
  std::int64_t version = 0;
  if (name.starts_with(kFolder))
    std::from_chars(name.data() + kFolder.size(), name.data() + name.size(), version);
  return version;
}

std::vector<std::string> parameter_names(std::string_view list) {
  constexpr std::string_view kSeparators = ", \n-";  // The list may continue in the next comment.
  std::vector<std::string> names;
  for (std::size_t begin, end = 0;
       (begin = list.find_first_not_of(kSeparators, end)) != std::string_view::npos;) {
    end = list.find_first_of(kSeparators, begin);
    names.emplace_back(list.substr(begin, end - begin));
  }
  return names;
}

}  // namespace

std::string_view SqlSchema::file(std::string_view name) const {
  const auto found = std::ranges::find(files, name, &EmbeddedFile::name);
  return found == files.end() ? std::string_view() : found->content;
}

std::optional<NamedStatement> SqlSchema::statement(std::string_view name) const {
  constexpr std::string_view kMarker = "-- name: ";
  const std::size_t dot = name.find('.');
  std::string_view text =
      file(std::string("statements/").append(name.substr(0, dot)).append(".sql"));
  const std::string heading = std::string(kMarker).append(name.substr(dot + 1)).append("(");
  const std::size_t begin = text.find(heading);
  if (begin == std::string_view::npos) return {};
  text.remove_prefix(begin + heading.size());
  text = text.substr(0, text.find(kMarker));
  const std::size_t end_of_list = text.find(')');
  return NamedStatement{parameter_names(text.substr(0, end_of_list)), text.substr(end_of_list + 1)};
}

std::vector<EmbeddedFile> SqlSchema::scripts_from(std::int64_t stored_version) const {
  if (stored_version == 0) return {EmbeddedFile{"schema.sql", file("schema.sql")}};
  std::vector<EmbeddedFile> scripts;
  for (const EmbeddedFile& script : files)
    if (const std::int64_t next = version_of_migration(script.name);
        stored_version < next && next <= version)
      scripts.push_back(script);
  return scripts;
}

}  // namespace goakt::storage
