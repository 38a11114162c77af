#include "goakt/plugin/schema/message_json.h"

#include <doctest/doctest.h>
#include <google/protobuf/duration.pb.h>
#include <google/protobuf/struct.pb.h>
#include <google/protobuf/timestamp.pb.h>
#include <google/protobuf/type.pb.h>
#include <google/protobuf/wrappers.pb.h>

namespace message_json_test {

using namespace goakt;
using namespace goakt::schema;

namespace {

struct Plain {
  int value = 0;
};

const MessageTypes& types() {
  static const MessageTypes types;
  return types;
}

std::string round_trip(std::string_view type, std::string_view json) {
  auto message = message_from_json(types(), type, json);
  if (!message) return "error: " + message.error().message();
  return json_from_message(types(), *message, Defaults::omitted);
}

}  // namespace

TEST_CASE("the response of a service leaves room for the state that keeps it") {
  const auto lists = [](std::size_t n) { return std::string(n, '[') + std::string(n, ']'); };
  google::protobuf::Value reply;
  CHECK(parse_json_response(lists(40), reply));
  CHECK_FALSE(parse_json_response(lists(41), reply));
}

TEST_CASE("printing reports the fields, types and enumerators that the node does not know") {
  const auto unknown_in = [](const char* type, std::string bytes) {
    const Message message = Message::make<UnknownMessage>(std::string(type), std::move(bytes));
    return print_message(types(), message, Defaults::omitted).unknown;
  };
  CHECK_FALSE(unknown_in("google.protobuf.Duration", "\x08\x01").any());
  CHECK(unknown_in("google.protobuf.Duration", "\x08\x01\x78\x01").has_fields);
  // A Value in the list has the field 15.
  CHECK(unknown_in("google.protobuf.ListValue", "\x0a\x04\x20\x01\x78\x01").has_fields);
  const UnknownParts enumerator = unknown_in("google.protobuf.Field", "\x08\x63");
  CHECK((enumerator.has_names && !enumerator.has_fields));
  CHECK(unknown_in("shop.Missing", "").has_names);
  CHECK_FALSE(print_message(types(), Message::make<Plain>(), Defaults::omitted).unknown.any());
}

TEST_CASE("the response of a service may have unknown parts, and its errors quote no value") {
  google::protobuf::Field reply;
  REQUIRE(parse_json_response(R"({"name":"a","more":{"x":[1]},"number":7})", reply));
  CHECK(*print_json_request(reply) == R"({"number":7,"name":"a"})");
  const auto error_of = [&](std::string_view json) {
    const Status parsed = parse_json_response(json, reply);
    return parsed ? "" : parsed.error().message();
  };
  const std::string invalid = "the response is not a valid google.protobuf.Field: ";
  CHECK(error_of(R"({"number":"secret"})") == invalid + "number: expected a value of int32");
  CHECK(error_of(R"({"name":"secret)") == invalid + "it is not JSON");
  CHECK(error_of(R"({"kind":"secret"})") ==
        invalid + "kind: expected a value of google.protobuf.Field.Kind");
  CHECK(error_of("") == "the response is empty");
}

TEST_CASE("a service may spell an enumerator in its own way, and an unknown one is never 0") {
  google::protobuf::Field reply;
  for (const std::string name :
       {"repeated", "Repeated", "REPEATED", "cardinality_repeated", "cardinality-repeated",
        "cardinalityRepeated", "cardinality.repeated"}) {
    REQUIRE(parse_json_response(R"({"cardinality":")" + name + R"("})", reply));
    CHECK(reply.cardinality() == google::protobuf::Field::CARDINALITY_REPEATED);
  }
  for (const std::string name : {"", "peated", "repeated-", "often"})
    CHECK_FALSE(parse_json_response(R"({"cardinality":")" + name + R"("})", reply));
  CHECK_FALSE(parse_json_response(R"({"kind":"bool"})", reply));  // TYPE_ is not the enum's name.
  REQUIRE(parse_json_response(R"({"kind":99})", reply));
  CHECK(static_cast<int>(reply.kind()) == 99);
  CHECK_FALSE(message_from_json(types(), "google.protobuf.Field", R"({"cardinality":"repeated"})"));
}

TEST_CASE("JSON becomes a message of its registered type and back") {
  static_cast<void>(message_type<google::protobuf::StringValue>());
  const auto message = message_from_json(types(), "google.protobuf.StringValue", "\"hi\"");
  REQUIRE(message);
  REQUIRE(message->as<google::protobuf::StringValue>() != nullptr);
  CHECK(message->as<google::protobuf::StringValue>()->value() == "hi");
  CHECK(json_from_message(types(), *message) == std::string("\"hi\""));
}

TEST_CASE(
    "a compiled-in type without a registration is sent as bytes and printed in the same way") {
  const auto message =
      message_from_json(types(), "google.protobuf.Timestamp", "\"1970-01-01T00:00:01Z\"");
  REQUIRE(message);
  CHECK(message->is<UnknownMessage>());
  CHECK(message->type_name() == "google.protobuf.Timestamp");
  CHECK(round_trip("google.protobuf.Timestamp", "\"1970-01-01T00:00:01Z\"") ==
        "\"1970-01-01T00:00:01Z\"");
}

TEST_CASE("unknown types, unknown fields and invalid values are reported with their position") {
  const auto unknown = message_from_json(types(), "no.such.Type", "{}");
  REQUIRE(!unknown);
  CHECK(unknown.error().is(ErrorCode::invalid_message));
  CHECK(unknown.error().message().find("no.such.Type") != std::string::npos);
  CHECK(unknown.error().hint().starts_with("load the plugin"));
  const auto short_name = message_from_json(types(), "Duration", "{}");
  CHECK(short_name.error().hint() == "did you mean google.protobuf.Duration?");
  static_cast<void>(message_type<google::protobuf::Int64Value>());
  for (const char* bad : {"\"x\"", "{", "", "1.5", "\"99999999999999999999\""}) {
    const auto message = message_from_json(types(), "google.protobuf.Int64Value", bad);
    REQUIRE_MESSAGE(!message, bad);
    CHECK(message.error().is(ErrorCode::invalid_message));
  }
  const auto field = message_from_json(types(), "google.protobuf.Duration", "{\"secs\":1}");
  CHECK(!field);
}

TEST_CASE("an unknown type is printed with its name and bytes, a C++ type with its name") {
  const auto message = message_from_bytes("other.Type", "\x01\xff");
  REQUIRE(message);
  CHECK(json_from_message(types(), *message) ==
        std::string("{\"@type\":\"other.Type\",\"@raw\":\"Af8=\"}"));
  CHECK(!message_from_bytes("", "x"));
  const std::string plain = json_from_message(types(), Message::of(Plain{1}));
  CHECK(plain.find("Plain") != std::string::npos);
  // An Any is known, but not the type inside.
  const auto any = message_from_bytes("google.protobuf.Any", "\x0a\x0bx/none.Such\x12\x01x");
  REQUIRE(any);
  CHECK(json_from_message(types(), *any) ==
        "{\"@type\":\"google.protobuf.Any\",\"@raw\":\"Cgt4L25vbmUuU3VjaBIBeA==\"}");
  CHECK(json_from_message(types(), Message()) == std::string("null"));
}

}  // namespace message_json_test
