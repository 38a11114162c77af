#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace goaktctl {

// A named set of connection settings, like a context of kubectl. context_keys() lists the valid
// keys.
struct Context {
  std::string name;
  std::map<std::string, std::vector<std::string>> values;

  std::string text(const std::string& key) const;
};

// The content of the TOML file in which goaktctl keeps its contexts (named connection settings).
struct ContextFile {
  std::string path;
  std::string text;  // as read; empty if the file does not exist
  bool exists = false;
  std::string current;
  std::string previous;
  std::vector<Context> contexts;
  std::vector<std::string> warnings;

  const Context* find(const std::string& name) const;
  Context* find(const std::string& name);
};

// The keys that a context may contain: global settings, `confirm` and `color-hint`.
const std::vector<std::string>& context_keys();
// Returns an error unless the value is valid for the key `confirm`.
std::optional<std::string> confirm_mode_error(const std::string& value);

// Returns the path of the contexts file: `configured` if it is not empty, otherwise
// goaktctl/config.toml in $XDG_CONFIG_HOME or ~/.config, or in /etc if only that one exists.
std::string contexts_path(const std::string& configured);

// Reads the file; a missing file has no contexts. Returns false and an error if it is invalid, or
// if it contains a token and other users can read it.
bool read_contexts(const std::string& path, ContextFile& file, std::string& error);
// Parses the text of a file. Replaces the contexts, but not the path and the text.
bool parse_contexts(std::string_view text, ContextFile& file, std::string& error);
// Replaces the file atomically, and keeps its comments and the order of its lines. The new file is
// accessible to its owner only. To change a file, hold a goakt::FileLock from reading to writing.
bool write_contexts(const ContextFile& file, std::string& error);

}  // namespace goaktctl
