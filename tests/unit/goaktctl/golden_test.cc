#include "output/printer.h"
#include "output/text.h"
#include "output/yaml.h"
#include "tests/paths.h"

#include <doctest/doctest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iterator>

namespace golden_test {

using namespace goaktctl;

namespace {

std::string read_file(const std::filesystem::path& path) {
  std::ifstream in(path, std::ios::binary);
  return {std::istreambuf_iterator<char>(in), std::istreambuf_iterator<char>()};
}

std::string table(Format format, std::optional<std::size_t> width, bool color, const Schema& schema,
                  std::span<const Json> things) {
  Printer::Options options;
  options.format = format;
  options.width = width;
  options.color = color;
  options.now = *parse_time("2026-01-02T03:04:05.000Z");
  std::string error;
  return Printer::make(options, error)->table(schema, things);
}

// All formats for people, one below the other.
std::string pictures(const Schema& schema, std::span<const Json> things) {
  std::string out = "-- no terminal\n" + table(Format::table, {}, false, schema, things);
  for (const std::size_t width : {40, 80, 200})
    out += "-- width " + std::to_string(width) + "\n" +
           table(Format::table, width, false, schema, things);
  out += "-- wide\n" + table(Format::wide, 80, false, schema, things);
  out += "-- yaml of the first\n" + to_yaml(things.front());
  // tests/support/columns.py reads these, to compare them with what real nodes send.
  out += "-- paths of the columns\n";
  for (const Field& field : schema.fields) out += field.path + "\n";
  return out;
}

}  // namespace

// GOAKT_UPDATE_GOLDEN=1 writes the files; review the changes with git diff.
TEST_CASE("each type of object is printed as in its golden file, at every width") {
  const std::filesystem::path folder = goakt::testing::source_path("tests/unit/goaktctl/golden");
  const bool update = std::getenv("GOAKT_UPDATE_GOLDEN") != nullptr;
  const auto samples = Json::parse(read_file(folder / "samples.json"));
  REQUIRE(samples);
  for (const Schema& schema : all_schemas()) {
    CAPTURE(schema.kind);
    const auto things = samples->items(schema.kind);
    REQUIRE(!things.empty());
    const std::string got = pictures(schema, things);
    const auto file = folder / (schema.kind + ".txt");
    if (update) std::ofstream(file, std::ios::binary) << got;
    CHECK(read_file(file) == got);
  }
}

TEST_CASE("every field of a table exists in the sample of its kind") {
  const auto samples = Json::parse(
      read_file(std::filesystem::path(goakt::testing::source_path("tests/unit/goaktctl/golden")) /
                "samples.json"));
  REQUIRE(samples);
  for (const Schema& schema : all_schemas()) {
    CAPTURE(schema.kind);
    const Json& sample = samples->items(schema.kind).front();
    CHECK(sample.find(schema.key));
    for (const Field& field : schema.fields) CHECK_MESSAGE(sample.find(field.path), field.path);
  }
}

TEST_CASE("states are colored if colors are enabled") {
  const std::vector<Json> things = {{{"name", "a"}, {"state", "suspended"}}};
  const std::string text = table(Format::table, {}, true, schema_of("actor"), things);
  CHECK(text.find("\033[33msuspended\033[0m") != std::string::npos);
  CHECK(text.starts_with("\033[1mNAME\033[0m"));
}

}  // namespace golden_test
