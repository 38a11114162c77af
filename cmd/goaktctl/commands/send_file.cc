#include "commands/send_file.h"

#include "commands/line_batcher.h"
#include "exit_codes.h"
#include "goakt/base/formats/read_file.h"
#include "goakt/config/admin_limits.h"
#include "interrupt.h"
#include "output/text.h"
#include "requests/stream.h"

#include <atomic>
#include <cerrno>
#include <condition_variable>
#include <cstring>
#include <deque>
#include <fcntl.h>
#include <mutex>
#include <poll.h>
#include <thread>
#include <unistd.h>
#include <vector>

namespace goaktctl {

namespace {

using Clock = std::chrono::steady_clock;

constexpr std::size_t kMaxReadAhead = 2;
constexpr std::chrono::milliseconds kBatchDelay{100};
constexpr std::size_t kReadSize = 256 * 1024;
constexpr const char* kUncertain = " may or may not have been accepted";

// Reads input lines on its own thread and groups them into batches, up to two batches ahead of the
// one being sent. The caller sends one batch at a time, because two connections would not preserve
// the order of the lines.
class BatchReader {
 public:
  explicit BatchReader(int input) : input_(input), thread_([this] { run(); }) {}

  ~BatchReader() {
    {
      std::lock_guard lock(mutex_);
      stopped_ = true;
    }
    changed_.notify_all();
    thread_.join();
  }

  BatchReader(const BatchReader&) = delete;
  BatchReader& operator=(const BatchReader&) = delete;

  // Waits for the next batch. Returns nothing at the end of the input.
  std::optional<Batch> next() {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [this] { return !ready_.empty() || ended_; });
    if (ready_.empty()) return std::nullopt;
    Batch batch = std::move(ready_.front());
    ready_.pop_front();
    changed_.notify_all();
    return batch;
  }

  void set_max_lines(std::size_t lines) { max_lines_ = lines; }

  // The error that ended the input; empty if it was read to its end.
  std::string error() {
    std::lock_guard lock(mutex_);
    return error_;
  }

 private:
  bool push(Batch batch) {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [this] { return ready_.size() < kMaxReadAhead || stopped_; });
    if (stopped_) return false;
    ready_.push_back(std::move(batch));
    changed_.notify_all();
    return true;
  }

  bool is_stopped() {
    std::lock_guard lock(mutex_);
    return stopped_;
  }

  void end(std::string error) {
    std::lock_guard lock(mutex_);
    ended_ = true;
    error_ = std::move(error);
    changed_.notify_all();
  }

  void run() {
    LineBatcher batcher({});
    std::vector<char> buffer(kReadSize);
    std::optional<Clock::time_point> waiting_since;
    for (;;) {
      pollfd entry{input_, POLLIN, 0};
      const int ready = ::poll(&entry, 1, static_cast<int>(kBatchDelay.count()));
      if (is_stopped()) return;
      if (ready > 0) {
        const auto got = ::read(input_, buffer.data(), buffer.size());
        if (got < 0 && (errno == EINTR || errno == EAGAIN)) continue;
        if (got < 0) return end(std::strerror(errno));
        if (got == 0) break;
        batcher.feed({buffer.data(), static_cast<std::size_t>(got)});
      }
      while (auto batch = batcher.full()) {
        if (!push(std::move(*batch))) return;
        batcher.set_max_lines(max_lines_);
        waiting_since.reset();
      }
      if (batcher.unfinished_bytes() > goakt::config::kMaxMessageBody) {
        if (auto batch = batcher.rest(); batch && !push(std::move(*batch))) return;
        return end("line " + with_thousands(batcher.next_line()) + " is longer than " +
                   std::to_string(goakt::config::kMaxMessageBody >> 20U) + " MiB");
      }
      if (!batcher.has_lines()) {
        waiting_since.reset();
      } else if (!waiting_since) {
        waiting_since = Clock::now();
      }
      if (waiting_since && (ready == 0 || Clock::now() - *waiting_since >= kBatchDelay)) {
        if (auto batch = batcher.rest(); batch && !push(std::move(*batch))) return;
        waiting_since.reset();
      }
    }
    batcher.finish();
    while (auto batch = batcher.rest())
      if (!push(std::move(*batch))) return;
    end("");
  }

  const int input_;
  std::atomic<std::size_t> max_lines_ = LineBatcher::Limits().lines;
  std::mutex mutex_;  // guards the members below
  std::condition_variable changed_;
  std::deque<Batch> ready_;
  std::string error_;
  bool ended_ = false;
  bool stopped_ = false;
  std::thread thread_;
};

// Counts the input lines that were accepted, were answered or failed. Shows the progress on a
// terminal while lines are being sent, and prints a summary at the end.
class SendProgress {
 public:
  SendProgress(const Session& session, bool is_live) : session_(session), is_live_(is_live) {}

  std::uint64_t accepted = 0;
  std::uint64_t answered = 0;
  std::uint64_t failed = 0;

  void show() {
    const auto now = Clock::now();
    if (!is_live_ || now - shown_ < std::chrono::milliseconds(200)) return;
    shown_ = now;
    std::fprintf(stderr, "\r\033[K%s lines  %s/s  %s failed", with_thousands(total()).c_str(),
                 with_thousands(rate()).c_str(), with_thousands(failed).c_str());
    std::fflush(stderr);
  }

  void finish() {
    if (is_live_) std::fputs("\r\033[K", stderr);
    session_.info(with_thousands(total()) + (total() == 1 ? " line in " : " lines in ") +
                  short_duration(seconds()) + " (" + with_thousands(rate()) +
                  "/s): " + with_thousands(accepted) + " accepted, " + with_thousands(answered) +
                  " answered, " + with_thousands(failed) + " failed");
  }

  std::uint64_t total() const { return accepted + answered + failed; }

 private:
  double seconds() const { return std::chrono::duration<double>(Clock::now() - begin_).count(); }

  std::uint64_t rate() const {
    return static_cast<std::uint64_t>(static_cast<double>(total()) / std::max(seconds(), 1e-3));
  }

  const Session& session_;
  const bool is_live_;
  const Clock::time_point begin_ = Clock::now();
  Clock::time_point shown_;
};

// Each response line has the member "problem", "status" (of a message without reply) or the reply.
void count_results(std::string_view lines, SendProgress& progress) {
  while (!lines.empty()) {
    const auto end = lines.find('\n');
    const auto result = Json::parse(lines.substr(0, end));
    lines.remove_prefix(end == std::string_view::npos ? lines.size() : end + 1);
    if (!result || !result->is_object()) continue;
    if (result->find("problem"))
      ++progress.failed;
    else if (result->find("status"))
      ++progress.accepted;
    else
      ++progress.answered;
  }
}

// The lines of a response are JSON already, so only other formats have to parse them.
void print_results(Printer& out, std::string_view lines) {
  if (out.is_table() || out.format() == Format::json || out.format() == Format::ndjson)
    return out.verbatim(lines);
  split_objects([&](const Json& result) {
    out.document_line(result);
    return true;
  })(lines);
}

int open_input(const std::string& file) {
  return file == "-" ? ::dup(STDIN_FILENO)
                     : ::open(goakt::resolve_path(file).c_str(), O_RDONLY | O_CLOEXEC);
}

}  // namespace

void allow_time_for_lines(Session& session) {
  session.client().set_timeout(std::max<std::chrono::milliseconds>(
      session.settings().duration("timeout"), std::chrono::minutes(6)));
}

int send_file(Session& session, const std::string& file) {
  const int input = open_input(file);
  if (input < 0) return session.usage("cannot read " + file + ": " + std::strerror(errno));
  allow_time_for_lines(session);
  SendProgress progress(session, !session.quiet() && is_terminal(STDERR_FILENO));
  int exit = Exit::ok;
  {
    BatchReader reader(input);
    while (auto batch = reader.next()) {
      const std::string lines = "lines from " + with_thousands(batch->first_line) + " to " +
                                with_thousands(batch->first_line + batch->lines - 1);
      if (!session.quiet() && !session.settings().on("dry-run"))
        set_exit_message("\n" + lines + kUncertain + "\n");
      const auto sent_at = Clock::now();
      const auto result =
          session.client().post("/v1/messages?firstLine=" + std::to_string(batch->first_line),
                                std::move(batch->text), "application/x-ndjson");
      reader.set_max_lines(next_batch_lines(batch->lines, Clock::now() - sent_at));
      if (!result) {
        progress.finish();
        exit = session.report(result.error());
        session.info(lines + (result.error().exit == Exit::outcome_unknown ? kUncertain
                                                                           : " were not accepted"));
        ::close(input);
        return exit;
      }
      if (const auto planned = session.print_plan(*result)) {
        exit = *planned;
        if (exit == Exit::ok) continue;
        ::close(input);
        return exit;
      }
      print_results(session.out(), result->body);
      if (!session.out().flush()) {
        ::close(input);
        return Exit::broken_pipe;
      }
      set_exit_message({});  // the results of these lines have been printed
      count_results(result->body, progress);
      progress.show();
    }
    if (const std::string error = reader.error(); !error.empty()) {
      exit =
          session.fail(Exit::failed, "failed",
                       "cannot read " + (file == "-" ? std::string("stdin") : file) + ": " + error);
    }
  }
  ::close(input);
  if (session.settings().on("dry-run")) return exit;
  progress.finish();
  if (exit != Exit::ok) return exit;
  return progress.failed == 0 ? Exit::ok : Exit::partial;
}

}  // namespace goaktctl
