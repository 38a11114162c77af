#pragma once

#include <span>
#include <string_view>

namespace goakt {

// A file whose content is compiled into the program, by the CMake function goakt_embed_files().
struct EmbeddedFile {
  std::string_view name;  // the path below the embedded folder
  std::string_view content;
};

// The files of a folder, in the order of their names.
using EmbeddedFiles = std::span<const EmbeddedFile>;

}  // namespace goakt
