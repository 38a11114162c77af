#include "goakt/cluster/go/departed_go_nodes.h"

#include "goakt/cluster/names/registry.h"
#include "goakt/cluster/store/actor_record.h"
#include "goakt/cluster/timing.h"

#include <doctest/doctest.h>

#include <chrono>
#include <string>
#include <vector>

namespace departed_go_nodes_test {

using namespace goakt;
using namespace goakt::cluster;
using namespace std::chrono_literals;

namespace {

const NodeAddress kGo = "10.0.0.9:1";
const NodeAddress kOther = "10.0.0.1:1";

std::string record(const std::string& name, bool is_relocatable, const NodeAddress& node = kGo) {
  return ActorRecord{.address = *Address::parse("goakt://sys@" + node.text() + "/" + name),
                     .kind = "main.echo",
                     .relocatable = is_relocatable}
      .encode();
}

StoreEntry entry(const std::string& name, std::string value) {
  return {std::string(kActorPrefix) + name, std::move(value), 7};
}

bool can_be_relocated(const DepartedGoNodes::Change& change) {
  const auto written = ActorRecord::decode(change.value);
  return written && written->relocatable && written->owner.node == kGo &&
         written->owner.birthdate != 0;
}

}  // namespace

TEST_CASE("records of a Go node that has left are changed, those of others are not") {
  DepartedGoNodes nodes;
  const std::vector<StoreEntry> records = {entry("a", record("a", true)),
                                           entry("b", record("b", false)),
                                           entry("c", record("c", true, kOther))};
  CHECK(nodes.update(records, {kGo, kOther}, TimePoint(1h)).empty());
  const auto changes = nodes.update(records, {kOther}, TimePoint(1h));
  REQUIRE(changes.size() == 2);
  CHECK(changes[0].key == "actors::a");
  CHECK(changes[0].version == 7);
  CHECK(can_be_relocated(changes[0]));
  CHECK(changes[1].key == "actors::b");
  CHECK(changes[1].value.empty());
}

TEST_CASE("a Go node that was never seen has left after some time") {
  DepartedGoNodes nodes;
  const std::vector<StoreEntry> records = {entry("a", record("a", true))};
  CHECK(nodes.update(records, {kOther}, TimePoint(1h)).empty());
  CHECK(nodes.update(records, {kOther}, TimePoint(1h) + 4s).empty());
  CHECK(nodes.update(records, {kOther, kGo}, TimePoint(1h) + 5s).empty());
  CHECK(nodes.update(records, {kOther}, TimePoint(1h) + 6s).size() == 1);

  DepartedGoNodes others;
  CHECK(others.update(records, {kOther}, TimePoint(1h)).empty());
  CHECK(others.is_waiting());
  CHECK(others.update(records, {kOther}, TimePoint(1h) + 5s).size() == 1);
  CHECK(!others.is_waiting());
}

TEST_CASE("a Go node that has left long ago is forgotten") {
  DepartedGoNodes nodes;
  CHECK(nodes.update({}, {kGo}, TimePoint(1h)).empty());
  CHECK(nodes.update({}, {}, TimePoint(1h)).empty());
  CHECK(nodes.update({}, {}, TimePoint(3h)).empty());
  CHECK(nodes.update({entry("a", record("a", true))}, {}, TimePoint(3h)).empty());
  CHECK(nodes.is_waiting());
}

TEST_CASE("the actors that a Go node has sent before it left are written once it is gone") {
  DepartedGoNodes nodes;
  nodes.add(kGo, {record("a", true), record("b", true), "garbage"}, {});
  CHECK(nodes.update({}, {kGo}, TimePoint(1h)).empty());
  // Another member runs b already.
  const std::vector<StoreEntry> records = {entry("b", record("b", true, kOther))};
  const auto changes = nodes.update(records, {kOther}, TimePoint(1h));
  REQUIRE(changes.size() == 1);
  CHECK(changes[0].key == "actors::a");
  CHECK(changes[0].version == 0);
  CHECK(can_be_relocated(changes[0]));
  // The change has failed, or the entry was lost.
  CHECK(nodes.is_waiting());
  CHECK(nodes.update(records, {kOther}, TimePoint(1h)).size() == 1);
  // Another member runs it, and then it is stopped.
  CHECK(nodes.update({entry("a", record("a", true, kOther))}, {kOther}, TimePoint(1h)).empty());
  CHECK(!nodes.is_waiting());
  CHECK(nodes.update({}, {kOther}, TimePoint(1h)).empty());
}

TEST_CASE("what a Go leader has not relocated is changed after a minute") {
  DepartedGoNodes nodes;
  const std::vector<StoreEntry> records = {entry("a", record("a", true))};
  const Duration delay = kGoLeaderTime;
  CHECK(nodes.update(records, {kGo, kOther}, TimePoint(1h), delay).empty());
  CHECK(nodes.update(records, {kOther}, TimePoint(1h), delay).empty());
  CHECK(nodes.update(records, {kOther}, TimePoint(1h) + 59s, delay).empty());
  CHECK(nodes.is_waiting());
  CHECK(nodes.update(records, {kOther}, TimePoint(1h) + 60s, delay).size() == 1);
}

TEST_CASE("members that do not lead forget the actors of a Go node when it has left") {
  DepartedGoNodes nodes;
  nodes.add(kGo, {record("a", true)}, {});
  nodes.forget_departed({kGo, kOther});
  nodes.forget_departed({kOther});
  CHECK(nodes.update({}, {kOther}, TimePoint(1h)).empty());
}

}  // namespace departed_go_nodes_test
