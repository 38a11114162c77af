#include "goakt/base/logging/log_file.h"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <fcntl.h>
#include <poll.h>
#include <sys/stat.h>
#include <unistd.h>
#include <utility>

namespace goakt {

namespace {

// A pipe accepts at least this many bytes without blocking once poll() reports it as writable
// (PIPE_BUF).
constexpr std::size_t kPipeWriteSize = 4096;
// How often a blocked write() checks the deadline.
constexpr std::chrono::milliseconds kPollInterval{50};

// Returns false if the file ends within a line, because the disk was full when it was written.
bool ends_with_line_end(const std::string& path, std::uint64_t size) {
  const int descriptor = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (descriptor < 0) return true;  // Unknown: it may be write-only.
  char last = '\n';
  static_cast<void>(::pread(descriptor, &last, 1, static_cast<off_t>(size - 1)) == 1);
  ::close(descriptor);
  return last == '\n';
}

}  // namespace

LogFile::LogFile(Options options) : options_(std::move(options)) {}

LogFile::~LogFile() {
  close();
}

void LogFile::close() noexcept {
  if (descriptor_ >= 0 && descriptor_ != STDERR_FILENO) ::close(descriptor_);
  descriptor_ = -1;
}

Status LogFile::open() {
  int descriptor = STDERR_FILENO;
  if (!options_.path.empty()) {
    descriptor = ::open(options_.path.c_str(), O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0666);
    if (descriptor < 0)
      return fail(ErrorCode::invalid_argument,
                  "cannot open log file " + options_.path + ": " + std::strerror(errno));
  }
  close();
  descriptor_ = descriptor;

  struct stat info {};

  is_regular_ = ::fstat(descriptor_, &info) == 0 && S_ISREG(info.st_mode);
  size_ = is_regular_ ? static_cast<std::uint64_t>(info.st_size) : 0;
  is_line_incomplete_ = is_regular_ && size_ > 0 && !ends_with_line_end(options_.path, size_);
  return {};
}

void LogFile::rotate() {
  if (options_.path.empty() || !is_regular_) return;
  write();
  if (options_.keep == 0) {
    if (::ftruncate(descriptor_, 0) == 0) size_ = 0;
    return;
  }
  const auto name = [this](unsigned n) {
    return n == 0 ? options_.path : options_.path + "." + std::to_string(n);
  };
  bool is_renamed = false;
  for (unsigned n = options_.keep; n > 0; --n)
    // Fails for files that do not exist yet. The last call renames the current file.
    is_renamed = std::rename(name(n - 1).c_str(), name(n).c_str()) == 0;
  static_cast<void>(open());
  if (!is_renamed) size_ = 0;  // Do not try again at each line.
}

void LogFile::append(std::string_view line) {
  const auto size = line.size() + 1;
  if (options_.max_size != 0 && size_ != 0 && size_ + size > options_.max_size) rotate();
  if (is_line_incomplete_) buffer_ += '\n';
  is_line_incomplete_ = false;
  buffer_.append(line) += '\n';
  size_ += size;
}

bool LogFile::write() {
  if (buffer_.empty()) return true;
  std::string_view rest = buffer_;
  while (!rest.empty() && wait_until_writable()) {
    const auto size = is_regular_ ? rest.size() : std::min(rest.size(), kPipeWriteSize);
    const ssize_t written = ::write(descriptor_, rest.data(), size);
    if (written > 0)
      rest.remove_prefix(static_cast<std::size_t>(written));
    else if (written == 0 || (errno != EINTR && errno != EAGAIN))
      break;
  }
  const auto written = buffer_.size() - rest.size();
  // If nothing was written, the buffer still begins with the line end that the file lacks.
  is_line_incomplete_ = written != 0 ? buffer_[written - 1] != '\n' : buffer_.front() == '\n';
  lost_lines_ += static_cast<std::uint64_t>(std::count(rest.begin(), rest.end(), '\n'));
  const bool is_complete = rest.empty();
  if (!is_complete) size_ -= std::min<std::uint64_t>(size_, rest.size());
  buffer_.clear();
  return is_complete;
}

// Returns false if the deadline has passed.
bool LogFile::wait_until_writable() const {
  if (is_regular_) return true;
  for (;;) {
    pollfd event{descriptor_, POLLOUT, 0};
    if (::poll(&event, 1, static_cast<int>(kPollInterval.count())) > 0) return true;
    const auto deadline = deadline_.load();
    if (deadline != 0 && std::chrono::steady_clock::now().time_since_epoch().count() > deadline)
      return false;
  }
}

}  // namespace goakt
