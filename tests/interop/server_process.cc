#include "tests/interop/server_process.h"

#include <doctest/doctest.h>

#include <arpa/inet.h>
#include <csignal>
#include <cstddef>
#include <cstdlib>
#include <fcntl.h>
#include <fstream>
#include <netinet/in.h>
#include <random>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <system_error>
#include <unistd.h>

namespace goakt {

// The clients of servers write to sockets that a killed server has closed. goaktd ignores the
// signal too.
const auto previous_sigpipe_handler = std::signal(SIGPIPE, SIG_IGN);

TestFolder::TestFolder() {
  std::string name = std::filesystem::temp_directory_path() / "goakt-test-XXXXXX";
  REQUIRE(::mkdtemp(name.data()) != nullptr);
  path_ = name;
}

TestFolder::~TestFolder() {
  std::error_code ignored;
  std::filesystem::remove_all(path_, ignored);
}

std::string TestFolder::write(const std::string& name, const std::string& content) const {
  const std::string file = path_ / name;
  std::ofstream(file) << content;
  return file;
}

void ServerProcess::start(std::vector<std::string> command, const std::string& log) {
  kill();
  std::vector<char*> arguments;
  for (std::string& argument : command) arguments.push_back(argument.data());
  arguments.push_back(nullptr);
  process_ = ::fork();
  REQUIRE(process_ >= 0);
  if (process_ != 0) return;
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  const int output = ::open(log.c_str(), O_CREAT | O_WRONLY | O_APPEND, 0600);
  ::dup2(output, 1);
  ::dup2(output, 2);
  ::execvp(arguments[0], arguments.data());
  ::_exit(127);
}

void ServerProcess::kill() {
  if (process_ <= 0) return;
  ::kill(process_, SIGKILL);
  ::waitpid(process_, nullptr, 0);
  process_ = -1;
}

void ServerProcess::pause() const {
  REQUIRE(::kill(process_, SIGSTOP) == 0);
  // Its threads may continue for a moment.
  REQUIRE(::waitpid(process_, nullptr, WUNTRACED) == process_);
}

void ServerProcess::resume() const {
  REQUIRE(::kill(process_, SIGCONT) == 0);
}

ServerProcess::~ServerProcess() {
  kill();
}

namespace {

// As in tests/support/ports.py: a socket in the abstract namespace, which all test processes share,
// reserves the number until this process ends.
bool reserve_port(std::uint16_t port) {
  const std::string name = "goakt-test-port-" + std::to_string(port);
  sockaddr_un reserved{};
  reserved.sun_family = AF_UNIX;
  name.copy(reserved.sun_path + 1, name.size());
  const auto size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + 1 + name.size());
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(port);
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);

  const int reservation = ::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
  const int probe = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  REQUIRE((reservation >= 0 && probe >= 0));
  const bool is_free = ::bind(reservation, reinterpret_cast<sockaddr*>(&reserved), size) == 0 &&
                       ::bind(probe, reinterpret_cast<sockaddr*>(&address), sizeof address) == 0;
  ::close(probe);
  if (!is_free) ::close(reservation);
  return is_free;
}

}  // namespace

// The range is below that from which the kernel chooses the ports of outgoing connections.
std::uint16_t free_tcp_port() {
  std::random_device random;
  std::uniform_int_distribution<std::uint16_t> ports(20'000, 31'999);
  for (;;)
    if (const std::uint16_t port = ports(random); reserve_port(port)) return port;
}

}  // namespace goakt
