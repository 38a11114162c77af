#include "goakt/cluster/members/node_meta.h"
#include "goakt/cluster/members/split_brain/deleted_members.h"
#include "goakt/cluster/members/split_brain/split_brain_resolver.h"
#include "tests/unit/cluster/core/resolver_members.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace split_brain_test {

constexpr Kind kStrategies[] = {Kind::keep_majority, Kind::lease};

TEST_CASE("a member of a calm cluster needs two ticks a second") {
  Members members(3);
  members.ticks = 0;
  CHECK(members.run_for(10s) == "aaa");
  CHECK(members.ticks <= 3 * 21);
}

TEST_CASE("no strategy lets both sides win") {
  for (const Kind kind : kStrategies) {
    const SplitBrainStrategy strategy{kind};
    CHECK(SplitBrainStrategy::parse(strategy.name()) == kind);
    for (std::size_t total = 2; total < 9; ++total)
      for (std::size_t size = 1; size < total; ++size)
        CHECK_FALSE((strategy.wins({size, total, true, true}) &&
                     strategy.wins({total - size, total, false, false})));
  }
}

TEST_CASE("each strategy decides splits of 2 and 3 and of 2 and 2 members, which then heal") {
  const auto outcome = [](Kind kind, const Ids& one, const Ids& other) {
    Members members(one.size() + other.size(), kind);
    members.split(one, other);
    const std::string states = members.run_for(30s);
    members.heal(one, other);
    CHECK(members.run_for(12s) == std::string(states.size(), 'a'));
    return states;
  };
  CHECK(outcome(Kind::keep_majority, {0, 1}, {2, 3, 4}) == "ddaaa");
  CHECK(outcome(Kind::keep_majority, {0, 3}, {1, 2}) == "adda");
  CHECK(outcome(Kind::lease, {0, 1}, {2, 3, 4}) == "ddaaa");
  CHECK(outcome(Kind::lease, {0, 3}, {1, 2}) == "adda");
}

TEST_CASE("a member that gossip has not told of a join asks another one for its members") {
  Members members(3);
  members.add_go({0, 1});
  members.run_for(2s);
  CHECK(members.exchanges.contains({2, 0}));
  CHECK_FALSE(members.exchanges.contains({2, 1}));

  members.report({2}, {3}, Presence::present);
  members.run_for(2s);
  members.exchanges.clear();
  const auto admitted = members.admit(0, "singleton", true);
  members.run_for(5s);
  CHECK(admitted->value().has_value());
  CHECK(members.exchanges.empty());
}

TEST_CASE("members that are connected only indirectly take no names from each other") {
  for (const Kind kind : kStrategies) {
    Members members(3, kind);
    members.split({1}, {2});
    const auto admitted = members.admit(1, "on-2", false);
    // The member that does not reach the holder of the lease loses.
    CHECK(members.run_for(30s) == (kind == Kind::lease ? "aad" : "aaa"));
    CHECK(admitted->value().has_value() == (kind == Kind::lease));
  }
}

TEST_CASE("the winning side admits a name only after the losing side has paused") {
  Members members(3);
  members.split({0, 1}, {2});
  const auto admitted = members.admit(0, "on-2", true);
  CHECK(members.run_for(3600ms) == "aap");
  CHECK_FALSE(admitted->has_value());
  CHECK(members[2].status().unreachable == std::vector<std::string>{"0", "1"});
  members.run_for(2s);
  CHECK(admitted->value().has_value());
  // Its names may have been taken over, so it stops its actors before stable-after.
  members.heal({0, 1}, {2});
  CHECK(members.run_for(1s) == "aad");
  for (const std::size_t id : {0, 2})
    CHECK(members[id].status().inactive == std::vector<std::string>{"2"});
  CHECK(members.run_for(12s) == "aaa");
  CHECK(members[0].status().inactive.empty());
}

TEST_CASE("a member knows in advance when it will pause") {
  for (const Kind kind : kStrategies) {
    Members members(3, kind);
    members.split({0, 1}, {2});
    for (int step = 0; step < 50; ++step) {
      std::string expected;
      for (std::size_t id = 0; id < 3; ++id) expected += members.may_run_in(id, 0s) ? 'a' : 'p';
      CHECK(members.run_for(200ms) == expected);
    }
    CHECK(members.run_for(200ms) == "aap");
  }
}

TEST_CASE("only a member that needs the responses of others has a deadline") {
  CHECK(Members(1).may_run_in(0, 24h));
  CHECK(Members(3).may_run_in(0, 2s));
  CHECK_FALSE(Members(3).may_run_in(0, 4s));
}

TEST_CASE("after a short split without a winner, all actors continue") {
  Members members(3);
  members.cuts = {{0, 1}, {0, 2}, {1, 2}};
  CHECK(members.run_for(15s) == "ppp");
  members.cuts.clear();
  CHECK(members.run_for(2s) == "aaa");
  CHECK(members[0].status().downs == 0);
}

TEST_CASE("a leave and the end of a process are no split") {
  for (const Kind kind : kStrategies) {
    Members members(3, kind);
    members[0].leave();
    members[1].close();
    members.killed = {1};
    members.report({1}, {2}, Presence::failed);
    members.run_for(200ms);
    CHECK(members[2].is_settled());
    CHECK(members.run_for(10s) == "lla");
  }
}

// That is what a firewall causes if it rejects connections, and so does a crash on another machine.
TEST_CASE("members that gossip has lost at once are fenced only after they have paused") {
  for (const Kind kind : kStrategies) {
    Members members(3, kind);
    members.split({0, 1}, {2});
    while (members.run_for(200ms) == "aaa") {
      REQUIRE_FALSE(members[0].is_settled());
      REQUIRE_FALSE(members[2].is_settled());
    }
    CHECK_FALSE(members[0].is_settled());
    CHECK(members.run_for(2s) == "aap");
    CHECK(members[0].is_settled());
  }
}

TEST_CASE("a short loss of a link stops no actors") {
  Members members(3);
  members.cut({0}, {2});
  CHECK(members.run_for(3s) == "aaa");
  members.cuts.clear();
  CHECK(members.run_for(3s) == "aaa");
  members.split({0, 1}, {2});
  CHECK(members.run_for(5s) == "aap");
  CHECK(members[0].status().downs + members[2].status().downs == 0);
}

TEST_CASE("gossip is told of a process that has provably ended") {
  Members members(2);
  members[0].close();
  members.killed = {0};
  CHECK(members.run_for(2s) == "la");
  CHECK(members.declared_dead == std::set<std::size_t>{0});
}

TEST_CASE("the majority tells gossip of members that none of it has heard for six seconds") {
  Members members(5);
  members.cut({0}, {4});
  members.run_for(10s);
  CHECK(members.declared_dead.empty());
  members.cuts.clear();
  members.run_for(2s);
  members.cut({0, 1, 2}, {3, 4});
  CHECK(members.run_for(4600ms) == "aaapp");
  CHECK(members.declared_dead.empty());
  members.run_for(2s);
  CHECK(members.declared_dead == std::set<std::size_t>{3, 4});
}

TEST_CASE("a member that gets a fence but no gossip of the failure tells gossip itself") {
  Members members(5);
  members.cut({0, 1, 2}, {3, 4});
  members.report({0, 1}, {3, 4}, Presence::failed);
  members.run_for(3s);
  CHECK(members.declared_dead.empty());
  CHECK(members.run_for(4s) == "aaapp");
  CHECK(members.declared_dead == std::set<std::size_t>{3, 4});

  // Gossip reports their return before they have learned of the fence.
  members.declared_dead.clear();
  members.report({2}, {3, 4}, Presence::failed);
  members.run_for(10s);
  members.report({0, 1, 2}, {3, 4}, Presence::present);
  members.run_for(1s);
  members.cuts.clear();
  CHECK(members.run_for(15s) == "aaaaa");
  CHECK(members.declared_dead.empty());
}

TEST_CASE("a fenced member is reported to gossip only after five seconds of silence") {
  Members members(3);
  members[0].close();
  members.killed = {0};
  // Only member 1 gets the proof of the end, so its fence is early.
  members.cut({0}, {2});
  members.run_for(2s);
  REQUIRE(members.declared_dead == std::set<std::size_t>{0});
  members.declared_dead.clear();
  members.run_for(1s);
  CHECK(members.declared_dead.empty());
  CHECK(members.run_for(3s) == "laa");
  CHECK(members.declared_dead == std::set<std::size_t>{0});
}

TEST_CASE("a fenced member is reported to gossip even if its last heartbeat arrives late") {
  Members members(3);
  const TimePoint before_crash = members.now();
  members[0].close();
  members.killed = {0};
  members.cut({0}, {2});
  members.run_for(3s);
  members.declared_dead.clear();
  members[2].on_message(Heartbeat{.sender = Members::process(0),
                                  .receiver = Members::process(2).key(),
                                  .sent = before_crash,
                                  .state = ResolverState::active}
                            .encode());
  CHECK(members.run_for(3s) == "laa");
  CHECK(members.declared_dead == std::set<std::size_t>{0});
}

TEST_CASE("a late response of a process that has ended stops no actors") {
  Members members(2);
  members[0].close();
  members.killed = {0};
  members.report({0}, {1}, Presence::failed);
  const TimePoint before_crash = members.now() - 200ms;
  members.run_for(1s);
  members[1].on_message(Heartbeat{.is_response = true,
                                  .sender = Members::process(0),
                                  .receiver = Members::process(1).key(),
                                  .sent = before_crash,
                                  .state = ResolverState::active,
                                  .request_sent = before_crash}
                            .encode());
  CHECK(members.run_for(10s) == "la");
  CHECK(members[1].is_settled());
}

TEST_CASE("new members do not make a minority win") {
  Members members(3);
  members.split({0}, {1, 2});
  members.add({}, {0});
  members.add({}, {0, 3});
  CHECK(members.run_for(30s) == "daajj");
}

TEST_CASE("a member that changes sides does not make the losing side win") {
  Members members(5);
  members.split({0, 1}, {2, 3, 4});
  members.run_for(10s);
  members.heal({0, 1}, {4});
  members.split({0, 1, 4}, {2, 3});
  CHECK(members.run_for(40s) == "ddaad");
}

TEST_CASE("a member that has missed the return of another one does not continue without it") {
  Members members(3, Kind::lease);
  members.split({0}, {1, 2});
  CHECK(members.run_for(30s) == "daa");
  members.heal({0}, {1});
  members.split({0, 1}, {2});
  CHECK(members.run_for(30s) == "aad");
  members.heal({1}, {2});
  members.split({0}, {1, 2});
  CHECK(members.run_for(40s) == "add");
  members.heal({0}, {1, 2});
  CHECK(members.run_for(12s) == "aaa");
}

TEST_CASE("the view from before a member was fenced is not the one after its return") {
  const auto view_with_term = [](std::uint64_t term) {
    VoterTable table(Members::process(0));
    Voter& other = *table.add(Members::process(1), {});
    other.contact = TimePoint();
    other.latest.term = term;
    REQUIRE(other.counts());
    return table.view([](const Voter&) { return true; });
  };
  CHECK(view_with_term(0) == view_with_term(0));
  CHECK(view_with_term(0) != view_with_term(1));
}

TEST_CASE("a node stops counting silent members only if the active ones have done so") {
  VoterTable table(Members::process(0));
  for (const std::size_t id : Ids{1, 2, 3, 4}) table.add(Members::process(id), {})->contact = {};
  Voter& active = *table.find(Members::process(1).key());
  Voter& down = *table.find(Members::process(2).key());
  Voter& silent = *table.find(Members::process(3).key());
  Voter& failed = *table.find(Members::process(4).key());
  active.latest.state = silent.latest.state = ResolverState::active;
  down.latest.state = ResolverState::down;
  failed.reported = Presence::failed;
  failed.reported_birthdate = failed.process.birthdate;
  const auto responds = [&](const Voter& voter) { return &voter == &active || &voter == &down; };

  active.latest.view = down.latest.view = table.view([](const Voter&) { return true; });
  CHECK_FALSE(table.adopt_view(responds));
  CHECK(silent.counts());
  CHECK(failed.counts());

  active.latest.view = table.view(responds);
  CHECK(table.adopt_view(responds));
  CHECK(active.counts());
  CHECK(down.counts());
  CHECK_FALSE(silent.counts());
  CHECK(silent.is_member());
  CHECK_FALSE(failed.is_member());
}

TEST_CASE("a node stops counting the members that have ended during its absence") {
  Members members(5);
  members.split({0}, {1, 2, 3, 4});
  CHECK(members.run_for(30s) == "daaaa");
  members.killed = {2, 3, 4};
  for (const std::size_t id : members.killed) members[id].close();
  members.report({1}, {2, 3, 4}, Presence::failed);
  members.run_for(5s);
  members.cuts.erase({0, 1});
  members.report({0}, {1}, Presence::present);
  CHECK(members.run_for(30s) == "aalll");
  CHECK(members[0].is_settled());
}

TEST_CASE("a node that cannot join does not keep members from continuing") {
  Members members(3);
  members.split({0}, {1, 2});
  members.split({1}, {2});
  CHECK(members.run_for(30s) == "ddd");
  members.cuts.insert({{0, 3}, {1, 3}});
  members.add({}, {2});
  members.run_for(1s);
  members[2].close();
  members.heal({0}, {1});
  members.report({0, 1}, {3}, Presence::present);
  members.split({0, 1, 3}, {2});
  CHECK(members.run_for(30s) == "aala");
}

TEST_CASE("a member that has paused continues although others know a node that it does not reach") {
  Members members(3);
  members.cuts = {{1, 3}};
  members.add({}, {0, 2});
  members.run_for(2s);
  members.cuts.insert({{0, 1}, {0, 2}, {0, 3}});
  CHECK(members.run_for(5s).front() == 'p');
  members.cuts = {{1, 3}};
  CHECK(members.run_for(2s).front() == 'a');
}

TEST_CASE("an operator lets a minority continue through one of its members") {
  Members members(5);
  CHECK(members[3].down_unreachable().empty());
  for (std::size_t id = 0; id < 3; ++id) members[id].close();
  members.split({0, 1, 2}, {3, 4});
  CHECK(members.run_for(30s) == "llldd");
  CHECK(members[3].down_unreachable() == std::vector<std::string>{"0", "1", "2"});
  CHECK(members.run_for(1s) == "lllaa");
}

TEST_CASE("a minority continues when all unreachable members have been deleted") {
  Members members(3);
  const std::vector<std::string> both{"0", "1"};
  CHECK(down_deleted(members[2], both, 1).empty());
  for (std::size_t id = 0; id < 2; ++id) members[id].close();
  members.split({0, 1}, {2});
  CHECK(members.run_for(30s) == "lld");
  CHECK(down_deleted(members[2], {"0"}, 1).empty());
  // A successor that this node does not reach may have taken over.
  CHECK(down_deleted(members[2], both, 2).empty());
  members.add({}, {2});
  CHECK(members.run_for(2s) == "lldj");
  CHECK(down_deleted(members[2], both, 3) == both);
  CHECK(members.run_for(3s) == "llaa");
}

TEST_CASE("a singleton is not admitted while another member has it") {
  Members members(3);
  const auto taken = members.admit(0, "on-2", true);
  const auto unused = members.admit(0, "unused", true);
  const auto continued = members.admit(1, "on-2", true, 7);
  members.run_for(200ms);
  REQUIRE_FALSE(taken->value().has_value());
  CHECK(taken->value().error().is(ErrorCode::actor_already_exists));
  CHECK(unused->value().has_value());
  CHECK(continued->value().has_value());
}

TEST_CASE("a member that was asked about a name asks in turn, while the map may be merging") {
  Members members(3);
  const auto admitted = members.admit(0, "on-0", true);
  members.run_for(200ms);
  REQUIRE(admitted->value().has_value());
  const auto rival = members.admit(1, "on-0", false);
  CHECK(members.admit(1, "on-2", false)->has_value());
  members.run_for(200ms);
  CHECK_FALSE(rival->value().has_value());
  members.run_for(10s);
  CHECK(members.admit(1, "on-0", false)->has_value());
}

TEST_CASE("a member that remembers too many asked names answers again when it has forgotten some") {
  Members members(2);
  for (std::size_t i = 0; i < kMaxAskedNames; ++i) {
    const auto admitted = members.admit(0, "name-" + std::to_string(i), true);
    members.run_for(200ms);
    REQUIRE(admitted->value().has_value());
  }
  const auto further = members.admit(0, "further", true);
  const auto repeated = members.admit(0, "name-9", true);
  CHECK(members.run_for(2s) == "aa");
  CHECK_FALSE(further->has_value());
  CHECK(repeated->value().has_value());
  CHECK(members.run_for(6s) == "aa");
  CHECK(further->value().has_value());
}

TEST_CASE("heartbeats use connections if the network drops packets") {
  Members members(3);
  members.drops_packets = true;
  CHECK(members.run_for(10s) == "aaa");
}

TEST_CASE("a member whose resolver is off counts while it accepts connections, and never stops") {
  Members members(2);
  members.add({Kind::off}, {0, 1});
  members.run_for(2s);
  members.split({0}, {1, 2});
  CHECK(members.run_for(30s) == "dao");
}

TEST_CASE(
    "beside Go members, the losing side pauses in time whenever gossip reports the failures") {
  // The members 0 and 1 win, because one of them is the oldest.
  for (const std::string_view kinds : {"ggcc", "gcgc", "cggc", "ccgc"})
    for (const std::size_t first : {0, 1})
      for (const Duration gap : {0ms, 2700ms, 30'000ms}) {
        CAPTURE(kinds);
        CAPTURE(first);
        CAPTURE(gap.count());
        const auto expected = [&](char winners, char losers) {
          std::string states{winners, winners, losers, losers};
          for (std::size_t i = 0; i < states.size(); ++i)
            if (kinds[i] == 'g') states[i] = 'o';
          return states;
        };
        Members members(kinds);
        members.cut({0, 1}, {2, 3});
        CHECK(members.run_for(4400ms) == expected('a', 'p'));
        members.report({first}, {2, 3}, Presence::failed);
        members.run_for(gap);
        members.report({1 - first}, {2, 3}, Presence::failed);
        CHECK(members.run_for(30s) == expected('a', 'd'));
        members.heal({0, 1}, {2, 3});
        CHECK(members.run_for(12s) == expected('a', 'a'));
      }
}

TEST_CASE("the crash of a Go member is no split, even before gossip reports it") {
  Members members("gc");
  members.killed = {0};
  CHECK(members.run_for(30s) == "oa");
  // A successor at its address counts again.
  members.killed.clear();
  members.run_for(2s);
  members.cut({0}, {1});
  CHECK(members.run_for(5s) == "op");
}

TEST_CASE("members with another strategy are reported") {
  Members members(2);
  members.add({Kind::lease}, {0, 1});
  members.add({Kind::off}, {0, 1, 2});
  members.run_for(2s);
  auto reported = members[0].status().misconfigured;
  std::sort(reported.begin(), reported.end());
  CHECK(reported == std::vector<std::string>{"2", "3"});
}

TEST_CASE("heartbeats are decoded as they were encoded, and damaged ones do no harm") {
  const Heartbeat message{.is_response = true,
                          .sender = Members::process(1),
                          .receiver = Members::process(0).key(),
                          .sent = TimePoint(5s),
                          .term = 7,
                          .state = ResolverState::down,
                          .view = UINT64_MAX,
                          .fences = {{1, 2}},
                          .silent = {3, 4},
                          .name = "billing",
                          .name_version = 8,
                          .request_sent = TimePoint(6s),
                          .is_vote = true,
                          .name_use = NameUse::held,
                          .options = 1};
  const std::string bytes = message.encode();
  CHECK(Heartbeat::decode(bytes + "later") == message);
  const std::size_t protocol = bytes.find(static_cast<char>(kClusterProtocol));
  CHECK_FALSE(Heartbeat::decode(std::string(bytes).replace(protocol, 1, 1, kClusterProtocol + 1)));
  FakeClock clock;
  SplitBrainResolver resolver(clock, {});
  const auto ignore = [](const auto&...) {};
  resolver.open(Members::process(0), {ignore, ignore, ignore, ignore});
  for (std::size_t i = 0; i < bytes.size(); ++i) {
    CHECK_FALSE(Heartbeat::decode(bytes.substr(0, i)));
    for (const char byte : {'\0', '\x7f', '\x80', '\xcf', '\xff'})
      resolver.on_message(std::string(bytes).replace(i, 1, 1, byte));
  }
}

}  // namespace split_brain_test
