#include "goakt/node/operations/lookup.h"
#include "goakt/node/remoting.h"
#include "tests/unit/server/admin/running_node.h"

#include <algorithm>
#include <fstream>
#include <sstream>

namespace peer_test {

using namespace goakt;
using namespace goakt::admin;

namespace {

http::Request of(std::string method, std::string target, std::string body = {}) {
  auto request = post(std::move(target), std::move(body));
  request.method = std::move(method);
  if (request.body.empty()) request.content_type.clear();
  return request;
}

// A node that is asked, and one that it is asked about.
struct Fixture {
  // "/v1/actors?node=127.0.0.1:40123&..."
  http::Response about(const std::string& method, const std::string& target,
                       const std::string& body = {}, const std::string& query = {}) {
    return call(client,
                of(method, target + "?node=" + there.node().local().id().text() + query, body));
  }

  Running here{{"remoting.enabled", "true"}, {"remoting.port", "0"}};
  Running there{{"remoting.enabled", "true"}, {"remoting.port", "0"}};
  admin::HttpConnection client = here.by_socket();
};

constexpr const char* kSpawn = R"({"name":"a","kind":"test.quiet"})";

}  // namespace

TEST_CASE("an actor is spawned, read, asked and stopped on a node without an admin API") {
  Fixture f;
  const auto spawned = f.about("POST", "/v1/actors", kSpawn);
  CHECK(spawned.status == 201);
  CHECK(contains(spawned.body, R"("actorKind":"test.quiet")"));
  CHECK(contains(spawned.body, R"("node":")" + f.there.node().local().id().text() + '"'));
  REQUIRE(operations::find_here(f.there.node().local(), "a"));
  CHECK_FALSE(operations::find_here(f.here.node().local(), "a"));
  const auto document = f.about("GET", "/v1/actors/a");
  CHECK(document.status == 200);
  CHECK(contains(document.body, R"("state":"running")"));
  CHECK(contains(document.body, R"("passivation":{"type":)"));
  const auto asked = f.about("POST", "/v1/actors/a/ask",
                             R"({"type":"google.protobuf.StringValue","message":"hi"})");
  CHECK(asked.status == 200);
  CHECK(contains(asked.body, R"("message":"hi")"));
  CHECK(f.about("POST", "/v1/actors/a/messages", R"({"message":"hi"})").status == 202);
  CHECK(f.about("POST", "/v1/actors/a/restart").status == 200);
  CHECK(f.about("DELETE", "/v1/actors/a").status == 204);
  CHECK_FALSE(operations::find_here(f.there.node().local(), "a"));
  const auto gone = f.about("GET", "/v1/actors/a");
  CHECK(gone.status == 404);
  CHECK(contains(gone.body, R"("code":"actor-not-found")"));
  CHECK(f.about("DELETE", "/v1/actors/a").status == 404);
  CHECK(f.about("DELETE", "/v1/actors/a", {}, "&ifExists=true").status == 204);
}

TEST_CASE(
    "an existing name on another node is rejected, unless ifAbsent is set and the kind is the "
    "same") {
  Fixture f;
  f.there.spawn("a");
  const auto taken = f.about("POST", "/v1/actors", kSpawn);
  CHECK(taken.status == 409);
  CHECK(contains(taken.body, R"("code":"already-exists")"));
  const auto as_good =
      f.about("POST", "/v1/actors", R"({"name":"a","kind":"test.quiet","ifAbsent":true})");
  CHECK(as_good.status == 201);
  const auto unknown = f.about("POST", "/v1/actors", R"({"name":"b","kind":"ghost"})");
  CHECK(unknown.status == 422);
  CHECK(contains(unknown.body, R"("code":"kind-not-registered")"));
}

TEST_CASE("a dry run changes nothing on another node") {
  Fixture f;
  f.there.spawn("a");
  for (const auto& [method, target, body] :
       {std::tuple{"POST", "/v1/actors", R"({"name":"b","kind":"test.quiet"})"},
        std::tuple{"DELETE", "/v1/actors/a", ""}, std::tuple{"POST", "/v1/actors/a/restart", ""},
        std::tuple{"POST", "/v1/actors/a/ask", R"({"message":"hi"})"}}) {
    CAPTURE(target);
    const auto plan = f.about(method, target, body, "&dryRun=true");
    CHECK(plan.status == 200);
    CHECK(contains(plan.body, R"("kind":"Plan")"));
  }
  const auto a = operations::find_here(f.there.node().local(), "a");
  REQUIRE(a);
  CHECK(a->restart_count() == 0);
  CHECK(a->processed_count() == 0);
  CHECK_FALSE(operations::find_here(f.there.node().local(), "b"));
}

TEST_CASE("actors of another node are listed page by page, parents before their children") {
  Fixture f;
  for (const char* name : {"a", "b", "c"}) f.there.spawn(name);
  operations::SpawnRequest child;
  child.name = "child";
  child.kind = "test.quiet";
  child.parent = "b";
  REQUIRE(f.there.node().spawner().spawn(child));
  std::string names;
  std::string page;
  do {
    const auto list = f.about("GET", "/v1/actors", {}, "&limit=2" + page);
    REQUIRE(list.status == 200);
    for (std::size_t at = 0; (at = list.body.find(R"("name":")", at)) != std::string::npos;) {
      at += 8;
      names += list.body.substr(at, list.body.find('"', at) - at) + ' ';
    }
    const auto next = list.body.find(R"("next":")");
    page = next == std::string::npos
               ? std::string()
               : "&page=" + list.body.substr(next + 8, list.body.find('"', next + 8) - next - 8);
  } while (!page.empty());
  CHECK(names == "a b child c ");
  CHECK(contains(f.about("GET", "/v1/actors", {}, "&parent=b").body, R"("name":"child")"));
  CHECK(f.about("GET", "/v1/actors", {}, "&sort=name").status == 501);
  const auto tree = f.about("GET", "/v1/tree");
  CHECK(tree.status == 200);
  CHECK(contains(tree.body, R"("name":"child")"));
  CHECK(contains(f.about("GET", "/v1/tree", {}, "&root=b&depth=0").body, R"("childCount":1)"));
  CHECK(f.about("GET", "/v1/tree", {}, "&root=ghost").status == 404);
}

TEST_CASE("requests that remoting does not support are rejected for another node") {
  Fixture f;
  for (const char* target : {"/v1/top", "/v1/events", "/v1/schedules", "/v1/kinds"}) {
    CAPTURE(target);
    const auto refused = f.about("GET", target);
    CHECK(refused.status == 501);
    CHECK(contains(refused.body, R"("code":"peer-unsupported")"));
  }
  CHECK(f.about("GET", "/v1/nonsense").status == 404);
  CHECK(f.about("DELETE", "/v1/actors/GoAktUserGuardian").status == 409);
}

TEST_CASE("another node can be pinged, and an unreachable one is reported") {
  Fixture f;
  const std::string there = "/v1/nodes/" + f.there.node().local().id().text() + "/ping";
  const auto pinged = call(f.client, of("POST", there, R"({"count":3})"));
  CHECK(pinged.status == 200);
  CHECK(contains(pinged.body, "rttNanos"));
  REQUIRE(f.there.node().stop());
  const auto gone = call(f.client, of("POST", there));
  CHECK(gone.status == 502);
  CHECK(contains(gone.body, R"("code":"node-unreachable")"));
}

TEST_CASE("a viewer cannot make a node connect to others") {
  Fixture f;
  auto viewer = f.here.by_port();
  const auto refused =
      call(viewer, of("GET", "/v1/actors?node=" + f.there.node().local().id().text()));
  CHECK(refused.status == 403);
  CHECK(call(viewer, of("GET", "/v1/actors?node=" + f.here.node().local().id().text())).status ==
        200);
}

TEST_CASE("a node without remoting rejects requests about other nodes") {
  const Running alone;
  auto client = alone.by_socket();
  const auto refused = call(client, of("GET", "/v1/actors?node=127.0.0.1:9"));
  CHECK(refused.status == 501);
  CHECK(contains(refused.body, R"("code":"feature-disabled")"));
}

TEST_CASE("what another node changes is in the audit log, with the address of that node") {
  const ScratchFolder folder;
  const std::string file = folder / "audit.log";
  {
    Running here{{"remoting.enabled", "true"}, {"remoting.port", "0"}};
    Running there{{"remoting.enabled", "true"}, {"remoting.port", "0"}, {"admin.audit-file", file}};
    auto client = here.by_socket();
    const std::string node = "?node=" + there.node().local().id().text();
    CHECK(call(client, of("POST", "/v1/actors" + node, kSpawn)).status == 201);
    CHECK(call(client, of("POST", "/v1/actors/a/restart" + node)).status == 200);
    CHECK(call(client, of("DELETE", "/v1/actors/a" + node)).status == 204);
  }
  std::stringstream text;
  text << std::ifstream(file).rdbuf();
  const std::string lines = text.str();
  CHECK(std::count(lines.begin(), lines.end(), '\n') == 3);
  for (const char* action : {"spawn", "restart", "stop"})
    CHECK_MESSAGE(
        contains(lines, std::string(R"("action":")") + action + R"(","actor":"a","error":"")"),
        lines);
  CHECK(contains(lines, R"("peer":"127.0.0.1:)"));
}

}  // namespace peer_test
