#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <span>
#include <string>

namespace goakt {

struct ArchiveFile {
  std::string path;
  std::string content;
};

// Returns the bytes of a .tar.zst archive, or the reason why it cannot be created. Only their owner
// can read the extracted files.
GOAKT_INTERNAL_API tl::expected<std::string, std::string> make_archive(
    std::span<const ArchiveFile> files);

}  // namespace goakt
