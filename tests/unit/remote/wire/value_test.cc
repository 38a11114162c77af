#include "goakt/remote/wire/value.h"

#include "goakt/base/text.h"
#include "tests/unit/remote/wire/order.h"

#include <doctest/doctest.h>

#include <limits>

namespace value_test {

using namespace goakt;
using namespace goakt::wire;
using namespace std::string_literals;

namespace {

template <class T>
std::string written(Format format, const T& value) {
  std::string out;
  ValueWriter writer(format, out);
  write_value(writer, value);
  return out;
}

template <class T>
std::string cbor(const T& value) {
  return hex_encode(written(Format::cbor, value));
}

template <class T>
std::string json(const T& value) {
  return written(Format::json, value);
}

template <class T>
std::optional<T> read(Format format, std::string_view bytes) {
  const auto value = parse_value(format, bytes);
  T out{};
  if (!value || !read_value(*value, out)) return std::nullopt;
  return out;
}

template <class T>
std::optional<T> from_cbor(std::string_view hex) {
  return read<T>(Format::cbor, hex_decode(hex).value());
}

template <class T>
std::optional<T> from_json(std::string_view text) {
  return read<T>(Format::json, text);
}

bool is_sound(Format format, std::string_view bytes) {
  return parse_value(format, bytes).has_value();
}

struct Deep {
  std::vector<Order> orders;
  std::map<std::string, std::vector<Item>> items;
  std::optional<std::vector<std::string>> list;
  std::string text = "before";

  static constexpr auto fields =
      wire::describe(wire::field("orders", &Deep::orders), wire::field("items", &Deep::items),
                     wire::field("list", &Deep::list), wire::field("text", &Deep::text));
};

}  // namespace

TEST_CASE("CBOR integers have the shortest form, floating-point numbers their full size") {
  CHECK(cbor(0) == "00");
  CHECK(cbor(23) == "17");
  CHECK(cbor(24) == "1818");
  CHECK(cbor(-1) == "20");
  CHECK(cbor(-257) == "390100");
  CHECK(cbor(65536) == "1a00010000");
  CHECK(cbor(std::numeric_limits<std::int64_t>::min()) == "3b7fffffffffffffff");
  CHECK(cbor(std::numeric_limits<std::uint64_t>::max()) == "1bffffffffffffffff");
  CHECK(cbor(1.5) == "fb3ff8000000000000");
  CHECK(cbor(1.5F) == "fa3fc00000");
}

TEST_CASE("JSON floating-point numbers have Go's format") {
  CHECK(json(100.0) == "100");
  CHECK(json(1e-6) == "0.000001");
  CHECK(json(1e-7) == "1e-7");
  CHECK(json(1e20) == "100000000000000000000");
  CHECK(json(1e21) == "1e+21");
  CHECK(json(1e-10) == "1e-10");
  CHECK(json(19.99) == "19.99");
  CHECK(json(0.1F) == "0.1");
}

TEST_CASE("JSON strings escape only what is required") {
  CHECK(json("a\"\\\n\r\t\x01<&\u2028"s) == "\"a\\\"\\\\\\n\\r\\t\\u0001<&\u2028\"");
}

TEST_CASE("a struct is encoded and decoded in both formats") {
  Order order;
  order.id = "o-1";
  order.amount = -5;
  order.price = 2.5;
  order.tags = {"a", "\u00fc"};
  order.attrs = {{"k", "v"}};
  order.raw = {0, 255};
  order.item = Item{"sku", 3};
  order.at = Time(std::chrono::nanoseconds(1'700'000'000'500'000'000));
  for (const Format format : {Format::cbor, Format::json}) {
    const auto again = read<Order>(format, written(format, order));
    REQUIRE(again);
    CHECK(written(format, *again) == written(format, order));
    CHECK(again->at == order.at);
    CHECK(again->raw == order.raw);
    REQUIRE(again->item);
    CHECK(again->item->qty == 3);
  }
  CHECK(json(Order{}) ==
        R"({"id":"","amount":0,"price":0,"paid":false,"tags":[],"attrs":{},"raw":"","item":null,)"
        R"("at":"0001-01-01T00:00:00Z"})");
}

TEST_CASE("Go's zero values are decoded to empty values at every depth") {
  // What Go writes for Order{}.
  const std::string order =
      R"({"id":"","amount":0,"price":0,"paid":false,"tags":null,"attrs":null,"raw":null,)"
      R"("item":null,"at":"0001-01-01T00:00:00Z"})";
  const auto empty = from_json<Order>(order);
  REQUIRE(empty);
  CHECK(json(*empty) == json(Order{}));
  const auto deep = from_json<Deep>(R"({"orders":[null,)" + order +
                                    R"(],"items":{"a":null,"b":[null]},"list":null,"text":null})");
  REQUIRE(deep);
  REQUIRE(deep->orders.size() == 2);
  for (const Order& one : deep->orders) CHECK(json(one) == json(Order{}));
  CHECK(deep->items.at("a").empty());
  CHECK(deep->items.at("b").at(0).sku.empty());
  CHECK(!deep->list);
  CHECK(deep->text.empty());
  const std::string null_fields =
      "a6"
      "626964f6"
      "6474616773f6"
      "656174747273f6"
      "63726177f6"
      "646974656df6"
      "626174f6";
  const auto from_nulls = from_cbor<Order>(null_fields);
  REQUIRE(from_nulls);
  CHECK(json(*from_nulls) == json(Order{}));
  CHECK(cbor(Time{}) == "f6");
}

TEST_CASE("keys are case-insensitive, and unknown ones are ignored") {
  CHECK(from_json<Item>(R"({"SKU":"a","more":[1,{}],"Qty":2})")->qty == 2);
  CHECK(from_json<Item>(R"({"sku":null})")->sku.empty());
}

TEST_CASE("if a key occurs twice, the first applies in CBOR and the last in JSON") {
  CHECK(from_cbor<Item>("a2637174790163717479"
                        "02")
            ->qty == 1);
  CHECK(from_json<Item>(R"({"qty":1,"qty":2})")->qty == 2);
}

TEST_CASE("numbers out of range are rejected") {
  CHECK(!from_json<std::int8_t>("128"));
  CHECK(!from_json<std::uint32_t>("-1"));
  CHECK(!from_json<std::int64_t>("1.5"));
  CHECK(!from_json<std::int64_t>("18446744073709551615"));
  CHECK(from_json<std::uint64_t>("18446744073709551615") == 18446744073709551615U);
  CHECK(from_json<double>("7") == 7.0);
  CHECK(from_cbor<double>("f93e00") == 1.5);
  CHECK(!from_cbor<std::int64_t>("f93e00"));
  CHECK(!from_json<bool>("1"));
}

TEST_CASE("times are parsed in all formats that nodes write") {
  const Time expected(std::chrono::seconds(1'700'000'000));
  CHECK(from_cbor<Time>("1a6553f100") == expected);
  CHECK(from_cbor<Time>("c11a6553f100") == expected);
  CHECK(from_json<Time>("\"2023-11-14T22:13:20Z\"") == expected);
  CHECK(from_json<Time>("\"2023-11-15T00:13:20.000+02:00\"") == expected);
  for (const char* bad : {"", "2023-11-14", "2023-02-30T00:00:00Z", "2023-11-14T25:00:00Z",
                          "9999-01-01T00:00:00Z", "2023-11-14T22:13:20", "2023-11-14T22:13:20.Z"})
    CHECK(!parse_time(bad));
}

TEST_CASE("malformed and very large CBOR is rejected") {
  const auto bad = [](std::string_view hex) {
    return !is_sound(Format::cbor, hex_decode(hex).value());
  };
  CHECK(bad(""));
  CHECK(bad("18"));                  // a truncated number
  CHECK(bad("0000"));                // data after the value
  CHECK(bad("9fff"));                // an indefinite list
  CHECK(bad("9b7fffffffffffffff"));  // a list longer than its bytes
  CHECK(bad("5b7fffffffffffffff"));
  CHECK(bad("a1f601"));              // a key that is neither text nor an integer
  CHECK(bad("a101"));                // a key without a value
  CHECK(bad("3bffffffffffffffff"));  // below the smallest integer
  CHECK(bad("ff"));
  CHECK(!is_sound(Format::cbor, std::string(1'000'000, '\x81')));
  CHECK(!is_sound(Format::cbor,
                  std::string("\x9a\x00\x20\x00\x00", 5) + std::string(1 << 21, '\x80')));
  CHECK(is_sound(Format::cbor, std::string(60, '\x81') + "\x01"));
}

TEST_CASE("CBOR is decoded as leniently as by Go nodes") {
  CHECK(from_cbor<std::string>("61ff") == "\xff");
  CHECK(from_cbor<std::string>("c56161") == "a");            // any tag
  CHECK(from_cbor<Item>("a2010163736b756161")->sku == "a");  // an integer as key
  CHECK(!from_cbor<std::map<std::string, int>>("a10101"));
  CHECK(from_cbor<std::map<std::string, int>>("a2616101616102")->at("a") == 2);
  CHECK(from_cbor<std::vector<std::uint8_t>>("8201f6") == std::vector<std::uint8_t>{1, 0});
  CHECK(from_cbor<Time>("fb7ff8000000000000") == Time{});
}

TEST_CASE("malformed and very large JSON is rejected") {
  for (const char* bad : {"", "{", "[1,]", "{\"a\":}", "1 2", "nul", "'a'", "1e999"})
    CHECK(!is_sound(Format::json, bad));
  CHECK(!is_sound(Format::json, std::string(100'000, '[')));
  CHECK(!is_sound(Format::json, std::string(65, '[') + std::string(65, ']')));
  CHECK(is_sound(Format::json, std::string(60, '[') + std::string(60, ']')));
}

}  // namespace value_test
