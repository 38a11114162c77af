#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <string>
#include <string_view>
#include <sys/types.h>

namespace goakt {

// Replaces the content of a file atomically: readers see the old content or the new one. Writes a
// temporary file beside it, syncs it to disk and renames it. Follows symbolic links.
//
// An existing file keeps its owner, and of its mode what `most` allows. A new file gets mode 0600
// and the owner of its directory, so that root can create files for the user that runs the node.
// Errors: permission_denied, or internal, with the reason.
[[nodiscard]] GOAKT_INTERNAL_API Status replace_file(const std::string& path,
                                                     std::string_view content, mode_t most = 0640);
// The same for a file in the data directory of a node, which it creates if that is missing.
[[nodiscard]] GOAKT_INTERNAL_API Status replace_data_file(const std::string& path,
                                                          std::string_view content);

// Locks a file against other programs that change it. Hold the lock from reading the old content
// until the new content has been written, so that no concurrent change is lost.
//
// The lock is taken on the file's directory, because the file itself is replaced by a rename. It
// has no effect if the directory does not exist, or if its file system has no locks.
class GOAKT_INTERNAL_API FileLock {
 public:
  // Blocks until no other program holds the lock. Follows symbolic links.
  explicit FileLock(const std::string& path);
  ~FileLock();
  FileLock(const FileLock&) = delete;
  FileLock& operator=(const FileLock&) = delete;

 private:
  int descriptor_ = -1;
};

}  // namespace goakt
