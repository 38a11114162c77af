// Members of ours and of HashiCorp's memberlist in two networks, whose link is cut and restored.

#include "tests/interop/go_member.h"
#include "tests/interop/network.h"

#include <doctest/doctest.h>

#include <chrono>
#include <string>

namespace memberlist_partition_test {

using namespace goakt;
using namespace goakt::gossip;
using namespace std::chrono_literals;

namespace {

// Maximum time until both sides have declared each other dead: the longest suspicion timeout,
// because there may be no confirmations, after a round of probes with the worst health score.
constexpr Duration kApart = 24s + 18s;

net::Endpoint local_endpoint() {
  return *net::Endpoint::parse(NetworkPair::kLocalIp, 0);
}

}  // namespace

TEST_CASE("members detect a partition, and agree again after it ends and they join") {
  const Location far{.ip = NetworkPair::kRemoteIp,
                     .network = NetworkPair::enter().remote_network()};
  GoMember go1("go1", {}, far), go2("go2", {}, far);
  TestMember ours1("ours1", like_go(), {.bind = local_endpoint()});
  TestMember ours2("ours2", like_go(), {.bind = local_endpoint()});
  CHECK(go2.run_command("join " + go1.endpoint().to_string()));
  CHECK(ours1.join(go1.endpoint()).error == "");
  CHECK(ours2.join(ours1).error == "");
  const auto exchange = with_margin(2 * like_go().push_pull_interval);
  for (const auto* name : {"go1", "go2", "ours1", "ours2"}) {
    for (auto* member : {&ours1, &ours2})
      CHECK(member->eventually(EventKind::join, name, {}, exchange));
  }
  const auto agree = [&](std::size_t all, Duration time) {
    const auto until = std::chrono::steady_clock::now() + time;
    while (std::chrono::steady_clock::now() < until)
      if (go1.count() == all && go2.count() == all) return true;
    return false;
  };
  CHECK(agree(4, exchange));

  for (auto* member : {&ours1, &ours2}) member->forget_events();
  NetworkPair::enter().cut();
  for (auto* member : {&ours1, &ours2})
    for (const auto* lost : {"go1", "go2"})
      CHECK(member->eventually(EventKind::leave, lost, {}, with_margin(kApart)));
  CHECK(agree(2, with_margin(kApart)));

  for (auto* member : {&ours1, &ours2}) member->forget_events();
  NetworkPair::enter().restore();
  // One join may be insufficient, because members that declared each other dead accept only
  // messages with a higher incarnation.
  const auto until = std::chrono::steady_clock::now() + exchange;
  bool healed = false;
  while (!healed && std::chrono::steady_clock::now() < until) {
    static_cast<void>(ours1.join(go1.endpoint()));
    healed = ours1.eventually(EventKind::join, "go1", {}, 2s) &&
             ours1.eventually(EventKind::join, "go2", {}, 2s);
  }
  CHECK(healed);
  for (const auto* name : {"go1", "go2"})
    CHECK(ours2.eventually(EventKind::join, name, {}, exchange));
  CHECK(agree(4, exchange));
}

}  // namespace memberlist_partition_test
