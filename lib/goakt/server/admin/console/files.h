#pragma once

#include <span>
#include <string_view>

namespace goakt::admin {

// A file of the web console.
struct ConsoleFile {
  std::string_view name;
  std::string_view content_type;
  std::string_view content;
};

// The files of ui/dist, embedded by scripts/embed_console.py.
std::span<const ConsoleFile> console_files();

}  // namespace goakt::admin
