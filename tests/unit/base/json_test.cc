#include "goakt/base/formats/json.h"

#include <doctest/doctest.h>

#include <limits>

namespace json_test {

using namespace goakt;

TEST_CASE("a key that is repeated keeps its first place and gets its last value") {
  const auto document = Json::parse(R"({"z":1,"a":{"":1,"":2},"z":[2],"m":0,"z":3,"m":{}})");
  REQUIRE(document);
  CHECK(document->dump() == R"({"z":3,"a":{"":2},"m":{}})");
}

TEST_CASE("a document keeps the order and the types of its members") {
  const std::string json =
      R"({"z":1,"a":-2,"big":18446744073709551615,"real":1.0,"on":true,"none":null,"list":[{},[]]})";
  const auto document = Json::parse(json);
  REQUIRE(document);
  CHECK(document->dump() == json);
  CHECK(document->count("big") == std::numeric_limits<std::uint64_t>::max());
  CHECK(!document->count("a"));
  CHECK(!document->count("real"));
  CHECK(document->number("a") == -2);
}

TEST_CASE("documents are built from initializer lists") {
  const std::vector<std::string> names = {"a", "b"};
  const Json document = {
      {"kind", "Actor"}, {"count", 3}, {"names", names}, {"metrics", {{"mailbox", 1.5}}}};
  CHECK(document.dump() ==
        R"({"kind":"Actor","count":3,"names":["a","b"],"metrics":{"mailbox":1.5}})");
  Json body = Json::object();
  body["ids"].push_back("x");
  body["meta"]["tenant"] = "y";
  body["meta"].erase("none");
  CHECK(body.dump() == R"({"ids":["x"],"meta":{"tenant":"y"}})");
  CHECK(Json({{"only", "one"}}).dump() == R"({"only":"one"})");
  CHECK(Json().dump() == "null");
}

TEST_CASE("a dotted path finds a member, and reading a missing one gives nothing") {
  const Json document = {{"metrics", {{"mailbox", 3}}}, {"s", "x"}, {"list", {{"a", 1}}}};
  REQUIRE(document.find("metrics.mailbox"));
  CHECK(document.text("metrics.mailbox") == "3");
  CHECK(!document.find("metrics.none"));
  CHECK(!document.find("s.none"));
  CHECK(document.text("none", "-") == "-");
  CHECK(!document.number("s"));
  CHECK(!document.is_true("s"));
  CHECK(document.items("s").empty());
}

TEST_CASE("a member is removed by its dotted path") {
  Json document = {{"a", {{"b", 1}, {"c", 2}}}, {"d", 3}};
  for (const char* path : {"a.b", "d", "a.none.x", "none"}) document.erase(path);
  CHECK(document == Json{{"a", {{"c", 2}}}});
}

TEST_CASE("numbers are equal by value") {
  CHECK(Json(3) == Json(std::uint64_t{3}));
  CHECK(Json(3) == Json(3.0));
  CHECK(Json(3) != Json("3"));
  CHECK(Json(std::numeric_limits<std::uint64_t>::max()) !=
        Json(std::numeric_limits<std::uint64_t>::max() - 1));
  CHECK(Json({{"a", 1}}) == Json({{"a", 1}}));
}

TEST_CASE("invalid text is refused, and so is text that is nested too deeply") {
  for (const char* text : {"", "{", "[1,]", "{'a':1}", "1 2"})
    CHECK_MESSAGE(!Json::parse(text), text);
  CHECK(Json::parse(std::string(400, '[') + std::string(400, ']')));
  CHECK(!Json::parse(std::string(100'000, '[') + std::string(100'000, ']')));
}

TEST_CASE("bytes that are not UTF-8 are replaced") {
  CHECK(Json(std::string("a\xff")).dump() == "\"a\xef\xbf\xbd\"");
}

TEST_CASE("members keep their order and their type") {
  Json json;
  json.set("z", "text").set("a", true).set("n", std::uint64_t{18446744073709551615U});
  json.set("i", -7).set("d", 0.5).set("none", Json()).set_raw("raw", "{\"k\":[1]}");
  Json list = Json::array();
  list.push_back("x");
  list.push_back(Json::object());
  json.set("list", std::move(list));
  CHECK(json.dump() ==
        R"({"z":"text","a":true,"n":18446744073709551615,"i":-7,"d":0.5,"none":null,)"
        R"("raw":{"k":[1]},"list":["x",{}]})");
}

TEST_CASE("a member is erased by its path") {
  auto json = Json::parse(R"({"a":{"b":1,"c":2},"d":3})");
  REQUIRE(json);
  json->erase("a.b");
  json->erase("d");
  json->erase("a.x.y");
  json->erase("none");
  CHECK(json->dump() == R"({"a":{"c":2}})");
}

TEST_CASE("invalid UTF-8 is replaced without an exception") {
  Json json;
  json.set("bad", "a\xff");
  CHECK(json.dump() == "{\"bad\":\"a\xEF\xBF\xBD\"}");
}

TEST_CASE("invalid JSON is rejected with the position of the mistake") {
  const auto parsed = Json::parse("{\"a\": 1,}");
  REQUIRE(!parsed);
  CHECK(parsed.error().message().find("column 9") != std::string::npos);
  CHECK(Json::parse("{\"a\":1} x").has_value() == false);
  CHECK(Json::parse("").has_value() == false);
}

}  // namespace json_test
