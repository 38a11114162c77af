#include "goakt/cluster/lease/server_agreement.h"

#include "goakt/cluster/members/links.h"

#include <doctest/doctest.h>

#include <chrono>
#include <set>
#include <utility>
#include <vector>

namespace goakt::cluster {
namespace {

// A starting node whose server lists one other process, which has not reached a server.
struct StartingNode {
  const PeerServer old_member{{1, "n1:3320", "n1:3322"}, "n1", true, {.store = 1}};
  ServerAgreement agreement;
  TimePoint now{std::chrono::hours(1)};

  void read_lease(std::int64_t renewals, Duration silence, std::uint64_t server = 11,
                  bool is_stale = false) {
    now += std::chrono::seconds(1);
    const ProcessKey process = old_member.process.key();
    agreement.observe(now, {.state = LeaseState::waiting,
                            .record = {.cluster = 5, .members = {{process, 1}}},
                            .rows = {{{process}, renewals, silence, is_stale}},
                            .server = {.store = 1, .id = server},
                            .read_at = now});
  }

  Status compare(const PeerServer& peer) { return agreement.compare(now, peer, false); }
};

TEST_CASE_FIXTURE(StartingNode,
                  "a member that reports no server is joined when its row has changed") {
  // The clock of a copy can be behind, and a response can be late.
  for (const int silence_ms : {0, 0, 100}) {
    read_lease(7, std::chrono::milliseconds(silence_ms));
    CHECK_FALSE(compare(old_member));
    CHECK_FALSE(agreement.may_enter({}));
  }
  read_lease(8, std::chrono::milliseconds(200));
  CHECK(compare(old_member));
  CHECK(agreement.may_enter({old_member.process.key()}));
}

TEST_CASE_FIXTURE(StartingNode,
                  "a node that has given way waits through an outage of the other server") {
  read_lease(7, {});
  PeerServer member = old_member;
  member.report = {.store = 1, .server = 13, .cluster = 5, .is_current = true};
  CHECK_FALSE(compare(member));
  member.report.is_current = false;
  CHECK_FALSE(compare(member));
  CHECK(agreement.rule().required == 13);
  read_lease(7, {}, 13);
  CHECK(compare(member));
  CHECK(agreement.obstacle().empty());
}

TEST_CASE_FIXTURE(StartingNode,
                  "a member is in doubt only while the node reads its unchanged row") {
  CHECK(compare(old_member));
  for (int second = 0; second < 4; ++second) read_lease(7, {});
  CHECK(agreement.in_doubt(now, {old_member.process}).size() == 1);
  read_lease(7, {}, 11, /*is_stale=*/true);
  CHECK(agreement.in_doubt(now, {old_member.process}).empty());
  // A stale row is no evidence that the member uses this server.
  CHECK_FALSE(agreement.may_enter({old_member.process.key()}));
}

TEST_CASE_FIXTURE(StartingNode, "a node enters when all members share its server or could object") {
  const PeerServer other{{2, "n2:3320", "n2:3322"}, "n2", true, {.store = 1}};
  REQUIRE(compare(old_member));
  REQUIRE(compare(other));
  const ProcessKey follower = old_member.process.key();
  const ProcessKey absentee = other.process.key();
  const std::set<ProcessKey> members{follower, absentee};
  std::int64_t renewals = 0;
  const auto read_renewals = [&](std::int64_t of_other) {
    now += std::chrono::seconds(1);
    std::vector<storage::LeaseRow> rows{{{follower}, ++renewals}, {{absentee}, of_other}};
    if (absentee < follower) std::swap(rows[0], rows[1]);
    agreement.observe(now, {.state = LeaseState::waiting,
                            .record = {.cluster = 5, .members = {{follower, 1}, {absentee, 2}}},
                            .rows = rows,
                            .server = {.store = 1, .id = 11},
                            .read_at = now});
  };
  read_renewals(7);
  read_renewals(7);
  CHECK(agreement.may_enter({follower}));
  CHECK_FALSE(agreement.may_enter(members));
  SUBCASE("the other member follows") {
    read_renewals(8);
  }
  SUBCASE("it stays away") {
    for (int second = 0; second < 4; ++second) read_renewals(7);
    CHECK_FALSE(agreement.may_enter(members));
    read_renewals(7);
  }
  CHECK(agreement.may_enter(members));
}

TEST_CASE_FIXTURE(StartingNode, "a node needs the marks of a member that renews on its server") {
  PeerServer unexamined = old_member;
  unexamined.has_started = false;
  unexamined.report = {};
  REQUIRE(compare(unexamined));
  for (int renewals = 0; renewals < 10; ++renewals) read_lease(renewals, {});
  CHECK_FALSE(agreement.may_enter({old_member.process.key()}));
  CHECK(agreement.in_doubt(now, {old_member.process}).size() == 1);
  REQUIRE(compare(old_member));
  CHECK(agreement.may_enter({old_member.process.key()}));
  CHECK(agreement.in_doubt(now, {old_member.process}).empty());
}

TEST_CASE_FIXTURE(StartingNode, "requests go only to the server on which the lease was last read") {
  CHECK(agreement.rule().prefers({.id = 13}));
  read_lease(7, {});
  CHECK(agreement.rule().prefers({.id = 11}));
  CHECK_FALSE(agreement.rule().prefers({.id = 13}));
  storage::ServerRule of_lease = agreement.rule();
  of_lease.user = storage::ServerRule::User::lease;
  CHECK(of_lease.prefers({.id = 13}));
}

TEST_CASE("a member gives way only to a server that has worked since it has left it") {
  ServerAgreement agreement;
  TimePoint now{std::chrono::hours(1)};
  const PeerServer peer{{1, "n1:3320", "n1:3322"},
                        "n1",
                        true,
                        ServerReport{.store = 1, .server = 11, .cluster = 5, .is_current = true}};
  const auto required_after_reading = [&](std::uint64_t server) {
    now += std::chrono::seconds(1);
    agreement.observe(now, {.state = LeaseState::listed,
                            .record = {.cluster = 5},
                            .server = {.store = 1, .id = server},
                            .read_at = now});
    static_cast<void>(agreement.compare(now, peer, true));
    return agreement.rule().required;
  };
  CHECK(required_after_reading(11) == 0);
  CHECK(required_after_reading(13) == 0);
  CHECK(required_after_reading(13) == 0);
  CHECK(required_after_reading(13) == 11);
}

TEST_CASE("the arbiter of a split is not isolated, and its report says so") {
  const std::vector<LinkNode> nodes{{"old", 1}, {"middle", 2}, {"young", 3}};
  const BrokenLinks broken{{"old", "young"}};
  CHECK(choose_isolated(nodes, broken) == std::vector<std::string>{"young"});
  CHECK(choose_isolated(nodes, broken, {"young"}) == std::vector<std::string>{"old"});
  const LinkMessage sent{.reports = {{.node = nodes[1]}, {.node = nodes[2], .is_arbiter = true}}};
  const LinkMessage received = LinkMessage::decode(sent.encode()).value();
  CHECK_FALSE(received.reports[0].is_arbiter);
  CHECK(received.reports[1].is_arbiter);
  CHECK(received.database.server == 0);
}

}  // namespace
}  // namespace goakt::cluster
