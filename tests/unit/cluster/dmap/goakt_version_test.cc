// What members send with the formats of GoAkt 4.6, and what they accept with any.

#include "goakt/base/goakt_version.h"

#include "goakt/cluster/dmap/events.h"
#include "goakt/cluster/dmap/subscriptions.h"
#include "tests/unit/cluster/dmap/map_cluster.h"

#include <doctest/doctest.h>

#include <chrono>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace goakt_version_test {

using namespace goakt;
using namespace goakt::dmap;
using namespace std::chrono_literals;
using test::MapCluster;

namespace {

const std::string kFirst = "127.0.0.1:7001";
const std::string kSecond = "127.0.0.1:7002";
const std::string kThird = "127.0.0.1:7003";
constexpr std::string_view kUpdate = "internal.node.updaterouting";

// Collects the events that are published on a member. It must outlive the member.
struct Subscriber {
  void subscribe(Member& member) {
    member.subscriptions().subscribe(std::string(kEventChannel), &send);
  }

  std::vector<std::string> of_kind(const std::string& kind) const {
    std::vector<std::string> found = events;
    std::erase_if(found, [&](const std::string& event) { return !has(event, '"' + kind + '"'); });
    return found;
  }

  static bool has(const std::string& event, const std::string& text) {
    return event.find(text) != std::string::npos;
  }

  std::vector<std::string> events;
  const Subscriptions::Send send = [this](std::string_view bytes) {
    Reply message;
    (void)parse_reply(bytes, message);
    events.push_back(message.items.back().text);
  };
};

std::uint64_t generation_of(const std::string& event) {
  const std::string key = R"("generation":)";
  REQUIRE(Subscriber::has(event, key));
  return std::stoull(event.substr(event.find(key) + key.size()));
}

}  // namespace

TEST_CASE("events with a generation have the fields of GoAkt 4.6, in its order") {
  const EventSource source{"s", 5, 7};
  const auto member = MemberRecord::make("n", 1, "meta");
  const std::vector members{MemberRecord::make("s", 1, ""), MemberRecord::make("a", 2, "")};
  const std::string head = R"({"timestamp":5,"source":"s","kind":)";
  CHECK(node_join_event(source, member) ==
        head + R"("node-join-event","node_join":"n","node_meta":"meta","generation":7})");
  CHECK(node_left_event(source, member) ==
        head + R"("node-left-event","node_left":"n","node_meta":"meta","generation":7})");
  CHECK(membership_change_event(source, TableReason::node_left, member, members) ==
        head + R"("membership-change-event","change":"left","node":"n","node_meta":"meta",)"
               R"("members":["a","s"],"generation":7})");
  CHECK(rebalance_start_event(source, 42, TableReason::node_left, "n") ==
        head + R"("rebalance-start-event","epoch":42,"generation":7,"reason":"node-left",)"
               R"("node":"n"})");
  CHECK(rebalance_complete_event(source, 42, members) ==
        head + R"("rebalance-complete-event","epoch":42,"generation":7,"members":["a","s"]})");
}

TEST_CASE("for GoAkt 4.6, the coordinator announces each change and completes it later") {
  Subscriber subscriber;
  MapCluster cluster({.goakt_version = GoaktVersion::v4_6});
  cluster.add(kFirst);
  cluster.add(kSecond);
  cluster.advance(3s);
  subscriber.subscribe(cluster.member(kSecond));
  const auto check_change = [&](const std::string& change, const std::string& coordinator,
                                const std::string& members) {
    cluster.advance(3s);
    const auto changes = subscriber.of_kind("membership-change-event");
    const auto completions = subscriber.of_kind("rebalance-complete-event");
    REQUIRE(changes.size() == 1);
    REQUIRE_FALSE(completions.empty());
    CHECK(Subscriber::has(changes[0], R"("change":")" + change));
    for (const std::string& event : {changes[0], completions[0]}) {
      CHECK(Subscriber::has(event, R"("source":")" + coordinator));
      CHECK(Subscriber::has(event, R"("members":[")" + members + R"("])"));
    }
    CHECK(generation_of(changes[0]) > 0);
    CHECK(generation_of(completions[0]) > generation_of(changes[0]));
    // Only the member's own observation.
    CHECK(subscriber.of_kind("node-" + change + "-event").size() == 1);
    subscriber.events.clear();
  };
  cluster.add(kThird);
  check_change("join", kFirst, kFirst + R"(",")" + kSecond + R"(",")" + kThird);
  cluster.remove(kFirst);
  check_change("left", kSecond, kSecond + R"(",")" + kThird);
}

TEST_CASE("for GoAkt 4.4, events and routing tables have nothing of 4.6") {
  Subscriber subscriber;
  MapCluster cluster;
  std::set<std::size_t> argument_counts;
  cluster.on_request = [&](const Arguments& request) {
    if (request[0] == kUpdate) argument_counts.insert(request.size());
  };
  cluster.add(kFirst);
  cluster.add(kSecond);
  subscriber.subscribe(cluster.member(kSecond));
  cluster.add(kThird);
  cluster.advance(3s);
  CHECK(argument_counts == std::set<std::size_t>{3});
  CHECK(subscriber.of_kind("node-join-event").size() == 2);
  CHECK_FALSE(subscriber.of_kind("rebalance-complete-event").empty());
  for (const char* word : {"generation", "members", "membership-change-event"})
    CHECK(subscriber.of_kind(word).empty());
}

TEST_CASE("a routing table that arrives after one with a higher sequence is not installed") {
  MapCluster cluster({.goakt_version = GoaktVersion::v4_6});
  std::vector<std::vector<std::string>> updates;
  cluster.on_request = [&](const Arguments& request) {
    if (request[0] == kUpdate) updates.emplace_back(request.begin(), request.end());
  };
  for (const std::string& name : {kFirst, kSecond, kThird}) {
    cluster.add(name);
    cluster.advance(3s);
  }
  const std::vector<std::string> old = updates.front();
  REQUIRE(old.size() == 4);
  CHECK(std::stoull(old[3]) > 0);
  CHECK(std::stoull(old[3]) < std::stoull(updates.back().at(3)));
  const auto installs = [&](const Arguments& request) {
    const std::uint64_t before = cluster.member(kSecond).status().epoch;
    std::string reply;
    REQUIRE(cluster.member(kSecond).execute(request, reply, [](const std::string&) {}));
    CHECK(reply.starts_with('$'));
    return cluster.member(kSecond).status().epoch != before;
  };
  CHECK_FALSE(installs({kUpdate, old[1], old[2], old[3]}));
  CHECK(installs({kUpdate, old[1], old[2], "1000", "an unknown argument"}));
}

TEST_CASE("an unknown event is passed on to subscribers") {
  Subscriber subscriber;
  MapCluster cluster;
  cluster.add(kFirst);
  cluster.advance(3s);
  subscriber.subscribe(cluster.member(kFirst));
  const std::string event = R"({"kind":"future-event","new":[1]})";
  CHECK(cluster.request(kFirst, {"publish.internal", kEventChannel, event}).integer == 1);
  CHECK(subscriber.events == std::vector{event});
}

}  // namespace goakt_version_test
