#include "goakt/cluster/dmap/member.h"

#include "goakt/base/limits.h"
#include "goakt/cluster/dmap/entry.h"
#include "goakt/cluster/dmap/hash.h"
#include "tests/unit/cluster/dmap/map_cluster.h"

#include <doctest/doctest.h>

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace dmap_member_test {

using namespace goakt;
using namespace goakt::dmap;
using namespace std::chrono_literals;
using test::MapCluster;

const std::string kMap = "goakt.dmap";
const std::string kFirst = "127.0.0.1:7001";
const std::string kSecond = "127.0.0.1:7002";
const std::string kThird = "127.0.0.1:7003";

std::string key(int i) {
  return "actors::" + std::to_string(i);
}

void put_keys(MapCluster& cluster, int count) {
  for (int i = 0; i < count; ++i)
    CHECK(cluster.request(kFirst, {"dm.put", kMap, key(i), "value"}).text == "OK");
}

// Returns the number of keys that the member cannot read.
int missing(MapCluster& cluster, const std::string& member, int count) {
  int result = 0;
  for (int i = 0; i < count; ++i)
    if (cluster.request(member, {"dm.get", kMap, key(i)}).text != "value") ++result;
  return result;
}

TEST_CASE("entries expire on time although the clocks of the members are hours apart") {
  Config config;
  config.partitions = 23;
  config.shares_time = true;
  MapCluster cluster(config);
  const auto put_for_a_minute = [&](const std::string& member) {
    for (int i = 0; i < 50; ++i)
      cluster.request(member, {"dm.put", kMap, key(i), "value", "EX", "60"});
  };
  cluster.add(kFirst);
  put_for_a_minute(kFirst);
  cluster.add(kSecond, 1h);
  cluster.add(kThird, -1h);
  cluster.advance(30s);
  CHECK(missing(cluster, kFirst, 50) == 0);
  cluster.advance(31s);
  CHECK(missing(cluster, kFirst, 50) == 50);

  // An operator corrects a clock.
  cluster.shift_clock(kThird, 0h);
  cluster.advance(2 * config.balance_interval);
  put_for_a_minute(kFirst);
  cluster.remove(kFirst);
  cluster.advance(30s);
  CHECK(missing(cluster, kSecond, 50) == 0);
  cluster.advance(31s);
  CHECK(missing(cluster, kSecond, 50) == 50);
}

TEST_CASE("a single member stores entries") {
  MapCluster cluster;
  cluster.add(kFirst);
  CHECK(cluster.request(kFirst, {"dm.put", kMap, "a", "1"}).text == "OK");
  CHECK(cluster.request(kFirst, {"dm.get", kMap, "a"}).text == "1");
  CHECK(cluster.request(kFirst, {"dm.put", kMap, "a", "2", "NX"}).is_error("KEYFOUND"));
  CHECK(cluster.request(kFirst, {"dm.incr", kMap, "a", "5"}).integer == 6);
  CHECK(cluster.request(kFirst, {"dm.del", kMap, "a", "b"}).integer == 2);
  CHECK(cluster.request(kFirst, {"dm.get", kMap, "a"}).is_error("KEYNOTFOUND"));
}

TEST_CASE("keys with the same hash remain separate entries while members join and crash") {
  // XXH3 adds up a term for each word of a long input, and the changes of these two cancel out.
  std::vector<std::string> keys;
  for (const std::string_view pair : {"ar", "bq", "cp", "do"}) {
    keys.push_back(std::string("actors::xxxxxx") + pair[0] + "xxx0tad" + std::string(120, 'x') +
                   pair[1] + "xxxK8tZ" + std::string(81, 'x'));
    REQUIRE(hash_key(kMap, keys.back()) == hash_key(kMap, keys.front()));
  }
  Config config;
  config.partitions = 7;
  MapCluster cluster(config);
  const auto values = [&](const std::string& member) {
    std::string all;
    for (const std::string& one : keys) {
      const Reply reply = cluster.request(member, {"dm.get", kMap, one});
      all += reply.is_error("KEYNOTFOUND") ? "-" : reply.text;
    }
    return all;
  };
  std::string oldest = "127.0.0.1:7000";
  cluster.add(oldest);
  CHECK(cluster.request(oldest, {"dm.put", kMap, keys[0], "a", "NX"}).text == "OK");
  CHECK(cluster.request(oldest, {"dm.put", kMap, keys[1], "b", "NX"}).text == "OK");
  CHECK(cluster.request(oldest, {"dm.put", kMap, keys[2], "c", "EX", "1"}).text == "OK");
  CHECK(values(oldest) == "abc-");
  cluster.advance(30s);
  CHECK(values(oldest) == "ab--");

  // The partition gets other owners by transfers, and by the promotion of backups.
  for (int port = 7001; port < 7007; ++port) {
    const std::string next = "127.0.0.1:" + std::to_string(port);
    CAPTURE(next);
    cluster.add(next);
    CHECK(values(next) == "ab--");
    cluster.advance(3s);
    CHECK(cluster.request(next, {"dm.put", kMap, keys[2], "c", "NX"}).text == "OK");
    CHECK(cluster.request(next, {"dm.put", kMap, keys[3], "d", "NX"}).text == "OK");
    cluster.request(next, {"dm.del", kMap, keys[3]});
    cluster.remove(std::exchange(oldest, next));
    CHECK(values(next) == "abc-");
    cluster.request(next, {"dm.del", kMap, keys[2]});
  }

  const std::string partition = std::to_string(hash_key(kMap, keys[0]) % config.partitions);
  CHECK(cluster.request(oldest, {"goaktd.list", kMap, partition, "actors::"}).items.size() == 2);
  const Reply page = cluster.request(oldest, {"dm.scan", partition, kMap, "0", "COUNT", "1"});
  REQUIRE(page.items.size() == 2);
  CHECK(page.items[0].text == "0");
  CHECK(page.items[1].items.size() == 2);
}

TEST_CASE("entries remain readable while members join, leave and crash") {
  MapCluster cluster;
  cluster.add(kFirst);
  put_keys(cluster, 300);
  cluster.add(kSecond);
  CHECK(missing(cluster, kFirst, 300) == 0);
  CHECK(missing(cluster, kSecond, 300) == 0);
  cluster.advance(3s);
  cluster.add(kThird);
  CHECK(missing(cluster, kThird, 300) == 0);
  cluster.advance(3s);

  // Each entry has two copies.
  std::size_t entries = 0;
  for (const std::string& name : {kFirst, kSecond, kThird})
    for (const PartitionStatus& partition : cluster.member(name).status().partitions)
      entries += partition.primary_entries + partition.backup_entries;
  CHECK(entries == 600);

  cluster.remove(kFirst);
  CHECK(missing(cluster, kSecond, 300) == 0);
  int taken = 0;
  for (int i = 0; i < 300; ++i)
    if (!cluster.request(kThird, {"dm.put", kMap, key(i), "other", "NX"}).is_error("KEYFOUND"))
      ++taken;
  CHECK(taken == 0);
  cluster.advance(3s);
  cluster.remove(kSecond);
  CHECK(missing(cluster, kThird, 300) == 0);
}

TEST_CASE("a former process loses its partitions, also if its successor has seemed dead") {
  MapCluster cluster;
  cluster.add(kFirst);
  cluster.add(kSecond);
  put_keys(cluster, 20);
  cluster.advance(3s);
  const auto successor =
      MemberRecord::make(kSecond, cluster.clock().wall().time_since_epoch().count(), "{}");
  // A member that has been frozen learns all of this at once.
  cluster.member(kFirst).set_members({successor});
  cluster.member(kFirst).set_members({});
  cluster.add(successor);
  cluster.advance(3s);
  CHECK(missing(cluster, kSecond, 20) == 0);
}

TEST_CASE("a member that has begun a map of its own keeps the backups that it finds") {
  MapCluster cluster;
  cluster.add(kFirst);
  cluster.add(kSecond);
  put_keys(cluster, 100);
  cluster.advance(3s);
  cluster.restart_alone(kSecond);
  cluster.advance(3s);
  CHECK(missing(cluster, kFirst, 100) == 0);
}

TEST_CASE("a coordinator that has not noticed its replacement sends its table again") {
  MapCluster cluster;
  std::vector<MemberRecord> records;
  for (const std::string& name : {kFirst, kSecond, kThird}) {
    cluster.advance(1s);
    records.push_back(
        MemberRecord::make(name, cluster.clock().wall().time_since_epoch().count(), "{}"));
    cluster.add(records.back());
  }
  put_keys(cluster, 20);
  cluster.advance(3s);
  // The first member is frozen, and the third one does not get the table of the second one.
  cluster.member(kSecond).set_members({records[2]});
  cluster.advance(4s);
  REQUIRE(cluster.member(kSecond).status().epoch != cluster.member(kFirst).status().epoch);
  cluster.member(kSecond).set_members({records[0], records[2]});
  cluster.advance(4s);
  CHECK(cluster.member(kSecond).status().epoch == cluster.member(kFirst).status().epoch);
  CHECK(missing(cluster, kSecond, 20) == 0);
}

TEST_CASE("a removed entry does not return") {
  MapCluster cluster;
  cluster.add(kFirst);
  put_keys(cluster, 100);
  cluster.add(kSecond);
  for (int i = 0; i < 100; ++i)
    CHECK(cluster.request(kSecond, {"dm.del", kMap, key(i)}).integer == 1);
  cluster.advance(5s);
  CHECK(missing(cluster, kFirst, 100) == 100);
  cluster.remove(kFirst);
  cluster.advance(5s);
  CHECK(missing(cluster, kSecond, 100) == 100);
}

TEST_CASE("a conditional write depends on the version") {
  MapCluster cluster;
  cluster.add(kFirst);
  cluster.add(kSecond);
  for (int i = 0; i < 20; ++i) {
    const Reply created = cluster.request(kSecond, {"goaktd.write", kMap, key(i), "0", "first"});
    REQUIRE(created.items.size() == 2);
    CHECK(created.items[0].integer == 1);
    const auto entry = Entry::decode(created.items[1].text);
    REQUIRE(entry);
    const std::string version = std::to_string(entry->timestamp);

    const Reply again = cluster.request(kFirst, {"goaktd.write", kMap, key(i), "0", "second"});
    CHECK(again.items[0].integer == 0);
    CHECK(again.items[1].text == created.items[1].text);
    CHECK(cluster.request(kFirst, {"goaktd.write", kMap, key(i), version, "second"})
              .items[0]
              .integer == 1);
    CHECK(cluster.request(kFirst, {"goaktd.remove", kMap, key(i), version}).items[0].integer == 0);
    CHECK(cluster.request(kSecond, {"dm.get", kMap, key(i)}).text == "second");
  }
  std::set<std::string> listed;
  for (int partition = 0; partition < 271; ++partition)
    for (const Reply& entry :
         cluster.request(kFirst, {"goaktd.list", kMap, std::to_string(partition), "actors::"})
             .items)
      listed.insert(std::string(Entry::decode(entry.text)->key));
  CHECK(listed.size() == 20);
}

// The only partition of small_map() takes nine entries with this value.
const std::string kLarge(1'000, 'x');

Config small_map() {
  Config config;
  config.partitions = 1;
  config.max_size = 10'000;
  return config;
}

// Writes keys until the map refuses one, and returns their number.
int fill(MapCluster& cluster, const std::string& prefix) {
  int count = 0;
  while (count < 100 &&
         !cluster.request(kFirst, {"dm.put", kMap, prefix + key(count), kLarge}).is_error())
    ++count;
  return count;
}

TEST_CASE("a full map refuses new names, but takes changes, sessions, renewals and removals") {
  for (const bool has_backup : {false, true}) {
    MapCluster cluster(small_map());
    cluster.add(kFirst);
    if (has_backup) cluster.add(kSecond);
    cluster.advance(2s);
    const auto before = times_reached(Limit::map_size);
    CHECK(fill(cluster, "") == 9);
    CHECK(times_reached(Limit::map_size) == before + 1);
    const auto request = [&](const Arguments& words) { return cluster.request(kFirst, words); };
    CHECK(request({"dm.put", kMap, "new", "value"}).text.find("is full") != std::string::npos);
    CHECK(request({"dm.put", "other", "new", "value"}).is_error());
    CHECK(request({"dm.put", kMap, key(0), kLarge + "longer"}).text == "OK");
    CHECK(request({"dm.put", kMap, "goaktd.nodes::a", "session"}).text == "OK");
    CHECK(request({"dm.put", kMap, "actor-locks::a", "lock", "EX", "60"}).text == "OK");

    // The reserve ends, too.
    CHECK(fill(cluster, "goaktd.") < 20);
    CHECK(request({"dm.put", kMap, key(1), kLarge + "longer"}).is_error());
    CHECK(request({"goaktd.renew", kMap, "goaktd.nodes::a", "PX", "60000"}).integer == 1);
    for (int i = 0; i < 20; ++i) {
      CHECK(!request({"dm.del", kMap, key(i)}).is_error());
      CHECK(!request({"dm.del", kMap, "goaktd." + key(i)}).is_error());
    }
    CHECK(request({"dm.put", kMap, "new", "value"}).text == "OK");
  }
}

TEST_CASE("the entries of a full map move to new members, and survive the loss of their owner") {
  MapCluster cluster(small_map());
  cluster.add(kFirst);
  const int count = fill(cluster, "");
  cluster.add(kSecond);
  cluster.advance(3s);
  cluster.remove(kFirst);
  cluster.advance(3s);
  for (int i = 0; i < count; ++i)
    CHECK(cluster.request(kSecond, {"dm.get", kMap, key(i)}).text == kLarge);
}

TEST_CASE("a backup takes more than its owner would, but not without bound") {
  MapCluster cluster(small_map());
  cluster.add(kFirst);
  cluster.add(kSecond);
  cluster.advance(3s);
  int refused = 0;
  for (int i = 0; i < 40; ++i) {
    const std::string name = key(i);
    const std::string entry = Entry{.key = name, .value = kLarge}.encode();
    // The owner ignores the request.
    for (const std::string& member : {kFirst, kSecond})
      if (cluster.request(member, {"dm.putentry", kMap, name, entry}).is_error()) ++refused;
  }
  CHECK(refused == 12);
}

TEST_CASE("a member forgets former members, however many come and go") {
  MapCluster cluster(small_map());
  cluster.add(kFirst);
  put_keys(cluster, 5);
  const auto before = times_reached(Limit::map_former_members);
  for (int i = 0; i < 4'200; ++i) {
    const std::string name = "127.0.0.2:" + std::to_string(i + 1);
    cluster.member(kFirst).set_members({MemberRecord::make(name, INT64_MAX / 2 + i, "{}")});
    cluster.run();
  }
  // The table has shrunk, or else each further member would find it full.
  CHECK(times_reached(Limit::map_former_members) == before + 1);
  cluster.member(kFirst).set_members({});
  cluster.advance(3s);
  CHECK(missing(cluster, kFirst, 5) == 0);
}

TEST_CASE("a short interval between tables leaves time for other work") {
  Config config;
  config.push_interval = 1s;
  MapCluster cluster(config);
  const auto second = MemberRecord::make(kSecond, INT64_MAX / 2, "{}");
  cluster.add(kFirst);
  cluster.add(second);
  cluster.advance(3s);
  int tables = 0;
  Duration report_time{};
  cluster.on_request = [&](const Arguments& arguments) {
    if (arguments[0] == "goaktd.report") cluster.clock().advance(report_time);
    if (arguments[0] == "internal.node.updaterouting") ++tables;
  };
  SUBCASE("the coordinator pauses even if a table takes longer than the interval") {
    report_time = 2s;
    cluster.advance(3s);
    CHECK(tables == 3);
  }
  SUBCASE("a handover is not interrupted") {
    // This member never acknowledges the table.
    const auto silent = MemberRecord::make("127.0.0.2:1", INT64_MAX / 2 + 1, "{}");
    cluster.member(kFirst).set_members({second, silent});
    cluster.advance(15s);
    CHECK(tables == 1);
    cluster.advance(15s);
    CHECK(tables == 2);
  }
}

}  // namespace dmap_member_test
