// Compares the messages of discovery providers with recordings of GoAkt's nodes.

#include "discovery/common/dns_message.h"
#include "discovery/mdns/internal/mdns_service.h"
#include "discovery/selfmanaged/internal/broadcast_message.h"
#include "goakt/remote/wire/nats_message.h"
#include "tests/golden/golden.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>

namespace discovery_test {

using namespace goakt::discovery;
using goakt::wire::NatsMessage;
using namespace golden;

namespace {

std::string text(const Json& vector, const char* key) {
  return vector.value(key, std::string());
}

std::string bytes(const Json& vector) {
  return from_hex(text(vector, "bytes"));
}

NatsMessage::Kind kind_of(const std::string& name) {
  if (name == "leaving") return NatsMessage::Kind::leaving;
  return name == "request" ? NatsMessage::Kind::request : NatsMessage::Kind::response;
}

// Records by name and type. Those of addresses are left out, because GoAkt has others.
std::set<std::pair<std::string, int>> service_records(const std::string& packet) {
  std::set<std::pair<std::string, int>> records;
  const auto message = DnsMessage::decode(packet);
  REQUIRE(message);
  for (const DnsRecord& record : message->records)
    if (record.type != DnsType::a && record.type != DnsType::aaaa)
      records.emplace(record.name, static_cast<int>(record.type));
  return records;
}

}  // namespace

TEST_CASE("broadcasts are those of GoAkt") {
  judge_each("discovery", "broadcasts.jsonl", [](const Json& vector) {
    const auto node = decode_broadcast(bytes(vector));
    REQUIRE(node);
    CHECK(node->system == text(vector, "system"));
    CHECK(node->address == text(vector, "address"));
    CHECK(encode_broadcast(*node) == bytes(vector));
  });
}

TEST_CASE("messages through NATS are those of GoAkt") {
  judge_each("discovery", "nats.jsonl", [](const Json& vector) {
    const NatsMessage expected{kind_of(text(vector, "kind")), text(vector, "address")};
    CHECK(NatsMessage::decode(bytes(vector)) == expected);
    CHECK(to_hex(expected.encode()) == text(vector, "bytes"));
  });
}

TEST_CASE("nodes of GoAkt are understood that publish themselves by multicast DNS") {
  judge_each("discovery", "mdns.jsonl", [](const Json& vector) {
    const std::string kind = text(vector, "kind");
    const std::string instance = text(vector, "instance");
    const MdnsService service({.system = "orders", .address = "10.9.0.3:17946"},
                              {.instance = instance.empty() ? "goakt-node" : instance});
    LanMessage expected;
    expected.is_question = kind == "query";
    expected.is_goodbye = kind == "goodbye";
    if (kind != "query" && kind != "probe") {
      expected.nodes = {text(vector, "host") + ":17946"};
      const auto theirs = service_records(bytes(vector));
      const auto ours = service_records(service.announcement());
      CHECK(std::includes(ours.begin(), ours.end(), theirs.begin(), theirs.end()));
    }
    CHECK(service.read(bytes(vector)) == expected);

    const auto message = DnsMessage::decode(bytes(vector));
    REQUIRE(message);
    CHECK(DnsMessage::decode(message->encode()) == message);
  });
}

}  // namespace discovery_test
