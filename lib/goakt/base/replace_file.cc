#include "goakt/base/replace_file.h"

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <fcntl.h>
#include <filesystem>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

namespace goakt {

namespace {

tl::unexpected<Error> refuse(const std::string& path, int number) {
  const bool denied = number == EACCES || number == EPERM || number == EROFS;
  return fail(denied ? ErrorCode::permission_denied : ErrorCode::internal,
              "cannot write " + path + ": " + std::strerror(number));
}

// The file that the path means after all symbolic links.
std::filesystem::path target_of(const std::string& path, std::error_code& error) {
  return std::filesystem::weakly_canonical(std::filesystem::absolute(path), error);
}

// Creates a temporary file in the directory of the file to be replaced, so that a rename can
// replace that file atomically. The destructor removes the temporary file unless it was renamed.
class TemporaryFile {
 public:
  explicit TemporaryFile(const std::string& path) : path_(path + ".XXXXXX") {
    descriptor_ = ::mkostemp(path_.data(), O_CLOEXEC);  // Mode 0600.
  }

  ~TemporaryFile() {
    if (descriptor_ < 0) return;
    ::close(descriptor_);
    if (!renamed_) ::unlink(path_.c_str());
  }

  TemporaryFile(const TemporaryFile&) = delete;
  TemporaryFile& operator=(const TemporaryFile&) = delete;

  bool is_open() const { return descriptor_ >= 0; }

  bool write(std::string_view content) {
    while (!content.empty()) {
      const ssize_t wrote = ::write(descriptor_, content.data(), content.size());
      if (wrote < 0 && errno != EINTR) return false;
      if (wrote > 0) content.remove_prefix(static_cast<std::size_t>(wrote));
    }
    return true;
  }

  bool copy_owner(const struct stat& info, mode_t mode) {
    if (::geteuid() == 0 && ::fchown(descriptor_, info.st_uid, info.st_gid) != 0) return false;
    return ::fchmod(descriptor_, mode) == 0;
  }

  bool rename_to(const std::string& path) {
    renamed_ = ::fsync(descriptor_) == 0 && ::rename(path_.c_str(), path.c_str()) == 0;
    return renamed_;
  }

 private:
  std::string path_;
  int descriptor_ = -1;
  bool renamed_ = false;
};

}  // namespace

Status replace_file(const std::string& path, std::string_view content, mode_t most) {
  std::error_code error;
  const std::filesystem::path target = target_of(path, error);
  if (error) return refuse(path, error.value());
  // Root could otherwise replace a device such as /dev/null.
  if (std::filesystem::is_other(target, error))
    return fail(ErrorCode::internal, "cannot write " + path + ": it is not a regular file");
  const std::filesystem::path folder = target.parent_path();

  struct stat like {};

  mode_t mode = 0600;
  if (::stat(target.c_str(), &like) == 0)
    mode = like.st_mode & most;
  else if (::stat(folder.c_str(), &like) != 0)
    return refuse(path, errno);
  TemporaryFile file(target);
  if (!file.is_open() || !file.write(content) || !file.copy_owner(like, mode) ||
      !file.rename_to(target))
    return refuse(path, errno);
  // Sync the directory, so that the new name survives a power failure. Not all file systems support
  // it.
  if (const int at = ::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC); at >= 0) {
    static_cast<void>(::fsync(at));
    ::close(at);
  }
  return {};
}

Status replace_data_file(const std::string& path, std::string_view content) {
  std::error_code ignored;  // replace_file() reports a directory that is missing.
  std::filesystem::create_directories(std::filesystem::path(path).parent_path(), ignored);
  return replace_file(path, content);
}

FileLock::FileLock(const std::string& path) {
  std::error_code error;
  const std::filesystem::path folder = target_of(path, error).parent_path();
  descriptor_ = ::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  while (descriptor_ >= 0 && ::flock(descriptor_, LOCK_EX) != 0 && errno == EINTR) {
  }
}

FileLock::~FileLock() {
  if (descriptor_ >= 0) ::close(descriptor_);
}

}  // namespace goakt
