#include "requests/yaml_document.h"

#include "output/yaml.h"

#include <doctest/doctest.h>

#include <string>

namespace yaml_document_test {

using goaktctl::YamlDocument;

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
  const std::string texts[] = {"a: 1\na: 2", "a: &x 1\nb: *x", "a: 1\n---\nb: 2", "a: 1\nb: ]",
                               "\n" + std::string(100, '[') + std::string(100, ']')};
  for (const std::string& text : texts) {
    CAPTURE(text);
    const auto read = YamlDocument::parse(text);
    REQUIRE_FALSE(read);
    CHECK(read.error().message().starts_with("2: "));
  }
  CHECK_FALSE(YamlDocument::parse(""));
}

}  // namespace yaml_document_test
