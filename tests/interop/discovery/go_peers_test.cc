// Nodes of GoAkt and ours find each other.

#include "discovery/etcd/etcd_provider.h"
#include "discovery/mdns/mdns_provider.h"
#include "discovery/nats/nats_provider.h"
#include "discovery/selfmanaged/selfmanaged_provider.h"
#include "tests/interop/discovery/hosts.h"
#include "tests/interop/etcd/etcd_server.h"
#include "tests/interop/nats/nats_server.h"
#include "tests/interop/peers.h"

#include <doctest/doctest.h>

#include <cstdint>
#include <fstream>
#include <iterator>
#include <memory>
#include <string>
#include <unistd.h>
#include <utility>
#include <vector>

namespace go_peers_test {

using namespace goakt;
using namespace goakt::discovery;
using namespace goakt::discovery_hosts;

namespace {

const std::string kGoAddress = std::string(NetworkPair::kRemoteIp) + ":3322";

enum class Host : std::uint8_t { local, remote };

// A program with GoAkt's providers, on the other host unless it needs a server on this one.
class GoPeer {
 public:
  explicit GoPeer(std::vector<std::string> arguments, Host host = Host::remote)
      : log_((folder_.path() / "log").string()) {
    arguments.insert(arguments.begin(), testing::go_peer("discovery-peer", "GOAKT_DISCOVERY_PEER"));
    if (host == Host::remote) {
      const std::string network = "/proc/" + std::to_string(::getpid()) + "/fd/" +
                                  std::to_string(NetworkPair::enter().remote_network());
      arguments.insert(arguments.begin(), {"nsenter", "--net=" + network});
    }
    process_.start(std::move(arguments), log_);
  }

  bool prints(const std::string& text) const {
    const bool found = nats::eventually([&] { return output().find(text) != std::string::npos; });
    if (!found) MESSAGE("the program has printed:\n" << output());
    return found;
  }

 private:
  std::string output() const {
    std::ifstream in(log_);
    return {std::istreambuf_iterator<char>(in), {}};
  }

  const TestFolder folder_;
  const std::string log_;
  ServerProcess process_;
};

}  // namespace

TEST_CASE_FIXTURE(TwoHosts, "nodes of GoAkt and ours find each other through NATS") {
  const nats::NatsServer server("", NetworkPair::kLocalIp);
  const GoPeer theirs({"nats", kGoAddress, server.url()});
  NatsOptions options;
  options.subject = "goakt-gossip";
  options.client.servers = {server.url()};
  const auto ours = make_nats(local_node(), options);
  CHECK(nats::eventually([&] { return ours->publish(kTimeout).has_value(); }));
  CHECK(finds(*ours, {local_node().address, kGoAddress}));
  CHECK(theirs.prints(local_node().address));
}

TEST_CASE_FIXTURE(TwoHosts, "nodes of GoAkt and ours find each other through etcd") {
  const etcd::EtcdServer server;
  const GoPeer theirs({"etcd", kGoAddress, server.endpoint()}, Host::local);
  const auto ours = make_etcd(local_node(), {.client = server.options()});
  CHECK(nats::eventually([&] { return ours->publish(kTimeout).has_value(); }));
  CHECK(finds(*ours, {local_node().address, kGoAddress}));
  CHECK(theirs.prints(local_node().address));
}

TEST_CASE_FIXTURE(TwoHosts, "nodes of GoAkt and ours find each other by broadcasts") {
  const GoPeer theirs({"selfmanaged", kGoAddress, "10.77.0.255"});
  const auto ours = make_selfmanaged(local_node(), {});
  REQUIRE(ours->publish(kTimeout));
  CHECK(finds(*ours, {local_node().address, kGoAddress}));
  CHECK(theirs.prints(local_node().address));
}

TEST_CASE_FIXTURE(
    TwoHosts,
    "our nodes find those of GoAkt by multicast DNS if their services have the same name") {
  const GoPeer theirs({"mdns", kGoAddress, "orders-node"});
  const auto ours = make_mdns(local_node(), {.instance = "orders-node"});
  REQUIRE(ours->publish(kTimeout));
  CHECK(finds(*ours, {local_node().address, kGoAddress}));
}

TEST_CASE_FIXTURE(TwoHosts, "programs for multicast DNS find our nodes") {
  const auto ours = make_mdns(local_node(), {.instance = "Node 1 (main)"});
  REQUIRE(ours->publish(kTimeout));
  const GoPeer program({"browse", "_goakt._tcp"});
  CHECK(program.prints("[10.77.0.1] 3322 [txtv=0 lo=1 la=2 cluster=orders]"));
  CHECK(program.prints("Node"));
}

}  // namespace go_peers_test
