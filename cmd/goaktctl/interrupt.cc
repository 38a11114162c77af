#include "interrupt.h"

#include "exit_codes.h"
#include "output/text.h"

#include <algorithm>
#include <atomic>
#include <csignal>
#include <poll.h>
#include <thread>
#include <unistd.h>

namespace goaktctl {

namespace {

// Text that a signal handler can write. It is in static memory, because the signal may interrupt an
// allocation. `size` is cleared before the text changes and set afterwards.
struct ExitMessage {
  char text[512];
  std::atomic<std::size_t> size{0};

  void set(std::string_view bytes) {
    size = 0;
    const std::size_t length = std::min(bytes.size(), sizeof text);
    std::copy_n(bytes.begin(), length, text);
    size = length;
  }

  void write_to(int descriptor) const {
    [[maybe_unused]] const auto written = ::write(descriptor, text, size);
  }
};

ExitMessage terminal_restore;
ExitMessage exit_message;

void exit_on_signal(int signal) {
  terminal_restore.write_to(STDOUT_FILENO);
  exit_message.write_to(STDERR_FILENO);
  ::_exit(128 + signal);
}

}  // namespace

void install_interrupts() {
  struct sigaction action {};

  action.sa_handler = exit_on_signal;
  ::sigaction(SIGINT, &action, nullptr);
  ::sigaction(SIGTERM, &action, nullptr);
  // Writing to a closed pipe or connection returns an error instead.
  action.sa_handler = SIG_IGN;
  ::sigaction(SIGPIPE, &action, nullptr);
}

void exit_with_reader() {
  static const bool is_watched = [] {
    std::thread([] {
      // Without requested events, poll() reports only errors: here, a pipe without a reader.
      pollfd output{STDOUT_FILENO, 0, 0};
      while (::poll(&output, 1, -1) <= 0) {
      }
      if ((output.revents & POLLNVAL) == 0) ::_exit(Exit::broken_pipe);
    }).detach();
    return true;
  }();
  static_cast<void>(is_watched);
}

void set_terminal_restore(std::string_view sequences) {
  terminal_restore.set(sequences);
}

void set_exit_message(std::string_view text) {
  exit_message.set(printable(text, "\n"));
}

}  // namespace goaktctl
