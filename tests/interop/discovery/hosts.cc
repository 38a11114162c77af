#include "tests/interop/discovery/hosts.h"

#include <doctest/doctest.h>

#include <sched.h>
#include <thread>

namespace goakt::discovery_hosts {

discovery::Self local_node() {
  return {.system = "orders", .address = std::string(NetworkPair::kLocalIp) + ":3322"};
}

discovery::Self remote_node() {
  return {.system = "orders", .address = std::string(NetworkPair::kRemoteIp) + ":3322"};
}

void run_remotely(const std::function<void()>& function) {
  std::thread([&] {
    REQUIRE(::setns(NetworkPair::enter().remote_network(), CLONE_NEWNET) == 0);
    function();
  }).join();
}

bool finds(discovery::Provider& provider, const std::vector<std::string>& expected) {
  const TimePoint limit = SystemClock::instance().now() + kTimeout;
  while (SystemClock::instance().now() < limit) {
    const auto found = provider.find(kTimeout);
    if (found && *found == expected) return true;
    provider.wait_for_change(std::chrono::milliseconds(10));
  }
  return false;
}

}  // namespace goakt::discovery_hosts
