#include "goakt/durable/storage/sqlite/internal/files.h"

#include "goakt/base/mutex.h"

#include <cerrno>
#include <fcntl.h>
#include <filesystem>
#include <unistd.h>

namespace goakt::storage::sqlite {

namespace {

std::error_code last_system_error() {
  return {errno, std::generic_category()};
}

std::error_code sync_path(const std::filesystem::path& path) {
  const int descriptor = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (descriptor < 0) return last_system_error();
  const std::error_code error = ::fsync(descriptor) == 0 ? std::error_code() : last_system_error();
  ::close(descriptor);
  return error;
}

}  // namespace

std::error_code create_private_file(const std::string& path) {
  // Closing a descriptor releases all locks that the process has on the file. So another thread
  // must not find the file and open it with SQLite before this descriptor is closed.
  static Mutex mutex;
  MutexLock lock(mutex);
  const int descriptor = ::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
  if (descriptor < 0) return last_system_error();
  ::close(descriptor);
  return {};
}

std::error_code sync_file(const std::string& path) {
  if (const std::error_code error = sync_path(path)) return error;
  return sync_path(std::filesystem::path(path).parent_path());
}

}  // namespace goakt::storage::sqlite
