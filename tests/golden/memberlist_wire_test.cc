// Decodes all recorded messages, packets and streams of HashiCorp's memberlist, and encodes them
// again with the same bytes.

#include "goakt/cluster/gossip/lzw.h"
#include "goakt/cluster/gossip/packet.h"
#include "goakt/cluster/gossip/stream.h"
#include "goakt/cluster/gossip/tcp_frame.h"
#include "tests/golden/golden.h"
#include "tests/golden/memberlist_fields.h"

#include <openssl/evp.h>

namespace memberlist_wire_test {

using namespace goakt::gossip;
using namespace golden;

namespace {

void judge(const std::string& file, const std::function<void(const Json& vector)>& checks) {
  judge_each("memberlist", file + ".jsonl", checks);
}

std::string sha256(std::string_view bytes) {
  std::string digest(32, '\0');
  unsigned int length = 0;
  EVP_Digest(bytes.data(), bytes.size(), reinterpret_cast<unsigned char*>(digest.data()), &length,
             EVP_sha256(), nullptr);
  return to_hex(digest);
}

WireOptions wire_options_of(const Json& config) {
  WireOptions wire;
  wire.label = config.value("Label", std::string());
  wire.compress = config.value("EnableCompression", true);
  return wire;
}

const Json* layer(const Json& layers, std::string_view name) {
  if (layers.is_array())
    for (const auto& one : layers)
      if (one["layer"] == name) return &one;
  return nullptr;
}

// Returns the messages of a packet in the notation of the vectors, without invalid parts.
Json messages_of(const WireOptions& wire, const std::string& datagram) {
  Json out = Json::array();
  PacketReader reader(wire, datagram);
  while (const auto part = reader.next()) {
    if (!*part) continue;
    const auto kind = static_cast<Kind>((**part)[0]);
    const auto body = (*part)->substr(1);
    Json message;
    message["code"] = static_cast<int>(kind);
    if (kind == Kind::user) {
      message["fields"]["Data"] = to_hex(body);
    } else if (const auto fields = fields_of(kind, body)) {
      message["fields"] = *fields;
    }
    out.push_back(message);
  }
  return out;
}

Json without_type_names(Json messages) {
  for (auto& message : messages) message.erase("type");
  return messages;
}

// Returns the contents of a packet without its layers, except for a compound message.
std::string inner_of(const WireOptions& wire, const Json& vector) {
  if (vector.contains("inner")) return from_hex(vector["inner"].get<std::string>());
  std::vector<std::string> parts;
  const auto bytes = from_hex(vector["hex"].get<std::string>());
  PacketReader reader(wire, bytes);
  while (const auto part = reader.next())
    if (*part) parts.emplace_back(**part);
  return layer(vector["layers"], "compound") != nullptr ? make_compounds(parts).at(0) : parts.at(0);
}

void check_packet(const Json& vector, const WireOptions& wire) {
  INFO(vector["id"].get<std::string>() << " " << vector["desc"].get<std::string>());
  const auto hex = vector["hex"].get<std::string>();
  CHECK(messages_of(wire, from_hex(hex)) == without_type_names(vector["messages"]));
  CHECK(to_hex(encode_packet(wire, inner_of(wire, vector),
                             layer(vector["layers"], "crc") != nullptr)) == hex);
}

// A stream message in the notation of the vectors, and its encoding.
struct EncodedMessage {
  Json message;
  std::string bytes;
};

EncodedMessage encode_again(const StreamMessage& message) {
  EncodedMessage out;
  if (const auto* state = std::get_if<PushPull>(&message)) {
    out.bytes = encode(*state);
    out.message["code"] = 6;
    out.message["header"] = {{"Join", state->join},
                             {"Nodes", state->nodes.size()},
                             {"UserStateLen", state->user_state.size()}};
    out.message["nodes"] = Json::array();
    for (const auto& node : state->nodes) out.message["nodes"].push_back(fields_of(node));
    out.message["userState"] = to_hex(state->user_state);
  } else if (const auto* user = std::get_if<UserMessage>(&message)) {
    out.bytes = encode(*user);
    out.message["code"] = 8;
    out.message["data"] = to_hex(user->bytes);
    out.message["header"] = {{"UserMsgLen", user->bytes.size()}};
  } else {
    std::visit(
        [&](const auto& one) {
          using M = std::decay_t<decltype(one)>;
          if constexpr (!std::is_same_v<M, PushPull> && !std::is_same_v<M, UserMessage>) {
            out.bytes = encode(one);
            out.message["code"] = static_cast<int>(M::kind);
            out.message["fields"] = *fields_of(M::kind, std::string_view(out.bytes).substr(1));
          }
        },
        message);
  }
  return out;
}

void check_side(const Json& side, const WireOptions& wire, StreamReader::Side reads) {
  const auto hex = side["hex"].get<std::string>();
  if (hex.empty() || !side.contains("messages") || side["messages"].is_null()) return;
  StreamReader reader(wire, reads);
  // The bytes may arrive one by one.
  bool complete = false;
  for (const char c : from_hex(hex)) {
    const auto progress = reader.feed(std::string_view(&c, 1));
    REQUIRE_MESSAGE(progress, progress.error().text);
    complete = *progress;
  }
  REQUIRE(complete);
  auto encoded = encode_again(reader.take());
  auto expected = without_type_names(side["messages"])[0];
  expected.erase("trailing");
  CHECK(encoded.message == expected);
  auto stream = encode_stream(wire, encoded.bytes);
  if (reads == StreamReader::Side::acceptor) stream.insert(0, label_header(wire.label));
  CHECK(to_hex(stream) == hex);
}

// An invalid stream must get the same error response as from the original, or none.
void check_rejection(const Json& vector, const WireOptions& wire) {
  StreamReader reader(wire, StreamReader::Side::acceptor);
  const auto progress = reader.feed(from_hex(vector["client"]["hex"].get<std::string>()));
  const auto& encoded = vector["server"]["messages"];
  if (encoded.is_array() && !encoded.empty() && encoded[0]["code"] == 6) {
    // The original has accepted the stream.
    CHECK((progress && *progress));
    return;
  }
  REQUIRE(!progress);
  CHECK(progress.error().send_to_peer == encoded.is_array());
  if (encoded.is_array())
    CHECK(progress.error().text == encoded[0]["fields"]["Error"].get<std::string>());
}

}  // namespace

TEST_CASE("memberlist: messages are decoded, and encoded with the same bytes") {
  judge("messages", [](const Json& vector) {
    const auto& message = vector["message"];
    const auto hex = vector["hex"].get<std::string>();
    const auto bytes = from_hex(hex);
    if (message["code"] == 6 && message.contains("nodes")) {
      CHECK(to_hex(encode(push_pull_of(message))) == hex);
      return;
    }
    const auto kind = static_cast<Kind>(message["code"].get<int>());
    if (kind == Kind::user) {
      CHECK(to_hex(bytes.substr(1)) == message["fields"]["Data"].get<std::string>());
      return;
    }
    const auto fields = fields_of(kind, std::string_view(bytes).substr(1));
    REQUIRE(fields);
    CHECK(*fields == message["fields"]);
    CHECK(to_hex(message_of(kind, message["fields"])) == hex);
  });
}

TEST_CASE("memberlist: the same message bodies are accepted and rejected as by Go's codec") {
  judge("decode", [](const Json& vector) {
    const auto kind = kind_named(vector["type"].get<std::string>());
    REQUIRE(kind);
    const auto fields = fields_of(*kind, from_hex(vector["body"].get<std::string>()));
    CHECK(fields.has_value() == vector["ok"].get<bool>());
    if (fields && vector["ok"]) CHECK(*fields == vector["fields"]);
  });
}

TEST_CASE("memberlist: LZW gives the same bytes as Go's, and decompresses them") {
  judge("lzw", [](const Json& vector) {
    std::string input;
    if (vector.contains("in")) {
      input = from_hex(vector["in"].get<std::string>());
    } else {
      const auto how = vector["generator"].get<std::string>();
      input.resize(vector["inLen"].get<std::size_t>());
      if (const auto mask = how.find("mask=0x"); mask != how.npos) {
        const auto bits = std::stoul(how.substr(mask + 7, 2), nullptr, 16);
        std::uint32_t x = 12345;
        for (auto& c : input) {
          x = x * 1664525u + 1013904223u;
          c = static_cast<char>((x >> 24) & bits);
        }
      }
    }
    REQUIRE(sha256(input) == vector["inSha256"].get<std::string>());
    const auto out = lzw::compress(input);
    CHECK(sha256(out) == vector["outSha256"].get<std::string>());
    if (vector.contains("out")) CHECK(to_hex(out) == vector["out"].get<std::string>());
    const auto back = lzw::expand(out, input.size());
    REQUIRE(back);
    CHECK(*back == input);
    if (!input.empty()) CHECK(!lzw::expand(out, input.size() - 1));
  });
}

TEST_CASE("memberlist: packets are decoded, and encoded with the same bytes") {
  judge("packets",
        [](const Json& vector) { check_packet(vector, wire_options_of(vector["config"])); });
}

TEST_CASE("memberlist: captured traffic is decoded, and encoded with the same bytes") {
  judge("captures", [](const Json& vector) {
    WireOptions wire;
    wire.label = vector.value("label", std::string());
    if (vector["kind"] == "packet") {
      check_packet(vector, wire);
      return;
    }
    check_side(vector["client"], wire, StreamReader::Side::acceptor);
    check_side(vector["server"], wire, StreamReader::Side::initiator);
  });
}

TEST_CASE("memberlist: streams are decoded byte by byte, and encoded with the same bytes") {
  judge("streams", [](const Json& vector) {
    const auto wire = wire_options_of(vector["config"]);
    if (vector["kind"] == "error") {
      check_rejection(vector, wire);
      return;
    }
    check_side(vector["client"], wire, StreamReader::Side::acceptor);
    if (vector.contains("server"))
      check_side(vector["server"], wire, StreamReader::Side::initiator);
  });
}

TEST_CASE("memberlist: frames of GoAkt's TCP transport are encoded and decoded") {
  judge("tcptransport", [](const Json& vector) {
    const auto bytes = from_hex(vector["hex"].get<std::string>());
    if (vector["direction"] == "in") {
      const auto frame = decode_tcp_packet(bytes);
      REQUIRE(frame.has_value() == vector["accepted"].get<bool>());
      if (!frame) return;
      CHECK(frame->from == vector["from"].get<std::string>());
      CHECK(to_hex(frame->packet) == vector["payload"].get<std::string>());
    } else if (vector.contains("payload")) {
      CHECK(to_hex(encode_tcp_packet(vector["advertise"].get<std::string>(),
                                     from_hex(vector["payload"].get<std::string>()))) ==
            vector["hex"].get<std::string>());
    } else {
      CHECK(bytes == std::string(1, kTcpStream));
    }
  });
}

TEST_CASE("memberlist: vectors were loaded") {
  CHECK(loaded() > 0);
}

}  // namespace memberlist_wire_test
