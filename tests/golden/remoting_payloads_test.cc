// Decodes every recorded payload and encodes it to the same bytes, and does the same with recorded
// errors.

#include "goakt/remote/wire/batch.h"
#include "goakt/remote/wire/remote_error.h"
#include "goakt/remote/wire/serializers.h"
#include "tests/golden/golden.h"
#include "tests/golden/remoting_messages.h"
#include "tests/golden/remoting_orders.h"

#include <doctest/doctest.h>

namespace remoting_payloads_test {

using namespace goakt;
using namespace goakt::wire;
using golden::JsonOrder;
using golden::Order;
using golden::text;
using golden::Untagged;
using nlohmann::json;

namespace {

// A node has one format for each built-in type. The recordings have both formats, so there are two
// sets of serializers.
Serializers cbor_node() {
  Serializers serializers;
  REQUIRE(serializers.add<Order>(Format::cbor, "main.order"));
  REQUIRE(serializers.add<Untagged>(Format::cbor, "main.untagged"));
  REQUIRE(serializers.add<std::string>(Format::cbor));
  REQUIRE(serializers.add<bool>(Format::cbor));
  REQUIRE(serializers.add<std::uint64_t>(Format::cbor));
  REQUIRE(serializers.add<double>(Format::cbor));
  return serializers;
}

Serializers json_node() {
  Serializers serializers;
  REQUIRE(serializers.add<JsonOrder>(Format::json, "main.jorder"));
  REQUIRE(serializers.add<std::uint64_t>(Format::json));
  return serializers;
}

Result<OutgoingPayload> encode_sentinel(const Sentinel& sentinel) {
  return std::visit([](const auto& s) -> Result<OutgoingPayload> { return encode(s); }, sentinel);
}

bool is_undecodable(const std::string& name) {
  for (const char* word :
       {"undecodable", "empty_payload_bytes", "truncated_inner_proto", "unknown_payload_type"}) {
    if (name.find(word) != std::string::npos) return true;
  }
  return false;
}

void check_payload(const std::string& name, std::string_view payload, golden::Summary& summary) {
  const Serializers plain;
  const Serializers cbor = cbor_node();
  const Serializers json = json_node();
  const bool is_json = name.find("json") != std::string::npos;
  const Serializers& node = name.starts_with("noser.") ? plain : is_json ? json : cbor;
  const auto incoming = node.decode(payload);
  if (is_undecodable(name) || (!incoming && name.starts_with("noser."))) {
    CHECK(!incoming);
    CHECK(incoming.error().message().starts_with("remote: "));
    summary.add("refused");
    return;
  }
  REQUIRE_MESSAGE(incoming, (incoming ? "" : incoming.error().message()));
  const auto* message = std::get_if<Message>(&*incoming);
  const auto again =
      message != nullptr ? node.encode(*message) : encode_sentinel(std::get<Sentinel>(*incoming));
  REQUIRE(again);
  // Bytes after the inner length are ignored and not written again.
  const bool has_tail = name.find("inner_trailing_bytes") != std::string::npos;
  CHECK(again->to_string() == payload.substr(0, has_tail ? again->size() : payload.size()));
  summary.add(message == nullptr                      ? "sentinel"
              : Serializers::decode_protobuf(payload) ? "protobuf"
                                                      : "registered");
}

// Checks the payloads of a frame.
void check_payloads(const std::string& name, std::string_view bytes, golden::Summary& summary) {
  const auto frame = parse_frame(bytes, FrameKind::request);
  REQUIRE(frame);
  Batch batch;
  std::vector<std::string_view> payloads;
  if (frame->type_name == kTellType) REQUIRE(parse_tell(frame->body, batch));
  if (frame->type_name == kAskType) REQUIRE(parse_ask(frame->body, batch));
  if (frame->type_name == kAskResponseType) REQUIRE(parse_ask_response(frame->body, payloads));
  for (const RemoteMessage& message : batch.messages) payloads.push_back(message.payload);
  for (const auto payload : payloads) check_payload(name, payload, summary);
}

}  // namespace

TEST_CASE("recorded payloads are decoded and encoded to the same bytes") {
  golden::Summary summary("remoting/vectors.jsonl payloads");
  for (const json& vector : golden::load("remoting", "vectors.jsonl")) {
    const std::string name = text(vector, "name");
    const std::string bytes = golden::from_hex(text(vector, "frame_hex"));
    if (bytes.empty()) continue;
    if (name.starts_with("type.")) continue;  // artificial contents
    summary.judge(vector, [&] {
      if (text(vector, "direction") != "payload") return check_payloads(name, bytes, summary);
      if (text(vector, "frame_kind") != "plain") check_payload(name, bytes, summary);
    });
  }
  CHECK(summary.of("registered") > 0);
  CHECK(summary.of("protobuf") > 0);
  CHECK(summary.of("sentinel") > 0);
}

TEST_CASE("recorded errors are decoded and encoded to the same bytes") {
  golden::Summary summary("remoting/vectors.jsonl errors");
  for (const json& vector : golden::load("remoting", "vectors.jsonl")) {
    if (text(vector, "type_name") != kErrorType || !vector.contains("proto_json")) continue;
    summary.judge(vector, [&] {
      const std::string bytes = golden::from_hex(text(vector, "frame_hex"));
      const auto frame = parse_frame(bytes, FrameKind::response);
      REQUIRE(frame);
      const auto answer = parse_error(frame->body);
      REQUIRE(answer);
      CHECK(answer->message == text(vector["proto_json"], "message"));
      const Error error = from_remote(*answer);
      CHECK(!error.message().empty());
      if (answer->code == RemoteCode::internal_error) CHECK(error.message() == answer->message);
      if (text(vector, "name").starts_with("type.")) return;  // has fields that no server sends
      Buffer out;
      REQUIRE(append_error(out, *answer));
      CHECK(out.view() == bytes);
      summary.add("answered");
    });
  }
  CHECK(summary.of("answered") > 0);
}

}  // namespace remoting_payloads_test
