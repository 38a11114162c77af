#include "goakt/durable/query/query_access.h"
#include "tests/unit/durable/queried.h"

#include <doctest/doctest.h>

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace queries_test {

using namespace std::chrono_literals;
using namespace goakt;
using namespace queried;

struct Shelves {
  Shelves() { kit.register_grain<IndexedShelf>(); }

  void put(std::string_view name, const std::string& item) {
    queried::put(kit, name, item_of(item));
  }

  std::string names(const Query& query) { return names_of(kit, query); }

  void check_refused(const Query& query, std::string_view text) {
    check_fails(kit.system().query<Shelf>(query), ErrorCode::invalid_argument, text);
  }

  TestKit kit;
};

TEST_CASE("an end user is not charged for the index entries that an activation finds") {
  TestKit kit(1, {.state = {.user_budget = 4096}});
  kit.register_grain<IndexedShelf>();
  const GrainOf<Shelf> shelf("a");
  kit.ask(shelf, item_with_tags(100));
  kit.deactivate(shelf);
  // After a charge for all entries, the second call would be refused.
  for (const int tags : {101, 102})
    kit.begin_ask<Ack>(shelf, Message::of(item_with_tags(tags)).with_caller(Caller::user("alice")),
                       1min)
        .get();
}

TEST_CASE("the order of an index is that of its values, for each type") {
  struct Case {
    const char* field;
    // Ascending: each value in protobuf's text format, and as the text of a query.
    std::vector<std::pair<std::string, std::string>> values;
  };

  const std::vector<Case> cases = {
      {"number", {{"-2147483648", "-2147483648"}, {"-1", "-1"}, {"0", "0"}, {"256", "256"}}},
      {"natural", {{"0", "0"}, {"255", "255"}, {"18446744073709551615", "18446744073709551615"}}},
      {"ratio", {{"-0.1", "-0.1"}, {"0.1", "0.1"}, {"inf", "Infinity"}}},
      {"real",
       {{"-inf", "-Infinity"},
        {"-2", "-2"},
        {"-1", "-1"},
        {"-0.0", "0"},
        {"1e-9", "1e-9"},
        {"nan", "NaN"}}},
      {"flag", {{"false", "false"}, {"true", "true"}}},
      {"color", {{"NONE", "0"}, {"RED", "RED"}, {"BLUE", "BLUE"}}},
      {"text", {{"''", ""}, {"'a'", "a"}, {"'ab'", "ab"}, {"'b'", "b"}, {"'ä'", "ä"}}},
      {"blob", {{"'a'", "a"}, {"'a\\000'", std::string("a\0", 2)}, {"'\\377'", "\xff"}}},
      {"made_at",
       {{"{seconds: -1 nanos: 500000000}", "1969-12-31T23:59:59.5Z"},
        {"{}", "1970-01-01T01:00:00+01:00"},
        {"{nanos: 1}", "1970-01-01T00:00:00.000000001Z"}}},
      {"age",
       {{"{seconds: -1 nanos: -500000000}", "-1.5s"},
        {"{seconds: -1}", "-1s"},
        {"{nanos: -500000000}", "-0.5s"},
        {"{seconds: 2}", "2s"}}},
  };
  for (const Case& one : cases) {
    CAPTURE(one.field);
    Shelves shelves;
    // The names descend, so that their order is of no help.
    std::vector<std::string> names;
    for (const auto& value : one.values) {
      names.emplace_back(1, static_cast<char>('z' - names.size()));
      shelves.put(names.back(), std::string(one.field) + ": " + value.first);
    }
    const auto between = [&](std::size_t begin, std::size_t end) {
      std::string joined;
      for (std::size_t i = begin; i < end; ++i) joined += (i == begin ? "" : " ") + names[i];
      return joined;
    };
    for (std::size_t i = 0; i < names.size(); ++i) {
      const std::string& value = one.values[i].second;
      CAPTURE(value);
      CHECK(shelves.names(where(one.field, value)) == names[i]);
      CHECK(shelves.names(where(one.field, Comparison::lt, value)) == between(0, i));
      CHECK(shelves.names(where(one.field, Comparison::lte, value)) == between(0, i + 1));
      CHECK(shelves.names(where(one.field, Comparison::gt, value)) == between(i + 1, names.size()));
      CHECK(shelves.names(where(one.field, Comparison::gte, value)) == between(i, names.size()));
    }
  }
}

TEST_CASE("a query takes values of C++ types, and combines its conditions") {
  Shelves shelves;
  const std::string all =
      "number: -3 natural: 4 ratio: 0.1 real: 2 flag: true color: RED made_at {seconds: -2 nanos: "
      "500000000} age {seconds: -1 nanos: -500000000}";
  shelves.put("a", all);
  shelves.put("b", "number: -3 color: BLUE");
  const Item item = item_of(all);
  for (const Query& query :
       {where("natural", 4), where("ratio", 0.1), where("real", 2), where("flag", true),
        where("color", Item::RED), where("made_at", item.made_at()), where("age", item.age()),
        where("madeAt", WallTime(-1500ms)), where("age", -1500ms),
        Query(where("number", -3).where("color", Comparison::lt, Item::BLUE))})
    CHECK(shelves.names(query) == "a");
  CHECK(shelves.names(where("number", -3).where("color", Item::NONE)).empty());
  CHECK(shelves.names(where("number", Comparison::gt, 0).where("number", Comparison::lt, -5))
            .empty());
  CHECK(shelves.kit.count<Shelf>(where("number", -3).limit(1)) == 2);
  CHECK(shelves.kit.count<Shelf>(Query()) == 2);
}

TEST_CASE("a field that is not set is in no range, and first in an order") {
  Shelves shelves;
  shelves.put("a", "rank: 0 main {}");
  shelves.put("b", "");
  shelves.put("c", "rank: -1");
  CHECK(shelves.names(where("rank", std::nullopt)) == "b");
  CHECK(shelves.names(where("rank", Comparison::lt, 5)) == "c a");
  CHECK(shelves.names(Query().order_by("rank").limit(1)) == "b c a");
  CHECK(shelves.names(Query().order_by("rank", SortOrder::descending).limit(1)) == "a c b");
  CHECK(shelves.names(where("main.sku", "")) == "a");
  CHECK(shelves.names(where("main.sku", std::nullopt)) == "b c");
}

TEST_CASE("a very long text is compared correctly with all that a query accepts") {
  Shelves shelves;
  const std::string longest(500, 'x');
  shelves.put("exact", "text: '" + longest + "'");
  shelves.put("long", "text: '" + std::string(100'000, 'x') + "'");
  CHECK(shelves.names(where("text", longest)) == "exact");
  CHECK(shelves.names(where("text", Comparison::lte, longest)) == "exact");
  CHECK(shelves.names(where("text", Comparison::gt, longest)) == "long");
  CHECK(shelves.names(Query().order_by("text", SortOrder::descending).limit(1)) == "long exact");
  shelves.check_refused(where("text", longest + "x"), "at most 500 bytes");
}

TEST_CASE("a repeated field matches by any element, once, and has a limit") {
  Shelves shelves;
  shelves.put("a", "tags: [3, 1, 3] parts {sku: 'x'} parts {sku: 'y'}");
  shelves.put("b", "tags: [2, 3]");
  shelves.put("c", "");
  CHECK(shelves.names(where("tags", 3)) == "a b");
  CHECK(shelves.names(where("tags", 3).where("tags", 2)) == "b");
  CHECK(shelves.names(where("tags", Comparison::gte, 2).limit(1)) == "b a");
  CHECK(shelves.names(where("tags", std::nullopt)) == "c");
  CHECK(shelves.names(where("parts.sku", "y")) == "a");

  put(shelves.kit, "c", item_with_tags(1'000));
  const Error error = shelves.kit.ask_error(GrainOf<Shelf>("c"), item_with_tags(1'001));
  CHECK(error.is(ErrorCode::state_too_large));
  CHECK(shelves.names(where("tags", Comparison::gte, 999)) == "c");
}

struct BriefShelf final : IndexedShelf {
  static constexpr Duration time_to_live = 1min;
};

TEST_CASE("entries follow changes, rollbacks, erasure and expiry") {
  TestKit kit;
  kit.register_grain<BriefShelf>();
  const GrainOf<Shelf> shelf("a");
  put(kit, "a", item_of("text: 'old'"));
  put(kit, "a", item_of("text: 'new'"));
  kit.ask_error(shelf, item_of("text: 'refused'"));
  CHECK(names_of(kit, where("text", "old")).empty());
  CHECK(names_of(kit, where("text", "refused")).empty());
  CHECK(names_of(kit, where("text", "new")) == "a");

  SUBCASE("erased") {
    kit.ask(shelf, google::protobuf::Empty());
  }
  SUBCASE("expired") {
    kit.advance(2min);
  }
  CHECK(kit.count<Shelf>(Query().order_by("text")) == 0);
  CHECK(names_of(kit, where("text", "new")).empty());
}

TEST_CASE("a page has states on request, and activates nothing") {
  Shelves shelves;
  shelves.put("a/ü", "text: 'x' number: 7");
  shelves.kit.deactivate(GrainOf<Shelf>("a/ü"));
  const Page<Item> page = shelves.kit.query<Shelf>(where("text", "x").with_states());
  REQUIRE(page.items.size() == 1);
  CHECK(page.items[0].name == "a/ü");
  CHECK(page.items[0].version == 1);
  CHECK(page.items[0].state.number() == 7);
  CHECK(page.next.empty());
  CHECK(shelves.kit.query<Shelf>(where("text", "x")).items.at(0).state.number() == 0);
  CHECK(!shelves.kit.is_active(GrainOf<Shelf>("a/ü")));
}

TEST_CASE("a cursor continues only the query that has made it") {
  Shelves shelves;
  for (const char* name : {"a", "b", "c"}) shelves.put(name, "flag: true number: 1");
  const std::string next =
      shelves.kit.query<Shelf>(where("flag", true).where("number", 1).limit(1)).next;
  const Query same = where("number", "1").where("flag", true).with_states();
  CHECK(shelves.names(Query(same).after(next)) == "b c");
  shelves.check_refused(where("flag", true).after(next), "cursor");
  shelves.check_refused(Query(same).order_by("number").after(next), "cursor");
  for (std::size_t i = 0; i < next.size(); ++i) {
    std::string forged = next;
    forged[i] = forged[i] == '7' ? '6' : '7';
    shelves.check_refused(Query(same).after(forged), "cursor");
    if (i > 0) shelves.check_refused(Query(same).after(next.substr(0, i)), "cursor");
  }
}

TEST_CASE("an invalid query says what is wrong") {
  Shelves shelves;
  shelves.check_refused(where("labels", "x"), "the indexes are: age, blob");
  shelves.check_refused(Query().order_by("nothing"), "\"nothing\" is not indexed");
  shelves.check_refused(where("number", "1x"), "expected an integer");
  shelves.check_refused(where("number", 1.5), "expected an integer");
  shelves.check_refused(where("natural", -1), "not negative");
  shelves.check_refused(where("text", 1), "expected a text");
  shelves.check_refused(where("color", "GREEN"), "NONE, RED, BLUE");
  shelves.check_refused(where("made_at", 1s), "expected a time");
  shelves.check_refused(where("age", "1.-5s"), "expected a duration");
  shelves.check_refused(where("rank", Comparison::lt, std::nullopt), "needs a value");
  shelves.check_refused(where("rank", Comparison::lt, 1).order_by("text"), "one field only");
  shelves.check_refused(Query().limit(0), "from 1 to 1000");
  shelves.check_refused(Query().limit(1'001), "from 1 to 1000");
  Query many;
  for (int tag = 0; tag < 17; ++tag) many.where("tags", tag);
  shelves.check_refused(many, "the limit is 16");
  CHECK(query_grains(shelves.kit.system(), "nothing", Query())
            .error()
            .is(ErrorCode::grain_not_registered));
}

struct Misspelt final : Shelf {
  static constexpr auto indexes = goakt::indexes("colour");
};

struct OfMessage final : Shelf {
  static constexpr auto indexes = goakt::indexes("main");
};

struct OfMap final : Shelf {
  static constexpr auto indexes = goakt::indexes("labels.key");
};

struct BelowNumber final : Shelf {
  static constexpr auto indexes = goakt::indexes("number.");
};

TEST_CASE("the registration refuses an index that the state cannot have") {
  TestKit kit;
  constexpr ErrorCode kInvalid = ErrorCode::invalid_argument;
  check_fails(kit.system().register_grain<Misspelt>(), kInvalid, "did you mean \"color\"?");
  check_fails(kit.system().register_grain<OfMessage>(), kInvalid, "\"main.FIELD\"");
  check_fails(kit.system().register_grain<OfMap>(), kInvalid, "labels is a map");
  check_fails(kit.system().register_grain<BelowNumber>(), kInvalid, "number is not a message");
}

struct Reader final : Actor {
  Task<Result<std::int64_t>> sum(const Item& like, ReceiveContext& ctx) {
    auto page = co_await ctx.query<Shelf>(where("text", like.text()).with_states());
    if (!page) co_return unexpected(std::move(page).error());
    const auto all = co_await ctx.count<Shelf>(Query());
    co_return page->items.at(0).state.number() + all.value_or(0);
  }

  static constexpr auto handles = handlers(&Reader::sum);
};

TEST_CASE("a handler awaits a query and a count") {
  Shelves shelves;
  shelves.put("a", "text: 'x' number: 40");
  shelves.put("b", "text: 'y'");
  const auto reader = shelves.kit.spawn<Reader>("reader");
  CHECK(shelves.kit.ask(reader, item_of("text: 'x'")) == 42);
  const Item too_long = item_of("text: '" + std::string(501, 'x') + "'");
  CHECK(shelves.kit.ask_error(reader, too_long).is(ErrorCode::invalid_argument));
}

TEST_CASE("a condition can name the first and the last time that a Timestamp has") {
  TestKit kit;
  kit.register_grain<IndexedShelf>();
  put(kit, "first", item_of("made_at { seconds: -62135596800 }"));
  put(kit, "last", item_of("made_at { seconds: 253402300799 nanos: 999999999 }"));
  CHECK(names_of(kit, where("made_at", "0001-01-01T00:00:00Z")) == "first");
  CHECK(names_of(kit, where("made_at", "9999-12-31T23:59:59.999999999Z")) == "last");
}

}  // namespace queries_test
