#include "goakt/node/remoting.h"
#include "goakt/remote/admin_request.h"
#include "goakt/remote/peer_client.h"
#include "tests/unit/server/admin/running_node.h"

#include <fstream>
#include <sstream>

// Requests that nodes forward to each other. Clusters are tested in tests/integration.
namespace members_test {

using namespace goakt;
using namespace goakt::admin;

namespace {

const std::initializer_list<std::pair<std::string, std::string>> kRemoting{
    {"remoting.enabled", "true"}, {"remoting.port", "0"}};

remote::AdminResponse forward(Running& from, Running& to, remote::AdminRequest request) {
  if (request.max_response == 0) request.max_response = 1 << 20;
  request.caller = "socket";
  const node::Remoting& remote = *to.node().remoting();
  remote::Client& client = from.node().remoting()->client();
  auto response =
      client.call({remote.host(), remote.port()}, request, std::chrono::seconds(30)).get();
  REQUIRE(response);
  return *std::move(response);
}

}  // namespace

TEST_CASE("a node handles the requests that another one forwards") {
  Running here{kRemoting};
  Running there{kRemoting};
  there.spawn("a");
  const auto tree = forward(here, there, {.method = "GET", .path = "/v1/tree", .role = "viewer"});
  CHECK(tree.status == 200);
  CHECK(contains(tree.body, R"("name":"a")"));
  const auto none =
      forward(here, there, {.method = "GET", .path = "/v1/actors/ghost", .role = "viewer"});
  CHECK(none.status == 404);
  CHECK(none.content_type == kProblemType);
  CHECK(forward(here, there, {.method = "GET", .path = "/v1/tree"}).status == 401);
  const auto large = forward(
      here, there, {.method = "GET", .path = "/v1/tree", .role = "viewer", .max_response = 10});
  CHECK(large.status == 400);
  const auto stream = forward(
      here, there,
      {.method = "GET", .path = "/v1/events", .query = {{"follow", "true"}}, .role = "viewer"});
  CHECK(stream.status == 501);
}

TEST_CASE("without TLS, a forwarded request has at most the role viewer") {
  const ScratchFolder folder;
  const std::string file = folder / "audit.log";
  {
    Running here{kRemoting};
    Running there{{"remoting.enabled", "true"}, {"remoting.port", "0"}, {"admin.audit-file", file}};
    const auto denied =
        forward(here, there, {.method = "POST", .path = "/v1/nodes/self/reload", .role = "admin"});
    CHECK(denied.status == 403);
    CHECK(contains(denied.body, "tls.cert"));
  }
  std::stringstream text;
  text << std::ifstream(file).rdbuf();
  CHECK(contains(text.str(), R"("caller":"socket","peer":"127.0.0.1:)"));
  CHECK(contains(text.str(), R"("path":"/v1/nodes/self/reload")"));
}

TEST_CASE("a node declines the changes of peers that it does not trust, also those of remoting") {
  Running here{kRemoting};
  Running there{kRemoting};
  there.spawn("a");
  const remote::AdminRequest stop{.method = "DELETE", .path = "/v1/actors/a", .role = "admin"};
  const auto untrusted = forward(here, there, stop);
  CHECK(untrusted.status == 403);
  CHECK(untrusted.is_declined);
  const auto read = forward(here, there, {.method = "GET", .path = stop.path, .role = "admin"});
  CHECK(read.status == 200);
  CHECK_FALSE(read.is_declined);
  there.stop_service();
  CHECK(forward(here, there, stop).is_declined);
}

TEST_CASE("a forwarded request goes no further") {
  Running here{kRemoting};
  Running there{
      {"remoting.enabled", "true"}, {"remoting.port", "0"}, {"remoting.trust-loopback", "true"}};
  here.spawn("a");
  const std::string back = here.node().local().id().text();
  const auto status = [&](remote::AdminRequest request) {
    request.role = "admin";
    return forward(here, there, std::move(request)).status;
  };
  CHECK(status({.method = "GET", .path = "/v1/actors/a", .query = {{"node", back}}}) == 404);
  CHECK(status({.method = "GET", .path = "/v1/tree", .query = {{"node", back}}}) == 404);
  CHECK(status({.method = "POST", .path = "/v1/nodes/" + back + "/ping"}) == 404);
  CHECK(status({.method = "POST", .path = "/v1/nodes/self/ping"}) == 200);
  CHECK(status({.method = "POST",
                .path = "/v1/actors",
                .body = R"({"name":"b","kind":"test.quiet","placement":"rr"})"}) == 400);
}

TEST_CASE("a route with a node, an actor or an operation in its path declares it as its target") {
  const Running running;
  for (const Route& route : running.service().router().routes()) {
    const std::string name = route.method + " " + route.path;
    CAPTURE(name);
    if (name == "GET /v1/nodes/{node}" || name == "POST /v1/actors/{name}/move") continue;
    if (name == "POST /v1/nodes/{node}/forget") continue;  // a failed member cannot respond
    if (route.path.starts_with("/v1/nodes/{")) CHECK(route.target.kind == Target::Kind::node);
    if (route.path.starts_with("/v1/actors/{")) CHECK(route.target.kind == Target::Kind::actor);
    if (route.path.starts_with("/v1/operations/{"))
      CHECK(route.target.kind == Target::Kind::operation);
  }
}

TEST_CASE("a request about all nodes has one document of each") {
  Running alone;
  auto client = alone.by_socket();
  const auto all = call(client, get("/v1/version?nodes=all"));
  CHECK(all.status == 200);
  CHECK(contains(
      all.body, R"({"items":[{"node":")" + alone.node().local().id().text() + R"(","document":{)"));
  CHECK(call(client, get("/v1/version?nodes=self,self")).body.find("document") ==
        call(client, get("/v1/version?nodes=self,self")).body.rfind("document"));
  CHECK(contains(call(client, get("/v1/actors/ghost?nodes=all")).body, R"("problem":{)"));
  CHECK(status_of(client, get("/v1/version?nodes=nobody")) == 404);
  CHECK(status_of(client, post("/v1/actors?nodes=all", "{}")) == 400);
}

TEST_CASE("events can be continued after those that a client has received") {
  Running running;
  auto client = running.by_socket();
  running.spawn("a");
  const auto first = must(Json::parse(call(client, get("/v1/events")).body));
  running.spawn("b");
  const std::string target = "/v1/events?type=actor.started&after=other-1," + first.text("last");
  const auto next = call(client, get(target));
  CHECK(contains(next.body, "/b\""));
  CHECK(!contains(next.body, "/a\""));
}

}  // namespace members_test
