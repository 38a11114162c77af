#include "goakt/server/admin/findings/report.h"

#include "goakt/server/admin/findings/finding.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <string>
#include <vector>

// The grouping of findings by their causes.
namespace report_test {

using namespace goakt;
using namespace goakt::admin;

namespace {

using Kind = FindingKind;

Observation by(const std::string& observer, const Finding& finding) {
  return {finding.to_json(goakt::server::Role::operate), observer};
}

Finding closed_port(const std::string& member, const std::string& use) {
  Finding finding = member_finding(Kind::port, member, "does not respond to " + use);
  finding.subject += "/" + use;
  return finding;
}

Finding waiting_actors() {
  return Finding{Kind::waiting, {}, "1 actor has no node"}.caused_by_member();
}

// Returns for example "failed(port waiting) clock".
std::string outline(const Json& findings) {
  std::string text;
  for (const Json& finding : findings.items()) {
    text += (text.empty() ? "" : " ") + finding.text("check");
    if (const std::string below = outline(*finding.find("consequences")); !below.empty())
      text += "(" + below + ")";
  }
  return text;
}

std::string outline_of(const std::vector<Observation>& seen) {
  return outline(make_report(seen)["findings"]);
}

}  // namespace

TEST_CASE("a report without findings is healthy") {
  CHECK(make_report({}).dump() == R"({"healthy":true,"findings":[]})");
}

TEST_CASE("warnings leave a report healthy, and follow the critical findings") {
  std::vector<Observation> seen = {by("a", {Kind::messages_dead, {}, "3 dead letters"})};
  CHECK(make_report(seen).is_true("healthy"));
  CHECK(outline_of(seen) == "messages-dead");
  seen.push_back(by("a", {Kind::singleton, "billing", "billing is suspended"}));
  CHECK(!make_report(seen).is_true("healthy"));
  CHECK(outline_of(seen) == "singleton messages-dead");
}

TEST_CASE("a killed member is one finding at each stage, in any order of the observations") {
  std::vector<Observation> seen = {
      by("a", member_finding(Kind::responds, "c", "does not report its findings")),
      by("a", closed_port("c", "gossip")), by("b", closed_port("c", "gossip")),
      by("b", closed_port("c", "map")),
      by("b", Finding{Kind::store, {}, "no writes"}.caused_by_member())};
  CHECK(outline_of(seen) == "responds(port port store)");

  seen.push_back(by("b", member_finding(Kind::failed, "c", "has failed")));
  seen.push_back(by("a", waiting_actors()));
  // Only another consequence explains this one.
  seen.push_back(by("a", Finding{Kind::paused, "a", "a is paused"}.caused_by(Kind::store)));
  CHECK(outline_of(seen) == "failed(responds port port store paused waiting)");

  const Json report = make_report(seen);
  std::ranges::reverse(seen);
  CHECK(make_report(seen) == report);
  CHECK(report.items("findings")[0].text("resource") == R"({"type":"member","name":"c"})");
  CHECK(report.dump().find("possibleCauses") == std::string::npos);
}

TEST_CASE(
    "a failed member does not explain the findings of other members, or those without a cause") {
  CHECK(outline_of({by("a", member_finding(Kind::failed, "c", "has failed")),
                    by("a", closed_port("b", "map")),
                    by("a", {Kind::store, {}, "etcd is down"})}) == "failed port store");
}

TEST_CASE("broken links explain why some members report an isolated node as failed") {
  CHECK(outline_of({by("a", member_finding(Kind::port, "c", "has isolated itself")),
                    by("b", member_finding(Kind::failed, "c", "has failed")),
                    by("a", waiting_actors())}) == "port(failed waiting)");
}

TEST_CASE("a finding that several faults could explain stays at the top") {
  CHECK(outline_of({by("a", member_finding(Kind::failed, "b", "has failed")),
                    by("a", member_finding(Kind::failed, "c", "has failed")),
                    by("a", closed_port("c", "map")), by("a", waiting_actors())}) ==
        "failed failed(port) waiting");
}

TEST_CASE("an outage of the database is one finding that lists all members") {
  const Json report = make_report({by("c", {Kind::state_store, {}, "timed out"}),
                                   by("a", {Kind::state_store, {}, "refused"}),
                                   by("b", {Kind::state_store, {}, "timed out"})});
  REQUIRE(outline(*report.find("findings")) == "state-store(state-store)");
  const Json& outage = report.items("findings")[0];
  CHECK(outage.text("detail") == "timed out");
  CHECK(outage.text("nodes") == R"(["a","b","c"])");
  CHECK(outage.items("consequences")[0].text("detail") == "refused");
  CHECK(outage.items("consequences")[0].text("nodes") == R"(["a"])");
}

TEST_CASE("members that disagree about the time of a failure report one finding") {
  const Json report = make_report({by("a", member_finding(Kind::failed, "c", "failed at 21.735")),
                                   by("b", member_finding(Kind::failed, "c", "failed at 21.736"))});
  REQUIRE(outline(*report.find("findings")) == "failed");
  CHECK(report.items("findings")[0].text("nodes") == R"(["a","b"])");
}

TEST_CASE("what a member says about itself counts more than what others guess") {
  const Finding guess = member_finding(Kind::paused, "c", "is starting or cut off");
  const Finding known = member_finding(Kind::paused, "c", "lost the store");
  const Json report = make_report({by("a", guess), by("b", guess), by("c", known)});
  REQUIRE(outline(*report.find("findings")) == "paused");
  CHECK(report.items("findings")[0].text("detail") == known.detail);
}

TEST_CASE("two facts about one subject are both reported") {
  CHECK(outline_of({by("a", member_finding(Kind::settings, "c", "has another quorum")),
                    by("a", member_finding(Kind::settings, "c", "has another store"))}) ==
        "settings(settings)");
}

TEST_CASE("a critical consequence makes its cause critical") {
  const Json report =
      make_report({by("a", {Kind::pool, "a/blocking", "all threads are busy"}),
                   by("a", Finding{Kind::waiting, {}, "no node"}.caused_by(Kind::pool))});
  REQUIRE(outline(*report.find("findings")) == "pool(waiting)");
  CHECK(report.items("findings")[0].text("severity") == "critical");
  CHECK(!report.is_true("healthy"));
}

TEST_CASE("findings that name each other as causes form no cycle") {
  CHECK(outline_of({by("a", Finding{Kind::store, {}, "no writes"}.caused_by(Kind::paused)),
                    by("a", Finding{Kind::paused, "a", "paused"}.caused_by(Kind::store))}) ==
        "store(paused)");
}

TEST_CASE("findings of a later version are grouped, and are critical unless they say otherwise") {
  const Json unknown = *Json::parse(
      R"({"check": "new", "severity": "fatal", "possibleCauses": [{"check": "clock"}]})");
  const std::vector<Observation> seen = {
      {unknown, "b"}, {Json("no object"), "b"}, by("a", {Kind::clock, {}, "skewed"})};
  CHECK(outline_of(seen) == "clock(new)");
  CHECK(!make_report(seen).is_true("healthy"));
}

}  // namespace report_test
