#include "goakt/remote/wire/serializers.h"

#include "goakt/actor/message/envelope.h"
#include "tests/unit/remote/wire/order.h"

#include <doctest/doctest.h>
#include <google/protobuf/any.pb.h>
#include <google/protobuf/wrappers.pb.h>

#include <chrono>
#include <ctime>

namespace serializers_test {

using namespace goakt;
using namespace goakt::wire;
using namespace std::string_literals;
using wire::PoisonPill;
using wire::Terminated;

namespace {

struct Plain {
  int n = 0;
};

Message text(const std::string& value) {
  auto message = Message::make<google::protobuf::StringValue>();
  message.as<google::protobuf::StringValue>()->set_value(value);
  return message;
}

std::string refusal(const Serializers& serializers, std::string_view payload) {
  const auto incoming = serializers.decode(payload);
  REQUIRE(!incoming);
  CHECK(incoming.error().code() == ErrorCode::invalid_message);
  return incoming.error().message();
}

std::string frame(std::string_view name, std::string body) {
  return OutgoingPayload::named(name, std::move(body))->to_string();
}

template <class S>
S roundtrip(Result<OutgoingPayload> payload) {
  REQUIRE(payload);
  auto sentinel = parse_sentinel(payload->to_string());
  REQUIRE(sentinel);
  REQUIRE(std::holds_alternative<S>(*sentinel));
  return std::get<S>(*std::move(sentinel));
}

constexpr const char* kAsker = "goakt://s@127.0.0.1:9000/asker";

}  // namespace

TEST_CASE("protobuf messages require no registration") {
  const Serializers serializers;
  const Message message = text("hello");
  const auto payload = serializers.encode(message);
  REQUIRE(payload);
  CHECK(payload->size() == 42);
  const auto incoming = serializers.decode(payload->to_string());
  REQUIRE(incoming);
  const auto* value = std::get<Message>(*incoming).as<google::protobuf::StringValue>();
  REQUIRE(value != nullptr);
  CHECK(value->value() == "hello");
}

TEST_CASE("a protobuf type is decoded before the program has used it for the first time") {
  const auto incoming = Serializers().decode(frame("google.protobuf.UInt32Value", "\x08\x05"));
  REQUIRE(incoming);
  CHECK(std::get<Message>(*incoming).is<google::protobuf::UInt32Value>());
}

TEST_CASE(
    "messages of a protobuf type that the program never uses are validated and kept as bytes") {
  const Serializers serializers;
  const auto payload = frame("google.protobuf.UInt64Value", "\x08\x05");
  const auto incoming = serializers.decode(payload);
  REQUIRE(incoming);
  const auto& message = std::get<Message>(*incoming);
  REQUIRE(message.is<UnknownMessage>());
  CHECK(message.type_name() == "google.protobuf.UInt64Value");
  CHECK(serializers.encode(message)->to_string() == payload);
  CHECK(!serializers.decode(frame("google.protobuf.UInt64Value", "\x08")));
}

TEST_CASE("a very long type name from a peer is rejected in linear time") {
  std::string name;
  while (name.size() < 1'000'000) name += "a.";
  const std::clock_t begin = std::clock();
  CHECK(!Serializers().decode(frame(name + "b", "")));
  // It takes milliseconds of CPU time, or minutes if it is quadratic.
  CHECK(std::clock() - begin < 10 * CLOCKS_PER_SEC);
}

TEST_CASE("a registered type is sent in its format and with its name") {
  Serializers serializers;
  REQUIRE(serializers.add<Item>(Format::cbor, " Main.Item "));
  REQUIRE(serializers.add<std::string>(Format::json));
  const Message item = Message::of(Item{"s", 7});
  const std::string payload = serializers.encode(item)->to_string();
  CHECK(read_named(payload)->type_name == "main.item");
  const auto incoming = serializers.decode(payload);
  REQUIRE(incoming);
  CHECK(std::get<Message>(*incoming).as<Item>()->qty == 7);
  const auto said = serializers.decode(frame("STRING", "\"hi\""));
  REQUIRE(said);
  CHECK(*std::get<Message>(*said).as<std::string>() == "hi");
}

TEST_CASE("a name or type can be registered only once") {
  Serializers serializers;
  REQUIRE(serializers.add<Item>(Format::cbor, "main.item"));
  CHECK(!serializers.add<Item>(Format::json, "main.item"));
  CHECK(!serializers.add<Order>(Format::cbor, "MAIN.item"));
  CHECK(!serializers.add<Order>(Format::cbor));
  // A payload does not say which format it has.
  CHECK(!serializers.add<Order>(Format::json, "main.item"));
}

TEST_CASE("a type without a serializer is rejected with GoAkt's text") {
  const Message message = Message::of(Plain{});
  const auto payload = Serializers().encode(message);
  REQUIRE(!payload);
  const std::string text = payload.error().message();
  CHECK(text.starts_with("invalid message\nno serializer found for message type "));
  CHECK(text.find("Plain") != std::string::npos);
}

TEST_CASE("an invalid payload is rejected with the error of the last serializer") {
  Serializers serializers;
  CHECK(refusal(serializers, "\1\2\3") == "remote: not a reliable delivery frame");
  CHECK(refusal(serializers, "") == "remote: not a reliable delivery frame");
  CHECK(refusal(serializers, frame("acme.Unknown", "x")) ==
        "remote: not a reliable delivery frame");
  REQUIRE(serializers.add<Item>(Format::cbor, "main.item"));
  CHECK(refusal(serializers, "\1\2\3") == "remote: malformed or truncated CBOR frame");
  CHECK(refusal(serializers, frame("acme.Unknown", "x")) ==
        "remote: CBOR type not registered: acme.Unknown");
  CHECK(refusal(serializers, frame("main.item", "\xff")) ==
        "remote: failed to deserialize CBOR message");
  CHECK(refusal(serializers, frame("main.item", "\x01")) ==
        "remote: failed to deserialize CBOR message");
  REQUIRE(serializers.add<std::string>(Format::json));
  CHECK(refusal(serializers, "\1\2\3") == "remote: malformed or truncated JSON frame");
  CHECK(refusal(serializers, frame("string", "x")) == "remote: failed to deserialize JSON message");
}

TEST_CASE("messages of unknown types can be kept as bytes") {
  const auto incoming = Serializers().decode(frame("acme.Unknown", "x"), UnknownTypes::keep);
  REQUIRE(incoming);
  CHECK(std::get<Message>(*incoming).type_name() == "acme.Unknown");
  CHECK(!Serializers().decode("\1\2\3", UnknownTypes::keep));
}

TEST_CASE("sentinels are encoded and decoded") {
  roundtrip<PoisonPill>(encode(PoisonPill{}));

  const Time at(std::chrono::nanoseconds(1'700'000'000'000'000'123));
  const auto terminated = roundtrip<Terminated>(encode(Terminated{*Address::parse(kAsker), at}));
  CHECK(terminated.actor.text() == kAsker);
  CHECK(terminated.at == at);
  CHECK(roundtrip<Terminated>(encode(Terminated{})).actor.is_no_sender());

  auto request =
      roundtrip<AsyncRequest>(encode(AsyncRequest{"c-1", ReplyKind::actor, kAsker, text("q")}));
  CHECK(request.correlation_id == "c-1");
  CHECK(request.reply_to == kAsker);
  CHECK(request.message.as<google::protobuf::StringValue>()->value() == "q");
  CHECK(roundtrip<AsyncRequest>(
            encode(AsyncRequest{"c-1", ReplyKind::grain, "main.counter/c1", text("q")}))
            .reply_kind == ReplyKind::grain);

  const auto response =
      roundtrip<AsyncResponse>(encode(AsyncResponse{"c-1", Message(), "request timed out"}));
  CHECK(response.error == "request timed out");
  CHECK(!response.message);

  const auto command = roundtrip<DeliveryCommand>(
      encode(DeliveryCommand{SequencedMessage{"s", "m", 7, SharedBytes::of("ab"), false, true}}));
  const auto& chunk = std::get<SequencedMessage>(command.body);
  CHECK(chunk.id == "m");
  CHECK(chunk.number == 7);
  CHECK(chunk.payload.view == "ab");
  CHECK(!chunk.is_first);
  CHECK(chunk.is_last);
}

TEST_CASE("an invalid sentinel is rejected by the sender") {
  CHECK(!encode(AsyncRequest{"c", ReplyKind::actor, "nowhere", text("q")}));
  CHECK(!encode(AsyncRequest{"c", ReplyKind::grain, "kind/", text("q")}));
  CHECK(!encode(AsyncRequest{"c", ReplyKind::client, kAsker, text("q")}));
  CHECK(!encode(AsyncRequest{"c", ReplyKind::actor, kAsker, Message()}));
  CHECK(!encode(AsyncRequest{"c", ReplyKind::actor, kAsker, Message::of(Plain{})}));
  CHECK(!encode(DeliveryCommand()));
  CHECK(!encode(DeliveryCommand{DeliveryRequest{"s", " "}}));
  CHECK(encode(DeliveryCommand{DeliveryRequest{"s", "n"}}));
  CHECK(!encode(DeliveryCommand{DeliveryRequest{"s", "n", 5, 0}}));  // less than it has confirmed
}

TEST_CASE("a truncated sentinel is not recognised") {
  const std::string payload = encode(Terminated{*Address::parse(kAsker), Time{}}).to_string();
  for (std::size_t length = 0; length < payload.size(); ++length)
    CHECK(!parse_sentinel(std::string_view(payload).substr(0, length)));
  CHECK(!parse_sentinel(payload + "x"));
}

}  // namespace serializers_test
