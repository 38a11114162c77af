#include "goakt/server/daemon/signals.h"

#include "goakt/server/daemon/exit_codes.h"

#include <atomic>
#include <cerrno>
#include <ctime>
#include <initializer_list>
#include <unistd.h>

namespace goakt::daemon {

namespace {

// The signal of Signals::wake(). node/telemetry/stacks.cc uses another one.
int wake_signal() {
  return SIGRTMIN + 8;
}

sigset_t set_of(std::initializer_list<int> signals) {
  sigset_t set;
  sigemptyset(&set);
  for (const int signal : signals) sigaddset(&set, signal);
  return set;
}

// Set by Signals::end_at_once().
std::atomic<TimePoint::rep> end_from = 0;
static_assert(std::atomic<TimePoint::rep>::is_always_lock_free);

// _exit() skips destructors, which could wait for locks of the interrupted threads.
void on_last_signal(int signal) {
  if (SystemClock::instance().now().time_since_epoch().count() < end_from.load()) return;
  ::_exit(signal == SIGTERM ? kTerminated : kInterrupted);
}

}  // namespace

void defer_operator_signals(bool defers) {
  const sigset_t set = set_of({SIGHUP, SIGUSR1, SIGUSR2});
  ::pthread_sigmask(defers ? SIG_BLOCK : SIG_UNBLOCK, &set, nullptr);
}

Signals::Signals() : main_(::pthread_self()) {
  std::signal(SIGPIPE, SIG_IGN);
  set_ = set_of({SIGTERM, SIGINT, SIGHUP, SIGUSR1, SIGUSR2, SIGQUIT, wake_signal()});
  ::pthread_sigmask(SIG_BLOCK, &set_, nullptr);
}

int Signals::wait(std::optional<std::chrono::milliseconds> timeout) const {
  int signal = 0;
  if (timeout) {
    const timespec time{.tv_sec = static_cast<std::time_t>(timeout->count() / 1000),
                        .tv_nsec = static_cast<long>(timeout->count() % 1000) * 1'000'000};
    signal = ::sigtimedwait(&set_, nullptr, &time);
    if (signal < 0) return 0;
  } else {
    while (::sigwait(&set_, &signal) != 0) {
    }
  }
  return signal == wake_signal() ? kWoken : signal;
}

bool Signals::take_stop_signal() const {
  const sigset_t ending = set_of({SIGTERM, SIGINT});
  const timespec at_once{};
  return ::sigtimedwait(&ending, nullptr, &at_once) > 0;
}

void Signals::wake() const {
  ::pthread_kill(main_, wake_signal());
}

void Signals::end_at_once(TimePoint from) const {
  end_from.store(from.time_since_epoch().count());
  std::signal(SIGTERM, on_last_signal);
  std::signal(SIGINT, on_last_signal);
  const sigset_t ending = set_of({SIGTERM, SIGINT});
  ::pthread_sigmask(SIG_UNBLOCK, &ending, nullptr);
}

}  // namespace goakt::daemon
