// The laws of merging are checked by tests/simulation/values.

#include "goakt/base/formats/json.h"
#include "goakt/cluster/crdt/values/types.h"

#include <doctest/doctest.h>
#include <google/protobuf/wrappers.pb.h>

#include <internal/crdt.pb.h>
#include <limits>
#include <stdexcept>
#include <string>
#include <vector>

namespace values_test {

using namespace goakt::crdt;
using namespace std::string_literals;
using Words = std::vector<std::string>;

// A set with one element, which the writer "go" has added.
internalpb::CRDTData set_with(const std::string& frame) {
  internalpb::CRDTData data;
  auto& entry = *data.mutable_or_set()->add_entries();
  entry.set_element(frame);
  entry.add_dots()->set_node_id("go");
  entry.mutable_dots(0)->set_counter(1);
  (*data.mutable_or_set()->mutable_clock())["go"] = 1;
  return data;
}

std::string refusal_of(const internalpb::CRDTData& data, std::size_t limit = Value::kMaxBytes) {
  const auto value = Value::decode(data, limit);
  return value ? "none" : value.error().message().substr("invalid replicated value: "s.size());
}

TEST_CASE("elements have the bytes that GoAkt gives them") {
  CHECK(Element::of("hi"s).frame() == "\0\0\0\x11\0\0\0\6string\x62hi"s);
  CHECK(Element::of(GoInt{-2}).frame() == "\0\0\0\x0c\0\0\0\3int\x21"s);
  CHECK(Element::of(GoInt{1}).as<GoInt>() == GoInt{1});
  CHECK(!Element::of(GoInt{1}).as<std::int64_t>());
  CHECK(Element::of(1.5F).as<float>() == 1.5F);
  CHECK(*Element::parse(Element::of(0.1F).frame()) == Element::of(0.1F));
  // The number 1 in two bytes.
  CHECK(*Element::parse("\0\0\0\x0d\0\0\0\3int\x18\1"s) == Element::of(GoInt{1}));
}

TEST_CASE("an element of an unknown type is kept, counted and passed on") {
  const std::string frame = "\0\0\0\x10\0\0\0\6main.x\xff\xfe"s;
  Set<std::string> set(*Value::decode(set_with(frame)));
  CHECK(set.untyped().to_json().dump() == R"([{"type":"main.x","bytes":"//4="}])");
  set.add("a");
  CHECK(set.size() == 2);
  CHECK(set.elements() == Words{"a"});
  internalpb::CRDTData sent;
  set.untyped().encode(sent);
  CHECK(sent.or_set().entries(0).element() == frame);
}

TEST_CASE("malformed and oversized values are refused") {
  CHECK(refusal_of({}) == "its type is unknown");
  CHECK(refusal_of(set_with("short")) == "an element is truncated");

  auto set = set_with(Element::of(true).frame());
  CHECK(refusal_of(set) == "none");
  CHECK(refusal_of(set, 10).ends_with("the limit is 10"));
  internalpb::CRDTData map;
  *map.mutable_or_map()->mutable_key_set() = set.or_set();
  CHECK(refusal_of(map) == "a key of a map has no value");
  (*set.mutable_or_set()->mutable_clock())["go"] = std::numeric_limits<std::uint64_t>::max();
  Value exhausted = *Value::decode(set);
  Writer writer{"go"};
  exhausted.add(Element::of(false), writer);
  internalpb::CRDTData sent;
  exhausted.encode(sent);
  CHECK(refusal_of(sent) == "none");
  set.mutable_or_set()->clear_clock();
  CHECK(refusal_of(set) == "its clock does not cover one of its writes");

  internalpb::CRDTData deep;
  internalpb::CRDTData* innermost = &deep;
  for (int depth = 0; depth <= Value::kMaxDepth; ++depth) {
    auto& entry = *innermost->mutable_or_map()->add_entries();
    entry.set_key(Element::of(true).frame());
    innermost = entry.mutable_value();
  }
  CHECK(refusal_of(deep) == "maps are nested more than 8 deep");
}

TEST_CASE("counters add up the changes of all copies, and saturate") {
  Counter a, b;
  a.increment(5);
  b.decrement(7);
  a.merge(b);
  CHECK(a.value() == -2);

  constexpr auto kMost = std::numeric_limits<std::uint64_t>::max();
  a.decrement(kMost);
  CHECK(a.value() == std::numeric_limits<std::int64_t>::min());
  GrowOnlyCounter c, d;
  c.increment(kMost);
  c.increment();
  d.increment();
  c.merge(d);
  CHECK(c.value() == kMost);
}

TEST_CASE("a register orders writes by time and writer, but a write replaces what it has seen") {
  const auto write = [](Value& value, std::string_view id, int second) {
    Writer writer{id, goakt::WallTime(std::chrono::seconds(second))};
    value.assign(Element::of(std::string(id)), writer);
  };
  Value a(Type::register_), b(Type::register_);
  write(a, "a", 9);
  write(b, "b", 9);
  a.merge(b);
  CHECK(Register<std::string>(a).value() == "b");
  write(a, "a", 1);
  b.merge(a);
  CHECK(Register<std::string>(b).value() == "a");
}

TEST_CASE("a multi-value register keeps concurrent writes until the next one") {
  using Text = google::protobuf::StringValue;
  Text text;
  text.set_value("hi");
  MultiRegister<Text> a, b;
  a.set(text);
  b.set(Text());
  a.merge(b);
  CHECK(a.values().size() == 2);
  a.set(text);
  b.merge(a);
  REQUIRE(b.values().size() == 1);
  CHECK(b.values().front().value() == "hi");
  const auto print = [](std::string_view, std::string_view bytes) { return bytes.substr(2); };
  CHECK(b.untyped().to_json(print).dump() ==
        R"([{"type":"google.protobuf.StringValue","value":"hi"}])");
}

TEST_CASE("a key that is removed and added again does not lose the new elements of its set") {
  Map<std::string, Set<std::string>> rooms;
  rooms.update("lobby", [](auto& room) { room.add("old"); });
  auto other = rooms;
  other.update("lobby", [](auto& room) { room.add("other"); });
  rooms.remove("lobby");
  rooms.update("lobby", [](auto& room) { room.add("new"); });
  rooms.merge(other);
  CHECK(rooms.get("lobby")->elements() == Words{"new", "other"});
}

TEST_CASE("an update leaves earlier copies alone, and keeps its writes if it throws") {
  using Scores = Map<std::string, Counter>;
  Value value(Type::map);
  const Scores before(value);
  Writer writer{"a"};
  const auto score_and_throw = [](Scores& scores) {
    scores.update("ada", [](Counter& score) {
      score.increment(3);
      throw std::runtime_error("as told");
    });
  };
  CHECK_THROWS_AS(AnyType::modify<Scores>(value, writer, score_and_throw), std::runtime_error);
  CHECK(writer.has_changed);
  CHECK(before.empty());
  CHECK(value.to_json().dump() == R"([{"key":"ada","type":"counter","value":3}])");

  AnyType::modify<Scores>(value, writer, [](Scores& scores) { scores = Scores(); });
  CHECK(value.size() == 1);
}

}  // namespace values_test
