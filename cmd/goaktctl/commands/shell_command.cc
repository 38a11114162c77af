#include "commands/shell_command.h"

#include <cerrno>
#include <csignal>
#include <cstring>
#include <fcntl.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

namespace goaktctl {

namespace {

// The status by which a shell reports a command that it cannot start.
constexpr int kNotStarted = 127;

// Returns false if `child` is the result of a failed fork().
bool reap(pid_t child, int& status) {
  if (child < 0) return false;
  while (::waitpid(child, &status, 0) < 0)
    if (errno != EINTR) return false;
  return true;
}

// Runs in a process of its own, so that the timeout does not depend on the life of goaktctl. That
// process is the copy of one with threads, so it may only make system calls.
[[noreturn]] void supervise_shell(const char* command, std::chrono::milliseconds timeout) {
  if (::setsid() < 0) ::_exit(kNotStarted);
  for (const int signal : {SIGINT, SIGTERM, SIGPIPE}) std::signal(signal, SIG_DFL);
  ::dup2(::open("/dev/null", O_RDONLY), STDIN_FILENO);
  ::dup2(STDERR_FILENO, STDOUT_FILENO);
  std::signal(SIGALRM, [](int) { ::kill(0, SIGKILL); });
  const itimerval timer{{}, {timeout.count() / 1'000, timeout.count() % 1'000 * 1'000}};
  ::setitimer(ITIMER_REAL, &timer, nullptr);
  const pid_t shell = ::fork();
  if (shell == 0) ::execl("/bin/sh", "sh", "-c", command, static_cast<char*>(nullptr));
  int status = 0;
  if (shell == 0 || !reap(shell, status)) ::_exit(kNotStarted);
  ::_exit(WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status));
}

}  // namespace

goakt::Result<int> run_shell_command(const std::string& command,
                                     std::chrono::milliseconds timeout) {
  if (timeout.count() <= 0) return goakt::fail(goakt::ErrorCode::request_timeout);
  // If the caller of goaktctl ignores this signal, children leave no status.
  std::signal(SIGCHLD, SIG_DFL);
  const pid_t supervisor = ::fork();
  if (supervisor == 0) supervise_shell(command.c_str(), timeout);
  int status = 0;
  if (!reap(supervisor, status))
    return goakt::fail(goakt::ErrorCode::internal, std::strerror(errno));
  if (!WIFEXITED(status)) return goakt::fail(goakt::ErrorCode::request_timeout);
  return WEXITSTATUS(status);
}

}  // namespace goaktctl
