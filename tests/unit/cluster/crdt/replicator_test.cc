#include "goakt/cluster/crdt/core/replicator.h"

#include "goakt/base/hash.h"
#include "goakt/cluster/crdt/core/messages.h"
#include "goakt/cluster/crdt/core/snapshot.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <chrono>
#include <functional>
#include <limits>
#include <list>
#include <memory>
#include <stdexcept>
#include <string>
#include <vector>

namespace replicator_test {

using namespace goakt;
using namespace goakt::crdt;
using namespace goakt::crdt::core;
using namespace std::chrono_literals;
using Quorum = Replicator::Quorum;

constexpr Duration kTtl = 1h;

struct Member {
  Member(const std::string& name, const std::string& datacenter)
      : address(name),
        store(clock,
              {.writer = name, .tombstone_ttl = kTtl, .max_keys = 50, .max_value_size = 1'000}),
        replicator(store, {.address = name, .datacenter = {datacenter}, .part_size = 2'000}) {}

  Status add(const std::string& key, const std::string& element) {
    return store.open(key)->update(
        Type::set, [&](Value& set, Writer& writer) { set.add(Element::of(element), writer); });
  }

  std::size_t size(const std::string& key) {
    const Content content = store.open(key)->read();
    return content.value ? content.value->size() : 0;
  }

  std::vector<Output> outputs() {
    replicator.advance();
    return replicator.take_outputs();
  }

  Status receive(const Replicator::Message& message) {
    return replicator.receive("go", message).status;
  }

  std::string address;
  FakeClock clock;
  Store store;
  Replicator replicator;
  bool is_reachable = true;
};

// Members whose messages arrive immediately, unless one of the two ends is unreachable.
struct Network {
  Member& add(const std::string& name, const std::string& datacenter = "home") {
    return members.emplace_back(name, datacenter);
  }

  // Makes all members one cluster.
  void join() {
    for (Member& member : members) {
      std::vector<Peer> peers;
      for (const Member& other : members)
        if (&other != &member) peers.push_back({other.address});
      member.replicator.set_peers(peers);
    }
    is_joined = true;
    run();
  }

  void run(Duration time = {}) {
    for (Member& member : members) member.clock.advance(time);
    for (bool has_sent = true; std::exchange(has_sent, false);) {
      for (Member& from : members) {
        for (const Output& output : from.outputs()) {
          deliver(from, output);
          has_sent = true;
        }
      }
    }
  }

  void deliver(Member& from, const Output& output) {
    bytes += output.message->ByteSizeLong();
    largest = std::max(largest, output.message->ByteSizeLong());
    std::shared_ptr<const Replicator::Message> reply;
    for (Member& to : members) {
      const bool is_for =
          output.kind == Output::Kind::publish ? is_joined : to.address == output.to;
      if (is_for && from.is_reachable && to.is_reachable)
        reply = to.replicator.receive(from.address, *output.message).reply;
    }
    if (output.kind == Output::Kind::ask) from.replicator.answered(output.ask, reply.get());
  }

  std::list<Member> members;
  bool is_joined = false;
  std::size_t bytes = 0;
  std::size_t largest = 0;
};

// What GoAkt publishes when it adds its element number `counter`.
internalpb::CRDTDelta go_delta(const std::string& element, std::uint64_t counter) {
  internalpb::CRDTDelta delta;
  write_key("k", Type::set, *delta.mutable_key());
  delta.set_origin_node("go");
  auto& set = *delta.mutable_data()->mutable_or_set();
  (*set.mutable_clock())["g"] = counter;
  auto& entry = *set.add_entries();
  entry.set_element(Element::of(element).frame());
  auto& dot = *entry.add_dots();
  dot.set_node_id("g");
  dot.set_counter(counter);
  return delta;
}

ErrorCode code_of(const Status& status) {
  REQUIRE_FALSE(status);
  return status.error().code();
}

TEST_CASE("replicator: a key is published at once, and then at most every 10 ms") {
  Member a("a", "home");
  REQUIRE(a.add("k", "x"));
  CHECK(a.outputs().size() == 1);
  for (const char* element : {"y", "z"}) {
    REQUIRE(a.add("k", element));
    a.clock.advance(4ms);
    CHECK(a.outputs().empty());
  }
  CHECK(a.replicator.advance() == a.clock.now() + 2ms);
  a.clock.advance(2ms);
  const std::vector<Output> outputs = a.outputs();
  REQUIRE(outputs.size() == 1);
  Member b("b", "home");
  CHECK(b.receive(*outputs[0].message));
  CHECK(b.size("k") == 3);
  a.clock.advance(10ms);
  CHECK(a.outputs().empty());
}

TEST_CASE("replicator: a large value is published less often") {
  FakeClock clock;
  Store store(clock, {.writer = "a"});
  Replicator replicator(store, {.address = "a"});
  REQUIRE(store.open("k")->update(Type::register_, [](Value& value, Writer& writer) {
    value.assign(Element::of(std::string(1'000'000, 'x')), writer);
  }));
  CHECK(replicator.advance() >= clock.now() + 250ms);
}

TEST_CASE("replicator: a late member gets a large store in parts, and then only digests flow") {
  Network network;
  Member& a = network.add("a");
  for (int key = 0; key < 20; ++key) REQUIRE(a.add(std::to_string(key), std::string(900, 'x')));
  network.run();
  Member& b = network.add("b");
  network.join();
  for (int key = 0; key < 20; ++key) CHECK(b.size(std::to_string(key)) == 1);
  CHECK(network.largest <= 2'000);
  network.bytes = 0;
  network.run(30s);
  CHECK(network.bytes > 0);
  CHECK(network.bytes < 900);
}

TEST_CASE("replicator: a new member has caught up when its peers have answered or timed out") {
  Network network;
  Member& a = network.add("a");
  Member& b = network.add("b");
  REQUIRE(a.add("k", "x"));
  a.is_reachable = false;
  network.join();
  network.run(500ms);
  CHECK_FALSE(b.replicator.has_caught_up());
  SUBCASE("answered") {
    a.is_reachable = true;
    network.run(500ms);
    CHECK(b.size("k") == 1);
  }
  SUBCASE("timed out") {
    for (int attempt = 0; attempt < 3; ++attempt) network.run(500ms);
  }
  CHECK(a.replicator.has_caught_up());
  CHECK(b.replicator.has_caught_up());
}

TEST_CASE("replicator: values that differ after equally many updates converge") {
  Network network;
  Member& a = network.add("a");
  Member& b = network.add("b");
  network.join();
  b.is_reachable = false;
  REQUIRE(a.add("k", "x"));
  REQUIRE(b.add("k", "y"));
  network.run();
  b.is_reachable = true;
  network.run(30s);
  CHECK(a.size("k") == 2);
  CHECK(b.size("k") == 2);
}

TEST_CASE("replicator: a deletion reaches an absent member and expires, whatever the clocks say") {
  Network network;
  Member& a = network.add("a");
  Member& b = network.add("b");
  SUBCASE("ahead") {
    b.clock.set_wall(a.clock.wall() + 10 * kTtl);
  }
  SUBCASE("behind") {
    b.clock.set_wall(a.clock.wall() - 10 * kTtl);
  }
  network.join();
  REQUIRE(a.add("k", "x"));
  network.run();
  b.is_reachable = false;
  REQUIRE(a.store.open("k")->erase());
  network.run(kTtl / 2);
  REQUIRE(b.size("k") == 1);
  b.is_reachable = true;
  network.run(kTtl / 2 - 1min);
  CHECK(code_of(a.add("k", "y")) == ErrorCode::data_deleted);
  CHECK(code_of(b.add("k", "y")) == ErrorCode::data_deleted);
  network.run(1min);
  CHECK(b.add("k", "y"));
  network.run(30s);
  CHECK(a.size("k") == 1);
}

TEST_CASE("replicator: a sync counts the members that hold the value") {
  Network network;
  Member& a = network.add("a");
  Member& b = network.add("b");
  Member& c = network.add("c");
  network.join();
  SUBCASE("one is unreachable") {
    c.is_reachable = false;
  }
  SUBCASE("one replies, but has another type") {
    REQUIRE(c.store.open("k")->merge(Value(Type::flag)));
  }
  REQUIRE(b.store.open("k")->merge(*Value::decode(go_delta("b", 1).data())));
  REQUIRE(a.add("k", "a"));
  const std::uint64_t all = *a.replicator.sync("k", Quorum::all, 1s);
  const std::uint64_t majority = *a.replicator.sync("k", Quorum::majority, 1s);
  network.run();
  std::vector<SyncResult> results = a.replicator.take_results();
  REQUIRE(results.size() == 1);
  CHECK((results[0].id == majority && results[0].is_complete()));
  CHECK(a.size("k") == 2);
  network.run(1s);
  results = a.replicator.take_results();
  REQUIRE(results.size() == 1);
  CHECK((results[0].id == all && results[0].confirmed == 2 && results[0].needed == 3));
}

TEST_CASE("replicator: syncs are limited, and so are their asks to a peer that hangs") {
  Member a("a", "home");
  a.replicator.set_peers({{"b"}});
  a.outputs();
  for (std::size_t count = 0; count < Replicator::kMaxSyncs; ++count)
    REQUIRE(a.replicator.sync("k", Quorum::all, 1s));
  CHECK_FALSE(a.replicator.sync("k", Quorum::all, 1s));
  const std::vector<Output> asks = a.outputs();
  REQUIRE(asks.size() == 64);
  a.replicator.answered(asks[0].ask, nullptr);
  CHECK(a.outputs().size() == 1);
}

TEST_CASE("replicator: a delta of GoAkt removes no element, and the whole set is read") {
  Member a("a", "home");
  CHECK(a.receive(go_delta("x", 1)));
  CHECK(a.receive(go_delta("y", 2)));
  CHECK(a.size("k") == 2);
  const std::vector<Output> outputs = a.outputs();
  REQUIRE(outputs.size() == 1);
  CHECK((outputs[0].kind == Output::Kind::ask && outputs[0].to == "go"));
  internalpb::CRDTReadResponse without_x;
  *without_x.mutable_key() = go_delta("y", 2).key();
  *without_x.mutable_data() = go_delta("y", 2).data();
  a.replicator.answered(outputs[0].ask, &without_x);
  CHECK(a.size("k") == 1);
}

TEST_CASE("replicator: a digest without hashes gets what has changed, and sometimes everything") {
  Member a("a", "home");
  a.replicator.set_peers({{"go", false}});
  internalpb::CRDTDigest digest;
  auto& entry = *digest.add_entries();
  write_key("k", Type::set, *entry.mutable_key());
  entry.set_version(1'000);
  const auto answer = [&] {
    a.clock.advance(1s);
    a.outputs();
    CHECK(a.receive(digest));
    const std::vector<Output> outputs = a.outputs();
    return outputs.empty() ? "" : outputs[0].message->GetDescriptor()->name();
  };
  REQUIRE(a.add("k", "x"));
  CHECK(answer() == "CRDTFullState");
  CHECK(answer() == "");
  REQUIRE(a.add("k", "y"));
  CHECK(answer() == "CRDTFullState");
  CHECK(answer() == "");
  CHECK(answer() == "CRDTFullState");
  REQUIRE(a.store.open("k")->erase());
  CHECK(answer() == "CRDTTombstone");
}

TEST_CASE("replicator: a malformed, huge or wrongly typed delta changes nothing") {
  using Delta = internalpb::CRDTDelta;
  const std::vector<std::function<void(Delta&)>> damages = {
      [](Delta& delta) { delta.clear_key(); },
      [](Delta& delta) { delta.clear_data(); },
      [](Delta& delta) { delta.mutable_key()->set_id(std::string(256, 'k')); },
      [](Delta& delta) { delta.mutable_key()->set_data_type(internalpb::CRDTDataType(0)); },
      [](Delta& delta) { delta.mutable_key()->set_data_type(internalpb::CRDTDataType(99)); },
      [](Delta& delta) { write_key("new", Type::flag, *delta.mutable_key()); },
      [](Delta& delta) { write_value("k", Value(Type::flag), delta); },
      [](Delta& delta) { delta.mutable_data()->mutable_or_set()->add_entries()->set_element("?"); },
      [](Delta& delta) { delta = go_delta(std::string(5'000, 'x'), 1); },
  };
  Member a("a", "home");
  REQUIRE(a.add("k", "x"));
  const std::string before = encode_snapshot(a.store);
  for (const auto& damage : damages) {
    Delta delta = go_delta("y", 1);
    damage(delta);
    CHECK_FALSE(a.receive(delta));
  }
  CHECK_FALSE(a.receive(internalpb::CRDTKey()));
  CHECK_FALSE(a.receive(internalpb::CRDTTombstone()));
  CHECK_FALSE(a.receive(internalpb::CRDTReadRequest()));
  const auto restored_value = [](const std::string& snapshot) {
    Member other("b", "home");
    REQUIRE(restore_snapshot(other.store, snapshot));
    REQUIRE(other.store.entries().size() == 1);
    return other.store.open("k")->read().value;
  };
  CHECK((restored_value(encode_snapshot(a.store)) == restored_value(before)));
}

TEST_CASE("replicator: the time of a tombstone of GoAkt 4.6 cannot extend its life") {
  Member a("a", "home");
  internalpb::CRDTDigest digest;
  auto& tombstone = *digest.add_tombstones();
  write_key("k", Type::set, *tombstone.mutable_key());
  tombstone.set_deleted_at_nanos(std::numeric_limits<std::int64_t>::min());
  CHECK(a.receive(digest));
  CHECK(a.add("k", "x"));
  tombstone.set_deleted_at_nanos(std::numeric_limits<std::int64_t>::max());
  CHECK(a.receive(digest));
  CHECK_FALSE(a.add("k", "x"));
  a.clock.advance(kTtl);
  CHECK(a.add("k", "x"));
}

TEST_CASE("replicator: changes reach another datacenter after an outage, each key once") {
  Network network;
  Member& a = network.add("a");
  Member& far = network.add("far", "away");
  a.replicator.set_datacenters({{"away", {"gone", "far"}}});
  far.is_reachable = false;
  for (int round = 0; round < 4; ++round) {
    for (int key = 0; key < 20; ++key)
      REQUIRE(a.add(std::to_string(key), std::string(100, static_cast<char>('a' + round))));
    network.run(5s);
  }
  REQUIRE(a.store.open("0")->erase());
  far.is_reachable = true;
  network.run(5s);
  network.run(5s);
  CHECK(far.store.open("0")->read().tombstone);
  for (int key = 1; key < 20; ++key) CHECK(far.size(std::to_string(key)) == 4);
  CHECK(network.largest <= 2'000);
  network.run(1s);
  network.bytes = 0;
  network.run(5s);
  CHECK(network.bytes == 0);
}

TEST_CASE("store: a snapshot restores values, and tombstones for the rest of their lives") {
  Member a("a", "home");
  REQUIRE(a.add("k", "x"));
  REQUIRE(a.store.open("gone")->erase());
  a.clock.advance(kTtl / 4);
  const std::string snapshot = encode_snapshot(a.store);
  Member b("b", "home");
  b.clock.advance(kTtl / 2);
  CHECK_FALSE(restore_snapshot(b.store, snapshot.substr(0, snapshot.size() - 1)));
  CHECK_FALSE(restore_snapshot(b.store, ""));
  CHECK(b.store.entries().empty());
  REQUIRE(restore_snapshot(b.store, snapshot));
  CHECK(b.size("k") == 1);
  b.clock.advance(kTtl / 2 - 1s);
  CHECK_FALSE(b.add("gone", "x"));
  b.clock.advance(1s);
  CHECK(b.add("gone", "x"));
}

// The snapshots of a cluster in which "gone" and "reused" were deleted while one member was down.
struct Absence {
  // The remaining member runs for `lasting` after the deletions.
  explicit Absence(Duration lasting) {
    Network network;
    Member& stays = network.add("stays");
    Member& leaves = network.add("leaves");
    network.join();
    for (const char* key : {"kept", "gone", "reused"}) REQUIRE(stays.add(key, "old"));
    network.run();
    REQUIRE(leaves.add("unsent", "old"));
    outdated = encode_snapshot(leaves.store);
    for (const char* key : {"gone", "reused"}) REQUIRE(stays.store.open(key)->erase());
    stays.clock.advance(lasting);
    if (lasting >= kTtl) REQUIRE(stays.add("reused", "new"));
    current = encode_snapshot(stays.store);
  }

  std::string outdated;
  std::string current;
};

// Adds a member long after all snapshots were taken, and lets it join.
Member& start_late(Network& network, const std::string& name, const std::string& snapshot = {}) {
  Member& member = network.add(name);
  member.clock.advance(100 * kTtl);
  if (!snapshot.empty()) REQUIRE(restore_snapshot(member.store, snapshot));
  network.join();
  return member;
}

TEST_CASE("snapshots: after a long stop, all data is kept and no deleted key returns") {
  for (const Duration lasting : {Duration(1min), 3 * kTtl}) {
    const Absence absence(lasting);
    std::vector<std::string> order{absence.outdated, absence.current, ""};
    std::sort(order.begin(), order.end());
    do {
      Network network;
      for (const std::string& snapshot : order)
        start_late(network, std::to_string(network.members.size()), snapshot);
      for (int round = 0; round < 2; ++round) network.run(30s);
      for (Member& member : network.members) {
        CHECK(member.size("kept") == 1);
        CHECK(member.size("unsent") == 1);
        CHECK(member.store.open("gone")->read().empty());
        CHECK(member.size("reused") == (lasting >= kTtl ? 1U : 0U));
      }
      REQUIRE(network.members.front().add("gone", "new"));
      network.run();
      for (Member& member : network.members) CHECK(member.size("gone") == 1);
    } while (std::next_permutation(order.begin(), order.end()));
  }
}

TEST_CASE("snapshots: a deletion outlasts all members that have seen its tombstone") {
  const Absence absence(3 * kTtl);
  Network network;
  start_late(network, "witness", absence.current);
  Member& replacement = start_late(network, "replacement");
  network.members.pop_front();
  Member& returned = start_late(network, "returned", absence.outdated);
  for (Member* member : {&replacement, &returned}) {
    CHECK(member->store.open("gone")->read().empty());
    REQUIRE(member->size("reused") == 1);
    CHECK(member->store.open("reused")->read().value->contains(Element::of(std::string("new"))));
  }
}

TEST_CASE("snapshots: a new value replaces an obsolete one, even if it arrives first") {
  const Absence absence(3 * kTtl);
  Network here, there;
  Member& current = start_late(here, "current", absence.current);
  Member& returned = start_late(there, "returned", absence.outdated);
  REQUIRE(current.add("reused", "newer"));
  for (const Output& output : current.outputs()) CHECK(returned.receive(*output.message));
  CHECK(returned.size("reused") == 2);
}

TEST_CASE("snapshots: one of release 3 is restored, and its deleted keys do not return") {
  const Absence absence(3 * kTtl);
  internalpb::CRDTSnapshot old;
  REQUIRE(old.ParseFromString(absence.outdated.substr(16)));
  for (auto& entry : *old.mutable_state()->mutable_entries())
    entry.mutable_key()->clear_created_at_nanos();
  const std::string body = old.SerializeAsString();
  Network network;
  Member& returned = start_late(network, "returned", stable_hash_text(body, 16) + body);
  CHECK(returned.size("gone") == 1);
  start_late(network, "current", absence.current);
  CHECK(returned.size("gone") == 0);
  CHECK(returned.size("unsent") == 1);
}

TEST_CASE("store: only the latest deletions are remembered") {
  FakeClock clock;
  Store store(clock, {.writer = "a", .tombstone_ttl = kTtl, .max_deletions = 2});
  for (const char* key : {"c", "b", "a"}) {
    REQUIRE(store.open(key)->erase());
    clock.advance(kTtl);
  }
  static_cast<void>(store.entries());
  clock.advance(1s);
  const auto entries = store.entries();
  REQUIRE(entries.size() == 2);
  CHECK(entries.front()->id() == "a");
  CHECK(entries.back()->id() == "b");
}

TEST_CASE("store: keys and sizes are limited") {
  Member a("a", "home");
  CHECK(code_of(a.add("", "x")) == ErrorCode::invalid_argument);
  CHECK(code_of(a.add("\xff", "x")) == ErrorCode::invalid_argument);
  CHECK(code_of(a.add("k", std::string(5'000, 'x'))) == ErrorCode::state_too_large);
  CHECK(a.size("k") == 0);
  const std::string large(975, 'x');
  REQUIRE(a.add("k", large));
  CHECK(code_of(a.add("k", "y")) == ErrorCode::state_too_large);
  CHECK(a.size("k") == 1);

  const auto entry = a.store.open("k");
  for (const char writer : std::string("bcdef")) {
    Member other(std::string(1, writer), "home");
    REQUIRE(other.add("k", std::string(900, writer)));
    const Result<bool> merged = entry->merge(*other.store.open("k")->read().value);
    if (writer == 'b' || writer == 'f') CHECK(merged.has_value() == (writer == 'b'));
  }
  CHECK(entry->read().value->bytes() <= 4'000);
  CHECK(entry->update(Type::set,
                      [&](Value& set, Writer& by) { set.remove(Element::of(large), by); }));
  CHECK_FALSE(entry->read().value->contains(Element::of(large)));

  for (int key = 1; key < 50; ++key) REQUIRE(a.store.open(std::to_string(key))->erase());
  CHECK(code_of(a.add("more", "x")) == ErrorCode::overloaded);
  a.clock.advance(kTtl);
  CHECK(a.add("yet more", "x"));
}

TEST_CASE("store: watchers learn of real changes only") {
  Member a("a", "home");
  const auto entry = a.store.open("k");
  int calls = 0;
  auto watcher = std::make_shared<const Entry::Watcher>([&] {
    entry->read();
    ++calls;
  });
  entry->watch(watcher);
  CHECK(a.receive(go_delta("x", 1)));
  CHECK(a.receive(go_delta("x", 1)));
  CHECK(entry->update(Type::set, [](Value&, Writer&) {}));
  CHECK(calls == 1);
  const auto failing = [](Value& set, Writer& writer) {
    set.add(Element::of(true), writer);
    throw std::runtime_error("failed");
  };
  CHECK_THROWS((void)entry->update(Type::set, failing));
  CHECK(calls == 2);
  CHECK(entry->erase());
  CHECK(entry->erase());
  CHECK(calls == 3);
  watcher.reset();
  a.clock.advance(kTtl);
  CHECK(a.add("k", "x"));
  CHECK(calls == 3);
}

}  // namespace replicator_test
