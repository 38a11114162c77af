// Compares requests, replies and events of the distributed map with recordings of Olric's members.

#include "goakt/cluster/dmap/events.h"
#include "goakt/cluster/dmap/resp.h"
#include "goakt/cluster/dmap/subscriptions.h"
#include "tests/golden/golden.h"

#include <optional>

namespace olric_messages_test {

using namespace goakt;
using namespace goakt::dmap;
using namespace golden;
using golden::Json;

namespace {

void check_request(const Json& vector) {
  const auto bytes = from_hex(vector.at("request").get<std::string>());
  Arguments arguments;
  REQUIRE(parse_request(bytes, arguments) == bytes.size());
  if (!bytes.starts_with('*')) return;
  const Json& expected = vector.at("args");
  REQUIRE(arguments.size() == expected.size());
  for (std::size_t i = 0; i < arguments.size(); ++i)
    CHECK(arguments[i] == (expected[i].is_string()
                               ? expected[i].get<std::string>()
                               : from_hex(expected[i].at("hex").get<std::string>())));
  std::string encoded;
  append_request(encoded, arguments);
  CHECK(encoded == bytes);
}

void check_reply(const Json& vector) {
  const auto bytes = from_hex(vector.at("reply").get<std::string>());
  Reply reply;
  REQUIRE(parse_reply(bytes, reply) == bytes.size());
  CHECK(reply.is_error() == (vector.at("reply_type") == "-"));
  std::string encoded;
  append_reply(encoded, reply);
  CHECK(encoded == bytes);
}

// Returns nothing for the kinds of events that members of this library do not publish.
std::optional<std::string> encode_event(const Json& event) {
  const auto text = [&](const char* key) { return event.at(key).get<std::string>(); };
  const EventSource source{text("source"), event.at("timestamp").get<std::int64_t>()};
  const auto kind = text("kind");
  if (kind == "node-join-event")
    return node_join_event(source, MemberRecord::make(text("node_join"), 0, text("node_meta")));
  if (kind == "node-left-event")
    return node_left_event(source, MemberRecord::make(text("node_left"), 0, text("node_meta")));
  if (kind == "rebalance-complete-event")
    return rebalance_complete_event(source, event.at("epoch").get<std::uint64_t>());
  if (kind != "rebalance-start-event") return std::nullopt;
  for (const auto reason : {TableReason::bootstrap, TableReason::node_join, TableReason::node_left,
                            TableReason::node_update, TableReason::periodic})
    if (to_string(reason) == text("reason"))
      return rebalance_start_event(source, event.at("epoch").get<std::uint64_t>(), reason,
                                   text("node"));
  FAIL("unknown reason");
  return std::nullopt;
}

}  // namespace

TEST_CASE("requests and replies are parsed, and encoded with the same bytes") {
  for (const auto* const file : {"resp_commands.jsonl", "node_traffic.jsonl"}) {
    judge_each("olric", file, [](const Json& vector) {
      if (!vector.at("request").is_null()) check_request(vector);
      check_reply(vector);
    });
  }
}

TEST_CASE("events have the text of Olric's") {
  judge_each("olric", "events.jsonl", [](const Json& vector) {
    CHECK(vector.at("channel") == kEventChannel);
    const auto payload = vector.at("payload").get<std::string>();
    if (const auto event = encode_event(Json::parse(payload))) CHECK(*event == payload);
  });
}

TEST_CASE("subscribers receive the bytes that Olric sends") {
  judge_each("olric", "pubsub_frames.jsonl", [](const Json& vector) {
    const auto event = encode_event(vector.at("event"));
    if (!event || vector.at("frame").is_null()) return;
    std::string received;
    const Subscriptions::Send send = [&](std::string_view bytes) { received += bytes; };
    Subscriptions subscriptions;
    subscriptions.subscribe(std::string(kEventChannel), &send);
    CHECK(subscriptions.publish(kEventChannel, *event) == 1);
    CHECK(to_hex(received) == vector.at("frame").get<std::string>());
  });
}

}  // namespace olric_messages_test
