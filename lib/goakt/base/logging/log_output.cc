#include "goakt/base/logging/log_output.h"

#include "goakt/base/async/thread.h"
#include "goakt/base/logging/log_file.h"
#include "goakt/base/mutex.h"

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstring>
#include <deque>
#include <fcntl.h>
#include <initializer_list>
#include <string_view>
#include <thread>
#include <unistd.h>
#include <utility>

namespace goakt {

namespace {

using SteadyClock = std::chrono::steady_clock;

constexpr std::size_t kMaxBuffered = 64 << 10;
// How long flush() and the destructor wait for a pipe that is not being read.
constexpr std::chrono::seconds kDrainTimeout{2};
constexpr std::chrono::seconds kLossReportInterval{1};

Status cannot_open(const std::string& file) {
  return fail(ErrorCode::invalid_argument,
              "cannot open log file " + file + ": " + std::strerror(errno));
}

}  // namespace

// Queues log lines and writes them to the log file on a dedicated thread, so that a slow file does
// not block the threads that log. If the queue is full, the oldest line is dropped.
class LogOutput::Writer {
 public:
  explicit Writer(const Options& options)
      : format_(options.format),
        capacity_(std::max<std::size_t>(options.queue, 1)),
        file_({.path = options.file, .max_size = options.max_size, .keep = options.keep}) {}

  ~Writer() {
    if (!thread_.joinable()) return;
    file_.set_deadline(SteadyClock::now() + kDrainTimeout);
    {
      MutexLock lock(mutex_);
      is_stopping_ = true;
    }
    has_work_.notify_one();
    thread_.join();
  }

  Status start() {
    GOAKT_CHECK(file_.open());
    GOAKT_TRY(thread_, start_thread("goakt-log", ThreadRole::application, [this] { run(); }));
    return {};
  }

  void submit(const LogRecord& record) {
    std::string line;
    format_log(record, format_, line);
    {
      MutexLock lock(mutex_);
      queue_.push_back(std::move(line));
      ++submitted_;
      if (queue_.size() > capacity_) {
        queue_.pop_front();
        ++dropped_;
      }
    }
    has_work_.notify_one();
  }

  // Waits until the lines submitted so far have been written or lost, but at most kDrainTimeout.
  void flush() {
    MutexLock lock(mutex_);
    const std::uint64_t lines = submitted_;
    has_written_.wait_for(lock, kDrainTimeout,
                          [&]() GOAKT_REQUIRES(mutex_) { return finished_ >= lines; });
  }

  void request_reopen() {
    {
      MutexLock lock(mutex_);
      is_reopen_requested_ = true;
    }
    has_work_.notify_one();
  }

  std::uint64_t dropped() {
    MutexLock lock(mutex_);
    return dropped_;
  }

  std::uint64_t failed() const { return file_.lost_lines(); }

 private:
  void run() {
    MutexLock lock(mutex_);
    for (bool is_last = false; !is_last;) {
      while (queue_.empty() && !is_reopen_requested_ && !is_stopping_) has_work_.wait(lock);
      is_last = is_stopping_;
      const bool reopens = std::exchange(is_reopen_requested_, false);
      const std::deque<std::string> lines = std::exchange(queue_, {});
      const std::uint64_t submitted = submitted_;
      lock.unlock();
      if (reopens) reopen();
      if (write(lines)) report_losses(dropped(), failed());
      lock.lock();
      finished_ = submitted;
      has_written_.notify_all();
    }
  }

  void reopen() {
    if (const Status opened = file_.open(); !opened)
      append_warning("cannot reopen log file", {{"error", opened.error().message()}});
  }

  // Returns false if lines were lost.
  bool write(const std::deque<std::string>& lines) {
    bool is_complete = true;
    for (const std::string& line : lines) {
      file_.append(line);
      if (file_.buffered_bytes() >= kMaxBuffered && !file_.write()) is_complete = false;
    }
    return file_.write() && is_complete;
  }

  void append_warning(std::string_view message, std::initializer_list<LogField> fields) {
    LogRecord record;
    record.time = SystemClock::instance().wall();
    record.level = LogLevel::warn;
    record.logger = "log";
    record.message = message;
    record.fields = {fields.begin(), fields.size()};
    std::string line;
    format_log(record, format_, line);
    file_.append(line);
  }

  void report_losses(std::uint64_t dropped, std::uint64_t failed) {
    if (dropped == reported_dropped_ && failed == reported_failed_) return;
    const auto now = SteadyClock::now();
    if (now < next_report_) return;
    next_report_ = now + kLossReportInterval;
    append_warning("log lines lost", {{"dropped", dropped - reported_dropped_},
                                      {"failed", failed - reported_failed_}});
    if (!file_.write()) return;
    reported_dropped_ = dropped;
    reported_failed_ = failed;
  }

  const LogFormat format_;
  const std::size_t capacity_;

  Mutex mutex_;
  CondVar has_work_;
  CondVar has_written_;
  std::deque<std::string> queue_ GOAKT_GUARDED_BY(mutex_);
  std::uint64_t submitted_ GOAKT_GUARDED_BY(mutex_) = 0;
  std::uint64_t finished_ GOAKT_GUARDED_BY(mutex_) = 0;  // Lines that were written or lost.
  std::uint64_t dropped_ GOAKT_GUARDED_BY(mutex_) = 0;
  bool is_reopen_requested_ GOAKT_GUARDED_BY(mutex_) = false;
  bool is_stopping_ GOAKT_GUARDED_BY(mutex_) = false;

  // Used by the writer thread only, except for the thread-safe functions of the file.
  LogFile file_;
  std::uint64_t reported_dropped_ = 0;
  std::uint64_t reported_failed_ = 0;
  SteadyClock::time_point next_report_{};

  std::thread thread_;
};

Result<std::shared_ptr<LogOutput>> LogOutput::open(Options options) {
  auto writer = std::make_unique<Writer>(options);
  GOAKT_CHECK(writer->start());
  return std::shared_ptr<LogOutput>(new LogOutput(std::move(writer)));
}

Status LogOutput::check(const std::string& file) {
  if (file.empty()) return {};
  // With O_NONBLOCK, opening a pipe that has no reader fails instead of blocking.
  const int opened = ::open(file.c_str(), O_WRONLY | O_APPEND | O_NONBLOCK | O_CLOEXEC);
  if (opened >= 0) {
    ::close(opened);
    return {};
  }
  if (errno == ENXIO) return {};  // A pipe that has no reader yet is valid.
  if (errno != ENOENT) return cannot_open(file);
  const auto slash = file.rfind('/');
  const std::string folder = slash == std::string::npos ? "." : file.substr(0, slash + 1);
  return ::access(folder.c_str(), W_OK | X_OK) == 0 ? Status() : cannot_open(file);
}

LogOutput::LogOutput(std::unique_ptr<Writer> writer) : writer_(std::move(writer)) {}

LogOutput::~LogOutput() = default;

void LogOutput::write(const LogRecord& record) noexcept {
  try {
    writer_->submit(record);
  } catch (...) {
    // Out of memory. A program must not fail because a line cannot be logged.
  }
}

void LogOutput::flush() noexcept {
  writer_->flush();
}

void LogOutput::reopen() noexcept {
  writer_->request_reopen();
}

std::uint64_t LogOutput::dropped() const noexcept {
  return writer_->dropped();
}

std::uint64_t LogOutput::failed() const noexcept {
  return writer_->failed();
}

}  // namespace goakt
