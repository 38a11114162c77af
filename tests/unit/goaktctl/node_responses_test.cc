#include "requests/node_responses.h"

#include "exit_codes.h"
#include "requests/event_cursors.h"

#include <doctest/doctest.h>

namespace node_responses_test {

using namespace goaktctl;

namespace {

constexpr const char* kNotFound =
    R"({"node":"n1","problem":{"status":404,"code":"actor-not-found","detail":"no actor"}})";
constexpr const char* kTimeout =
    R"({"node":"n2","problem":{"status":504,"code":"node-timeout","detail":"no response from n2"}})";
constexpr const char* kRunsGo =
    R"({"node":"n3","problem":{"status":501,"code":"peer-unsupported","detail":"not supported"}})";

std::string tree_of(const std::string& node) {
  return R"({"node":")" + node + R"(","document":{"kind":"Tree"}})";
}

NodeResponses merged(const std::vector<std::string>& items) {
  std::string json;
  for (const std::string& item : items) json += (json.empty() ? "" : ",") + item;
  const auto response = Json::parse(R"({"items":[)" + json + "]}");
  REQUIRE(response);
  return NodeResponses::of(*response);
}

// A list of events: `list` is what follows the opening brace.
std::string events_of(const std::string& node, const std::string& list) {
  return R"({"node":")" + node + R"(","document":{)" + list + "}}";
}

std::string ids(const std::vector<Json>& events) {
  std::string text;
  for (const Json& event : events) text += event.text("id", event.text("type")) + " ";
  return text;
}

}  // namespace

TEST_CASE("items are merged and have the id of their node") {
  const auto all = merged({R"({"node":"n1","document":{"items":[{"name":"a"}]}})",
                           R"({"node":"n2","document":{"items":[{"name":"b","node":"x"}]}})"});
  CHECK(all.exit == Exit::ok);
  CHECK(all.missing.empty());
  CHECK(Json(all.items()).dump() == R"([{"name":"a","node":"n1"},{"name":"b","node":"x"}])");
}

TEST_CASE("a node that does not respond makes the result partial, one that runs GoAkt does not") {
  const auto with_go = merged({tree_of("n1"), kRunsGo});
  CHECK(with_go.exit == Exit::ok);
  REQUIRE(with_go.missing.size() == 1);
  CHECK(with_go.missing[0].text == "n3: not supported (peer-unsupported)");
  const auto partial = merged({kTimeout, tree_of("n1")});
  CHECK(partial.exit == Exit::partial);
  CHECK(!partial.problem);
  REQUIRE(partial.documents.size() == 1);
  CHECK(partial.documents[0].text("node") == "n1");
  REQUIRE(partial.missing.size() == 1);
  CHECK(partial.missing[0].text == "no response from n2 (node-timeout)");
}

TEST_CASE("nodes without the requested object are skipped, unless no node has it") {
  const auto found = merged({kNotFound, tree_of("n2")});
  CHECK(found.exit == Exit::ok);
  CHECK(found.missing.empty());
  const auto nowhere = merged({kNotFound, kNotFound});
  REQUIRE(nowhere.problem);
  CHECK(nowhere.problem->text("code") == "actor-not-found");
  const auto unknown = merged({kNotFound, kTimeout});
  REQUIRE(unknown.problem);
  CHECK(unknown.problem->text("code") == "node-timeout");
}

TEST_CASE("events of several nodes are ordered by time and continue after the last one") {
  EventCursors cursors;
  const auto first = merged(
      {events_of("n1",
                 R"("last":"a-4","items":[{"id":"a-1","time":"T1"},{"id":"a-3","time":"T3"}])"),
       events_of("n2", R"("last":"b-2","items":[{"id":"b-2","time":"T2"}])")});
  CHECK(ids(cursors.take(first)) == "a-1 b-2 a-3 ");
  CHECK(cursors.text() == "a-4,b-2");
  const auto next = merged(
      {events_of("n1", R"("last":"a-9","missed":4,"items":[{"id":"a-9","time":"T9"}])"), kTimeout});
  CHECK(ids(cursors.take(next)) == "gap a-9 ");
  CHECK(cursors.text() == "a-9,b-2");
}

TEST_CASE("the stored events of a node that responds later than others are skipped") {
  EventCursors cursors;
  cursors.take(merged({events_of("n1", R"("last":"a-1","items":[])")}));
  const auto late = events_of("n2", R"("last":"b-5","items":[{"id":"b-5","time":"T0"}])");
  CHECK(cursors.take(merged({late})).empty());
  const auto next = events_of("n2", R"("last":"b-6","items":[{"id":"b-6","time":"T6"}])");
  CHECK(ids(cursors.take(merged({next}))) == "b-6 ");
}

}  // namespace node_responses_test
