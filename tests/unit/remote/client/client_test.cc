// Tests goakt::Client against nodes without a cluster. tests/integration/test_client.py has
// clusters, TLS and repeated calls.
#include "goakt/remote/client/client.h"

#include "goakt/actor/messages.h"
#include "goakt/actor/system.h"
#include "goakt/base/async/completion.h"
#include "goakt/net/loop.h"
#include "goakt/remote/server.h"

#include <doctest/doctest.h>
#include <google/protobuf/empty.pb.h>
#include <google/protobuf/wrappers.pb.h>

#include <chrono>
#include <functional>
#include <future>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <utility>
#include <vector>

namespace client_test {

using namespace goakt;
using namespace std::chrono_literals;
using google::protobuf::BoolValue;
using google::protobuf::Empty;
using google::protobuf::Int32Value;
using google::protobuf::StringValue;

namespace {

constexpr std::chrono::seconds kTimeout{60};

template <class M, class T>
M wrap(T value) {
  M message;
  message.set_value(value);
  return message;
}

template <class T>
T must(Result<T> result) {
  if (!result) FAIL(result.error().message());
  return *std::move(result);
}

class Sum final : public Actor {
  Int32Value add(const Int32Value& amount) { return wrap<Int32Value>(sum_ += amount.value()); }

  StringValue system_name(const Empty&, ReceiveContext& ctx) {
    return wrap<StringValue>(std::string(ctx.system().name()));
  }

  // Has an effect, and fails like a connection that has never been made.
  Status add_and_fail(const StringValue&) {
    ++sum_;
    return fail(ErrorCode::unreachable, "of the actor");
  }

  Task<Empty> sleep(const BoolValue&, ReceiveContext& ctx) {
    static_cast<void>(co_await ctx.sleep(1h));
    co_return Empty();
  }

  int sum_ = 0;

 public:
  static constexpr std::string_view kind = "sum";
  static constexpr auto handles =
      handlers(&Sum::add, &Sum::system_name, &Sum::add_and_fail, &Sum::sleep);
};

struct TestNode {
  explicit TestNode(const char* name) : system(must(ActorSystem::create(name, {.workers = 1}))) {
    REQUIRE(system->start());
    REQUIRE(system->register_grain<Sum>());
    REQUIRE(system->spawn<Sum>("named"));
    remote::ServiceOptions options{.client_kinds = {"sum"}};
    options.identify_token = [](std::string_view header) -> remote::TokenHolder {
      if (header == "Bearer of-viewer") return {"token:viewer", false};
      if (header == "Bearer of-operator") return {"token:operator", true};
      return {};
    };
    service = std::make_shared<remote::Service>(*system, std::move(options));
    server.emplace(must(remote::Server::open(loops, service, {})));
    address = server->local().to_string();
  }

  ~TestNode() {
    server->close();
    loops.stop();
  }

  std::unique_ptr<ActorSystem> system;
  std::shared_ptr<remote::Service> service;
  net::LoopGroup loops;
  std::optional<remote::Server> server;
  std::string address;
};

std::unique_ptr<Client> client_of(std::vector<std::string> nodes, std::string token = {}) {
  return must(Client::create({.nodes = std::move(nodes),
                              .token = std::move(token),
                              .timeout = kTimeout,
                              .connect_timeout = kTimeout}));
}

template <class T>
std::string_view code_of(const Result<T>& result) {
  return result ? "ok" : error_name(result.error().code());
}

bool eventually(const std::function<bool()>& condition) {
  const auto deadline = std::chrono::steady_clock::now() + kTimeout;
  while (!condition() && std::chrono::steady_clock::now() < deadline)
    std::this_thread::sleep_for(1ms);
  return condition();
}

// Nothing listens on this port, and the kernel does not hand it out.
constexpr const char* kClosedPort = "127.0.0.1:1";

}  // namespace

TEST_CASE("a client tells and asks actors and grains, blocking and asynchronously") {
  TestNode node("one");
  const auto client = client_of({node.address});
  const GrainOf<Sum> grain("user@example.com");

  REQUIRE(client->tell(grain, wrap<Int32Value>(1)));
  REQUIRE(block_on_call<void>(
      [&](auto done) { client->tell_async(grain, wrap<Int32Value>(2), done); }));
  const Result<Int32Value> typed = client->ask(grain, wrap<Int32Value>(4), kTimeout);
  REQUIRE(typed);
  CHECK(typed->value() == 7);
  const auto later = block_on_call<Int32Value>(
      [&](auto done) { client->ask_async(grain, wrap<Int32Value>(8), kTimeout, done); });
  REQUIRE(later);
  CHECK(later->value() == 15);

  std::vector<std::shared_ptr<Completion<Int32Value>>> replies;
  for (int i = 0; i < 100; ++i)
    replies.push_back(Completion<Int32Value>::of([&](auto done) {
      client->ask_async<Int32Value>("named", wrap<Int32Value>(1), kTimeout, done);
    }));
  std::set<int> sums;
  for (auto& reply : replies) sums.insert(must(reply->wait()).value());
  CHECK(sums.size() == 100);
}

TEST_CASE("a client takes a Ref to a name or a grain, but no handle") {
  TestNode node("one");
  const auto client = client_of({node.address});
  for (const Ref& to : {Ref::parse("named"), Ref::parse("grain/sum/a")}) {
    const RefOf<Sum> typed(to);
    REQUIRE(client->tell(to, wrap<Int32Value>(1)));
    REQUIRE(client->tell(typed, wrap<Int32Value>(2)));
    CHECK(must(client->ask<Int32Value>(to, wrap<Int32Value>(4), kTimeout)).value() == 7);
    CHECK(must(client->ask(typed, wrap<Int32Value>(8), kTimeout)).value() == 15);
  }
  const Pid handle = must(node.system->actor_of("named"));
  CHECK(code_of(client->tell(handle, wrap<Int32Value>(1))) ==
        error_name(ErrorCode::invalid_argument));
}

TEST_CASE("a client gets the errors of a node") {
  TestNode node("one");
  const auto client = client_of({node.address});
  CHECK(code_of(client->ask("ghost", Empty(), kTimeout)) == "actor_not_found");
  CHECK(code_of(client->tell("ghost", Empty())) == "actor_not_found");
  CHECK(code_of(client->tell("GoAktUserGuardian", Empty())) == "reserved_name");
  CHECK(code_of(client->tell(GrainId("ghost/1"), Empty())) == "grain_not_registered");
  CHECK(code_of(client->ask(GrainId("ghost/1"), Empty(), kTimeout)) == "grain_not_registered");
  CHECK(code_of(client->tell(GrainId("sum/"), Empty())) == "invalid_grain_identity");
  CHECK(code_of(client->ask("named", google::protobuf::BytesValue(), kTimeout)) == "unhandled");
  CHECK(code_of(client->ask<Int32Value>("named", Empty(), kTimeout)) == "invalid_response");
  CHECK(code_of(client->ask("named", Empty(), 0s)) == "invalid_timeout");
  CHECK(code_of(client->tell("named", Message())) == "invalid_message");
  CHECK(code_of(client->tell("named", std::vector<int>())) == "invalid_message");
  CHECK(code_of(client->tell("named", PoisonPill())) == "permission_denied");
  CHECK(code_of(client->ask("named", BoolValue(), 10ms)) == "request_timeout");
}

TEST_CASE("only a client with the token of an operator stops, restarts and reinstates actors") {
  TestNode node("one");
  for (const char* token : {"", "unknown", "of-viewer"}) {
    const auto client = client_of({node.address}, token);
    CHECK(code_of(client->stop("named")) == "permission_denied");
    CHECK(code_of(client->restart("named")) == "permission_denied");
    CHECK(code_of(client->reinstate("named")) == "permission_denied");
    CHECK(must(client->exists("named")));
    CHECK(must(client->kinds()) == std::vector<std::string>{"sum"});
  }
  const auto client = client_of({kClosedPort, node.address}, "of-operator");
  REQUIRE(client->tell("named", wrap<Int32Value>(1)));
  REQUIRE(client->restart("named"));
  CHECK(must(node.system->actor_of("named")).restart_count() == 1);
  REQUIRE(client->stop("named"));
  CHECK_FALSE(must(client->exists("named")));
  CHECK(code_of(client->restart("named")) == "actor_not_found");
  CHECK(code_of(client->stop("GoAktUserGuardian")) == "reserved_name");

  const auto fragile = [](ReceiveContext& ctx) -> Status {
    if (ctx.message<BoolValue>() != nullptr) return fail("test.Broken", "on request");
    if (ctx.message<Empty>() != nullptr)
      ctx.response(wrap<BoolValue>(ctx.context() && ctx.context()->find("authorization")));
    return {};
  };
  const Pid pid = must(node.system->spawn_function("fragile", fragile));
  REQUIRE(client->tell("fragile", BoolValue()));
  REQUIRE(eventually([&] { return pid.is_suspended(); }));
  CHECK(must(client->exists("fragile")));
  REQUIRE(client->reinstate("fragile"));
  REQUIRE(eventually([&] { return pid.is_running(); }));
  // The token does not reach actors.
  CHECK_FALSE(must(client->ask<BoolValue>("fragile", Empty(), kTimeout)).value());
}

TEST_CASE("a client spreads receivers over the nodes, and skips those that cannot begin a call") {
  TestNode one("one"), two("two");
  const auto client = client_of({one.address, kClosedPort, two.address});
  const auto used_nodes = [&] {
    std::set<std::string> nodes;
    for (int i = 0; i < 50; ++i) {
      const GrainOf<Sum> grain(std::to_string(i));
      const std::string node = must(client->ask(grain, Empty(), kTimeout)).value();
      CHECK(must(client->ask(grain, Empty(), kTimeout)).value() == node);
      nodes.insert(node);
    }
    return nodes;
  };
  CHECK(used_nodes() == std::set<std::string>{"one", "two"});
  one.service->close();
  CHECK(used_nodes() == std::set<std::string>{"two"});
  CHECK(code_of(client_of({kClosedPort})->tell("named", Empty())) == "unreachable");
}

TEST_CASE("no error of an actor makes a client send the message again") {
  TestNode one("one"), two("two");
  CHECK(code_of(client_of({one.address, two.address})->ask("named", StringValue(), kTimeout)) ==
        "unreachable");
  const auto sum_of = [](TestNode& node) {
    return must(node.system->ask<Int32Value>("named", Int32Value(), kTimeout)).value();
  };
  CHECK(sum_of(one) + sum_of(two) == 1);
}

TEST_CASE("a blocking call in a callback of a client fails instead of hanging") {
  TestNode node("one");
  const auto client = client_of({node.address});
  const Status nested = block_on_call<void>([&](auto done) {
    client->tell_async("named", Empty(),
                       [&client, done](const Status&) { done(client->tell("named", Empty())); });
  });
  CHECK(code_of(nested) == "method_call_not_allowed");
}

TEST_CASE("open calls fail when their client is destroyed") {
  TestNode node("one");
  auto client = client_of({node.address});
  const auto ask_sleeper = [&] {
    return Completion<Message>::of(
        [&](auto done) { client->ask_async("named", BoolValue(), 1h, done); });
  };
  auto sent = ask_sleeper();
  REQUIRE(client->ask(GrainOf<Sum>("other"), Empty(), kTimeout));
  auto just_begun = ask_sleeper();
  client.reset();
  CHECK(code_of(sent->wait()) == "request_canceled");
  CHECK(code_of(just_begun->wait()) == "request_canceled");
}

TEST_CASE("a client refuses invalid options") {
  CHECK(code_of(Client::create({})) == "invalid_argument");
  CHECK(code_of(Client::create({.nodes = {"host"}})) == "invalid_argument");
  CHECK(code_of(Client::create({.nodes = {kClosedPort}, .timeout = 0s})) == "invalid_timeout");
  CHECK(code_of(Client::create({.nodes = {kClosedPort}, .tls_cert = "client.pem"})) ==
        "invalid_tls_configuration");
  CHECK(code_of(Client::create({.nodes = {kClosedPort, "10.0.0.1:1"}, .token = "secret"})) ==
        "invalid_tls_configuration");
}

}  // namespace client_test
