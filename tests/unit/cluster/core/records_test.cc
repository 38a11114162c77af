#include "goakt/cluster/records/replica.h"
#include "goakt/cluster/records/rule_kinds.h"
#include "goakt/testkit/internal/memory_copy.h"
#include "record_members.h"

#include <doctest/doctest.h>

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

namespace records_test {

using namespace record_members;
using cluster::kCordons;
using cluster::kPins;
using records::Snapshot;
using records::Transaction;
using Member = Members::Member;

// Returns the pins as KEY=VALUE, and the keys of the cordons.
std::string contents(const Member& member) {
  std::string text;
  const Snapshot snapshot = member.records->cached();
  for (const auto& record : snapshot.list(kPins)) text += record.key + "=" + record.value + " ";
  for (const auto& record : snapshot.list(kCordons)) text += record.key + " ";
  return text;
}

Result<bool> pin(Members& all, const Member& member, const std::string& key,
                 const std::string& node) {
  return all.change(member, [&](Transaction& change) { change.put(kPins, key, node); });
}

Result<bool> unpin(Members& all, const Member& member, const std::string& key) {
  return all.change(member, [&](Transaction& change) { change.remove(kPins, key); });
}

Result<bool> cordon(Members& all, const Member& member, const std::string& node) {
  return all.change(member,
                    [&](Transaction& change) { change.put(kCordons, node, cluster::Cordon()); });
}

void pin_many(Members& all, const Member& member, int count, const std::string& node) {
  REQUIRE(all.change(member, [&](Transaction& change) {
    for (int i = 0; i < count; ++i) change.put(kPins, "many-" + std::to_string(i), node);
  }));
}

std::vector<cluster::StoreEntry> segments(Members& all) {
  return *all.await<std::vector<cluster::StoreEntry>>([&]() {
    return static_cast<cluster::Store&>(all.store).list(records::RegistryJournal::kSegmentPrefix);
  });
}

TEST_CASE("members follow changes, and of two changes of one record only the first is made") {
  for (const DatabaseIs database : {DatabaseIs::absent, DatabaseIs::up}) {
    Members all(database);
    const Member first = all.add(), second = all.add();
    std::vector<std::string> followed;
    second.records->follow([&](const Snapshot& before, const Snapshot& after) {
      for (const std::string& key : after.changed_keys(kPins.name, before)) followed.push_back(key);
    });
    Transaction late(second.records->cached()), unrelated = late;
    late.put(kPins, "a", std::string("n2"));
    unrelated.put(kPins, "b", std::string("n2"));
    REQUIRE(pin(all, first, "a", "n1"));
    std::vector<bool> outcomes;
    for (const Transaction& one : {late, unrelated})
      second.records->commit(one, [&](Result<bool> done) { outcomes.push_back(*done); });
    all.pass(1100ms);
    CHECK((outcomes == std::vector<bool>{false, true}));
    CHECK(contents(first) == "a=n1 b=n2 ");

    const records::Revision former = first.records->cached().get(kPins, "a")->revision;
    REQUIRE(unpin(all, first, "a"));
    all.pass(1100ms);
    CHECK((followed == std::vector<std::string>{"a", "b", "a"}));
    const Member third = all.add();
    CHECK(contents(third) == "b=n2 ");
    REQUIRE(pin(all, third, "a", "n1"));
    CHECK(third.records->cached().get(kPins, "a")->revision > former);
  }
}

TEST_CASE(
    "a change of many records takes effect whole or not at all, wherever the registry fails") {
  const std::string large(10'000, 'x');
  for (std::size_t writes = 0;; ++writes) {
    Members all;
    const Member writer = all.add(), reader = all.add();
    writer.registry->writes_left = writes;
    const Result<bool> changed = all.change(writer, [&](Transaction& change) {
      for (int i = 0; i < 100; ++i) change.put(kPins, std::to_string(i), large);
    });
    all.pass(3s);
    for (const Member& member : {writer, reader, all.add()})
      CHECK(member.records->cached().list(kPins).size() == (changed ? 100 : 0));
    if (!changed) continue;
    CHECK(writes > 4);
    break;
  }
}

TEST_CASE("a record that is too large is refused") {
  Members all;
  const Result<bool> changed = pin(all, all.add(), "a", std::string(512 << 10, 'x'));
  REQUIRE(!changed);
  CHECK(changed.error().is(ErrorCode::invalid_argument));
}

TEST_CASE("after a partition, all members have the changes and removals of both sides") {
  Members all;
  const Member left = all.add(), right = all.add();
  for (const char* key : {"both", "changed", "gone-left", "gone-right", "revived"})
    REQUIRE(pin(all, left, key, "old"));
  all.pass(2s);
  right.registry->target = &all.other_store;
  REQUIRE(pin(all, right, "both", "early"));
  REQUIRE(pin(all, right, "revived", "right"));
  all.pass(1s);
  REQUIRE(pin(all, left, "both", "late"));
  REQUIRE(pin(all, right, "changed", "right"));
  REQUIRE(unpin(all, left, "gone-left"));
  REQUIRE(unpin(all, right, "gone-right"));
  REQUIRE(unpin(all, left, "revived"));
  SUBCASE("the map of the left side wins") {
    right.registry->target = &all.store;
  }
  SUBCASE("the other one wins") {
    left.registry->target = &all.other_store;
  }
  all.pass(3s);
  for (const Member& member : {left, right}) {
    CHECK(contents(member) == "both=late changed=right revived=right ");
    const Snapshot merged = member.records->cached();
    CHECK((merged.get(kPins, "both")->rivals == std::vector<std::string>{"early"}));
    CHECK(merged.get(kPins, "changed")->rivals.empty());
  }
  REQUIRE(pin(all, right, "both", "late"));
  all.pass(2s);
  CHECK(left.records->cached().get(kPins, "both")->rivals.empty());
}

TEST_CASE("members fill a registry again that has been restored, or has lost all or one entry") {
  Members all;
  const Member member = all.add();
  REQUIRE(pin(all, member, "a", "old"));
  REQUIRE(pin(all, member, "b", "old"));
  const auto restore = all.store.back_up();
  REQUIRE(pin(all, member, "a", "new"));
  REQUIRE(unpin(all, member, "b"));
  SUBCASE("restored") {
    restore();
  }
  SUBCASE("lost") {
    all.store.clear();
  }
  SUBCASE("broken") {
    const cluster::StoreEntry lost = segments(all).front();
    all.store.remove(lost.key, lost.version, [](Result<cluster::StoreWrite>) {});
  }
  const Member newcomer = all.add();
  all.pass(3s);
  CHECK(contents(member) == "a=new ");
  CHECK(contents(newcomer) == "a=new ");
}

TEST_CASE("the registry does not grow with the number of changes") {
  Members all;
  const Member member = all.add(), reader = all.add();
  for (int i = 0; i < 1'000; ++i) REQUIRE(pin(all, member, "a", std::to_string(i)));
  all.pass(2s);
  CHECK(segments(all).size() < 150);
  CHECK(contents(reader) == "a=999 ");
}

TEST_CASE("an old version neither replaces nor rivals a newer one, however many have written it") {
  const records::Row first{.kind = "pin", .key = "a", .value = "first", .writers = {{1, 1}}};
  records::Row last = first;
  for (records::Revision revision = 2; revision < 50; ++revision) {
    records::Row next{.kind = "pin", .key = "a"};
    next.succeed(&last, revision, revision);
    last = next;
    CHECK((records::merge(first, last) == last));
    CHECK((records::merge(last, first) == last));
  }
  CHECK(last.writers.size() == records::Row::kMaxWriters);
}

TEST_CASE("a removal is forgotten when it is old and all journals have it") {
  records::Replica replica({records::Place::registry, records::Place::file});
  const records::Row removal{.kind = "pin", .key = "a", .writers = {{1, 1}}};
  const records::Row later{.kind = "pin", .key = "b", .value = "", .writers = {{1, 20'000}}};
  replica.absorb(records::Place::registry, {{removal, later}});
  CHECK(replica.snapshot().find("pin", "a") != nullptr);
  replica.absorb(records::Place::file, replica.rows_for(records::Place::file, false));
  CHECK(replica.snapshot().find("pin", "a") == nullptr);
}

TEST_CASE("without the database, members keep their records, and only cordons change") {
  Members all(DatabaseIs::up);
  const Member first = all.add(), second = all.add();
  REQUIRE(pin(all, first, "a", "n1"));
  all.pass(2s);
  SUBCASE("it refuses") {
    all.state = DatabaseIs::down;
  }
  SUBCASE("it hangs") {
    all.state = DatabaseIs::silent;
  }
  const TimePoint begun = all.clock.now();
  REQUIRE(cordon(all, first, "n2"));
  CHECK(all.clock.now() - begun <= 2s);
  const Result<bool> refused = all.change(first, [](Transaction& change) {
    change.put(kPins, "b", std::string("n1"));
    change.put(kCordons, "n3", cluster::Cordon());
  });
  REQUIRE(!refused);
  CHECK(refused.error().is(ErrorCode::state_unavailable));
  all.pass(4s);
  CHECK(contents(second) == "a=n1 n2 ");
  CHECK(!first.records->unsaved_reason().empty());

  first.records->close();
  all.state = DatabaseIs::up;
  all.pass(30s);
  CHECK(second.records->unsaved_reason().empty());
  second.records->close();
  all.store.clear();
  CHECK(contents(all.add()) == "a=n1 n2 ");
}

TEST_CASE("a change whose response the database has lost reaches all members, whole") {
  Members all(DatabaseIs::up);
  const Member first = all.add(), second = all.add();
  all.state = DatabaseIs::losing_responses;
  CHECK(!all.change(first, [](Transaction& change) {
    for (const char* key : {"a", "b"}) change.put(kPins, key, std::string("n1"));
  }));
  all.pass(3s);
  CHECK(contents(first) == "a=n1 b=n1 ");
  CHECK(contents(second) == "a=n1 b=n1 ");
}

TEST_CASE("a restore of the database restores the records, but keeps the cordons") {
  Members all(DatabaseIs::up);
  const Member member = all.add();
  REQUIRE(pin(all, member, "a", "n1"));
  const auto backup = storage::copy_memory(*all.engine);
  REQUIRE(pin(all, member, "b", "n1"));
  REQUIRE(cordon(all, member, "n2"));
  all.engine = backup;
  all.pass(3min);
  CHECK(contents(member) == "a=n1 n2 ");
}

TEST_CASE("members with and without a database have the same records, and the database gets all") {
  Members all(DatabaseIs::up);
  const Member first = all.add();
  REQUIRE(pin(all, first, "a", "n1"));
  REQUIRE(pin(all, first, "b", "n1"));
  all.state = DatabaseIs::absent;
  const Member without = all.add();
  all.state = DatabaseIs::up;
  all.pass(4s);
  CHECK(contents(without) == "a=n1 b=n1 ");
  REQUIRE(pin(all, without, "c", "n2"));
  REQUIRE(unpin(all, without, "a"));
  REQUIRE(unpin(all, first, "b"));
  all.pass(2s);
  for (const Member& member : {first, without}) {
    CHECK(contents(member) == "c=n2 ");
    member.records->close();
  }
  all.store.clear();
  CHECK(contents(all.add()) == "c=n2 ");
}

TEST_CASE("the datacenter that serves the store takes the records of the former cluster") {
  Members all(DatabaseIs::up);
  REQUIRE(pin(all, all.add(), "a", "n1"));
  const Member standby = all.add("test.nyc", "test", false);
  const Member owner = all.add("test.fra", "test");
  REQUIRE(pin(all, standby, "b", "n2"));
  REQUIRE(pin(all, owner, "c", "n1"));
  CHECK(contents(standby) == "b=n2 ");
  CHECK(contents(all.add("test.fra", "test")) == "a=n1 c=n1 ");
  CHECK(contents(all.add("test.sfo", "test")) == "");
}

TEST_CASE("changes beside 10,000 records cause about the same traffic as beside ten") {
  for (const DatabaseIs database : {DatabaseIs::absent, DatabaseIs::up}) {
    const auto traffic_beside = [&](int count) {
      Members all(database);
      const Member writer = all.add(), reader = all.add();
      pin_many(all, writer, count, "n1");
      all.pass(2s);
      all.registry_traffic = {};
      all.database_requests = 0;
      for (int i = 0; i < 100; ++i) {
        REQUIRE(pin(all, writer, "a", std::to_string(i)));
        if (i % 50 == 49) all.pass(1100ms);
      }
      CHECK(reader.records->cached().get(kPins, "a")->value == "99");
      return Traffic{all.registry_traffic.requests + all.database_requests,
                     all.registry_traffic.bytes};
    };
    const Traffic few = traffic_beside(10), many = traffic_beside(10'000);
    // A reader lists a small journal in one request, but gets the news of a large one singly.
    CHECK(many.requests <= few.requests * 3 / 2);
    CHECK(many.bytes <= few.bytes * 5 / 4);
  }
}

TEST_CASE("an idle member reads one small entry in a second, and the database once in a minute") {
  Members all(DatabaseIs::up);
  const Member member = all.add();
  pin_many(all, member, 100, "n1");
  REQUIRE(cordon(all, member, "n2"));
  all.pass(1500ms);
  all.registry_traffic = {};
  all.database_requests = 0;
  all.pass(10min);
  CHECK(all.registry_traffic.requests == 600);
  CHECK(all.registry_traffic.bytes == 600 * 36);
  CHECK(all.database_requests <= 10);
}

}  // namespace records_test
