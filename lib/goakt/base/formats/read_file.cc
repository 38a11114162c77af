#include "goakt/base/formats/read_file.h"

#include "goakt/base/formats/plain_text.h"
#include "goakt/base/mutex.h"
#include "goakt/base/text.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <fcntl.h>
#include <filesystem>
#include <map>
#include <pwd.h>
#include <sys/stat.h>
#include <system_error>
#include <unistd.h>
#include <utility>

namespace goakt {

namespace {

// The bytes of a file, or the value of errno that has ended the attempt to read them.
using FileContent = tl::expected<std::string, int>;

tl::unexpected<Error> cannot_read(const std::string& name, int number) {
  return fail(number == EACCES ? ErrorCode::permission_denied : ErrorCode::invalid_argument,
              "cannot read " + name + ": " + std::generic_category().message(number));
}

Result<std::string> content_or_error(FileContent content, const std::string& name,
                                     std::size_t max_bytes) {
  if (content) return *std::move(content);
  if (content.error() != EFBIG) return cannot_read(name, content.error());
  return fail(ErrorCode::invalid_argument, "cannot read " + name + ": it is larger than " +
                                               std::to_string(max_bytes >> 20U) + " MiB");
}

FileContent read_descriptor(int descriptor, std::size_t max_bytes) {
  std::string bytes;
  std::array<char, 16384> buffer{};
  for (;;) {
    const ssize_t got = ::read(descriptor, buffer.data(), buffer.size());
    if (got == 0) return bytes;
    if (got < 0 && errno == EINTR) continue;
    if (got < 0) return tl::unexpected<int>(errno);
    const auto size = static_cast<std::size_t>(got);
    if (size > max_bytes - bytes.size()) return tl::unexpected<int>(EFBIG);
    bytes.append(buffer.data(), size);
  }
}

FileContent read_path(const std::string& path, std::size_t max_bytes) {
  const int descriptor = ::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NOCTTY);
  if (descriptor < 0) return tl::unexpected<int>(errno);
  FileContent content = read_descriptor(descriptor, max_bytes);
  ::close(descriptor);
  return content;
}

// Also remembers a failure, because another attempt would take the rest of the pipe for all of it.
FileContent read_pipe_once(const std::string& path, const struct stat& pipe,
                           std::size_t max_bytes) {
  static Mutex mutex;
  static std::map<std::pair<dev_t, ino_t>, FileContent> known;
  const MutexLock lock(mutex);
  const std::pair<dev_t, ino_t> identity(pipe.st_dev, pipe.st_ino);
  if (!known.contains(identity)) known.emplace(identity, read_path(path, max_bytes));
  return known.at(identity);
}

}  // namespace

Result<std::string> read_file(const std::string& path, std::size_t max_bytes,
                              const std::string& name) {
  struct stat info {};

  const bool is_pipe = ::stat(path.c_str(), &info) == 0 && S_ISFIFO(info.st_mode);
  return content_or_error(
      is_pipe ? read_pipe_once(path, info, max_bytes) : read_path(path, max_bytes),
      name.empty() ? path : name, max_bytes);
}

Result<std::string> read_stdin(std::size_t max_bytes) {
  return content_or_error(read_descriptor(STDIN_FILENO, max_bytes), "stdin", max_bytes);
}

Result<std::string> decode_file(std::string_view bytes, const std::string& name) {
  if (is_plain_text(bytes)) return std::string(without_byte_order_mark(bytes));
  return fail(ErrorCode::invalid_argument,
              "cannot read " + name + ": it is not UTF-8 text; save it in that encoding");
}

Result<std::string> read_text_file(const std::string& path, const std::string& name) {
  GOAKT_TRY(const std::string bytes, read_file(path, kMaxFileBytes, name));
  return decode_file(bytes, name.empty() ? path : name);
}

Result<std::vector<std::string>> list_directory(const std::string& path,
                                                const std::vector<std::string>& extensions) {
  std::vector<std::string> paths;
  std::error_code error;
  for (std::filesystem::directory_iterator entry(path, error);
       !error && entry != std::filesystem::directory_iterator(); entry.increment(error))
    if (std::ranges::count(extensions, lower_case(entry->path().extension().string())) != 0)
      paths.push_back(entry->path().string());
  if (error) return cannot_read(path, error.value());
  std::ranges::sort(paths);
  return paths;
}

bool is_missing_file(const std::string& path) {
  struct stat info {};

  return ::lstat(path.c_str(), &info) != 0 && (errno == ENOENT || errno == ENOTDIR);
}

std::string home_directory() {
  if (const char* const home = std::getenv("HOME"); home != nullptr && *home != '\0') return home;
  passwd entry{};
  passwd* found = nullptr;
  std::array<char, 4096> buffer{};
  ::getpwuid_r(::geteuid(), &entry, buffer.data(), buffer.size(), &found);
  return found == nullptr ? "" : found->pw_dir;
}

std::string resolve_path(const std::string& path, const std::string& directory) {
  if (path == "~" || path.starts_with("~/")) return home_directory() + path.substr(1);
  if (path.empty() || path.starts_with('/') || directory.empty()) return path;
  std::error_code ignored;
  return (std::filesystem::absolute(directory, ignored) / path).string();
}

}  // namespace goakt
