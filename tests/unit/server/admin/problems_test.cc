#include "goakt/actor/ports/remote.h"
#include "tests/unit/server/admin/running_node.h"

#include <atomic>
#include <future>
#include <thread>

namespace problems_test {

using namespace goakt;
using namespace goakt::admin;
using namespace std::chrono_literals;

// Problems that a node gives only when something is wrong with it, or is just not so far.

namespace {

// A log that takes its time over a dead letter, and with that the thread that tells of it.
class HeldLog final : public LogSink {
 public:
  explicit HeldLog(std::shared_future<void> opened) : opened_(std::move(opened)) {}

  void write(const LogRecord& record) noexcept override {
    if (record.message != "dead letter") return;
    reached = true;
    opened_.wait();
  }

  std::atomic<bool> reached{false};

 private:
  const std::shared_future<void> opened_;
};

// Answers when it may, and then stops.
class Held final : public Actor {
  google::protobuf::StringValue say(const google::protobuf::StringValue& text,
                                    ReceiveContext& ctx) {
    opened_.wait();
    ctx.shutdown();
    return text;
  }

  std::shared_future<void> opened_;

 public:
  explicit Held(std::shared_future<void> opened) : opened_(std::move(opened)) {}

  static constexpr auto handles = handlers(&Held::say);
};

template <class Condition>
bool eventually(Condition condition) {
  const auto deadline = std::chrono::steady_clock::now() + 30s;
  while (!condition()) {
    if (std::chrono::steady_clock::now() > deadline) return false;
    std::this_thread::yield();
  }
  return true;
}

// A node that is not started yet, with its admin API on a socket.
struct Bare {
  explicit Bare(node::NodeOptions options = {})
      : node(must(node::Node::create(settings, Kinds{}, std::move(options)))),
        service(must(Service::listen(settings, *node))) {
    service->open();
  }

  admin::HttpConnection client() const {
    return admin::HttpConnection(*http::Address::parse(service->urls()[0]), {});
  }

  ScratchFolder folder;
  const config::Settings settings = must(config::Settings::load(
      config::Sources{.flags = {{"admin.listen", ""}, {"admin.socket", folder / "admin.sock"}},
                      .check_files = false}));
  const std::unique_ptr<node::Node> node;
  const std::unique_ptr<Service> service;
};

}  // namespace

TEST_CASE("a runtime that does not respond for two seconds is not alive") {
  std::promise<void> gate;
  const auto log = std::make_shared<HeldLog>(gate.get_future().share());
  node::NodeOptions options;
  options.log = Logger(log);
  Bare bare(std::move(options));
  REQUIRE(bare.node->start());
  auto client = bare.client();
  CHECK(status_of(client, get("/livez")) == 200);
  // No actor handles it, so the runtime's only thread logs a dead letter and blocks in the log.
  REQUIRE(LocalActors(bare.node->system()).user_guardian().tell(google::protobuf::StringValue()));
  REQUIRE(eventually([&] { return log->reached.load(); }));
  const auto alive = call(client, get("/livez"));
  CHECK(alive.status == 504);
  CHECK(contains(alive.body, "\"code\":\"node-timeout\""));
  CHECK(contains(alive.body, "no response within 2 s"));
  const auto pinged = call(client, post("/v1/nodes/self/ping", R"({"count":1})"));
  CHECK(pinged.status == 504);
  CHECK(contains(pinged.body, "\"code\":\"node-timeout\""));
  CHECK(status_of(client, get("/readyz")) == 200);
  gate.set_value();
  CHECK(eventually([&] { return status_of(client, get("/livez")) == 200; }));
}

TEST_CASE("readiness reports starting before the start and stopping after the stop") {
  const Bare bare;
  const auto& node = bare.node;
  auto client = bare.client();
  const auto details = [&](const http::Request& request) {
    const auto response = call(client, request);
    CHECK(response.status == 503);
    const auto at = response.body.find("\"code\":\"") + 8;
    return response.body.substr(at, response.body.find('"', at) - at);
  };
  CHECK(details(get("/startupz")) == "starting");
  CHECK(details(get("/readyz")) == "starting");
  REQUIRE(node->start());
  CHECK(status_of(client, get("/readyz")) == 200);
  REQUIRE(node->stop());
  CHECK(details(get("/readyz")) == "stopping");
  CHECK(status_of(client, get("/startupz")) == 200);
  CHECK(status_of(client, get("/livez")) == 200);
}

TEST_CASE("temporary rejections have Retry-After") {
  Running running({{"admin.max-streams", "0"}});
  auto client = running.by_socket();
  const auto stream = call(client, get("/v1/events?follow"));
  CHECK(stream.status == 429);
  CHECK(contains(stream.body, "\"code\":\"too-many-streams\""));
  CHECK(stream.header("retry-after") == "1");
}

TEST_CASE("a call is not answered from the stored responses of changes") {
  Running running;
  running.spawn("a");
  auto client = running.by_socket();
  const auto ask = [](const std::string& text) {
    return with_header(post("/v1/actors/a/ask", R"({"message":")" + text + "\"}"),
                       "Idempotency-Key", "k");
  };
  for (const std::string text : {"one", "one", "two"}) {
    const auto response = call(client, ask(text));
    CHECK(response.status == 400);
    CHECK(contains(response.body, "not a durable grain"));
    CHECK(response.header("idempotency-replayed").empty());
  }
  // The actor does not keep keys, so it cannot take a repetition.
  CHECK(status_of(client, with_header(ask("one"), "Idempotency-Age", "1")) == 422);
}

TEST_CASE("a call that still waits in the mailbox when the node stops can be retried") {
  Running running;
  std::promise<void> gate;
  ActorSystem& system = running.node().system();
  const auto pid = system.spawn<Held>("a", {}, gate.get_future().share());
  REQUIRE(pid);
  REQUIRE(pid->tell(google::protobuf::StringValue()));
  REQUIRE(eventually([&] { return pid->processed_count() == 1; }));
  auto waiting = std::async(std::launch::async, [&] {
    auto client = running.by_socket();
    return call(client,
                post("/v1/actors/a/ask",
                     R"({"type":"google.protobuf.StringValue","message":"hi","timeoutMs":60000})"));
  });
  CHECK(eventually([&] { return pid->mailbox_depth() == 1; }));
  auto stopped = std::async(std::launch::async, [&] { return running.node().stop(); });
  CHECK(eventually([&] { return !system.is_running(); }));
  gate.set_value();
  const auto response = waiting.get();
  CHECK(response.status == 503);
  CHECK(contains(response.body, "\"code\":\"stopping\""));
  CHECK(stopped.get().has_value());
}

}  // namespace problems_test
