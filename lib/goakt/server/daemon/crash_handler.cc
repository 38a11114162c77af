#include "goakt/server/daemon/crash_handler.h"

#include "goakt/actor/inspection/running_actor.h"
#include "goakt/actor/quarantine/crash_log.h"
#include "goakt/base/clock.h"
#include "goakt/cluster/timing.h"
#include "goakt/node/crash_log_store.h"
#include "goakt/node/signal_note.h"
#include "goakt/server/daemon/crash_line.h"
#include "goakt/server/daemon/exit_codes.h"

#include <climits>

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <csetjmp>
#include <csignal>
#include <execinfo.h>
#include <fcntl.h>
#include <poll.h>
#include <semaphore.h>
#include <span>
#include <string_view>
#include <sys/resource.h>
#include <ucontext.h>
#include <unistd.h>
#include <utility>

namespace goakt::daemon {

namespace {

struct FatalSignal {
  int number;
  std::string_view name;
};

constexpr FatalSignal kFatalSignals[] = {{SIGSEGV, "SIGSEGV"}, {SIGBUS, "SIGBUS"},
                                         {SIGFPE, "SIGFPE"},   {SIGILL, "SIGILL"},
                                         {SIGTRAP, "SIGTRAP"}, {SIGABRT, "SIGABRT"}};

// All that the handler needs. It has no destructor, because a crash can happen during exit().
struct Crash {
  // Set by handle_fatal_signals().
  LogFormat format;
  std::array<char, PATH_MAX> log_file;
  std::array<struct sigaction, NSIG> earlier_actions;
  sem_t wakes_reporter;

  // The first thread that crashes, which alone writes the following members.
  std::atomic<pid_t> thread;
  std::string_view signal_name;
  RunningActor actor;
  std::atomic<bool> is_described;
  std::array<void*, 48> frames;
  sigjmp_buf unwinding;
  std::atomic<bool> is_unwinding;
  CrashLine line;

  // Set by the CrashReporter.
  node::SignalNote note;
  std::atomic<bool> is_reported;
};

Crash the_crash{};

// After a call through an invalid pointer, the unwinder finds no code. It can begin at that call.
void undo_invalid_call([[maybe_unused]] const siginfo_t& info,
                       [[maybe_unused]] mcontext_t& machine) {
#if defined(__x86_64__)
  if (info.si_signo != SIGSEGV || reinterpret_cast<greg_t>(info.si_addr) != machine.gregs[REG_RIP])
    return;
  machine.gregs[REG_RIP] = *reinterpret_cast<const greg_t*>(machine.gregs[REG_RSP]) - 1;
  machine.gregs[REG_RSP] += 8;
#endif
}

// The unwinder faults if the stack is corrupt. The frames that it has found until then remain.
void unwind(const siginfo_t& info, mcontext_t& machine) {
  if (sigsetjmp(the_crash.unwinding, 1) == 0) {
    the_crash.is_unwinding = true;
    undo_invalid_call(info, machine);
    ::backtrace(the_crash.frames.data(), static_cast<int>(the_crash.frames.size()));
  }
  the_crash.is_unwinding = false;
}

// Returns the frames that follow the return address of the signal handler.
std::span<void* const> crashed_frames(const siginfo_t& info, mcontext_t& machine,
                                      const void* handler_return) {
  const mcontext_t original = machine;
  unwind(info, machine);
  machine = original;
  auto& frames = the_crash.frames;
  const auto end = std::ranges::find(frames, nullptr);
  const auto handler = std::find(frames.begin(), end, handler_return);
  return {handler == end ? frames.begin() : handler + 1, end};
}

bool write_fully(int descriptor, std::string_view text) {
  return ::write(descriptor, text.data(), text.size()) == std::ssize(text);
}

void log_crash(std::span<void* const> frames) {
  const RunningActor& actor = the_crash.actor;
  CrashLine& line = the_crash.line;
  line.begin(the_crash.format, std::chrono::system_clock::now());
  line.add("signal", {the_crash.signal_name});
  line.add("actor", {actor.parent, actor.parent.empty() ? "" : "/", actor.name});
  line.add("kind", {actor.kind});
  line.add("messageType", {actor.message_type});
  const std::string_view text = line.finish(frames);
  const int file = ::open(the_crash.log_file.data(), O_WRONLY | O_APPEND | O_NONBLOCK | O_CLOEXEC);
  if (file < 0 || !write_fully(file, text)) write_fully(STDERR_FILENO, text);
}

// Only a thread that has caused the signal itself says something about its actor.
bool is_own_signal(const siginfo_t& info) {
  return info.si_code > 0 || (info.si_code == SI_TKILL && info.si_pid == ::getpid());
}

void exit_after_violated_invariant() {
  write_fully(STDERR_FILENO,
              "goaktd: an invariant was violated. This is a bug: please report the lines above and "
              "the stack in the log.\n");
  rlimit core{};
  if (::getrlimit(RLIMIT_CORE, &core) == 0 && core.rlim_cur == 0) ::_exit(kInternal);
}

[[noreturn]] void die_of(int signal) {
  std::signal(signal, SIG_DFL);
  std::raise(signal);
  ::_exit(128 + signal);  // The first process of a container ignores that.
}

void on_fatal_signal(int signal, siginfo_t* info, void* context) {
  pid_t first = 0;
  if (!the_crash.thread.compare_exchange_strong(first, ::gettid())) {
    while (first != ::gettid()) ::pause();
    if (the_crash.is_unwinding) siglongjmp(the_crash.unwinding, 1);
    die_of(signal);
  }
  // The process must also end if a write of the log blocks. The first process of a container
  // ignores the default action of a signal.
  std::signal(SIGALRM, [](int) { ::_exit(kInternal); });
  ::alarm(static_cast<unsigned>(2 * cluster::kCrashCountTimeout / std::chrono::seconds(1)));
  const auto deadline = std::chrono::steady_clock::now() + cluster::kCrashCountTimeout;

  the_crash.signal_name = std::ranges::find(kFatalSignals, signal, &FatalSignal::number)->name;
  if (is_own_signal(*info)) the_crash.actor = running_actor();
  the_crash.is_described = true;
  ::sem_post(&the_crash.wakes_reporter);
  // The members must not wait for the disk, nor this note for the unwinder, which takes locks.
  if (!the_crash.actor.root.empty()) the_crash.note.write(the_crash.actor, the_crash.signal_name);
  log_crash(crashed_frames(*info, static_cast<ucontext_t*>(context)->uc_mcontext,
                           __builtin_return_address(0)));
  while (!the_crash.is_reported && std::chrono::steady_clock::now() < deadline)
    ::poll(nullptr, 0, 1);

  ::alarm(0);
  const struct sigaction& earlier = the_crash.earlier_actions[static_cast<std::size_t>(signal)];
  if (earlier.sa_handler != SIG_DFL && earlier.sa_handler != SIG_IGN) {
    if ((earlier.sa_flags & SA_SIGINFO) != 0)
      earlier.sa_sigaction(signal, info, context);
    else
      earlier.sa_handler(signal);
  }
  if (signal == SIGABRT && the_crash.actor.name.empty()) exit_after_violated_invariant();
  die_of(signal);
}

}  // namespace

void handle_fatal_signals(LogFormat format, const std::string& log_file) {
  the_crash.format = format;
  log_file.copy(the_crash.log_file.data(), the_crash.log_file.size() - 1);
  ::sem_init(&the_crash.wakes_reporter, 0, 0);
  // The first call loads libgcc, which must not happen in a signal handler.
  void* unused[1];
  ::backtrace(unused, 1);

  struct sigaction action {};

  action.sa_sigaction = on_fatal_signal;
  action.sa_flags = SA_SIGINFO | SA_ONSTACK | SA_NODEFER;
  sigemptyset(&action.sa_mask);
  for (const FatalSignal& signal : kFatalSignals)
    ::sigaction(signal.number, &action,
                &the_crash.earlier_actions[static_cast<std::size_t>(signal.number)]);
}

CrashReporter::CrashReporter(node::CrashLogStore& store, Logger log) {
  the_crash.note = store.signal_note();
  thread_.submit([&store, log = std::move(log)] {
    while (::sem_wait(&the_crash.wakes_reporter) != 0) {
    }
    if (!the_crash.is_described) return;
    if (!the_crash.actor.root.empty())
      store.note_crash(blame_for(the_crash.actor, the_crash.signal_name));
    log.flush();
    the_crash.is_reported = true;
  });
}

CrashReporter::~CrashReporter() {
  ::sem_post(&the_crash.wakes_reporter);
  thread_.finish();
}

}  // namespace goakt::daemon
