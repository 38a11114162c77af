#include "goakt/cluster/gossip/io/memberlist_service.h"

#include "goakt/cluster/gossip/io/addresses.h"
#include "goakt/cluster/gossip/tcp_frame.h"
#include "tests/unit/cluster/gossip/test_member.h"

#include <doctest/doctest.h>

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>

namespace memberlist_service_test {

using namespace goakt;
using namespace goakt::gossip;
using namespace std::chrono_literals;

TEST_CASE("members that join one member learn of all members, updates and leaves") {
  TestMember a("a"), b("b"), c("c");
  CHECK(b.join(a).reached == 1);
  CHECK(c.join(a).reached == 1);
  for (auto* member : {&a, &b, &c})
    for (const auto* name : {"a", "b", "c"}) CHECK(member->eventually(EventKind::join, name));

  CHECK(c.update("changed") == "");
  CHECK(a.eventually(EventKind::update, "c", "changed"));
  CHECK(b.eventually(EventKind::update, "c", "changed"));

  const std::string long_text(100'000, 'x');
  CHECK(a.send("a", long_text) == "");
  CHECK(a.eventually_receives(long_text));

  CHECK(c.leave() == "");
  CHECK(a.eventually(EventKind::leave, "c"));
  CHECK(b.eventually(EventKind::leave, "c"));
}

TEST_CASE("members detect the failure of a member that stops without leaving") {
  TestMember a("a"), b("b"), c("c");
  CHECK(b.join(a).reached == 1);
  CHECK(c.join(a).reached == 1);
  for (auto* member : {&a, &b}) CHECK(member->eventually(EventKind::join, "c"));
  c.service().stop();
  CHECK(a.eventually(EventKind::leave, "c"));
  CHECK(b.eventually(EventKind::leave, "c"));
}

TEST_CASE("without UDP, members send each packet over a connection of its own") {
  auto config = TestMember::quick();
  config.wire.label = "prefix-orders";
  config.tcp_pings = false;
  config.packet_size = 10u << 20;
  MemberlistServiceOptions options;
  options.packets_over_tcp = true;
  TestMember a("a", config, options), b("b", config, options), c("c", config, options);
  CHECK(b.join(a).reached == 1);
  CHECK(c.join(a).reached == 1);
  for (auto* member : {&a, &b, &c})
    for (const auto* name : {"a", "b", "c"}) CHECK(member->eventually(EventKind::join, name));
  CHECK(b.update("changed") == "");
  CHECK(c.eventually(EventKind::update, "b", "changed"));
  c.service().stop();
  CHECK(a.eventually(EventKind::leave, "c"));
  CHECK(b.eventually(EventKind::leave, "c"));
}

TEST_CASE("a delimited frame is taken only when it is complete, and leaves what follows it") {
  const std::string frame = encode_tcp_packet("10.0.0.1:3322", std::string(400, 'p'));
  const std::string delimited = delimit_tcp_frame(frame);
  for (std::size_t size = 0; size < delimited.size(); ++size) {
    std::string_view part(delimited.data(), size);
    REQUIRE(!take_delimited_frame(part));
    REQUIRE(part.size() == size);
  }
  const std::string more = delimited + delimited + "rest";
  std::string_view bytes = more;
  for (int i = 0; i < 2; ++i) CHECK(std::string(take_delimited_frame(bytes).value_or("")) == frame);
  CHECK(std::string(bytes) == "rest");
}

TEST_CASE("members accept only members with the same label") {
  auto config = TestMember::quick();
  config.wire.label = "cluster-1";
  TestMember a("a", config), b("b", config);
  CHECK(b.join(a).reached == 1);
  CHECK(a.eventually(EventKind::join, "b"));

  config.wire.label = "cluster-2";
  TestMember other("other", config);
  const auto rejected = other.join(a);
  CHECK(rejected.reached == 0);
  CHECK(rejected.error != "");
  CHECK(!a.knows("other"));
  CHECK(!other.knows("a"));
}

TEST_CASE("a join fails if no member listens at the address") {
  net::Endpoint unused;
  {
    TestMember stopped("stopped");
    unused = stopped.endpoint();
  }
  TestMember a("a");
  const auto result = a.join(unused);
  CHECK(result.reached == 0);
  CHECK(result.error != "");
}

TEST_CASE("the start fails if the address is in use or the configuration is invalid") {
  TestMember a("a");
  auto config = TestMember::quick();
  config.name = "b";
  const auto in_use = MemberlistService::start(config, {.bind = a.endpoint()});
  REQUIRE(!in_use);
  CHECK(in_use.error().code() == ErrorCode::address_in_use);
  config.name.clear();
  const auto nameless = MemberlistService::start(config, {});
  REQUIRE(!nameless);
  CHECK(nameless.error().code() == ErrorCode::invalid_argument);
}

TEST_CASE("addresses are converted without loss, and IPv4 addresses always have four bytes") {
  const auto v4 = net::Endpoint::v4({10, 0, 0, 4}, 7946);
  CHECK(from_net(v4) == Endpoint{std::string("\x0a\0\0\x04", 4), 7946});
  CHECK(to_net(from_net(v4)) == v4);
  const auto v6 = net::Endpoint::parse("fd00::1", 7946);
  REQUIRE(v6);
  CHECK(from_net(*v6).ip.size() == 16);
  CHECK(to_net(from_net(*v6)) == *v6);
  const auto mapped = net::Endpoint::parse("::ffff:10.0.0.4", 7946);
  REQUIRE(mapped);
  CHECK(from_net(*mapped) == from_net(v4));
  CHECK(!to_net(Endpoint{"short", 1}));
  CHECK(from_text("10.0.0.4:7946") == from_net(v4));
  CHECK(from_text("[fd00::1]:7946") == from_net(*v6));
  for (const auto* text : {"", ":", "10.0.0.4", "10.0.0.4:", "10.0.0.4:70000", "name:1", "[::1:2"})
    CHECK(from_text(text) == Endpoint{});
}

TEST_CASE("stats contain the states, incarnations and times of all members, and counters") {
  TestMember a("a"), b("b"), c("c");
  CHECK(b.join(a).reached == 1);
  CHECK(c.join(a).reached == 1);
  for (const auto* name : {"b", "c"}) CHECK(a.eventually(EventKind::join, name));
  CHECK(c.leave() == "");
  CHECK(a.eventually(EventKind::leave, "c"));
  // The result of an update comes after packets were sent, so the counters are not zero.
  CHECK(a.update("changed") == "");
  const auto now = SystemClock::instance().wall();
  const auto stats = a.service().stats();
  REQUIRE(stats.members.size() == 3);
  CHECK(stats.members[0].name == "a");
  CHECK(stats.members[0].state == State::alive);
  CHECK(stats.members[1].incarnation >= 1);
  CHECK(stats.members[2].name == "c");
  CHECK(stats.members[2].state == State::left);
  for (const auto& member : stats.members) {
    CHECK(member.since <= now + 1s);
    CHECK(member.since >= now - 10min);
  }
  CHECK(stats.members[0].since <= stats.members[2].since);
  CHECK(stats.counters.packets_in > 0);
  CHECK(stats.counters.packets_out > 0);
  a.service().stop();
  CHECK(a.service().stats().members.empty());
}

}  // namespace memberlist_service_test
