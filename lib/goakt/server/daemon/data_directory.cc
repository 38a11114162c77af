#include "goakt/server/daemon/data_directory.h"

#include "goakt/config/data_directory.h"
#include "goakt/config/node_keys.h"

#include <cerrno>
#include <cstring>
#include <fcntl.h>
#include <filesystem>
#include <sys/file.h>
#include <unistd.h>

namespace goakt::daemon {

namespace {

Status check_writable(const std::string& path, const std::filesystem::path& writable,
                      const std::error_code& error) {
  if (!error && ::access(writable.c_str(), W_OK | X_OK) == 0) return {};
  const std::string why = error ? error.message() : std::strerror(errno);
  return fail(ErrorCode::internal, "data.dir: \"" + path + "\" cannot be written: " + why);
}

// Two nodes on one private database would both run its actors.
bool requires_data_directory(const config::Settings& settings) {
  return settings.get(config::kDataDir) != "auto" || config::has_private_database(settings);
}

}  // namespace

Status prepare_data_directory(const std::string& path) {
  std::error_code error;
  std::filesystem::create_directories(path, error);
  return check_writable(path, path, error);
}

DirectoryLock::~DirectoryLock() {
  if (descriptor_ >= 0) ::close(descriptor_);
}

bool DirectoryLock::try_lock() const {
  return ::flock(descriptor_, LOCK_EX | LOCK_NB) == 0;
}

Result<DirectoryLock> make_data_directory(const config::Settings& settings) {
  if (!requires_data_directory(settings)) return DirectoryLock();
  const std::string path = config::data_directory(settings);
  GOAKT_CHECK(prepare_data_directory(path));
  DirectoryLock lock(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  // File systems without locks are accepted.
  if (!lock.try_lock() && errno == EWOULDBLOCK) {
    return unexpected(
        Error(ErrorCode::internal, "data.dir: \"" + path + "\" is in use by another node")
            .with_hint("each node needs a directory of its own"));
  }
  return lock;
}

Status check_data_directory(const config::Settings& settings) {
  if (!requires_data_directory(settings)) return {};
  const std::string path = config::data_directory(settings);
  // Missing directories would be created in the nearest parent that exists.
  std::error_code error;
  std::filesystem::path existing = std::filesystem::absolute(path, error);
  while (!error && existing.has_relative_path() && !std::filesystem::exists(existing, error))
    existing = existing.parent_path();
  if (!error && !std::filesystem::is_directory(existing, error))
    error = std::make_error_code(std::errc::not_a_directory);
  return check_writable(path, existing, error);
}

}  // namespace goakt::daemon
