#include "goakt/server/admin/pipeline/request_pipeline.h"

#include "goakt/base/limits.h"
#include "tests/unit/server/admin/running_node.h"

#include <atomic>
#include <cstdint>
#include <fstream>
#include <sstream>

namespace request_pipeline_test {

using namespace goakt;
using namespace goakt::admin;
using namespace std::chrono_literals;

TEST_CASE("a caller may have bursts of twice the rate, and writes have a lower limit") {
  FakeClock clock;
  RateLimit limit(50, 20, clock);
  int writes = 0;
  while (limit.take("a", true).count() == 0) ++writes;
  CHECK(writes == 40);
  int reads = 0;
  while (limit.take("a", false).count() == 0) ++reads;
  CHECK(reads == 60);
  CHECK(limit.take("b", true).count() == 0);
  CHECK(limit.take("a", false) <= 20ms);
  clock.advance(1s);
  reads = 0;
  while (limit.take("a", false).count() == 0) ++reads;
  CHECK(reads == 50);
  RateLimit none(0, 0, clock);
  for (int i = 0; i < 1000; ++i) REQUIRE(none.take("a", true).count() == 0);
}

TEST_CASE("other callers neither reset the limit of a busy one nor fill the table") {
  FakeClock clock;
  RateLimit limit(1, 1, clock);
  const std::uint64_t evicted = times_reached(Limit::limited_callers);
  limit.charge("debtor", 100);
  int admitted = 0;
  for (int i = 0; i < 70'000; ++i) {
    limit.take(std::to_string(i), false);
    if (i % 100 != 0) continue;
    if (limit.take("busy", false).count() == 0) ++admitted;
    clock.advance(125ms);
  }
  // The burst, and one for each of 87 seconds.
  CHECK(admitted == 2 + 87);
  CHECK(limit.take("debtor", false).count() > 0);
  CHECK(times_reached(Limit::limited_callers) == evicted);
}

TEST_CASE(
    "the rate limit applies to TCP, with status 429 and Retry-After, but not to the unix socket") {
  Running running({{"admin.rate", "2"}});
  auto port = running.by_port();
  http::Response last;
  for (int i = 0; i < 10 && last.status != 429; ++i) last = call(port, get("/v1/version"));
  CHECK(last.status == 429);
  CHECK(!last.header("retry-after").empty());
  CHECK(contains(last.body, "\"code\":\"rate-limited\""));
  auto socket = running.by_socket();
  for (int i = 0; i < 20; ++i) CHECK(status_of(socket, get("/v1/version")) == 200);
}

TEST_CASE(
    "a repeated idempotency key returns the first response, and is rejected with another body") {
  Running running;
  auto client = running.by_socket();
  const auto spawn = with_header(post("/v1/actors", R"({"name":"a","kind":"test.quiet"})"),
                                 "Idempotency-Key", "k-1");
  const auto first = call(client, spawn);
  CHECK(first.status == 201);
  const auto again = call(client, spawn);
  CHECK(again.status == 201);
  CHECK(again.body == first.body);
  CHECK(again.header("idempotency-replayed") == "true");
  const auto other = with_header(post("/v1/actors", R"({"name":"b","kind":"test.quiet"})"),
                                 "Idempotency-Key", "k-1");
  CHECK(contains(call(client, other).body, "idempotency-mismatch"));
  CHECK(status_of(client, with_header(spawn, "X-Other", "y")) == 201);
  CHECK(status_of(client, with_header(post("/v1/actors", "{}"), "Idempotency-Key",
                                      std::string(129, 'x'))) == 400);
}

TEST_CASE("stored responses expire after ten minutes, and temporary failures are not stored") {
  FakeClock clock;
  IdempotencyStore store(clock);
  Request request;
  request.headers["idempotency-key"] = "k";
  int runs = 0;
  const auto run = [&] {
    ++runs;
    return Response{};
  };
  store.respond(request, run);
  store.respond(request, run);
  CHECK(runs == 1);
  clock.advance(10min + 1s);
  store.respond(request, run);
  CHECK(runs == 2);
  request.headers["idempotency-key"] = "k2";
  const auto fails = [&] {
    ++runs;
    Response response;
    response.status = 503;
    return response;
  };
  store.respond(request, fails);
  store.respond(request, fails);
  CHECK(runs == 4);
  // While the first request is running, the second one is rejected with Retry-After.
  request.headers["idempotency-key"] = "k3";
  int status = 0;
  store.respond(request, [&] {
    status = store.respond(request, run).status;
    return Response{};
  });
  CHECK(status == 409);
}

TEST_CASE("a request that was sent first before the node started is not executed again") {
  FakeClock clock;
  IdempotencyStore store(clock);
  clock.advance(2s);
  Request request;
  int runs = 0;
  const auto status = [&](std::string key, std::string age) {
    request.headers["idempotency-key"] = std::move(key);
    request.headers["idempotency-age"] = std::move(age);
    return store
        .respond(request,
                 [&] {
                   ++runs;
                   return Response{};
                 })
        .status;
  };
  CHECK(status("a", "2000") == 200);  // The first attempt was lost on its way.
  CHECK(status("a", "2500") == 200);  // This node has executed it.
  CHECK(status("b", "2001") == 504);
  CHECK(status("c", "soon") == 400);
  CHECK(runs == 1);
}

TEST_CASE("writes and rejected requests are in the audit file, without bodies") {
  const ScratchFolder folder;
  const std::string file = folder / "audit.log";
  {
    Running running({{"admin.audit-file", file}});
    auto client = running.by_socket();
    auto port = running.by_port();
    CHECK(status_of(client, get("/v1/actors")) == 200);
    CHECK(status_of(client, with_header(post("/v1/actors", R"({"name":"sesame"})"), "X-Request-Id",
                                        "r-1")) == 400);
    CHECK(status_of(port, get("/v1/debug/stacks")) == 403);
  }
  std::stringstream text;
  text << std::ifstream(file).rdbuf();
  const std::string lines = text.str();
  CHECK(std::count(lines.begin(), lines.end(), '\n') == 2);
  for (const char* part : {"\"requestId\":\"r-1\"", "\"caller\":\"socket\"", "\"role\":\"admin\"",
                           "\"method\":\"POST\"", "\"status\":400", "\"bodySha256\":\"",
                           "\"caller\":\"loopback\"", "\"status\":403", "\"logger\":\"audit\""})
    CHECK_MESSAGE(contains(lines, part), part << " in " << lines);
  CHECK(!contains(lines, "sesame"));
}

TEST_CASE("refusals are audited at a limited rate, and strangers do not hide those of others") {
  const ScratchFolder folder;
  const std::string file = folder / "audit.log";
  std::atomic<std::uint64_t> suppressed = 0;
  {
    Running running({{"admin.audit-file", file}});
    FakeClock clock;
    RequestAudit audit(running.node().audit_log(), suppressed, clock);
    Request request;
    request.method = request.path = request.request_id = std::string(8000, 'x');
    for (int i = 0; i < 100; ++i) {
      request.caller = "10.0.0." + std::to_string(i);
      audit.record_refusal({request, 401, {}, {}});
    }
    CHECK(suppressed == 90);
    request.role = Role::viewer;
    request.caller = "token:ci";
    audit.record_refusal({request, 403, {}, {}});
    CHECK(suppressed == 90);
  }
  std::stringstream text;
  text << std::ifstream(file).rdbuf();
  const std::string lines = text.str();
  CHECK(std::count(lines.begin(), lines.end(), '\n') == 12);
  CHECK(lines.size() < 12 * 1200);
  CHECK(contains(lines, "\"count\":90"));
  CHECK(contains(lines, "token:ci"));
}

TEST_CASE("the parameter fields selects the members of a response") {
  const auto project = [](const char* text, std::string_view paths) {
    Json json = must(Json::parse(text));
    select_fields(json, paths);
    return json.dump();
  };
  CHECK(project(R"({"a":1,"b":{"c":2,"d":3},"e":4})", "b.c,e,none,a.x") ==
        R"({"b":{"c":2},"e":4})");
  CHECK(project(R"({"items":[{"a":1,"b":2},{"b":3}],"next":"n"})", "a") ==
        R"({"items":[{"a":1},{}],"next":"n"})");
  CHECK(project("[]", "a") == "[]");
  Running running;
  running.spawn("x");
  auto client = running.by_port();
  CHECK(call(client, get("/v1/actors?fields=name"))
            .body.starts_with("{\"items\":[{\"name\":\"x\"}]"));
}

TEST_CASE("a query about an unknown node or about the registry is rejected") {
  Running running;
  auto client = running.by_port();
  CHECK(status_of(client, get("/v1/actors?node=self")) == 200);
  CHECK(status_of(client, get("/v1/actors?node=elsewhere")) == 404);
  CHECK(status_of(client, get("/v1/actors?consistency=live")) == 200);
  CHECK(status_of(client, get("/v1/actors?consistency=registry")) == 501);
  CHECK(status_of(client, get("/v1/actors?consistency=x")) == 400);
  CHECK(status_of(client, get("/v1/cluster")) == 501);
}

}  // namespace request_pipeline_test
