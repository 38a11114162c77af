#pragma once

#include <string>
#include <system_error>

namespace goakt::storage::sqlite {

// Creates an empty file with mode 0600, which SQLite then also gives to its log. Fails with
// std::errc::file_exists if there is one.
std::error_code create_private_file(const std::string& path);

// Writes a file and its directory entry to disk. No connection of this process may have it open.
std::error_code sync_file(const std::string& path);

}  // namespace goakt::storage::sqlite
