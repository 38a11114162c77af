#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/config/values.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace goakt::config {

// One setting in a configuration file.
struct FileEntry {
  std::string key;
  std::string text;      // the value in the syntax of the command line
  std::string location;  // "goaktd.toml:12:8"
  std::string error;     // why `text` is missing; empty if it is not
  std::uint32_t line = 0;
  std::vector<std::string> item_locations = {};        // for a key of type `tables`: of each table
  std::optional<std::vector<std::string>> items = {};  // of an array or a table, in place of `text`
};

// Reads a configuration file: JSON if its name ends in ".json", otherwise TOML. Returns the
// settings in the order of their lines. Nested tables become dotted keys, except for the value of a
// key of type `map`. Does not check that the keys exist or that their values are valid. Errors:
// permission_denied; invalid_argument if the file cannot be read or parsed.
[[nodiscard]] GOAKT_INTERNAL_API Result<std::vector<FileEntry>> read_settings(
    const std::string& path, const Environment& environment, const KeyTable& table = {});

// Returns the configuration files of a node in increasing precedence: the main file, then *.toml
// and *.json in conf.d beside it, sorted by name. The main file is `path`; if that is empty,
// $GOAKTD_CONFIG; if that is not set, FOLDER/goaktd.toml if it exists. A conf.d that cannot be
// listed is returned itself, so that the attempt to read it reports the reason.
[[nodiscard]] GOAKT_INTERNAL_API std::vector<std::string> find_files(const std::string& path,
                                                                     const Environment& environment,
                                                                     const std::string& folder);

}  // namespace goakt::config
