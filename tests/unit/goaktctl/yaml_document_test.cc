#include "requests/yaml_document.h"

#include "goakt/base/formats/safe_text.h"
#include "goakt/base/random.h"
#include "output/yaml.h"

#include <doctest/doctest.h>

#include <cstdint>
#include <string>

namespace yaml_document_test {

using goakt::Json;
using goaktctl::YamlDocument;

namespace {

std::string read_as_json(const std::string& text) {
  const auto read = YamlDocument::parse(text);
  return read ? read->value.dump() : read.error().message();
}

std::string random_text(goakt::Rng& rng) {
  const Json pieces = *Json::parse(R"([
      "a", "no", "null", "1", "1e3", "~", "<<", "---", "- ", ": ", " #", " ", "\n", "\r", "\t", "\"",
      "'", "\\", "\\ud83d\\ude00", "*", "&", "!", "[", "{", "ä", "😀", "\u0000", "\u001b", "\u007f",
      "\u0085", "\u00a0", "\u2028", "\u202e", "\ufeff", "\ufffe", "\uffff"])");
  std::string text(rng.below(20) == 0 ? 200 : 0, 'k');
  for (auto count = rng.below(4); count > 0; --count)
    text += pieces.items()[rng.below(pieces.items().size())].text();
  return text;
}

Json random_value(goakt::Rng& rng, int depth) {
  const std::uint64_t kind = rng.below(depth == 0 ? 5 : 9);
  if (kind == 0) return rng.below(2) == 0 ? Json() : Json(rng.below(2) == 0);
  if (kind == 1) return Json(static_cast<std::int64_t>(rng.below(UINT64_MAX)));
  if (kind == 2) return Json(static_cast<double>(rng.below(1'000)) * 1e-7);
  if (kind <= 4) return Json(random_text(rng));
  Json value = kind <= 6 ? Json::array() : Json::object();
  for (auto count = rng.below(4); count > 0; --count) {
    if (value.is_array())
      value.push_back(random_value(rng, depth - 1));
    else
      value[random_text(rng)] = random_value(rng, depth - 1);
  }
  return value;
}

}  // namespace

TEST_CASE("a YAML document keeps its types and lines, and is read as it was printed") {
  const auto read =
      YamlDocument::parse("# rules\na: [1, '2', no, true]\nb/c:\n  d:\n    - x\n  e:\n");
  REQUIRE(read);
  CHECK(read->value.dump() == R"({"a":[1,"2","no",true],"b/c":{"d":["x"],"e":null}})");
  CHECK(read->line_of("/b~1c/d/0") == 5);
  CHECK(read->line_of("/b~1c/missing") == 3);
  const auto again = YamlDocument::parse(goaktctl::to_yaml(read->value));
  REQUIRE(again);
  CHECK(again->value.dump() == read->value.dump());
}

TEST_CASE("YAML that is invalid or ambiguous is refused with its line") {
  const std::string texts[] = {
      "a: 1\na: 2",      "a: &x 1\nb: *y", "a: 1\nb: &x [*x]",
      "a: 1\n<<: 2",     "a: 1\nb: \xFF",  "a: 1\nb: \"\\ud83d\"",
      "a: 1\n---\nb: 2", "a: 1\nb: ]",     "\n" + std::string(100, '[') + std::string(100, ']')};
  for (const std::string& text : texts) {
    CAPTURE(text);
    const auto read = YamlDocument::parse(text);
    REQUIRE_FALSE(read);
    CHECK(read.error().message().starts_with("2: "));
  }
  CHECK_FALSE(YamlDocument::parse(""));
}

TEST_CASE("documents that are empty or have only comments are skipped") {
  for (const char* text : {"a: 1\n---\n", "---\n# b\n---\na: 1\n...\n", "---\na: 1\n--- # b\n---"})
    CHECK(read_as_json(text) == R"({"a":1})");
  CHECK(read_as_json("---\n# a\n---\n") == "1: the file is empty");
}

TEST_CASE("aliases are expanded, and a mapping's own keys win over merged ones") {
  CHECK(read_as_json("a: &x [1]\nb: *x") == R"({"a":[1],"b":[1]})");
  const std::string text =
      "- &x {a: 1, b: 1}\n- &y {b: 2, c: 2}\n- <<: [*x, *y]\n  a: 3\n- '<<': 4";
  CHECK(read_as_json(text) == R"([{"a":1,"b":1},{"b":2,"c":2},{"a":3,"b":1,"c":2},{"<<":4}])");
  CHECK(YamlDocument::parse(text)->line_of("/2/c") == 3);
}

TEST_CASE("aliases cannot exceed the limits of size and nesting") {
  std::string wide = "- &a0 x\n";
  std::string deep = wide;
  for (int i = 1; i < 40; ++i) {
    const std::string last = "*a" + std::to_string(i - 1);
    const std::string head = "- &a" + std::to_string(i) + " [";
    wide.append(head).append(last).append(", ").append(last).append("]\n");
    deep.append(head).append(last).append("]\n");
  }
  std::string texts = "[&a " + std::string(100'000, 'x');
  for (int i = 0; i < 700; ++i) texts += ", *a";
  CHECK(read_as_json(wide).find("more than 500,000 values") != std::string::npos);
  CHECK(read_as_json(texts + "]").find("64 MiB") != std::string::npos);
  CHECK(read_as_json(deep).find("more than 32 levels") != std::string::npos);
}

TEST_CASE("an escaped surrogate pair is a character in double quotes, and only there") {
  CHECK(read_as_json("\xEF\xBB\xBF"
                     R"({"ä": ["\ud83d\uDE00", "\\ud83d", '\ud83d\ude00']})") ==
        R"({"ä":["😀","\\ud83d","\\ud83d\\ude00"]})");
}

TEST_CASE("any value is read as it was printed, as YAML or as JSON") {
  goakt::Rng rng(5);
  for (int round = 0; round < 1'000; ++round) {
    const Json value = random_value(rng, 3);
    const std::string yaml = goaktctl::to_yaml(value);
    CAPTURE(yaml);
    REQUIRE(goakt::printable(yaml, "\n") == yaml);
    REQUIRE(read_as_json(yaml) == value.dump());
    REQUIRE(read_as_json(value.dump(round % 2 == 0 ? -1 : 2)) == value.dump());
  }
}

}  // namespace yaml_document_test
