#include "tests/interop/network.h"

#include "tests/skip.h"

#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <fcntl.h>
#include <fstream>
#include <sched.h>
#include <stdexcept>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

namespace goakt::gossip {

namespace {

bool runs(const std::string& command) {
  const int status = std::system(command.c_str());
  return WIFEXITED(status) && WEXITSTATUS(status) == 0;
}

// Enters a new network namespace: as root, or otherwise as root of a new user namespace.
std::string enter_own_network() {
  if (::unshare(CLONE_NEWNET) == 0) return {};
  const auto user = ::getuid();
  if (::unshare(CLONE_NEWUSER | CLONE_NEWNET) != 0)
    return std::string("network namespaces: ") + std::strerror(errno);
  std::ofstream("/proc/self/uid_map") << "0 " << user << " 1\n";
  return {};
}

}  // namespace

NetworkPair& NetworkPair::enter() {
  static NetworkPair networks;
  return networks;
}

NetworkPair::NetworkPair() {
  testing::require_program("ip", "iproute2");
  if (const auto error = create(); !error.empty()) testing::skip(error);
}

std::string NetworkPair::create() {
  if (auto error = enter_own_network(); !error.empty()) return error;
  int ready[2];
  if (::pipe(ready) != 0) return std::strerror(errno);
  holder_ = ::fork();
  if (holder_ < 0) return std::strerror(errno);
  if (holder_ == 0) {
    // Keeps the other network alive until the parent process ends.
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    const bool made = ::unshare(CLONE_NEWNET) == 0;
    if (::write(ready[1], made ? "y" : "n", 1) == 1) ::pause();
    ::_exit(0);
  }
  char made = 'n';
  const bool received = ::read(ready[0], &made, 1) == 1;
  ::close(ready[0]);
  ::close(ready[1]);
  if (!received || made != 'y') return "cannot create a second network namespace";
  remote_network_ =
      ::open(("/proc/" + std::to_string(holder_) + "/ns/net").c_str(), O_RDONLY | O_CLOEXEC);
  if (remote_network_ < 0) return std::strerror(errno);
  const std::string mask = "/24";
  if (!runs("ip link set lo up && ip link add near type veth peer name far netns " +
            std::to_string(holder_) + " && ip addr add " + kLocalIp + mask +
            " dev near && ip link set near up") ||
      !run_remotely("ip link set lo up && ip addr add " + std::string(kRemoteIp) + mask +
                    " dev far && ip link set far up"))
    return "cannot connect the networks";
  return {};
}

NetworkPair::~NetworkPair() {
  if (remote_network_ >= 0) ::close(remote_network_);
  if (holder_ <= 0) return;
  ::kill(holder_, SIGKILL);
  ::waitpid(holder_, nullptr, 0);
}

void NetworkPair::cut() {
  if (!run_remotely("ip link set far down")) throw std::runtime_error("cannot cut the link");
}

void NetworkPair::restore() {
  if (!run_remotely("ip link set far up")) throw std::runtime_error("cannot restore the link");
}

bool NetworkPair::run_remotely(const std::string& command) const {
  const auto child = ::fork();
  if (child == 0) {
    if (::setns(remote_network_, CLONE_NEWNET) == 0)
      ::execl("/bin/sh", "sh", "-c", command.c_str(), static_cast<char*>(nullptr));
    ::_exit(127);
  }
  int status = 0;
  return child > 0 && ::waitpid(child, &status, 0) == child && WIFEXITED(status) &&
         WEXITSTATUS(status) == 0;
}

}  // namespace goakt::gossip
