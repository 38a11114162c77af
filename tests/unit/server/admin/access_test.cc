#include "goakt/base/text.h"
#include "goakt/server/admin/rest.h"
#include "goakt/server/admin/settings_check.h"
#include "goakt/server/common/auth/authenticator.h"
#include "tests/unit/server/admin/running_node.h"

#include <fstream>

namespace access_test {

using namespace goakt;
using namespace goakt::admin;

namespace {

config::Settings settings_with(const config::Settings::KeyValues& given) {
  return must(config::Settings::load(config::Sources{.flags = given, .check_files = false}));
}

auto open_port(const config::Settings& settings, const PortPolicy& policy = PortPolicy::admin()) {
  return Authenticator::open(policy, settings, Logger(), {});
}

void identify(const Authenticator& authenticator, Request& request) {
  const Credential credential = authenticator.authenticate(request).credential;
  request.caller = caller_name(request, credential);
  request.role = credential.grant.role;
  request.validity = credential.validity;
}

Request at(ListenerKind listener) {
  Request request;
  request.listener = listener;
  request.peer = "10.0.0.9";
  return request;
}

std::string line_of(const std::string& role, const std::string& name, const std::string& token) {
  return role + ":" + name + ":" + hex_encode(sha256(token)) + "\n";
}

http::Request bearer(http::Request request, const std::string& token) {
  return with_header(std::move(request), "Authorization", "Bearer " + token);
}

}  // namespace

TEST_CASE("the kind of listener decides the role of a caller without credentials") {
  const auto access = must(open_port(settings_with({})));
  Request request = at(ListenerKind::socket);
  identify(*access, request);
  CHECK(request.role == Role::admin);
  request = at(ListenerKind::loopback);
  identify(*access, request);
  CHECK(request.role == Role::viewer);
  CHECK(request.caller == "loopback");
  request = at(ListenerKind::network);
  identify(*access, request);
  CHECK(request.role == Role::none);
}

TEST_CASE("a reload that adds credentials ends the access of local users on both ports") {
  const ScratchFolder folder;
  const std::string file = folder / "tokens";
  std::ofstream(file) << line_of("operator", "ci", "s3cret");
  for (const PortPolicy& policy : {PortPolicy::admin(), PortPolicy::api()}) {
    const auto access = must(open_port(settings_with({}), policy));
    Request request = at(ListenerKind::loopback);
    identify(*access, request);
    CHECK(request.role != Role::none);
    must(access->prepare_reload(settings_with({{"admin.token-file", file}})))();
    CHECK_FALSE(request.validity.holds());
    identify(*access, request);
    CHECK(request.role == Role::none);
  }
}

TEST_CASE("each port weighs the listener, the certificate and the token by its policy") {
  const ScratchFolder folder;
  const std::string file = folder / "tokens";
  std::ofstream(file) << line_of("caller", "app", "app") << line_of("viewer", "eye", "eye");
  const auto settings =
      settings_with({{"admin.token-file", file},
                     {"admin.loopback-role", "viewer"},
                     {"api.loopback-role", "caller"},
                     {"admin.tls.roles", "CN=ops:operator,CN=app:caller,CN=gone:none"}});
  const auto admin_port = must(open_port(settings));
  const auto api_port = must(open_port(settings, PortPolicy::api()));

  struct Row {
    ListenerKind listener;
    std::string certificate, token;
    Role on_admin, on_api;
  };

  const Row rows[] = {
      {ListenerKind::socket, "", "", Role::admin, Role::none},
      {ListenerKind::socket, "", "app", Role::none, Role::caller},
      {ListenerKind::proxy, "", "", Role::none, Role::none},
      {ListenerKind::loopback, "", "", Role::viewer, Role::caller},
      {ListenerKind::loopback, "", "unknown", Role::none, Role::none},
      {ListenerKind::loopback, "CN=gone", "", Role::viewer, Role::none},
      {ListenerKind::network, "CN=app", "", Role::none, Role::caller},
      {ListenerKind::network, "CN=ops", "eye", Role::operate, Role::viewer},
      {ListenerKind::network, "CN=ops", "app", Role::none, Role::caller},
      {ListenerKind::network, "CN=ops", "un.known.jwt", Role::none, Role::none},
  };
  for (const Row& row : rows) {
    INFO("row ", (&row - rows));
    Request request = at(row.listener);
    request.certificate = row.certificate;
    if (!row.token.empty()) request.headers["authorization"] = "Bearer " + row.token;
    CHECK(admin_port->authenticate(request).credential.grant.role == row.on_admin);
    CHECK(api_port->authenticate(request).credential.grant.role == row.on_api);
  }
}

TEST_CASE("a certificate is valid until it expires or the rules change") {
  const auto with_rules = [](const char* rules) {
    return settings_with({{"admin.tls.roles", rules}});
  };
  const auto access = must(open_port(with_rules("CN=*:operator")));
  Request request = at(ListenerKind::network);
  request.certificate = "CN=alice";
  identify(*access, request);
  must(access->prepare_reload(with_rules("CN=*:operator")))();
  // A dry run does not apply what it has prepared.
  REQUIRE(access->prepare_reload(with_rules("CN=bob:operator")));
  CHECK(request.validity.holds());
  must(access->prepare_reload(with_rules("CN=alice:none,CN=*:operator")))();
  CHECK_FALSE(request.validity.holds());

  request.certificate = "CN=bob";
  CHECK(access->authenticate(request).credential.validity.holds());
  request.certificate_expiry = SystemClock::instance().wall();
  CHECK_FALSE(access->authenticate(request).credential.validity.holds());
}

TEST_CASE("a certificate cannot take the name of another one") {
  const auto access =
      must(open_port(settings_with({{"admin.tls.roles", "*:caller"}}), PortPolicy::api()));
  const auto name_of = [&](const char* subject) {
    Request request = at(ListenerKind::network);
    request.certificate = subject;
    return std::string(access->authenticate(request).credential.identity.subject());
  };
  CHECK(name_of("O=x,CN=shop") == "cert:shop");
  CHECK(name_of("OU=CN=shop,CN=evil") == "cert:evil");
  CHECK(name_of("OU=x\\,CN=shop,CN=evil") == "cert:evil");
  CHECK(name_of("CN=shop\\,x,O=y") == "cert:shop\\,x");
}

TEST_CASE("a certificate has the role of the first rule that matches its subject") {
  const auto access =
      must(open_port(settings_with({{"admin.tls.cert", "node.pem"},
                                    {"admin.tls.key", "node.key"},
                                    {"admin.tls.client-ca", "ca.pem"},
                                    {"admin.tls.roles", "CN=ops-*:operator,CN=*:viewer"}})));
  Request request = at(ListenerKind::network);
  request.certificate = "CN=ops-7,O=x";
  identify(*access, request);
  CHECK(request.role == Role::operate);
  CHECK(request.caller == "cert:ops-7");
  request.certificate = "CN=alice";
  identify(*access, request);
  CHECK(request.role == Role::viewer);
  request.certificate = "O=nobody";
  identify(*access, request);
  CHECK(request.role == Role::none);
  CHECK(!open_port(settings_with({{"admin.tls.roles", "CN=x"}})));
  CHECK(!open_port(settings_with({{"admin.tls.roles", "CN=x:king"}})));
}

TEST_CASE("an invalid token file is rejected with the number of the line") {
  const ScratchFolder folder;
  const std::string file = folder / "tokens";
  CHECK(!open_port(settings_with({{"admin.token-file", file}})));
  for (const char* bad : {"viewer:x:12", "king:x:00", "viewer", "viewer:x:zz", ":", "viewer::"}) {
    std::ofstream(file) << "# comment\n\n" << bad << "\n";
    const auto access = open_port(settings_with({{"admin.token-file", file}}));
    REQUIRE_MESSAGE(!access, bad);
    CHECK(contains(access.error().message(), ":3 "));
  }
}

TEST_CASE(
    "a token raises the role, an unknown one is rejected, and a reload reads the file again") {
  const ScratchFolder folder;
  const std::string file = folder / "tokens";
  std::ofstream(file) << line_of("operator", "ci", "s3cret");
  Running running({{"admin.token-file", file}});
  auto port = running.by_port();
  CHECK(status_of(port, get("/livez")) == 200);
  const auto refused = call(port, get("/v1/actors"));
  CHECK(refused.status == 401);
  CHECK(refused.header("www-authenticate") == "Bearer");
  CHECK(status_of(port, get("/v1/no/such/thing")) == 401);
  CHECK(status_of(port, get("/metrics")) == 401);
  CHECK(status_of(port, bearer(get("/v1/actors"), "wrong")) == 401);
  CHECK(status_of(port, bearer(get("/v1/no/such/thing"), "wrong")) == 401);
  CHECK(status_of(port, bearer(get("/livez"), "wrong")) == 200);
  CHECK(status_of(port, bearer(get("/v1/actors"), "s3cret")) == 200);
  const auto spawn = post("/v1/actors", R"({"name":"a","kind":"test.quiet"})");
  CHECK(status_of(port, bearer(spawn, "s3cret")) == 201);
  CHECK(status_of(port, bearer(get("/v1/debug/stacks"), "s3cret")) == 403);

  std::ofstream(file) << line_of("viewer", "new", "other");
  auto socket = running.by_socket();
  CHECK(status_of(socket, post("/v1/nodes/self/reload", "{}")) == 200);
  CHECK(status_of(port, bearer(get("/v1/actors"), "s3cret")) == 401);
  CHECK(status_of(port, bearer(get("/v1/actors"), "other")) == 200);
  std::ofstream(file) << "broken\n";
  CHECK(status_of(socket, post("/v1/nodes/self/reload", "{}")) == 422);
  CHECK(status_of(port, bearer(get("/v1/actors"), "other")) == 200);
}

TEST_CASE("an empty token file is valid for a reload, but not for the start of a public listener") {
  const ScratchFolder folder;
  const std::string file = folder / "tokens";
  const config::Settings settings = settings_with({{"admin.listen", "0.0.0.0:0"},
                                                   {"admin.token-file", file},
                                                   {"admin.tls.cert", "/no/such.pem"},
                                                   {"admin.tls.key", "/no/such.key"}});
  std::ofstream(file) << line_of("operator", "ci", "s3cret");
  CHECK(check_settings(settings).empty());
  std::ofstream(file) << "# nobody\n";
  const auto findings = check_settings(settings);
  REQUIRE(findings.size() == 1);
  CHECK(contains(findings[0].text, "admin.token-file with a token"));
  CHECK(check_settings(settings, CheckPhase::reload).empty());
}

TEST_CASE("a listener that is reachable from other machines requires TLS and credentials") {
  Running running;
  const auto open = Service::listen(
      settings_with({{"admin.listen", "0.0.0.0:0"}, {"admin.socket", ""}}), running.node());
  REQUIRE(!open);
  CHECK(contains(open.error().message(), "admin.tls.cert"));
  const auto half = config::Settings::load(
      config::Sources{.flags = {{"admin.tls.cert", "x.pem"}}, .check_files = false});
  REQUIRE(!half);
  CHECK(contains(half.error().message(), "admin.tls.cert"));
  const auto missing = Service::listen(settings_with({{"admin.listen", "127.0.0.1:0"},
                                                      {"admin.socket", ""},
                                                      {"admin.tls.cert", "/no/such.pem"},
                                                      {"admin.tls.key", "/no/such.key"}}),
                                       running.node());
  REQUIRE(!missing);
  CHECK(missing.error().is(ErrorCode::invalid_tls_configuration));
}

}  // namespace access_test
