// Members of ours and of HashiCorp's memberlist in one cluster.

#include "goakt/cluster/gossip/timing.h"
#include "tests/interop/go_member.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <cstddef>
#include <memory>
#include <string>
#include <vector>

namespace memberlist_test {

using namespace goakt;
using namespace goakt::gossip;
using namespace std::chrono_literals;

namespace {

// Returns the maximum time until all members have declared a crashed member dead: a round of
// probes, a push/pull, and the longest suspicion timeout. `table` includes the crashed members.
Duration crash_detection_time(const Config& config, std::size_t survivors, std::size_t table) {
  const auto times = suspicion_times(config.suspicion_multiplier, config.suspicion_max_multiplier,
                                     config.probe_interval, table);
  const auto probes = static_cast<int>(std::min<std::size_t>(2 * survivors, 14)) + 1;
  return probes * config.probe_interval + push_pull_interval(config.push_pull_interval, table) +
         times.max;
}

// In protocol version 1, messages carry no ports, so all members must have the same one.
enum class Ports { any, same };

// Tests a cluster with two members of each kind, from joining to a leave and a crash.
void test_mixed_cluster(const Config& config, const std::vector<std::string>& options,
                        Ports ports = Ports::any) {
  const auto with = [&](const std::string& name) {
    auto all = options;
    all.insert(all.end(), {"-meta", name + "'s"});
    return all;
  };
  GoMember go("go", with("go"));
  const auto location = [&](const std::string& ip) {
    return ports == Ports::same ? Location{ip, go.endpoint().port()} : Location{};
  };
  const auto bound = [&](const std::string& ip) {
    const auto at = location(ip);
    return MemberlistServiceOptions{.bind = *net::Endpoint::parse(at.ip, at.port)};
  };
  GoMember other("other", with("other"), location("127.0.0.2"));
  TestMember ours("ours", config, bound("127.0.0.3")), second("second", config, bound("127.0.0.4"));
  CHECK(ours.join(go.endpoint()).error == "");
  other.send_command("join " + ours.endpoint().to_string());
  CHECK(second.join(other.endpoint()).error == "");
  for (auto* member : {&ours, &second}) {
    CHECK(member->eventually(EventKind::join, "go", "go's"));
    CHECK(member->eventually(EventKind::join, "other", "other's"));
  }
  for (auto* member : {&go, &other}) {
    CHECK(member->has_event("join", "ours"));
    CHECK(member->has_event("join", "second"));
  }

  CHECK(ours.update("new") == "");
  CHECK(go.has_event("update", "ours", "new"));
  CHECK(other.has_event("update", "ours", "new"));
  go.send_command("update newer");
  CHECK(ours.eventually(EventKind::update, "go", "newer"));

  const std::string text(30'000, 't');
  CHECK(ours.send("go", text) == "");
  CHECK(!go.wait_for({"\"event\":\"msg\"", text}).empty());
  go.send_command("send ours over-tcp");
  CHECK(ours.eventually_receives("over-tcp"));
  go.send_command("sendudp ours over-udp");
  CHECK(ours.eventually_receives("over-udp"));

  // One member leaves, and one of each kind crashes.
  CHECK(second.leave() == "");
  CHECK(go.has_event("leave", "second"));
  other.kill();
  CHECK(ours.eventually(EventKind::leave, "other", {},
                        with_margin(crash_detection_time(config, 2, 4))));
  ours.service().stop();
  CHECK(go.has_event("leave", "ours", {}, with_margin(crash_detection_time(config, 1, 4))));
}

Config labelled_config() {
  auto config = like_go();
  config.wire.label = "prefix-orders";
  return config;
}

std::vector<std::string> labelled_options() {
  return {"-label", "prefix-orders"};
}

}  // namespace

TEST_CASE("members of both kinds join, update, exchange messages, leave and detect crashes") {
  test_mixed_cluster(like_go(), {});
}

TEST_CASE("mixed clusters work with a label and compression") {
  test_mixed_cluster(labelled_config(), labelled_options());
}

TEST_CASE("mixed clusters work with protocol version 1 and without compression") {
  auto options = labelled_options();
  options.insert(options.end(), {"-protocol", "1", "-compress=false"});
  test_mixed_cluster(labelled_config(), options, Ports::same);
}

TEST_CASE("a leave of a Go member is not taken for a crash") {
  GoMember go("go");
  TestMember a("a", like_go()), b("b", like_go());
  CHECK(a.join(go.endpoint()).error == "");
  CHECK(b.join(go.endpoint()).error == "");
  for (auto* member : {&a, &b}) CHECK(member->eventually(EventKind::join, "go"));
  go.send_command("leave");
  for (auto* member : {&a, &b}) CHECK(member->eventually(EventKind::leave, "go"));
  const auto stats = a.service().stats();
  const auto left = std::find_if(stats.members.begin(), stats.members.end(),
                                 [](const MemberStatus& member) { return member.name == "go"; });
  // It may have been removed in the meantime.
  if (left != stats.members.end()) CHECK(left->state == State::left);
}

TEST_CASE("members of both kinds reject members with another label") {
  GoMember go("go", labelled_options());
  TestMember without("without", like_go());
  CHECK(without.join(go.endpoint()).reached == 0);
  CHECK(!go.run_command("join " + without.endpoint().to_string()));
  CHECK(!without.knows("go"));
}

TEST_CASE("a Go member that encrypts its gossip cannot join, and the error says why") {
  GoMember go("go", {"-encrypt-key", "30313233343536373839616263646566"});
  TestMember ours("ours", like_go());
  const auto rejected = ours.join(go.endpoint());
  CHECK(rejected.reached == 0);
  CHECK(rejected.error.find("encryption is not configured") != std::string::npos);
  CHECK(!go.run_command("join " + ours.endpoint().to_string()));
  CHECK(!ours.knows("go"));
}

TEST_CASE("a restarted member is known with its new metadata") {
  GoMember go("go");
  const auto config = like_go();
  auto ours = std::make_unique<TestMember>("ours", config);
  TestMember witness("witness", config);
  const auto location = ours->endpoint();
  CHECK(ours->join(go.endpoint()).error == "");
  CHECK(witness.join(go.endpoint()).error == "");
  CHECK(witness.eventually(EventKind::join, "ours"));
  ours.reset();
  auto changed = config;
  changed.meta = "after restart";
  TestMember again("ours", changed, {.bind = location});
  CHECK(again.join(go.endpoint()).error == "");
  // The event is an update after a quick restart, otherwise a join.
  CHECK(!go.wait_for({"\"name\":\"ours\"", "\"meta\":\"after restart\""},
                     with_margin(crash_detection_time(config, 2, 3)))
             .empty());

  const auto port = go.endpoint().port();
  go.kill();
  GoMember go_again("go", {"-meta", "after restart"}, {.port = port});
  go_again.send_command("join " + witness.endpoint().to_string());
  for (auto* member : {&again, &witness})
    CHECK(member->eventually_knows("go", "after restart",
                                   with_margin(crash_detection_time(config, 2, 3))));
}

TEST_CASE("ten members of both kinds learn of each other and detect crashes in time") {
  constexpr std::size_t kEach = 5;
  const auto config = like_go();
  std::vector<std::unique_ptr<GoMember>> go;
  std::vector<std::unique_ptr<TestMember>> ours;
  std::vector<std::string> names;
  // Each member joins one of the other kind, so that information about a member always passes
  // through the other implementation.
  for (std::size_t i = 0; i < kEach; ++i) {
    const auto number = std::to_string(i);
    go.push_back(std::make_unique<GoMember>("go" + number));
    if (i > 0) go[i]->send_command("join " + ours[i - 1]->endpoint().to_string());
    ours.push_back(std::make_unique<TestMember>("ours" + number, config));
    CHECK(ours[i]->join(go[i]->endpoint()).error == "");
    names.insert(names.end(), {"go" + number, "ours" + number});
  }
  // Members that gossip does not reach learn of it in the next push/pull.
  const auto exchange = with_margin(2 * config.push_pull_interval);
  for (const auto& name : names) {
    INFO(name);
    for (auto& member : ours) CHECK(member->eventually(EventKind::join, name, {}, exchange));
    for (auto& member : go) CHECK(member->has_event("join", name, {}, exchange));
  }

  go[1]->send_command("update from-go");
  CHECK(ours[1]->update("from-ours") == "");
  for (auto& member : ours) {
    if (member != ours[1])
      CHECK(member->eventually(EventKind::update, "ours1", "from-ours", exchange));
    CHECK(member->eventually(EventKind::update, "go1", "from-go", exchange));
  }
  for (auto& member : go) {
    CHECK(member->has_event("update", "ours1", "from-ours", exchange));
    if (member != go[1]) CHECK(member->has_event("update", "go1", "from-go", exchange));
  }

  go.back()->kill();
  ours.back()->service().stop();
  const auto bound = with_margin(crash_detection_time(config, 2 * kEach - 2, 2 * kEach));
  for (const auto* lost : {"go4", "ours4"}) {
    INFO(lost);
    for (std::size_t i = 0; i + 1 < kEach; ++i) {
      CHECK(ours[i]->eventually(EventKind::leave, lost, {}, bound));
      CHECK(go[i]->has_event("leave", lost, {}, bound));
    }
  }
}

}  // namespace memberlist_test
