#include "goakt/node/telemetry/stacks.h"

#include "goakt/base/async/poll_loop.h"
#include "goakt/base/logging/stack_frame.h"
#include "goakt/base/mutex.h"
#include "goakt/base/thread_role.h"

#include <algorithm>
#include <array>
#include <atomic>
#include <cerrno>
#include <charconv>
#include <chrono>
#include <csignal>
#include <dirent.h>
#include <execinfo.h>
#include <fmt/format.h>
#include <fstream>
#include <sys/syscall.h>
#include <thread>
#include <unistd.h>
#include <vector>

namespace goakt::telemetry {

namespace {

constexpr int kFrames = 64;

enum class Phase : int { none, requested, writing, done };

// Filled in by the signal handler of the interrupted thread. Never destroyed, because the signal
// may be delivered late.
struct Capture {
  std::atomic<Phase> phase{Phase::none};
  std::atomic<pid_t> thread{0};
  std::array<void*, kFrames> frames{};
  int count = 0;
};

Capture& capture() {
  static auto* const shared = new Capture;
  return *shared;
}

pid_t this_thread_id() {
  return static_cast<pid_t>(::syscall(SYS_gettid));
}

void on_signal(int) {
  const int saved = errno;
  Capture& c = capture();
  Phase expected = Phase::requested;
  if (c.thread.load() == this_thread_id() &&
      c.phase.compare_exchange_strong(expected, Phase::writing)) {
    c.count = ::backtrace(c.frames.data(), kFrames);
    c.phase.store(Phase::done);
  }
  errno = saved;
}

std::string first_line(const std::string& file) {
  std::ifstream in(file);
  std::string line;
  std::getline(in, line);
  return line;
}

// Interrupts a thread, which then stores its stack. Returns false if it does not do so in time.
bool capture_stack(pid_t thread, int signal) {
  Capture& c = capture();
  c.thread.store(thread);
  c.phase.store(Phase::requested);
  if (::syscall(SYS_tgkill, ::getpid(), thread, signal) != 0) {
    c.phase.store(Phase::none);
    return false;
  }
  // A signal handler must not lock the mutex of a Completion.
  PollLoop poll(Backoff{std::chrono::microseconds(20), std::chrono::milliseconds(1)},
                std::chrono::milliseconds(200));
  while (c.phase.load() != Phase::done)
    if (!poll.pause()) break;
  Phase expected = Phase::requested;
  if (c.phase.compare_exchange_strong(expected, Phase::none)) return false;
  // The handler has started, so it has finished or will do so soon.
  while (c.phase.load() != Phase::done) std::this_thread::yield();
  return true;
}

std::vector<pid_t> threads() {
  std::vector<pid_t> ids;
  DIR* const folder = ::opendir("/proc/self/task");
  if (folder == nullptr) return ids;
  while (const dirent* entry = ::readdir(folder)) {
    pid_t id = 0;
    const std::string_view name(entry->d_name);
    if (std::from_chars(name.data(), name.data() + name.size(), id).ec == std::errc())
      ids.push_back(id);
  }
  ::closedir(folder);
  std::sort(ids.begin(), ids.end());
  return ids;
}

struct ThreadStack {
  std::string heading;
  std::vector<void*> frames;  // empty if the thread has not responded
};

ThreadStack stack_of(pid_t id, int signal) {
  const std::string folder = "/proc/self/task/" + std::to_string(id);
  std::string state = first_line(folder + "/stat");
  const auto paren = state.rfind(") ");
  state = paren == std::string::npos ? "?" : state.substr(paren + 2, 1);
  std::vector<void*> frames;
  if (id == this_thread_id()) {
    frames.resize(kFrames);
    frames.resize(static_cast<std::size_t>(::backtrace(frames.data(), kFrames)));
  } else if (capture_stack(id, signal)) {
    Capture& c = capture();
    // Skip the frames of the signal handler.
    frames.assign(c.frames.begin() + std::min(2, c.count), c.frames.begin() + c.count);
    c.phase.store(Phase::none);
  }
  // All frames but the first are return addresses, which may belong to the line after the call.
  for (std::size_t i = 1; i < frames.size(); ++i) frames[i] = static_cast<char*>(frames[i]) - 1;
  return {"thread " + std::to_string(id) + " \"" + first_line(folder + "/comm") + "\" " + state,
          std::move(frames)};
}

// The frames of all threads are named together, because each call of frame_texts() reads the
// symbols and the debug information again.
std::string format_stacks(const std::vector<ThreadStack>& stacks) {
  std::vector<void*> frames;
  for (const ThreadStack& stack : stacks)
    frames.insert(frames.end(), stack.frames.begin(), stack.frames.end());
  const std::vector<std::string> texts = frame_texts(frames);
  auto text = texts.begin();
  std::string out;
  for (const ThreadStack& stack : stacks) {
    out += stack.heading + (stack.frames.empty() ? "\n  no response\n" : "\n");
    for (std::size_t number = 0; number < stack.frames.size(); ++number)
      out += fmt::format("  #{:<2} {}\n", number, *text++);
    out += '\n';
  }
  return out;
}

}  // namespace

std::string thread_stacks() {
  static Mutex* const mutex = new Mutex;  // There is only one Capture.
  MutexLock lock(*mutex);
  const int signal = stack_signal();
  // The first call loads libgcc, which must not happen in a signal handler.
  void* unused[1];
  ::backtrace(unused, 1);

  struct sigaction action {};

  action.sa_handler = on_signal;
  action.sa_flags = SA_RESTART;
  sigemptyset(&action.sa_mask);
  if (::sigaction(signal, &action, nullptr) != 0) return "cannot install the signal handler\n";
  std::vector<ThreadStack> stacks;
  for (const pid_t id : threads()) stacks.push_back(stack_of(id, signal));
  // Keep the handler installed: by default, a late signal would end the process.
  return format_stacks(stacks);
}

}  // namespace goakt::telemetry
