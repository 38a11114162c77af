#include "goakt/cluster/placement/relocation.h"

#include "goakt/cluster/go/adapter.h"
#include "goakt/cluster/names/registry.h"
#include "goakt/cluster/store/keys.h"
#include "goakt/cluster/timing.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <chrono>
#include <internal/actor.pb.h>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace relocation_test {

using namespace goakt;
using namespace goakt::cluster;
using namespace std::chrono_literals;

namespace {

NodeMeta gpu_node() {
  NodeMeta node;
  node.roles = {"gpu"};
  return node;
}

const NodeSession kGone{.node = "10.0.0.9:1", .birthdate = 7};
const NodeSession kHere{.node = "10.0.0.1:1", .birthdate = 8};

// The entries of a store, and what the leader does with them.
struct Cluster {
  void add(const std::string& name, const NodeSession& owner = kGone, std::string role = {},
           std::string kind = "Order") {
    ActorRecord record{
        .address = *Address::parse("goakt://sys@" + owner.node.text() + "/" + name, Uuid(1, 1)),
        .kind = std::move(kind),
        .owner = owner,
        .relocatable = true};
    if (!role.empty()) record.role = std::move(role);
    records.push_back({std::string(kActorPrefix) + name, record.encode(), ++version});
  }

  // A member has claimed the name, and has given the record back.
  void give_back(std::size_t index) { records.at(index).version = ++version; }

  // The only batch has failed.
  void fail_batch(const std::string& reason) {
    REQUIRE(batches.size() == 1);
    CHECK(relocation.finish(batches[0], {{batches[0].names.at(0), reason}}, now).empty());
  }

  std::map<NodeAddress, std::size_t> update() {
    std::vector<StoreEntry> entries;
    for (const NodeSession& session : sessions) entries.push_back({session_key(session), "", 1});
    return relocation.update(records, entries, present, now);
  }

  // Returns the actors by the member that should start them.
  std::map<NodeAddress, std::vector<std::string>> next() {
    const Plan planned = plan({}, rules, relocation.take_due(targets));
    relocation.block(planned.blocked, now);
    std::map<MemberId, std::vector<std::string>> names;
    for (const PlannedMove& start : planned.starts) names[start.to].push_back(start.name);
    batches.clear();
    std::map<NodeAddress, std::vector<std::string>> chosen;
    for (const auto& [target, own] : names) {
      CHECK(relocation.has_backlog());
      batches.push_back(relocation.begin(target, own, now));
      chosen[batches.back().target] = batches.back().names;
    }
    CHECK_FALSE(relocation.has_backlog());
    return chosen;
  }

  Relocation relocation;
  Version version = 0;
  TimePoint now = TimePoint(1h);
  std::vector<StoreEntry> records;
  std::vector<NodeSession> sessions = {kHere};
  std::vector<NodeAddress> present = {kHere.node, "a", "b", "c"};
  PlacementRules rules;
  std::vector<Host> targets = {
      {{.id = "A", .status = {.remoting = "a"}}, {"order"}},
      {{.id = "B", .status = {.remoting = "b"}, .node = gpu_node()}, {"order"}}};
  std::vector<Relocation::Batch> batches;
};

using Chosen = std::map<NodeAddress, std::vector<std::string>>;

}  // namespace

TEST_CASE("only relocatable actors whose session has ended are missing") {
  Cluster cluster;
  cluster.add("runs", kHere);
  cluster.add("gone");
  ActorRecord bound{
      .address = *Address::parse("goakt://sys@10.0.0.9:1/bound"), .kind = "Order", .owner = kGone};
  cluster.records.push_back({"actors::bound", bound.encode(), 99});
  bound = {.address = *Address::parse("goakt://sys@10.0.0.9:1/go"),
           .kind = "Order",
           .relocatable = true};
  cluster.records.push_back({"actors::go", bound.encode(), 100});
  CHECK(cluster.update() == std::map<NodeAddress, std::size_t>{{kGone.node, 1}});
  CHECK(cluster.next() == Chosen{{"a", {"gone"}}});
}

TEST_CASE("the session of a node that has failed is awaited") {
  Cluster cluster;
  cluster.add("gone");
  cluster.sessions.push_back(kGone);
  CHECK(cluster.update().empty());
  CHECK(cluster.relocation.is_busy());
  CHECK_FALSE(cluster.relocation.is_due());
  cluster.sessions.pop_back();
  CHECK(cluster.update().size() == 1);
  CHECK(cluster.relocation.is_due());
}

TEST_CASE("a member that has lost its session for a moment keeps its actors") {
  Cluster cluster;
  cluster.present.push_back(kGone.node);
  cluster.add("paused");
  CHECK(cluster.update().empty());
  CHECK(cluster.relocation.is_busy());

  SUBCASE("it has another session") {
    NodeSession next = kGone;
    ++next.number;
    cluster.sessions.push_back(next);
    cluster.now += 1h;
    CHECK(cluster.update().empty());
    CHECK_FALSE(cluster.relocation.is_busy());
  }
  SUBCASE("it has none after some time") {
    cluster.now += kLostSessionGrace;
    CHECK(cluster.update().size() == 1);
  }
  SUBCASE("another process has its address") {
    NodeSession next = kGone;
    ++next.birthdate;
    cluster.sessions.push_back(next);
    CHECK(cluster.update().size() == 1);
  }
}

TEST_CASE("actors go to the members with the fewest actors that have the role and the kind") {
  Cluster cluster;
  cluster.targets[1].actors = 2;
  for (const char* name : {"1", "2", "3", "4"}) cluster.add(name);
  cluster.add("5", kGone, "gpu");
  cluster.update();
  CHECK(cluster.next() == Chosen{{"a", {"1", "2", "3"}}, {"b", {"4", "5"}}});
  for (const auto& batch : cluster.batches) cluster.relocation.finish(batch, {}, cluster.now);
  const auto summaries = cluster.relocation.take_summaries();
  REQUIRE(summaries.size() == 1);
  CHECK(summaries[0].departed == kGone.node);
  CHECK(summaries[0].relocated == 5);
  CHECK(summaries[0].failures.empty());
  CHECK(cluster.relocation.take_summaries().empty());
}

TEST_CASE("an actor that a member has refused goes to another one") {
  Cluster cluster;
  cluster.add("x");
  cluster.update();
  CHECK(cluster.next() == Chosen{{"a", {"x"}}});
  cluster.fail_batch("full");
  CHECK_FALSE(cluster.relocation.is_due());
  cluster.update();
  CHECK(cluster.next() == Chosen{{"b", {"x"}}});
  cluster.fail_batch("full");
  cluster.update();
  CHECK(cluster.next() == Chosen{{"a", {"x"}}});
}

TEST_CASE("the failures of an actor are remembered although its record is claimed and given back") {
  Cluster cluster;
  cluster.add("x");
  cluster.update();
  CHECK(cluster.next() == Chosen{{"a", {"x"}}});
  cluster.fail_batch("down");
  // The response has overtaken the write that gives the record back.
  cluster.records.clear();
  cluster.add("x", kHere);
  cluster.update();
  CHECK_FALSE(cluster.relocation.is_due());
  CHECK(cluster.relocation.take_summaries().empty());
  cluster.records.clear();
  cluster.add("x");
  cluster.now += kStartFailureReportDelay;
  CHECK(cluster.update().empty());
  CHECK(cluster.next() == Chosen{{"b", {"x"}}});
  cluster.fail_batch("down");
  const auto summaries = cluster.relocation.take_summaries();
  REQUIRE(summaries.size() == 1);
  CHECK(summaries[0].relocated == 0);
  REQUIRE(summaries[0].failures.size() == 1);
  CHECK(summaries[0].failures[0].reason == "down");
}

TEST_CASE("a report has the error of a start although the record comes back before the response") {
  Cluster cluster;
  cluster.add("x");
  cluster.update();
  cluster.next();
  SUBCASE("only in the last attempt") {}
  SUBCASE("in each attempt") {
    cluster.give_back(0);
    cluster.update();
  }
  cluster.fail_batch("the database is down");
  cluster.update();
  REQUIRE(cluster.next() == Chosen{{"b", {"x"}}});
  cluster.now += kStartFailureReportDelay;
  cluster.give_back(0);
  cluster.update();
  const auto summaries = cluster.relocation.take_summaries();
  REQUIRE(summaries.size() == 1);
  REQUIRE(summaries[0].failures.size() == 1);
  CHECK(summaries[0].failures[0].reason.ends_with("the database is down"));
}

TEST_CASE("a late response does not replace the error of a newer start") {
  Cluster cluster;
  cluster.add("x");
  cluster.update();
  REQUIRE(cluster.next() == Chosen{{"a", {"x"}}});
  const Relocation::Batch overtaken = cluster.batches[0];
  cluster.give_back(0);
  cluster.update();
  REQUIRE(cluster.next() == Chosen{{"b", {"x"}}});
  cluster.fail_batch("the newer error");
  CHECK(cluster.relocation.finish(overtaken, {{"x", "the older error"}}, cluster.now).empty());
  cluster.update();
  cluster.next();
  cluster.now += kStartFailureReportDelay;
  cluster.give_back(0);
  cluster.update();
  const auto summaries = cluster.relocation.take_summaries();
  REQUIRE(summaries.size() == 1);
  REQUIRE(summaries[0].failures.size() == 1);
  CHECK(summaries[0].failures[0].reason.ends_with("the newer error"));
}

TEST_CASE("an actor that has failed does not return after its name was used and released") {
  Cluster cluster;
  cluster.add("x");
  cluster.update();
  cluster.next();
  cluster.fail_batch("down");
  cluster.records.clear();
  cluster.update();
  CHECK(cluster.next().empty());
  cluster.update();
  CHECK_FALSE(cluster.relocation.has_missing());
}

TEST_CASE("an open request holds back no other start") {
  Cluster cluster;
  cluster.targets[1].actors = 10;
  cluster.add("fails");
  cluster.add("hangs");
  cluster.update();
  REQUIRE(cluster.next() == Chosen{{"a", {"fails", "hangs"}}});
  const Relocation::Batch open = cluster.batches[0];
  cluster.update();
  CHECK_FALSE(cluster.relocation.is_due());

  SUBCASE("one of its actors has failed") {
    cluster.give_back(0);
    cluster.update();
    CHECK(cluster.next() == Chosen{{"b", {"fails"}}});
    CHECK(cluster.relocation.finish(open, {{"fails", "down"}}, cluster.now) ==
          std::vector<std::string>{"hangs"});
    CHECK(cluster.relocation.finish(cluster.batches[0], {}, cluster.now) ==
          std::vector<std::string>{"fails"});
  }
  SUBCASE("another actor is missing") {
    cluster.add("later");
    cluster.update();
    CHECK(cluster.next() == Chosen{{"a", {"later"}}});
  }
  SUBCASE("its target has left") {
    std::erase(cluster.present, "a");
    cluster.targets.erase(cluster.targets.begin());
    cluster.update();
    CHECK(cluster.next() == Chosen{{"b", {"fails", "hangs"}}});
  }
  SUBCASE("another member was responsible meanwhile") {
    cluster.relocation.clear();
    cluster.update();
    CHECK(cluster.next() == Chosen{{"a", {"fails", "hangs"}}});
    CHECK(cluster.relocation.finish(open, {}, cluster.now).empty());
  }
}

TEST_CASE("a failure is reported by name, and tried again later") {
  Cluster cluster;
  cluster.add("fine");
  cluster.add("odd", kGone, {}, "Unknown");
  cluster.update();
  CHECK(cluster.next() == Chosen{{"a", {"fine"}}});
  cluster.relocation.finish(cluster.batches[0], {}, cluster.now);
  cluster.records.erase(cluster.records.begin());
  for (int attempt = 0; attempt < 2; ++attempt) {
    CHECK(cluster.relocation.take_summaries().empty());
    cluster.now += kStartFailureReportDelay / 2;
    cluster.update();
    CHECK(cluster.next().empty());
  }
  auto summaries = cluster.relocation.take_summaries();
  REQUIRE(summaries.size() == 1);
  CHECK(summaries[0].relocated == 1);
  REQUIRE(summaries[0].failures.size() == 1);
  CHECK(summaries[0].failures[0].name == "odd");
  CHECK(summaries[0].failures[0].reason == "no other node has the kind Unknown");
  cluster.update();
  CHECK_FALSE(cluster.relocation.is_busy());

  // A node with the kind joins.
  CHECK(cluster.next().empty());
  cluster.targets.push_back({{.id = "C", .status = {.remoting = "c"}}, {"unknown"}});
  CHECK(cluster.relocation.has_missing());
  cluster.update();
  CHECK(cluster.next() == Chosen{{"c", {"odd"}}});
  cluster.relocation.finish(cluster.batches[0], {}, cluster.now);
  summaries = cluster.relocation.take_summaries();
  REQUIRE(summaries.size() == 1);
  CHECK(summaries[0].relocated == 1);
}

TEST_CASE("what another leader has started is done") {
  Cluster cluster;
  cluster.add("x");
  cluster.update();
  cluster.records.clear();
  cluster.add("x", kHere);
  CHECK(cluster.update().empty());
  CHECK_FALSE(cluster.relocation.is_busy());
  CHECK(cluster.next().empty());
}

TEST_CASE("relocation follows pins, policies, weights and versions") {
  Cluster cluster;
  cluster.targets[1].actors = 5;
  SUBCASE("a pin, which overrides the policy") {
    cluster.rules.pins["x"] = "B";
    cluster.rules.policies["order"].exclude = {"B"};
  }
  SUBCASE("an exclusion") {
    cluster.rules.policies["order"].exclude = {"A"};
  }
  SUBCASE("the role of a policy") {
    cluster.rules.policies["default"].role = "gpu";
  }
  SUBCASE("a weight") {
    cluster.targets[1].status.weight = 1'000;
  }
  SUBCASE("a version") {
    cluster.targets[0].status.app_version = "1.9";
    cluster.targets[1].status.app_version = "1.10";
  }
  cluster.add("x");
  cluster.update();
  CHECK(cluster.next() == Chosen{{"b", {"x"}}});
}

TEST_CASE("an actor is relocated against the rules if no other member starts it") {
  Cluster cluster;
  cluster.rules.pins["x"] = "gone";
  cluster.rules.policies["order"].exclude = {"A"};
  cluster.add("x");
  cluster.update();
  REQUIRE(cluster.next() == Chosen{{"b", {"x"}}});
  cluster.fail_batch("no room");
  cluster.update();
  CHECK(cluster.next() == Chosen{{"a", {"x"}}});
}

TEST_CASE("a singleton goes to the oldest member that can run it") {
  Cluster cluster;
  cluster.targets[0].actors = 100;
  cluster.add("one");
  cluster.add("batch", kGone, "gpu");
  internalpb::Actor singleton;
  for (StoreEntry& entry : cluster.records) {
    CHECK(singleton.ParseFromString(entry.value));
    singleton.mutable_singleton();
    entry.value = singleton.SerializeAsString();
  }
  cluster.update();
  CHECK(cluster.next() == Chosen{{"a", {"one"}}, {"b", {"batch"}}});
}

TEST_CASE("an actor that its node has given up is missing, although that node is present") {
  Cluster cluster;
  cluster.sessions.push_back(kGone);
  cluster.present.push_back(kGone.node);
  NodeSession none = kGone;
  none.number = NodeSession::kNone;
  cluster.add("offered", none);
  CHECK(cluster.update().size() == 1);
  CHECK(cluster.next() == Chosen{{"a", {"offered"}}});
}

TEST_CASE("a producer with a queue of GoAkt waits for a Go node") {
  Cluster cluster;
  cluster.add("consumer");
  internalpb::Actor record;
  REQUIRE(record.ParseFromString(cluster.records[0].value));
  record.mutable_reliable_delivery()->mutable_producer()->set_durable_queue_id("queue");
  cluster.records[0].value = record.SerializeAsString();
  cluster.update();
  CHECK(cluster.next().empty());
  CHECK(cluster.relocation.first_missing(1, cluster.now).at(0).reason ==
        "it uses a queue of GoAkt, and no Go node has the kind Order");
  cluster.targets[1].abilities = abilities_of({});
  cluster.update();
  CHECK(cluster.next() == Chosen{{"b", {"consumer"}}});
}

}  // namespace relocation_test
