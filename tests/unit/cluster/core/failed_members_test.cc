#include "goakt/cluster/members/failed_members.h"

#include "goakt/cluster/members/member.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <chrono>
#include <string>
#include <vector>

namespace failed_members_test {

using namespace goakt;
using namespace goakt::cluster;
using namespace std::chrono_literals;
using State = Liveness;

// One member: its view of gossip, and its copy of the list. A node is known by its host.
struct Observer {
  explicit Observer(const std::string& self = "a") {
    for (const std::string host : {"a", "b", "c"}) view.push_back(started(host, "n-" + host, 1));
    find(self).is_self = true;
    observe();
  }

  Member started(const std::string& host, const std::string& name, std::int64_t birthdate) const {
    Member member;
    member.node.host = host;
    member.node.peers_port = 1;
    member.node.goaktd = NodeMeta::Mark{};
    member.node.name = name;
    member.birthdate = WallTime(Duration(birthdate));
    member.gossip.since = now;
    return member;
  }

  Member& find(const std::string& host) {
    return *std::ranges::find(view, host, [](const Member& one) { return one.node.host; });
  }

  void observe() { list.observe(view, now); }

  void remove(const std::string& host) {
    std::erase_if(view, [&](const Member& one) { return one.node.host == host; });
  }

  void join(const std::string& host, const std::string& name = {}) {
    remove(host);
    now += 1s;
    view.push_back(started(host, name, now.time_since_epoch().count()));
    observe();
  }

  void set(const std::string& host, State state) {
    now += 1s;
    find(host).gossip.liveness = state;
    find(host).gossip.since = now;
    observe();
  }

  // The entries take the way that they take between nodes.
  void hear_from(const Observer& other) {
    const auto status =
        MemberStatus::decode(MemberStatus{.id = "x", .absences = other.list.entries()}.encode());
    REQUIRE(status);
    list.merge(status->absences, now);
    observe();
  }

  std::string failed() const {
    std::string hosts;
    for (const FailureRecord& one : list.failed()) hosts += one.node.host;
    return hosts;
  }

  WallTime now = WallTime(1000h);
  std::vector<Member> view;
  FailedMembers list;
};

TEST_CASE("a failed member is listed for a day, and one that has left is not") {
  Observer a;
  a.set("b", State::left);
  a.set("c", State::failed);
  const WallTime failed_at = a.now;
  a.remove("b");
  a.remove("c");
  a.now += 24h - 1s;
  a.observe();
  REQUIRE(a.failed() == "c");
  CHECK(a.list.failed()[0].node.name == "n-c");
  CHECK(a.list.failed()[0].since == failed_at.time_since_epoch().count());
  a.now += 1s;
  a.observe();
  CHECK(a.list.entries().empty());
}

TEST_CASE("a member that returns ends its own entry, and no other") {
  Observer a;
  a.set("b", State::failed);
  a.set("c", State::failed);
  SUBCASE("the same process") {
    a.set("c", State::alive);
  }
  SUBCASE("another process at its address") {
    a.join("c");
  }
  SUBCASE("another process with its name") {
    a.join("d", "n-c");
  }
  CHECK(a.failed() == "b");
}

TEST_CASE("a name that several members have identifies none of them") {
  Observer a;
  a.join("b", "host");
  a.join("c", "host");
  a.set("c", State::failed);
  a.set("b", State::left);
  a.join("b", "host");
  CHECK(a.failed() == "c");
}

TEST_CASE("a process with the same name replaces a member before that one is suspect") {
  Observer a;
  a.join("d", "n-c");
  a.set("b", State::failed);
  a.set("c", State::failed);
  CHECK(a.failed() == "b");
}

TEST_CASE("neither a neighbour nor several processes with the same name replace a member") {
  Observer a;
  SUBCASE("a neighbour") {
    a.view.push_back(a.started("c", "n-c", 2));
    a.view.back().node.peers_port = 2;
    a.observe();
  }
  SUBCASE("several") {
    a.join("d", "n-c");
    a.join("e", "n-c");
  }
  a.set("c", State::failed);
  CHECK(a.failed() == "c");
}

TEST_CASE("each new member replaces the earliest failure, but not in a rolling update") {
  Observer a;
  a.join("d");
  a.set("c", State::failed);
  a.set("b", State::failed);
  a.set("d", State::left);
  a.join("e");
  CHECK(a.failed() == "cb");
  a.join("f");
  CHECK(a.failed() == "b");
  a.join("g");
  CHECK(a.failed() == "");
}

TEST_CASE("a member that joins while another is suspect replaces that one") {
  Observer a;
  a.set("c", State::suspect);
  a.join("d");
  a.set("c", State::failed);
  CHECK(a.failed() == "");
}

TEST_CASE("all members list the same failure, also one that has started later") {
  Observer a, b("b"), late;
  a.set("c", State::failed);
  // Gossip has not told it yet, which is no return.
  b.hear_from(a);
  b.now += 5s;
  b.set("c", State::failed);
  a.hear_from(b);
  late.list = {};
  late.remove("c");
  late.hear_from(b);
  CHECK(a.failed() == "c");
  CHECK(b.list.entries() == a.list.entries());
  CHECK(late.list.entries() == a.list.entries());
}

TEST_CASE("a forgotten member stays forgotten until it returns and fails again") {
  Observer a, b("b");
  CHECK_FALSE(a.list.forget("c:1"));
  a.set("c", State::failed);
  const Observer outdated = a;
  CHECK(a.list.forget("c:1"));
  CHECK_FALSE(a.list.forget("c:1"));
  a.hear_from(outdated);
  b.hear_from(a);
  b.set("c", State::failed);
  CHECK(a.failed() == "");
  CHECK(b.failed() == "");
  a.set("c", State::alive);
  a.set("c", State::failed);
  b.hear_from(a);
  CHECK(b.failed() == "c");
}

TEST_CASE("what a member has concluded while it was cut off does not outlast the partition") {
  Observer a, c("c");
  a.set("c", State::failed);
  a.set("b", State::left);
  c.set("a", State::failed);
  c.set("b", State::failed);
  a.hear_from(c);
  CHECK(a.failed() == "c");
  c.hear_from(a);
  a.hear_from(c);
  CHECK(a.failed() == "");
  CHECK(c.failed() == "");
}

TEST_CASE("entries from the far future, or without a node, are not taken") {
  Observer a, b("b");
  b.now += 48h;
  b.set("c", State::failed);
  a.hear_from(b);
  a.list.merge(std::vector{FailureRecord{.since = a.now.time_since_epoch().count()}}, a.now);
  CHECK(a.list.entries().empty());
}

TEST_CASE("the list is bounded, and drops entries that have ended before failures") {
  Observer a;
  a.set("c", State::failed);
  std::string host = "b";
  for (std::size_t i = 0; i < 2 * FailedMembers::kMaxEntries; ++i) {
    a.set(host, State::left);
    a.remove(host);
    a.join(host = "h" + std::to_string(i));
  }
  CHECK(a.list.entries().size() == FailedMembers::kMaxEntries);
  CHECK(a.failed() == "c");
}

}  // namespace failed_members_test
