#include "commands/node_description.h"

#include "output/text.h"

#include <doctest/doctest.h>

namespace node_description_test {

using namespace goaktctl;

namespace {

std::string described(std::string_view json) {
  Printer::Options options;
  options.now = *parse_time("2026-01-02T03:04:05.000Z");
  std::string error;
  const auto node = Json::parse(json);
  REQUIRE(node);
  return describe_node(*node, *Printer::make(options, error));
}

bool has(const std::string& text, std::string_view part) {
  return text.find(part) != std::string::npos;
}

}  // namespace

TEST_CASE("the description of a node says who has cordoned it, and what runs there") {
  const std::string text = described(R"({
    "name": "n2", "state": "cordoned", "since": "2026-01-01T00:00:00.000Z", "version": "3.0.0",
    "cordon": {"reason": "new disk", "by": "ada", "since": "2026-01-02T03:00:00.000Z"},
    "actors": 1, "grains": 12, "mailbox": 3, "load": 0.25,
    "kinds": [{"name": "cart", "type": "grain", "count": 12}], "singletons": [],
    "unavailable": {"events": "no response"}})");
  CAPTURE(text);
  CHECK(has(text, "cordoned since 2026-01-02T03:00:00.000Z (4m"));
  CHECK(has(text, "new disk (by ada)\n"));
  CHECK(has(text, "\nWork:        not measured by this release · busy workers now 25%\n"));
  CHECK(has(text, "\nCounts:      actors 1 · grains 12 · queued messages 3\n"));
  CHECK_FALSE(has(text, "Busiest"));
  CHECK(has(text, "\ncart  grain "));
  CHECK(has(text, "\nSingletons: none\n"));
  CHECK(has(text, "\nRecent events: unknown: no response\n"));
}

TEST_CASE("the description of a node has its work and who causes it") {
  const std::string text = described(R"({
    "name": "n2", "state": "active", "actors": 0, "load": 1,
    "work": {"load": 2.5, "utilization": 0.97, "workers": 4,
             "busiest": [{"name": "grain/cart/7", "kind": "cart", "grain": true, "workers": 0.95}]}})");
  CAPTURE(text);
  CHECK(has(text, "\nWork:        load 2.50 · utilization 97% · workers 4\n"));
  CHECK(has(text, "\nBusiest:\nNAME          KIND  WORKERS\ngrain/cart/7  cart     0.95\n"));
}

TEST_CASE("the description of a failed node claims neither a former reason nor an idle node") {
  const std::string text = described(R"({
    "name": "n2", "state": "failed", "since": "2026-01-02T03:04:00.000Z",
    "cordon": {"reason": "new disk", "by": "ada", "since": "2026-01-02T03:00:00.000Z"},
    "unavailable": {"kinds": "n2 failed", "singletons": "n2 failed"}, "events": []})");
  CAPTURE(text);
  CHECK(has(text, "failed since 2026-01-02T03:04:00.000Z"));
  CHECK_FALSE(has(text, "new disk"));
  CHECK(has(text, "\nWork:        unknown\n"));
  CHECK(has(text, "\nRunning: unknown: n2 failed\n"));
  CHECK(has(text, "as seen by the endpoint's node: none\n"));
}

TEST_CASE("the description of a node that has left has no place for its work") {
  const std::string text = described(R"({"name": "n2", "state": "left", "events": []})");
  CAPTURE(text);
  CHECK_FALSE(has(text, "Work:"));
  CHECK_FALSE(has(text, "Running:"));
}

}  // namespace node_description_test
