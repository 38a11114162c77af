// Malformed entries, fragments and routing tables. tests/golden compares valid ones with Olric's.

#include "goakt/cluster/dmap/fragment_pack.h"
#include "goakt/cluster/dmap/hash.h"
#include "goakt/cluster/dmap/routing_table.h"

#include <doctest/doctest.h>

#include <chrono>
#include <string>

namespace formats_test {

using namespace goakt;
using namespace goakt::dmap;

namespace {

const Entry kEntry{.key = "actors::a", .expiry = 5000, .timestamp = 3, .value = "some value"};

FragmentPack sample_pack() {
  FragmentPack pack{.partition = 7, .kind = CopyKind::backup, .map = "goakt.dmap"};
  for (const std::string key : {"a", "b", ""})
    pack.add(hash_key(pack.map, key), {.key = key, .value = "v"});
  return pack;
}

RoutingTable sample_table() {
  const auto a = MemberRecord::make("127.0.0.1:1", 1, "{}");
  const auto b = MemberRecord::make("127.0.0.1:2", 2, "{}");
  return {{{{a}, {b}}, {{a, b}, {a}}, {{b}, {}}}};
}

// Decodes all truncations, which must be rejected, and all changes of one byte, which may be valid.
template <class Decode>
void check_damage(const std::string& bytes, const Decode& is_valid) {
  CHECK(is_valid(bytes));
  for (std::size_t size = 0; size < bytes.size(); ++size)
    CHECK(!is_valid(std::string(bytes, 0, size)));
  for (std::size_t at = 0; at < bytes.size(); ++at) {
    for (const int value : {0x00, 0x7f, 0x80, 0xc0, 0xc1, 0xc6, 0xdf, 0xff}) {
      auto changed = bytes;
      changed[at] = static_cast<char>(value);
      (void)is_valid(changed);
    }
  }
}

// Replaces `from`, which must occur.
std::string replaced(std::string bytes, std::string_view from, std::string_view to) {
  const auto at = bytes.find(from);
  REQUIRE(at != bytes.npos);
  return bytes.replace(at, from.size(), to);
}

}  // namespace

TEST_CASE("an entry is accepted only with the lengths that it declares") {
  const auto bytes = kEntry.encode();
  CHECK(bytes.size() == kEntry.size());
  check_damage(bytes, [](const std::string& changed) {
    const auto entry = Entry::decode(changed);
    return entry && entry->encode() == changed;
  });
  CHECK(!Entry::decode(bytes + "x"));
  CHECK(Entry::decode_first(bytes + "x") == kEntry);
  CHECK(!Entry::decode_first(replaced(bytes, std::string("\0\0\0\x0a", 4), "\xff\xff\xff\xff")));
}

TEST_CASE("an entry expires at the millisecond that it names") {
  using std::chrono::milliseconds;
  CHECK(!kEntry.is_expired(WallTime(milliseconds(5000)) - std::chrono::nanoseconds(1)));
  CHECK(kEntry.is_expired(WallTime(milliseconds(5000))));
  CHECK(!Entry{}.is_expired(WallTime(milliseconds(5000))));
}

TEST_CASE("a fragment is decoded without loss") {
  const auto pack = sample_pack();
  const auto decoded = FragmentPack::decode(pack.encode());
  REQUIRE(decoded);
  CHECK(decoded->partition == 7);
  CHECK(decoded->kind == CopyKind::backup);
  CHECK(decoded->map == pack.map);
  CHECK(decoded->entries == pack.entries);
  CHECK(decoded->offsets == pack.offsets);
}

TEST_CASE("a damaged fragment is rejected") {
  check_damage(sample_pack().encode(),
               [](const std::string& bytes) { return FragmentPack::decode(bytes).has_value(); });
  CHECK(FragmentPack::decode("\xc1").error().message() ==
        "msgpack: unexpected code=c1 decoding map length");

  auto pack = sample_pack();
  pack.offsets[1].second = pack.entries.size();
  CHECK(!FragmentPack::decode(pack.encode()));
  pack.offsets[1].second = ~std::uint64_t{0};
  CHECK(!FragmentPack::decode(pack.encode()));
  pack = sample_pack();
  pack.entries.pop_back();
  CHECK(!FragmentPack::decode(pack.encode()));
}

TEST_CASE("a fragment with the hash of another key is rejected") {
  auto pack = sample_pack();
  ++pack.offsets[0].first;
  CHECK(FragmentPack::decode(pack.encode()).error().message() ==
        "invalid entry at offset 0 of the fragment");
  pack = sample_pack();
  pack.map = "other.map";
  CHECK(!FragmentPack::decode(pack.encode()));
}

TEST_CASE("a routing table is decoded from any partition on") {
  const auto table = sample_table();
  for (const bool nil_backups : {false, true}) {
    for (std::size_t first = 0; first < 3; ++first) {
      const auto decoded = RoutingTable::decode(table.encode(first, nil_backups), 3);
      REQUIRE(decoded);
      CHECK(*decoded == table);
    }
  }
  CHECK(table.encode(0, false) != table.encode(1, false));
}

TEST_CASE("a damaged routing table is rejected") {
  check_damage(sample_table().encode(0, false), [](const std::string& bytes) {
    const auto table = RoutingTable::decode(bytes, 3);
    if (table)
      for (const Route& route : table->routes) CHECK(!route.owners.empty());
    return table.has_value();
  });
}

TEST_CASE("each partition must be in a routing table once, with an owner") {
  const auto message = [](const std::string& bytes, std::size_t partitions) {
    const auto table = RoutingTable::decode(bytes, partitions);
    return table ? "valid" : table.error().message();
  };
  auto table = sample_table();
  const auto bytes = table.encode(0, false);
  CHECK(message(bytes, 4) == "invalid partition count: 3");
  CHECK(message("\x80", 271) == "invalid partition count: 0");
  CHECK(message("\xc1", 271) == "msgpack: unexpected code=c1 decoding map length");
  const std::string id("\xcf\0\0\0\0\0\0\0\1", 9);
  CHECK(message(replaced(bytes, id, std::string("\xcf\0\0\0\0\0\0\0\0", 9)), 3) ==
        "invalid partition id: 0");
  CHECK(message(replaced(bytes, id, std::string("\xcf\0\0\0\0\0\0\0\3", 9)), 3) ==
        "invalid partition id: 3");
  table.routes[1].owners.clear();
  CHECK(message(table.encode(0, false), 3) == "partition without owner: 1");
}

TEST_CASE("a damaged response to a routing table is rejected") {
  const LeftOverReport report{{1, 270}, {5}};
  check_damage(report.encode(),
               [](const std::string& bytes) { return LeftOverReport::decode(bytes).has_value(); });
}

}  // namespace formats_test
