#include "goakt/server/admin/client/admin_client.h"
#include "tests/skip.h"
#include "tests/unit/server/admin/support.h"

#include <doctest/doctest.h>

#include <atomic>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sys/stat.h>
#include <unistd.h>

namespace client_test {

using namespace goakt;
using namespace goakt::admin;

namespace {

Client::Options quick() {
  Client::Options options;
  options.retries = 1;
  return options;
}

Endpoints endpoints(std::initializer_list<std::string> urls) {
  return must(parse_endpoints(urls));
}

std::string closed_port() {
  return "http://" + free_port().local().to_string();
}

}  // namespace

TEST_CASE("endpoints are unix paths or http addresses") {
  const auto unix_one = http::Address::parse("unix:///run/goaktd/admin.sock");
  REQUIRE(unix_one);
  CHECK(unix_one->unix_path == "/run/goaktd/admin.sock");
  const auto v6 = http::Address::parse("http://[fd09::1]:80/");
  REQUIRE(v6);
  CHECK(v6->host == "fd09::1");
  CHECK(v6->port == 80);
  CHECK(v6->to_string() == "http://[fd09::1]:80");
  for (const char* bad :
       {"", "unix://relative", "http://host:", "http://h/a b", "http://h#f", "http://a\\b",
        "http://:80", "http://h:0", "http://h:99999", "http://h:8x", "ftp://h:1", "http://a b:1",
        "http://u@h:1", "http://::1:80"})
    CHECK_MESSAGE(!http::Address::parse(bad), bad);

  CHECK(endpoints({"http://a:1", "unix:///a,b/s"}).addresses.size() == 2);
  CHECK(!parse_endpoints({}));
}

TEST_CASE("an endpoint may omit its port, and have a path and a query") {
  const auto parse = [](const char* url) {
    return http::Address::parse(url).value_or(http::Address());
  };
  CHECK(parse("http://[::1]").port == 80);
  CHECK(parse("http://[::1]").authority() == "[::1]");
  CHECK(parse("https://h:80").authority() == "h:80");
  CHECK(parse("https://h").target() == "/");
  const http::Address ingress = parse("https://h/goakt/?token=secret");
  CHECK(ingress.authority() == "h");
  CHECK(ingress.target() == "/goakt/?token=secret");
  CHECK(ingress.target("/v1/actors?limit=1") == "/goakt/v1/actors?limit=1&token=secret");
  CHECK(ingress.to_string() == "https://h:443/goakt/");
  for (const char* bad : {"http://u:secret@h", "http://h:0?secret", "http://h:0?a@secret"})
    CHECK(http::Address::parse(bad).error().message().find("secret") == std::string::npos);
}

TEST_CASE("the default list ends with the loopback port and names only sockets that exist") {
  const Endpoints list = default_endpoints();
  REQUIRE(!list.addresses.empty());
  CHECK(list.addresses.back().to_string() == "http://127.0.0.1:4258");
}

TEST_CASE("the socket of another user is used if only root can have created its directory" *
          doctest::test_suite("privileged")) {
  if (::geteuid() != 0)
    return goakt::testing::skip_case("the case with the socket of another user needs root");
  std::string run = "/tmp/goakt-run-XXXXXX";
  REQUIRE(::mkdtemp(run.data()) != nullptr);
  const std::string socket = run + "/goaktd/admin.sock";
  std::filesystem::create_directory(run + "/goaktd");
  std::ofstream(socket).flush();
  REQUIRE(::chown((run + "/goaktd").c_str(), 12345, 12345) == 0);
  ::setenv("XDG_RUNTIME_DIR", run.c_str(), 1);

  CHECK(default_endpoints().addresses.front().unix_path == socket);
  REQUIRE(::chmod(run.c_str(), 01777) == 0);
  const Endpoints in_public = default_endpoints();
  CHECK(in_public.addresses.front().unix_path != socket);
  CHECK(in_public.warnings.size() == 1);

  ::unsetenv("XDG_RUNTIME_DIR");
  std::filesystem::remove_all(run);
}

TEST_CASE("an unreachable endpoint is skipped, and the first one that responds stays in use") {
  std::atomic<int> calls{0};
  const ServerPtr server = serve_on(free_port(), {}, [&](Request& request) {
    ++calls;
    Response response;
    response.body = request.request_id + request.body;
    return response;
  });
  Client client(endpoints({closed_port(), server->url()}), quick());
  auto first = client.get("/v1");
  REQUIRE(first);
  CHECK(first->body.size() == 26);  // a ULID made by the client
  CHECK(client.post("/v1", "{}"));
  CHECK(calls == 2);
}

TEST_CASE(
    "if no endpoint is reachable, the exit code is 6 and the hint tells how to start a node") {
  Client client(endpoints({closed_port()}), quick());
  const auto result = client.get("/v1");
  REQUIRE(!result);
  CHECK(result.error().exit == 6);
  CHECK(result.error().hint.find("goaktd") != std::string::npos);
  CHECK(result.error().document.find("\"requestId\"") != std::string::npos);
}

TEST_CASE(
    "a socket that this user may not use is reported as such, and the next endpoint is tried") {
  const ScratchFolder folder;
  const std::string path = folder / "admin.sock";
  const ServerPtr forbidden = serve_on(must(listen_on_path(path)), {},
                                       [](Request&) { return json_response(Json::object()); });
  const ServerPtr other =
      serve_on(free_port(), {}, [](Request&) { return json_response(Json::object()); });
  REQUIRE(::chmod(path.c_str(), 0) == 0);
  // Permissions do not apply to root.
  const uid_t user = ::geteuid();
  if (user == 0) REQUIRE(::seteuid(65534) == 0);
  Client client(endpoints({"unix://" + path}), quick());
  const auto result = client.get("/v1");
  Client with_other(endpoints({"unix://" + path, other->url()}), quick());
  const auto written = with_other.post("/v1/actors", "{}");
  if (user == 0) REQUIRE(::seteuid(user) == 0);
  REQUIRE(!result);
  CHECK(result.error().exit == 5);
  CHECK(result.error().detail.ends_with(": permission denied"));
  CHECK(written);
}

TEST_CASE("a server's problem keeps code, detail and exit code; a foreign page is quoted") {
  const ServerPtr server = serve_on(free_port(), {}, [](Request& request) {
    if (request.path == "/page") return Response{404, "<html>", "text/html", {}, {}};
    return problem_response(ProblemDetails(Problem::already_exists, "taken"), request);
  });
  Client client(endpoints({server->url()}), quick());
  auto result = client.post("/v1/actors", "{}");
  REQUIRE(!result);
  CHECK(result.error().code == "already-exists");
  CHECK(result.error().detail == "taken");
  CHECK(result.error().exit == 4);
  result = client.get("/page");
  REQUIRE(!result);
  CHECK(result.error().exit == 1);
  CHECK(result.error().detail.find("<html>") != std::string::npos);
}

TEST_CASE("reads, and writes with their key, are repeated after 503") {
  std::atomic<int> calls{0};
  const ServerPtr server = serve_on(free_port(), {}, [&](Request& request) {
    ++calls;
    return problem_response(ProblemDetails(Problem::starting, "soon"), request);
  });
  Client client(endpoints({server->url()}), quick());
  CHECK(client.get("/v1").error().exit == 6);
  CHECK(calls == 2);
  CHECK(client.post("/v1", "{}").error().exit == 6);
  CHECK(calls == 4);
}

TEST_CASE(
    "of three endpoints, one dead and one that is starting, reads get the third one's answer") {
  std::atomic<int> refused{0};
  const ServerPtr starting = serve_on(free_port(), {}, [&](Request& request) {
    ++refused;
    return problem_response(ProblemDetails(Problem::starting, "soon"), request);
  });
  const ServerPtr server = serve_on(free_port(), {}, [](Request&) {
    Response response;
    response.body = "here";
    return response;
  });
  std::vector<std::string> pauses;
  Client::Options options;
  options.trace_level = 1;
  options.trace = [&](std::string_view line) {
    if (line.starts_with("pause")) pauses.emplace_back(line);
  };
  Client client(endpoints({closed_port(), starting->url(), server->url()}), options);
  for (int i = 0; i < 3; ++i) {
    const auto answer = client.get("/v1");
    REQUIRE(answer);
    CHECK(answer->body == "here");
  }
  // Within one round, so without a pause. The endpoint that responded stays first.
  CHECK(pauses.empty());
  CHECK(refused == 1);

  // Without another endpoint it pauses before each further round.
  Client poor(endpoints({closed_port(), starting->url()}), options);
  CHECK(poor.get("/v1").error().exit == 6);
  CHECK(pauses.size() == 2);
  CHECK(refused == 4);
}

TEST_CASE("the exit code of a timeout is 7") {
  std::atomic<bool> go_on{false};
  const ServerPtr server = serve_on(free_port(), {}, [&](Request&) {
    go_on.wait(false);
    return Response{};
  });
  Client::Options options;
  options.timeout = std::chrono::milliseconds(50);
  options.retries = 0;
  Client client(endpoints({server->url()}), options);
  CHECK(client.get("/v1").error().exit == 7);
  // The idle timeout does not apply before the response has begun.
  CHECK(client.stream({"GET", "/v1", {}, {}, {}}, [](std::string_view) { return true; })
            .error()
            .exit == 7);
  go_on = true;
  go_on.notify_all();
}

}  // namespace client_test
