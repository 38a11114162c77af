#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

// The reader of files for goaktd and goaktctl. Its errors are permission_denied or
// invalid_argument, with the message "cannot read PATH: REASON". Thread-safe.
namespace goakt {

// The limit for settings, secrets, certificates, tokens and contexts.
inline constexpr std::size_t kMaxFileBytes = std::size_t{4} << 20U;

// Returns all bytes of a file, or an error if there are more than `max_bytes`, which is a multiple
// of 1 MiB. A pipe delivers its content only once, so later calls return what the first has read.
// If `name` is not empty, errors have it in place of the path.
[[nodiscard]] GOAKT_INTERNAL_API Result<std::string> read_file(
    const std::string& path, std::size_t max_bytes = kMaxFileBytes, const std::string& name = {});
// Reads the standard input to its end.
[[nodiscard]] GOAKT_INTERNAL_API Result<std::string> read_stdin(std::size_t max_bytes);

// Returns the bytes of the file `name` without a byte order mark, or an error unless they are
// UTF-8.
[[nodiscard]] GOAKT_INTERNAL_API Result<std::string> decode_file(std::string_view bytes,
                                                                 const std::string& name);
// Combines read_file() and decode_file().
[[nodiscard]] GOAKT_INTERNAL_API Result<std::string> read_text_file(const std::string& path,
                                                                    const std::string& name = {});

// Returns the sorted paths of the entries of a directory whose names have one of the extensions.
[[nodiscard]] GOAKT_INTERNAL_API Result<std::vector<std::string>> list_directory(
    const std::string& path, const std::vector<std::string>& extensions);

// Returns true only if it is certain that nothing has this name. A dangling link is not missing,
// and neither is a file in a directory that may not be searched.
GOAKT_INTERNAL_API bool is_missing_file(const std::string& path);

// Returns $HOME, or else the user's directory in the password database, or else an empty text.
GOAKT_INTERNAL_API std::string home_directory();
// Returns the path that a user means: a leading "~/" is the home directory, and a relative path
// begins at `directory`. It stays relative if `directory` is empty.
GOAKT_INTERNAL_API std::string resolve_path(const std::string& path,
                                            const std::string& directory = {});

}  // namespace goakt
