#pragma once

#include <tl/expected.hpp>

#include <span>
#include <string>

namespace goakt {

struct ArchiveFile {
  std::string path;
  std::string content;
};

// Returns the bytes of a .tar.zst archive, or the reason why it cannot be created. Only their owner
// can read the extracted files.
[[nodiscard]] tl::expected<std::string, std::string> make_archive(
    std::span<const ArchiveFile> files);

}  // namespace goakt
