#include "goakt/base/async/thread.h"

#include "goakt/base/async/task_queue.h"
#include "goakt/base/async/thread_refusal.h"
#include "goakt/base/limits.h"
#include "goakt/base/mutex.h"

#include <atomic>
#include <csignal>
#include <cstddef>
#include <cstdio>
#include <memory>
#include <poll.h>
#include <pthread.h>
#include <string>
#include <system_error>
#include <unistd.h>
#include <utility>

namespace goakt {

namespace {

constinit std::atomic<void (*)(const Error&)> thread_refusal_handler = nullptr;

Result<std::thread> launch_thread(std::string_view name, ThreadRole role,
                                  std::function<void()> body) {
  constexpr std::size_t kMaxName = 15;  // Linux ignores a longer one.
  try {
    return std::thread([cut = std::string(name.substr(0, kMaxName)), role, run = std::move(body)] {
      name_thread(cut.c_str(), role);
      run();
    });
  } catch (const std::system_error& error) {
    count_limit(Limit::threads);
    Error refusal =
        Error(ErrorCode::overloaded,
              "cannot start the thread " + std::string(name) + ": " + error.what())
            .with_hint("raise ulimit -u, TasksMax, or the limit of processes of the container");
    if (const auto handler = thread_refusal_handler.load()) handler(refusal);
    return unexpected(std::move(refusal));
  }
}

// Owns a helper thread that tries again to start threads that the operating system has refused.
// The helper is started in advance, by the first call of start_thread(), because it could not be
// started during a shortage of threads. Every thread from start_thread() and every pending retry
// holds a shared_ptr to this object, so the helper runs until the last of them has ended.
class ThreadStarter {
 public:
  static Result<std::shared_ptr<ThreadStarter>> get() {
    static Mutex mutex;
    // It is never destroyed, because threads may start while the process exits.
    static auto& current = *new std::weak_ptr<ThreadStarter>;
    MutexLock lock(mutex);
    if (auto running = current.lock()) return running;
    auto starter = std::make_shared<ThreadStarter>();
    const BlockedSignals blocked;
    const auto run = [queue = starter->retries] {
      while (const auto retry = queue->take()) retry();
    };
    GOAKT_TRY(starter->thread_, launch_thread("goakt-starter", ThreadRole::shared, run));
    current = starter;
    return starter;
  }

  ~ThreadStarter() {
    retries->stop();
    if (thread_.get_id() == std::this_thread::get_id()) thread_.detach();
    if (thread_.joinable()) thread_.join();
  }

  const std::shared_ptr<TaskQueue> retries = std::make_shared<TaskQueue>();

 private:
  std::thread thread_;
};

// Both the log and the metrics may be waiting for a thread, so this uses standard error, unless
// that would block.
void report_first_thread_shortage() {
  static std::atomic<bool> is_reported = false;
  pollfd output{STDERR_FILENO, POLLOUT, 0};
  if (is_reported.exchange(true) || ::poll(&output, 1, 0) != 1 || output.revents != POLLOUT) return;
  std::fputs("goakt: cannot start a thread, retrying; check ulimit -u and pids.max\n", stderr);
}

}  // namespace

Result<std::thread> start_thread(std::string_view name, ThreadRole role,
                                 std::function<void()> body) {
  GOAKT_TRY(auto starter, ThreadStarter::get());
  return launch_thread(name, role, [starter, run = std::move(body)] { run(); });
}

void set_thread_refusal_handler(void (*handler)(const Error&)) {
  thread_refusal_handler = handler;
}

void retry_thread_start(std::function<void()> retry) {
  report_first_thread_shortage();
  auto starter = ThreadStarter::get();
  for (; !starter; starter = ThreadStarter::get()) std::this_thread::sleep_for(kThreadRetryDelay);
  (*starter)->retries->add(kThreadRetryDelay, [kept = *starter, run = std::move(retry)] { run(); });
}

BlockedSignals::BlockedSignals() {
  sigset_t all;
  ::sigfillset(&all);
  for (const int signal : {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT, SIGTRAP, stack_signal()})
    ::sigdelset(&all, signal);
  ::pthread_sigmask(SIG_SETMASK, &all, &before_);
}

BlockedSignals::~BlockedSignals() {
  ::pthread_sigmask(SIG_SETMASK, &before_, nullptr);
}

}  // namespace goakt
