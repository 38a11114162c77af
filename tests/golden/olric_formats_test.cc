// Compares hashes and data formats of the distributed map with recordings of Olric's members.

#include "goakt/base/formats/msgpack.h"
#include "goakt/cluster/dmap/fragment_pack.h"
#include "goakt/cluster/dmap/hash.h"
#include "goakt/cluster/dmap/resp.h"
#include "goakt/cluster/dmap/ring.h"
#include "goakt/cluster/dmap/routing_table.h"
#include "tests/golden/golden.h"

#include <algorithm>
#include <map>
#include <utility>

namespace olric_formats_test {

using namespace goakt;
using namespace goakt::dmap;
using namespace golden;
using golden::Json;

namespace {

std::string text(const Json& vector, const char* key) {
  return vector.at(key).get<std::string>();
}

std::string bytes(const Json& vector, const char* key) {
  return from_hex(text(vector, key));
}

MemberRecord member_of(const std::string& name, const Json& fields) {
  return {.name = name,
          .name_hash = std::stoull(text(fields, "name_hash")),
          .id = std::stoull(text(fields, "id")),
          .birthdate = fields.at("birthdate").get<std::int64_t>(),
          .meta = fields.value("meta", "")};
}

// Splits an encoded map into the bytes of its keys and values.
std::vector<std::pair<std::string, std::string>> split_map(std::string_view map) {
  msgpack::Reader reader(map);
  const auto head = reader.next();
  REQUIRE(head);
  std::vector<std::pair<std::string, std::string>> pairs;
  const auto value = [&] {
    const auto rest = reader.rest();
    REQUIRE(reader.skip());
    return std::string(rest.substr(0, rest.size() - reader.rest().size()));
  };
  for (std::uint64_t i = 0; i < head->number; ++i) {
    auto key = value();
    pairs.emplace_back(std::move(key), value());
  }
  CHECK(reader.rest().empty());
  return pairs;
}

// Olric writes the partitions in random order.
auto sorted_partitions(std::string_view table) {
  auto partitions = split_map(table);
  std::ranges::sort(partitions);
  return partitions;
}

using Members = std::map<std::string, MemberRecord>;

void check_table(const std::string& payload, const Json& expected, const Members& members) {
  const auto table = RoutingTable::decode(payload, expected.size());
  REQUIRE(table);
  for (const auto& [partition, route] : expected.items()) {
    const auto records = [&](const char* key) {
      std::vector<MemberRecord> list;
      for (const auto& name : route.at(key)) list.push_back(members.at(name.get<std::string>()));
      return list;
    };
    CHECK(table->routes[std::stoul(partition)] == Route{records("owners"), records("backups")});
  }
  const bool nil_backups = payload.find("Backups\xc0") != payload.npos;
  for (const std::size_t first : {std::size_t{0}, expected.size() - 1})
    CHECK(sorted_partitions(table->encode(first, nil_backups)) == sorted_partitions(payload));
}

// Checks everything that receivers use. The other fields describe the storage of the sender.
void check_fragment(std::string_view payload, const Json& entries) {
  const auto pack = FragmentPack::decode(payload);
  REQUIRE(pack);
  std::map<std::uint64_t, std::uint64_t> offsets(pack->offsets.begin(), pack->offsets.end());
  CHECK(offsets.size() == entries.size());
  for (const auto& expected : entries) {
    const auto offset = offsets.find(std::stoull(text(expected, "hkey")));
    REQUIRE(offset != offsets.end());
    CHECK(offset->second == expected.at("offset").get<std::uint64_t>());
    const auto entry = Entry::decode_first(std::string_view(pack->entries).substr(offset->second));
    REQUIRE(entry);
    CHECK(entry->key == text(expected, "key"));
    CHECK(entry->expiry == expected.at("ttl").get<std::int64_t>());
    CHECK(entry->timestamp == expected.at("timestamp").get<std::int64_t>());
    CHECK(entry->last_access == expected.at("last_access").get<std::int64_t>());
    CHECK(entry->value == bytes(expected, "value"));
  }

  const auto ours = split_map(pack->encode());
  const auto theirs = split_map(payload);
  REQUIRE(ours.size() == theirs.size());
  for (std::size_t i = 0; i + 1 < ours.size(); ++i) CHECK(ours[i] == theirs[i]);
  const auto table_of = [](const auto& fields) {
    return split_map(msgpack::Reader(fields.back().second).next()->bytes);
  };
  const auto our_table = table_of(ours);
  const auto their_table = table_of(theirs);
  REQUIRE(our_table.size() == their_table.size());
  for (std::size_t i = 0; i < our_table.size(); ++i) {
    CHECK(our_table[i].first == their_table[i].first);
    const auto name = our_table[i].first.substr(1);
    if (name != "Allocated" && name != "Inuse" && name != "Garbage" && name != "OffsetIndex")
      CHECK(our_table[i].second == their_table[i].second);
  }
}

}  // namespace

TEST_CASE("keys have the hashes and partitions of Olric") {
  judge_each("olric", "keys.jsonl", [](const Json& vector) {
    const auto key = bytes(vector, "key_hex");
    const auto hash = hash_key(text(vector, "dmap"), key);
    CHECK(std::to_string(hash) == text(vector, "hkey"));
    for (const std::uint64_t partitions : {271, 23, 7})
      CHECK(hash % partitions == vector.at("part_" + std::to_string(partitions)));
    CHECK(std::to_string(xxh3(key)) == text(vector, "xxh3_key"));
    CHECK(std::to_string(xxh64(key)) == text(vector, "xxh64_key"));
  });
  judge_each("olric", "ring.jsonl", [](const Json& vector) {
    const auto input = vector.contains("text") ? text(vector, "text") : bytes(vector, "bytes");
    CHECK(std::to_string(xxh3(input)) == text(vector, "hash"));
  });
}

TEST_CASE("partitions have the owners and backups of Olric") {
  judge_each("olric", "owners.jsonl", [](const Json& vector) {
    std::vector<std::string> names;
    for (const auto& member : vector.at("members")) names.push_back(text(member, "name"));
    const auto partitions = vector.at("partitions").get<std::size_t>();
    const Ring ring(names, partitions);
    const Ring reversed({names.rbegin(), names.rend()}, partitions);
    for (std::size_t partition = 0; partition < partitions; ++partition) {
      const auto owner = ring.owner(partition);
      CHECK(owner == vector.at("primary").at(partition).get<std::size_t>());
      CHECK(owner == names.size() - 1 - reversed.owner(partition));
      for (const std::size_t copies : {2, 3}) {
        const auto& closest = vector.at("closest" + std::to_string(copies));
        if (closest.is_null()) continue;
        auto members = ring.backups(partition, copies - 1);
        members.insert(members.begin(), owner);
        CHECK(members == closest.at(partition).get<std::vector<std::size_t>>());
      }
    }
  });
}

TEST_CASE("records of members are encoded like Olric's") {
  judge_each("olric", "members.jsonl", [](const Json& vector) {
    const auto record = member_of(text(vector, "name"), vector);
    CHECK(MemberRecord::make(record.name, record.birthdate, record.meta) == record);
    CHECK(xxh64(bytes(vector, "id_input")) == record.id);
    CHECK(to_hex(record.encode()) == text(vector, "msgpack"));
    CHECK(MemberRecord::decode(bytes(vector, "msgpack")) == record);
  });
}

TEST_CASE("entries are encoded like Olric's") {
  judge_each("olric", "entries.jsonl", [](const Json& vector) {
    const auto key = bytes(vector, "key_hex");
    const auto value = bytes(vector, "value");
    const Entry entry{.key = key,
                      .expiry = vector.at("ttl").get<std::int64_t>(),
                      .timestamp = vector.at("timestamp").get<std::int64_t>(),
                      .last_access = vector.at("last_access").get<std::int64_t>(),
                      .value = value};
    CHECK(to_hex(entry.encode()) == text(vector, "encoded"));
    CHECK(Entry::decode(bytes(vector, "encoded")) == entry);
  });
}

TEST_CASE("fragments of Olric are decoded, and encoded with the same entries") {
  judge_each("olric", "tables.jsonl", [](const Json& vector) {
    check_fragment(bytes(vector, "fragment_msgpack"), vector.at("table").at("entries"));
  });
  judge_each("olric", "fragment_moves.jsonl", [](const Json& vector) {
    const auto request = bytes(vector, "request");
    Arguments arguments;
    REQUIRE(parse_request(request, arguments) == request.size());
    REQUIRE(arguments.size() == 2);
    const auto pack = FragmentPack::decode(arguments[1]);
    REQUIRE(pack);
    CHECK(pack->partition == vector.at("part_id").get<std::uint64_t>());
    CHECK(static_cast<int>(pack->kind) == vector.at("kind").get<int>());
    CHECK(pack->map == text(vector, "name"));
    check_fragment(arguments[1], vector.at("entries"));
  });
}

TEST_CASE("routing tables of Olric are decoded, and encoded with the same partitions") {
  judge_each("olric", "routing_encode.jsonl", [](const Json& vector) {
    Members members;
    for (const auto& member : vector.at("members"))
      members[text(member, "name")] = member_of(text(member, "name"), member);
    const auto payload = bytes(vector, "payload");
    CHECK(std::to_string(xxh64(payload)) == text(vector, "signature"));
    check_table(payload, vector.at("table"), members);
  });
  judge_each("olric", "routing_updates.jsonl", [](const Json& vector) {
    if (vector.value("payload", Json()).is_null()) return;
    Members members;
    for (const auto& [name, member] : vector.at("members").items())
      members[name] = member_of(name, member);
    const auto payload = bytes(vector, "payload");
    CHECK(std::to_string(xxh64(payload)) == text(vector, "signature"));
    check_table(payload, vector.at("table"), members);
  });
}

TEST_CASE("responses to routing tables are encoded like Olric's") {
  judge_each("olric", "leftover_reports.jsonl", [](const Json& vector) {
    const auto partitions = [&](const char* key) {
      return vector.at(key).is_null() ? std::vector<std::uint64_t>()
                                      : vector.at(key).get<std::vector<std::uint64_t>>();
    };
    const LeftOverReport report{partitions("partitions"), partitions("backups")};
    CHECK(to_hex(report.encode()) == text(vector, "payload"));
    const auto decoded = LeftOverReport::decode(bytes(vector, "payload"));
    REQUIRE(decoded);
    CHECK(*decoded == report);
  });
}

}  // namespace olric_formats_test
