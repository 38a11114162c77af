#include "discovery/mdns/mdns_provider.h"
#include "discovery/selfmanaged/selfmanaged_provider.h"
#include "tests/interop/discovery/hosts.h"
#include "tests/interop/server_process.h"
#include "tests/skip.h"

#include <doctest/doctest.h>

#include <cstdlib>
#include <functional>
#include <memory>
#include <string>
#include <unistd.h>
#include <utility>
#include <vector>

namespace lan_test {

using namespace goakt;
using namespace goakt::discovery;
using namespace goakt::discovery_hosts;

namespace {

using Make = std::function<std::unique_ptr<Provider>(Self)>;

void check_two_hosts(const Make& make, bool says_goodbye) {
  const auto local = make(local_node());
  const auto remote = make(remote_node());
  REQUIRE(local->publish(kTimeout));
  run_remotely([&] {
    const Status published = remote->publish(kTimeout);
    REQUIRE_MESSAGE(published, (published ? "" : published.error().message()));
  });
  CHECK(finds(*local, {local_node().address, remote_node().address}));
  CHECK(finds(*remote, {local_node().address, remote_node().address}));
  {
    // Another node on the same host shares the port.
    const Self neighbour{local_node().system, std::string(NetworkPair::kLocalIp) + ":3323"};
    const auto third = make(neighbour);
    REQUIRE(third->publish(kTimeout));
    const std::vector<std::string> all = {local_node().address, neighbour.address,
                                          remote_node().address};
    for (Provider* provider : {local.get(), third.get(), remote.get()})
      CHECK(finds(*provider, all));
    CHECK(third->remove(kTimeout));
  }
  CHECK(remote->remove(kTimeout));
  if (says_goodbye) CHECK(finds(*local, {local_node().address}));
}

// avahi-daemon on the other host, which publishes a node.
class Avahi {
 public:
  Avahi() {
    testing::require_program("avahi-daemon", "avahi-daemon");
    folder_.write("node.service",
                  "<service-group><name>a node</name><service><type>_goakt._tcp</type>"
                  "<port>3322</port><txt-record>cluster=orders</txt-record></service>"
                  "</service-group>");
    const std::string settings = folder_.write(
        "avahi.conf", "[server]\nhost-name=other\nuse-ipv6=no\nenable-dbus=no\n[rlimits]\n");
    const std::string services = "mount --bind " + folder_.path().string() + " /etc/avahi/services";
    process_.start({"nsenter",
                    "--net=/proc/" + std::to_string(::getpid()) + "/fd/" +
                        std::to_string(NetworkPair::enter().remote_network()),
                    "unshare", "--mount", "sh", "-c",
                    services + " && mount -t tmpfs none /run && exec avahi-daemon -f " + settings +
                        " --no-drop-root --no-chroot --no-rlimits"},
                   folder_.path() / "log");
  }

 private:
  const TestFolder folder_;
  ServerProcess process_;
};

}  // namespace

TEST_CASE_FIXTURE(TwoHosts, "two hosts find each other by broadcasts without a default route") {
  check_two_hosts([](Self self) { return make_selfmanaged(std::move(self), {}); }, false);
}

TEST_CASE_FIXTURE(TwoHosts, "two hosts find each other by multicast DNS until one of them leaves") {
  check_two_hosts([](Self self) { return make_mdns(std::move(self), {}); }, true);
}

TEST_CASE_FIXTURE(TwoHosts, "a service that avahi publishes is found") {
  const auto ours = make_mdns(local_node(), {});
  REQUIRE(ours->publish(kTimeout));
  const Avahi avahi;
  CHECK(finds(*ours, {local_node().address, remote_node().address}));
}

}  // namespace lan_test
