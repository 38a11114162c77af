// Ten thousand clients of one node at the same time.

#include "tests/skip.h"
#include "tests/unit/remote/sockets.h"

#include <algorithm>
#include <netinet/in.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

namespace many_clients_test {

using namespace goakt;
using namespace goakt::remote;

namespace {

constexpr std::size_t kClients = 10'000;
constexpr rlim_t kFiles = kClients * 7 / 4;  // a listener may use only a part of them
constexpr std::size_t kBatch =
    500;  // of requests before reading responses; below the listener's backlog

// Raises the limit of open files for one test. Other tests rely on the default limit.
class FileLimit {
 public:
  FileLimit() {
    ::getrlimit(RLIMIT_NOFILE, &before_);
    rlimit higher = before_;
    higher.rlim_cur = std::max(before_.rlim_cur, std::min(before_.rlim_max, kFiles));
    is_enough_ = ::setrlimit(RLIMIT_NOFILE, &higher) == 0 && higher.rlim_cur >= kFiles;
  }

  ~FileLimit() { ::setrlimit(RLIMIT_NOFILE, &before_); }

  FileLimit(const FileLimit&) = delete;
  FileLimit& operator=(const FileLimit&) = delete;

  bool is_enough() const { return is_enough_; }

 private:
  rlimit before_ = {};
  bool is_enough_ = false;
};

// The clients, in a process of their own, because one process rarely has enough descriptors for
// both ends of the connections. Create the object before the test has threads: it forks, and the
// child makes only system calls.
class Clients {
 public:
  Clients() {
    int commands[2];
    int results[2];
    REQUIRE(::pipe(commands) == 0);
    REQUIRE(::pipe(results) == 0);
    commands_ = commands[1];
    results_ = results[0];
    child_ = ::fork();
    if (child_ == 0) {
      ::close(commands[1]);
      ::close(results[0]);
      ::_exit(run(commands[0], results[1]) ? 0 : 1);
    }
    ::close(commands[0]);
    ::close(results[1]);
    REQUIRE(child_ > 0);
  }

  ~Clients() {
    ::close(commands_);
    ::close(results_);
    if (child_ > 0) ::waitpid(child_, nullptr, 0);
  }

  Clients(const Clients&) = delete;
  Clients& operator=(const Clients&) = delete;

  struct Task {
    std::uint16_t port = 0;
    char request[200] = {};
    std::uint32_t request_size = 0;
    std::uint32_t response_size = 0;
  };

  // Connects all clients. Each sends a request and waits for its response.
  void connect(const Task& task) {
    REQUIRE(::write(commands_, &task, sizeof task) == sizeof task);
    expect_result();
  }

  // All clients, which are now connected, repeat their request.
  void repeat() { command(); }

  void disconnect() { command(); }

  // Returns true if all clients have received all responses. Call after the last command.
  bool has_succeeded() {
    int status = -1;
    ::waitpid(std::exchange(child_, -1), &status, 0);
    return WIFEXITED(status) && WEXITSTATUS(status) == 0;
  }

 private:
  void command() {
    REQUIRE(::write(commands_, "x", 1) == 1);
    expect_result();
  }

  void expect_result() {
    char result = 0;
    REQUIRE(::read(results_, &result, 1) == 1);
  }

  static bool send_request(int socket, const Task& task) {
    return ::send(socket, task.request, task.request_size, MSG_NOSIGNAL) ==
           static_cast<ssize_t>(task.request_size);
  }

  static bool receive(int socket, const Task& task) {
    char response[1000];
    return task.response_size <= sizeof response &&
           ::recv(socket, response, task.response_size, MSG_WAITALL) ==
               static_cast<ssize_t>(task.response_size);
  }

  // Reads the last response first. It usually arrives last, so the process wakes up only once.
  static bool receive_all(const int* sockets, std::size_t count, const Task& task) {
    while (count > 0)
      if (!receive(sockets[--count], task)) return false;
    return true;
  }

  static bool dial(int socket, const Task& task) {
    sockaddr_in address = {};
    address.sin_family = AF_INET;
    address.sin_port = htons(task.port);
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    return ::connect(socket, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0;
  }

  static bool run(int commands, int results) {
    static int sockets[kClients];
    static Task task;
    char command = 0;
    if (::read(commands, &task, sizeof task) != sizeof task) return false;
    for (std::size_t i = 0; i < kClients; ++i) {
      sockets[i] = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
      if (!dial(sockets[i], task) || !send_request(sockets[i], task)) return false;
      if ((i + 1) % kBatch == 0 && !receive_all(sockets + i + 1 - kBatch, kBatch, task))
        return false;
    }
    if (::write(results, "x", 1) != 1 || ::read(commands, &command, 1) != 1) return false;
    for (const int socket : sockets)
      if (!send_request(socket, task)) return false;
    if (!receive_all(sockets, kClients, task)) return false;
    if (::write(results, "x", 1) != 1 || ::read(commands, &command, 1) != 1) return false;
    for (const int socket : sockets) ::close(socket);
    return ::write(results, "x", 1) == 1;
  }

  int commands_ = -1;
  int results_ = -1;
  pid_t child_ = -1;
};

}  // namespace

TEST_CASE("a node serves ten thousand clients at the same time" *
          doctest::test_suite("privileged")) {
  const FileLimit limit;
  if (!limit.is_enough())
    return goakt::testing::skip_case("the case with ten thousand clients needs a limit of " +
                                     std::to_string(kFiles) + " open files (ulimit -Hn)");
  Clients clients;
  const SocketNode node;
  internalpb::RemoteLookupRequest query;
  query.set_host("127.0.0.1");
  query.set_port(node.endpoint().port());
  query.set_name("GoAktUserGuardian");
  internalpb::RemoteLookupResponse response;
  response.set_address(node.path("GoAktUserGuardian"));
  const std::string request = frame_of(query);
  Clients::Task task;
  REQUIRE(request.size() <= sizeof task.request);
  task.port = node.endpoint().port();
  task.request_size = static_cast<std::uint32_t>(request.copy(task.request, request.size()));
  task.response_size = static_cast<std::uint32_t>(frame_of(response).size());

  clients.connect(task);
  CHECK(node.server->connections() == kClients);
  clients.repeat();
  CHECK(node.server->connections() == kClients);
  clients.disconnect();
  CHECK(clients.has_succeeded());
  CHECK(eventually([&] { return node.server->connections() == 0; }));
}

}  // namespace many_clients_test
