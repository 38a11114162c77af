#include "goakt/actor/messages.h"
#include "goakt/base/formats/json.h"
#include "goakt/plugin/schema/message_json.h"
#include "goakt/plugin/schema/message_types.h"

#include <doctest/doctest.h>
#include <google/protobuf/descriptor.pb.h>
#include <google/protobuf/text_format.h>
#include <google/protobuf/util/json_util.h>
#include <google/protobuf/util/type_resolver.h>
#include <google/protobuf/util/type_resolver_util.h>

#include <ctime>
#include <memory>
#include <string>
#include <string_view>

namespace json_mapping_test {

using namespace goakt;
using namespace goakt::schema;
using namespace std::string_literals;

namespace {

// A file of each syntax, with each sort of field.
constexpr const char* kSet = R"(
file { name: "new.proto" package: "t" syntax: "proto3"
  dependency: ["google/protobuf/any.proto", "google/protobuf/field_mask.proto"]
  enum_type { name: "Colour" value { name: "RED" number: 0 } value { name: "BLUE" number: -2 } }
  message_type { name: "New"
    field { name: "d" number: 1 type: TYPE_DOUBLE } field { name: "f" number: 2 type: TYPE_FLOAT }
    field { name: "i32" number: 3 type: TYPE_INT32 } field { name: "i64" number: 4 type: TYPE_INT64 }
    field { name: "u32" number: 5 type: TYPE_UINT32 } field { name: "u64" number: 6 type: TYPE_UINT64 }
    field { name: "s32" number: 7 type: TYPE_SINT32 } field { name: "s64" number: 8 type: TYPE_SINT64 }
    field { name: "x32" number: 9 type: TYPE_FIXED32 } field { name: "x64" number: 10 type: TYPE_FIXED64 }
    field { name: "y32" number: 11 type: TYPE_SFIXED32 } field { name: "y64" number: 12 type: TYPE_SFIXED64 }
    field { name: "is_on" number: 13 type: TYPE_BOOL } field { name: "data" number: 14 type: TYPE_BYTES }
    field { name: "text" number: 15 type: TYPE_STRING json_name: "words" }
    field { name: "colour" number: 16 type_name: ".t.Colour" }
    field { name: "list" number: 17 type: TYPE_SINT32 label: LABEL_REPEATED }
    field { name: "next" number: 18 type_name: ".t.New" }
    field { name: "masks" number: 19 type_name: ".t.New.MasksEntry" label: LABEL_REPEATED }
    field { name: "any" number: 20 type_name: ".google.protobuf.Any" label: LABEL_REPEATED }
    field { name: "left" number: 21 type: TYPE_INT32 oneof_index: 0 }
    field { name: "right" number: 22 type: TYPE_INT32 oneof_index: 0 }
    oneof_decl { name: "side" } reserved_range { start: 30 end: 31 }
    nested_type { name: "MasksEntry" options { map_entry: true }
      field { name: "key" number: 1 type: TYPE_INT32 }
      field { name: "value" number: 2 type_name: ".google.protobuf.FieldMask" } } } }
file { name: "old.proto" package: "t"
  enum_type { name: "Size" value { name: "BIG" number: 3 } }
  message_type { name: "Old"
    field { name: "id" number: 1 type: TYPE_INT32 label: LABEL_REQUIRED default_value: "-7" }
    field { name: "part" number: 2 type: TYPE_GROUP type_name: ".t.Old.Part" label: LABEL_REQUIRED }
    nested_type { name: "Part" field { name: "size" number: 3 type_name: ".t.Size" label: LABEL_REQUIRED } } }
  message_type { name: "Open" extension_range { start: 10 end: 20 }
    field { name: "id" number: 1 type: TYPE_INT32 }
    field { name: "a" number: 2 type_name: ".t.Open" oneof_index: 0 }
    field { name: "b" number: 3 type: TYPE_INT32 oneof_index: 0 }
    oneof_decl { name: "choice" } }
  extension { name: "more" number: 10 type: TYPE_INT32 extendee: ".t.Open" }
  message_type { name: "Endless"
    field { name: "a" number: 1 type_name: ".t.Endless" label: LABEL_REQUIRED }
    field { name: "b" number: 2 type_name: ".t.Endless" label: LABEL_REQUIRED } } }
)";

const MessageTypes& types() {
  static const auto types = [] {
    google::protobuf::FileDescriptorSet set;
    REQUIRE(google::protobuf::TextFormat::ParseFromString(kSet, &set));
    const auto loaded =
        MessageTypes::with(std::make_shared<MessageTypes>(), set.SerializeAsString());
    if (!loaded) FAIL(loaded.error().message());
    return *loaded;
  }();
  return *types;
}

// The type M has a list of itself, `m`, and then the fields `f2` to `f<fields>`.
std::shared_ptr<const MessageTypes> types_with_fields(int fields) {
  std::string text = R"(file { name: "m.proto" message_type { name: "M"
      field { name: "m" number: 1 type_name: ".M" label: LABEL_REPEATED })";
  for (int i = 2; i <= fields; ++i) {
    const std::string number = std::to_string(i);
    text += "field { name: 'f" + number + "' number: " + number + " type: TYPE_INT32 }";
  }
  google::protobuf::FileDescriptorSet set;
  REQUIRE(google::protobuf::TextFormat::ParseFromString(text + "}}", &set));
  const auto loaded = MessageTypes::with(std::make_shared<MessageTypes>(), set.SerializeAsString());
  REQUIRE(loaded);
  return *loaded;
}

std::string round_trip(std::string_view type, std::string_view json) {
  const auto message = message_from_json(types(), type, json);
  return message ? json_from_message(types(), *message, Defaults::omitted)
                 : message.error().message();
}

std::string printed(std::string_view type, std::string_view bytes) {
  return json_from_message(types(),
                           Message::make<UnknownMessage>(std::string(type), std::string(bytes)),
                           Defaults::omitted);
}

std::string normalized(std::string_view text) {
  const auto json = Json::parse(text);
  REQUIRE_MESSAGE(json, text);
  return json->dump();
}

std::string repeated(std::string_view text, int count) {
  std::string all;
  while (count-- > 0) all += text;
  return all;
}

std::string any_of(const std::string& type, const std::string& value) {
  return R"({"any":[{"@type":"type.googleapis.com/google.protobuf.)" + type + R"(","value":)" +
         value + "}]}";
}

}  // namespace

TEST_CASE("valid messages are read and printed as by protobuf's own converter") {
  // Without a resolver, current versions find only compiled types in an Any.
  namespace util = google::protobuf::util;
  const std::unique_ptr<util::TypeResolver> resolver(util::NewTypeResolverForDescriptorPool(
      "type.googleapis.com", types().find("t.New")->file()->pool()));
  const std::string url = "type.googleapis.com/t.New";
  for (const std::string& json : {
           R"({"d":0.1,"f":0.1,"i32":-2147483648,"i64":"-9223372036854775808","u32":4294967295})"s,
           R"({"u64":18446744073709551615,"s32":-2147483648,"s64":-5,"x32":"7","x64":1e3})"s,
           R"({"y32":-1,"y64":"-1","is_on":true,"data":"-_8","words":"\u0000\"ü😀<","colour":-2})"s,
           R"({"d":"NaN","f":"-Infinity","isOn":false,"i32":0,"text":"","colour":9,"left":0})"s,
           R"({"d":1e300,"f":3e38,"next":{"d":"100000","next":{}},"list":[1,-1,0]})"s,
           R"({"masks":{"-1":"aB.c,d"},"next":null,"list":null,"left":null,"right":1})"s,
           R"({"any":[{},{"colour":"BLUE","@type":"type.googleapis.com/t.New"}]})"s,
           any_of("Timestamp", R"("1969-12-31T23:00:00.25+01:00")"),
           any_of("Duration", R"("-0.000000500s")"),
           any_of("Struct", R"({"@type":[null,1.5,"x",true,{"":{}},[]]})"),
           any_of("Value", "[1]"),
           any_of("BytesValue", R"("AQ==")"),
           any_of("Int64Value", "5"),
       }) {
    CAPTURE(json);
    const auto theirs = types().make(*types().find("t.New"));
    std::string bytes;
    REQUIRE(util::JsonToBinaryString(resolver.get(), url, json, &bytes).ok());
    REQUIRE(theirs->ParseFromString(bytes));
    std::string expected;
    REQUIRE(
        util::BinaryToJsonString(resolver.get(), url, theirs->SerializeAsString(), &expected).ok());
    expected = normalized(expected);
    CHECK(normalized(printed("t.New", theirs->SerializeAsString())) == expected);

    const auto message = message_from_json(types(), "t.New", json);
    REQUIRE(message);
    REQUIRE(theirs->ParseFromString(message->as<UnknownMessage>()->bytes));
    std::string ours;
    REQUIRE(util::BinaryToJsonString(resolver.get(), url, theirs->SerializeAsString(), &ours).ok());
    CHECK(normalized(ours) == expected);
  }
}

TEST_CASE("invalid values are refused with their path") {
  for (const std::string& json : {R"({"i32":2147483648})"s,
                                  R"({"u32":-1})"s,
                                  R"({"i64":-9223372036854775809})"s,
                                  R"({"i32":1.5})"s,
                                  R"({"i32":"1x"})"s,
                                  R"({"f":1e39})"s,
                                  R"({"isOn":1})"s,
                                  R"({"data":"?"})"s,
                                  R"({"words":1})"s,
                                  R"({"colour":"GREEN"})"s,
                                  R"({"list":1})"s,
                                  R"({"list":[null]})"s,
                                  R"({"next":[]})"s,
                                  R"({"masks":{"x":""}})"s,
                                  R"({"left":1,"right":1})"s,
                                  R"({"isOn":true,"is_on":true})"s,
                                  R"({"any":[{"d":1}]})"s,
                                  R"({"any":[{"@type":"x/no.Such"}]})"s,
                                  any_of("Duration", R"("1.0000000001s")"),
                                  any_of("Duration", R"("315576000001s")"),
                                  any_of("Timestamp", R"("2026-02-30T00:00:00Z")"),
                                  any_of("Int64Value", R"(1,"more":2)")})
    CHECK_MESSAGE(!message_from_json(types(), "t.New", json), json);
  CHECK(round_trip("t.New", R"({"next":{"list":[1,"x"]}})") ==
        R"(not a valid t.New: next.list[1]: expected a value of sint32, found "x")");
  CHECK(round_trip("t.Old", R"({"id":1,"part":{}})") ==
        "not a valid t.Old: part.size: the field is required");
  CHECK(!message_from_json(types(), "t.Old", R"({"id":1,"part":{"size":4}})"));
}

TEST_CASE("the compact form of a FieldMask is refused wherever it is") {
  for (const std::string& mask : {R"-("a(b,c)")-"s, R"("a\u0028b,c\u0029")"s}) {
    CHECK(!message_from_json(types(), "google.protobuf.FieldMask", mask));
    CHECK(!message_from_json(types(), "t.New", R"({"masks":{"1":)" + mask + "}}"));
    CHECK(!message_from_json(types(), "t.New", any_of("FieldMask", mask)));
  }
}

TEST_CASE("the depth of a message is limited in each form") {
  const auto chain = [](int levels) {
    return repeated(R"({"next":)", levels) + "{}" + repeated("}", levels);
  };
  CHECK(round_trip("t.New", chain(100)) == chain(100));
  CHECK(round_trip("t.New", chain(101)).ends_with("nested deeper than 100 messages"));
  const std::string any =
      repeated(R"({"value":)", 101) + "{}" + repeated(R"(,"@type":"x/google.protobuf.Any"})", 101);
  CHECK(round_trip("google.protobuf.Any", any).ends_with("nested deeper than 100 messages"));
  const auto text = [](int levels) {
    return repeated("[type.googleapis.com/google.protobuf.Any] {", levels) + repeated("}", levels);
  };
  CHECK(message_from_text(types(), "google.protobuf.Any", text(100)));
  CHECK(!message_from_text(types(), "google.protobuf.Any", text(101)));
}

TEST_CASE("an error quotes only the beginning of the input") {
  const std::string large(100'000, '9');
  for (const std::string& json : {R"({")" + large + R"(":1})", R"({"i32":")" + large + R"("})",
                                  R"({"d":)" + large + "}", '"' + large})
    CHECK(round_trip("t.New", json).size() < 400);
  CHECK(round_trip(large, "{}").size() < 400);
  CHECK(message_from_text(types(), "t.New", "a" + large + ": 1").error().message().size() < 400);
}

TEST_CASE("bytes are printed as protobuf's parser would read them") {
  // The last value counts, messages are merged, and unknown fields are skipped.
  CHECK(printed("t.New", "\x92\x01\x02\x18\x01\x18\x01\xf8\x07\x01\x18\x02\x92\x01\x02\x28\x03") ==
        R"({"i32":2,"next":{"i32":1,"u32":3}})");
  CHECK(printed("t.New", "\xb0\x01\x01\xa8\x01\x02") == R"({"left":2})");
  CHECK(printed("t.New", "\x8a\x01\x01\x01\x88\x01\x02") == R"({"list":[-1,1]})");
  CHECK(printed("google.protobuf.Value", "") == "null");
}

TEST_CASE("a member of a oneof is not merged across another member") {
  CHECK(printed("t.Open", "\x12\x02\x08\x01\x18\x01\x12\x02\x18\x02") == R"({"a":{"b":2}})");
  CHECK(printed("t.Open", "\x12\x02\x08\x01\x12\x02\x18\x02") == R"({"a":{"id":1,"b":2}})");
}

TEST_CASE("an integer is read exactly or refused") {
  CHECK(round_trip("t.New", R"({"i32":"1e3"})") == R"({"i32":1000})");
  CHECK(round_trip("t.New", R"({"i64":9007199254740993})") == R"({"i64":"9007199254740993"})");
  CHECK(round_trip("t.New", R"({"i64":9007199254740991.0})") == R"({"i64":"9007199254740991"})");
  for (const std::string number : {"9007199254740993.0", R"("-9007199254740993.0")", R"("1.5")",
                                   R"("nan")", R"("9223372036854775808")", R"("")"})
    CHECK_MESSAGE(!message_from_json(types(), "t.New", R"({"i64":)" + number + "}"), number);
}

TEST_CASE("no JSON is printed that would be read as another message") {
  const auto is_raw = [](std::string_view type, std::string_view bytes) {
    return printed(type, bytes).find("@raw") != std::string::npos;
  };
  for (const std::string path : {"userId", "a,b", "a(b)", ""})
    CHECK(is_raw("google.protobuf.FieldMask", "\x0a"s + static_cast<char>(path.size()) + path));
  CHECK(is_raw("google.protobuf.Value", "\x11\0\0\0\0\0\0\xf8\x7f"s));
  CHECK(is_raw("google.protobuf.Value", "\x11\0\0\0\0\0\0\xf0\x7f"s));
  CHECK(round_trip("t.New", R"({"d":-0.0,"f":-0.0})") == R"({"d":-0.0,"f":-0.0})");
}

TEST_CASE("extensions are not lost") {
  const std::string json = R"({"id":1,"[t.more]":2})";
  CHECK(round_trip("t.Open", json) == json);
  const auto message = message_from_json(types(), "t.Open", R"({"[t.more]":2})");
  REQUIRE(message);
  CHECK(json_from_message(types(), *message, Defaults::printed) == R"({"[t.more]":2})");
  CHECK(!message_from_json(types(), "t.New", R"({"[t.more]":2})"));
  CHECK(printed("t.Open", "\x58\x01").find("@raw") != std::string::npos);
}

TEST_CASE("a text has fewer messages if their type has many fields") {
  const std::string text = repeated("m{}", 1'000);
  CHECK(message_from_text(*types_with_fields(25), "M", text));
  const auto wide = types_with_fields(4'000);
  CHECK(message_from_text(*wide, "M", repeated("m{}", 10)));
  CHECK(!message_from_text(*wide, "M", text));
}

TEST_CASE("the cost of an object does not depend on the number of fields of its type") {
  const auto cpu_time = [](int fields) {
    const auto known = types_with_fields(fields);
    const std::string object = R"({"f)" + std::to_string(fields) + R"(":1},)";
    const std::string json = R"({"m":[)" + repeated(object, 20'000) + "{}]}";
    const std::clock_t begin = std::clock();
    REQUIRE(message_from_json(*known, "M", json));
    return std::clock() - begin;
  };
  CHECK(cpu_time(4'900) < 10 * cpu_time(2));
}

TEST_CASE("invalid bytes have no JSON form, also inside an Any") {
  for (const std::string& bytes :
       {"\x8a\x01\x7f\x01"s, "\x8a\x01\x01\xff"s, "\x7a\x01\xff"s, "\x09\x01"s, "\0"s, "\x0c"s}) {
    const std::string any =
        "\x0a\x19type.googleapis.com/t.New\x12"s + static_cast<char>(bytes.size()) + bytes;
    CHECK(printed("t.New", bytes).find("@raw") != std::string::npos);
    CHECK(printed("google.protobuf.Any", any).find("@raw") != std::string::npos);
  }
}

TEST_CASE("the example of a type has its required fields") {
  const std::string example = types().describe("t.Old")->skeleton;
  CHECK(example == R"({"id":-7,"part":{"size":"BIG"}})");
  CHECK(round_trip("t.Old", example) == example);
  CHECK(message_from_json(types(), "t.New", types().describe("t.New")->skeleton));
  CHECK(types().describe("t.Endless")->skeleton == "{}");
}

TEST_CASE("a field whose number is reserved is not missing from the JSON") {
  const auto lacks_fields = [](std::string bytes) {
    const Message message = Message::make<UnknownMessage>("t.New"s, std::move(bytes));
    return print_message(types(), message, Defaults::omitted).unknown.has_fields;
  };
  CHECK_FALSE(lacks_fields("\xf0\x01\x01"));  // number 30
  CHECK(lacks_fields("\xf8\x01\x01"));        // number 31
}

TEST_CASE("validation accepts each sort of field, and refuses the bytes that JSON cannot express") {
  const auto accepts = [](std::string_view type, const std::string& bytes) {
    return validated_message(types(), type, bytes, Encoding::binary, 1 << 20).has_value();
  };
  CHECK(validated_message(types(), "t.New", types().describe("t.New")->skeleton, Encoding::json,
                          1 << 20));
  CHECK(accepts("t.Old", "\x08\x01\x13\x18\x03\x14"));
  CHECK(!accepts("t.Old", "\x08\x01\x13\x14"));  // The group lacks a required field.
  CHECK(accepts("t.Open", "\x50\x02"));
  CHECK(!accepts("t.Open", "\x58\x02"));  // an unknown extension
  CHECK(accepts("t.New", "\x8a\x01\x02\x01\x02"));
  CHECK(!accepts("t.New", "\x8a\x01\x02\x01\x80"));  // a packed list that is cut off
  CHECK(!accepts("t.New", "\xf0\x01\x01"));          // a reserved number
  CHECK(accepts("google.protobuf.FieldMask", "\x0a\x01x"));
  CHECK(!accepts("google.protobuf.FieldMask", "\x0a\x01,"));
}

}  // namespace json_mapping_test
