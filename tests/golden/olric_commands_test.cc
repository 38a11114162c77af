// The commands of a client to a cluster of three members, in their order, and the replies.

#include "goakt/cluster/dmap/entry.h"
#include "goakt/cluster/dmap/events.h"
#include "goakt/cluster/dmap/resp_session.h"
#include "goakt/cluster/dmap/routing_table.h"
#include "tests/golden/golden.h"
#include "tests/unit/cluster/dmap/map_cluster.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace golden_olric_commands_test {

using namespace goakt::dmap;
using namespace std::chrono_literals;
using golden::Json;
using test::MapCluster;

constexpr std::size_t kPartitions = 23;

// A connection to one of the members.
class Client {
 public:
  Client(MapCluster& cluster, const std::string& member)
      : cluster_(cluster),
        session_(
            cluster.member(member), [this](std::string_view bytes) { received_ += bytes; }, [] {}) {
  }

  // Returns the reply.
  std::string request(const std::string& bytes) {
    received_.clear();
    session_.receive(bytes);
    cluster_.run();
    for (int step = 0; received_.empty() && step < 100; ++step) cluster_.advance(50ms);
    return received_;
  }

 private:
  MapCluster& cluster_;
  std::string received_;
  Session session_;
};

// Times and expiries differ from those of the recording.
void check_entry(const std::string& ours, const std::string& recorded) {
  const auto entry = Entry::decode(ours);
  const auto expected = Entry::decode(recorded);
  REQUIRE(entry);
  REQUIRE(expected);
  CHECK(entry->key == expected->key);
  CHECK(entry->value == expected->value);
  CHECK((entry->expiry == 0) == (expected->expiry == 0));
}

std::vector<std::string> sorted_keys(const Reply& page) {
  std::vector<std::string> keys;
  for (const Reply& key : page.items.at(1).items) keys.push_back(key.text);
  std::sort(keys.begin(), keys.end());
  return keys;
}

// The owner of a partition keeps no backups of it, which Olric would.
constexpr const char* kBackupOfOwner = "getentry RC reads it";

void check_reply(const Json& vector, const std::string& ours, const std::string& recorded) {
  Reply reply;
  Reply expected;
  REQUIRE(parse_reply(ours, reply).value_or(0) == ours.size());
  REQUIRE(parse_reply(recorded, expected).value_or(0) == recorded.size());
  if (vector["note"] == kBackupOfOwner) {
    CHECK(reply.is_error("KEYNOTFOUND"));
    return;
  }
  REQUIRE(reply.kind == expected.kind);

  const std::string command = vector["args"].empty() ? "" : vector["args"][0].get<std::string>();
  const bool has_value = expected.kind == Reply::Kind::bulk;
  if (has_value && (command == "dm.getentry" || vector["args"].back() == "RW"))
    return check_entry(reply.text, expected.text);
  if (has_value && command == "internal.node.fetchrouting") {
    const auto table = RoutingTable::decode(reply.text, kPartitions);
    REQUIRE(table);
    CHECK(*table == RoutingTable::decode(expected.text, kPartitions));
    return;
  }
  if (has_value && command == "stats") {
    const Json stats = Json::parse(reply.text);
    const Json known = Json::parse(expected.text);
    for (const auto& [key, value] : known.items()) CHECK(stats.contains(key));
    return;
  }
  if (command == "dm.lock" && !expected.is_error()) {
    CHECK(reply.text.size() == expected.text.size());
    return;
  }
  if (command == "dm.scan" && !expected.is_error()) {
    CHECK(reply.items.at(0) == expected.items.at(0));
    CHECK(sorted_keys(reply) == sorted_keys(expected));
    return;
  }
  CHECK(ours == recorded);
}

// Returns true for the commands of Olric that GoAkt never sends, and that members therefore lack.
bool is_omitted(const Json& args) {
  return !args.empty() &&
         (args[0] == "dm.getput" || args[0] == "dm.incrbyfloat" || args[0] == "dm.plocklease");
}

// Stores what an omitted command stored in the recording, because later replies depend on it.
void store_result(Client& client, const Json& args, const std::string& recorded) {
  Reply reply;
  REQUIRE(parse_reply(recorded, reply).value_or(0) == recorded.size());
  if (reply.is_error()) return;
  const std::string map = args[1];
  const std::string key = args[2];
  const std::string value = args[0] == "dm.getput" ? args[3].get<std::string>() : reply.text;
  CHECK(client.request(encode_request({"dm.put", map, key, value})) == "+OK\r\n");
}

TEST_CASE("three members reply to each command as those of Olric") {
  const std::vector<Json> vectors = golden::load("olric", "resp_commands.jsonl");
  const auto members = std::find_if(vectors.begin(), vectors.end(), [](const Json& vector) {
    return vector["note"] == "cluster.members";
  });
  if (members == vectors.end()) return;

  MapCluster cluster({.partitions = kPartitions, .replicas = 2});
  for (const Json& member : (*members)["reply_value"]) {
    cluster.add(MemberRecord::make(member[0], member[1].get<std::int64_t>(), member[3]));
    cluster.advance(5s);
  }
  std::map<std::string, std::unique_ptr<Client>> clients;
  for (const Json& member : (*members)["reply_value"]) {
    const std::string name = member[0];
    clients[name] = std::make_unique<Client>(cluster, name);
    // GoAkt's nodes subscribe to the events of their own member.
    clients["events " + name] = std::make_unique<Client>(cluster, name);
    clients["events " + name]->request(encode_request({"subscribe", kEventChannel}));
  }

  golden::Summary summary("commands");
  for (const Json& vector : vectors) {
    const std::string note = vector["note"];
    const std::string node = vector["node"];
    summary.add("command");
    summary.judge(node + " " + note, [&] {
      if (note.find("after expiry") != std::string::npos) cluster.advance(300ms);
      auto& client = clients[note.starts_with("subscriber") ? "subscriber" : node];
      if (client == nullptr) client = std::make_unique<Client>(cluster, node);
      const std::string request =
          vector["request"].is_null()
              ? encode_request({"dm.put", "goakt.dmap", "actors::pub-14",
                                std::string(std::size_t{4} * 1024 * 1024, 'z')})
              : golden::from_hex(vector["request"].get<std::string>());
      const std::string ours = client->request(request);
      const std::string recorded = golden::from_hex(vector["reply"].get<std::string>());
      if (!is_omitted(vector["args"])) return check_reply(vector, ours, recorded);
      CHECK(ours.starts_with("-ERR unknown command"));
      store_result(*client, vector["args"], recorded);
    });
  }
  CHECK(summary.of("command") > 0);
}

}  // namespace golden_olric_commands_test
