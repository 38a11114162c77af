// What a node does with the links to its peers over time.

#include "goakt/actor/ports/remote_watches.h"
#include "goakt/remote/wire/member_requests.h"
#include "tests/unit/remote/sockets.h"

#include <atomic>
#include <chrono>
#include <future>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace link_test {

using namespace goakt;
using namespace goakt::remote;
using namespace std::chrono_literals;

namespace {

struct Echo final : Actor {
  StringValue echo(const StringValue& message) { return message; }

  static constexpr auto handles = handlers(&Echo::echo);
};

// Refuses all connections until it is opened.
class Firewall final : public Dialer {
 public:
  explicit Firewall(const net::LoopGroup& loops) : refusals(loops.make()), sockets_(loops, {}) {}

  void dial(const std::string& host, std::uint16_t port,
            net::Function<void(Result<std::unique_ptr<Transport>>)> done) override {
    ++dials;
    if (is_open) return sockets_.dial(host, port, std::move(done));
    refusals.post([done = std::move(done)]() mutable { done(fail(ErrorCode::unreachable)); });
  }

  const net::Loop refusals;
  std::atomic<bool> is_open = false;
  std::atomic<int> dials = 0;

 private:
  SocketDialer sockets_;
};

}  // namespace

TEST_CASE(
    "a peer that refuses is dialed less often, and the first call after its return succeeds") {
  const SocketNode far;
  const auto clock = std::make_shared<FakeClock>();
  SocketNode near({}, {}, {.clock = clock, .seed = 1});
  const auto firewall = std::make_shared<Firewall>(near.loops);
  Client client(*near.system, firewall);
  const auto call = [&] {
    return send_message(client, far.endpoint().port(), internalpb::RemoteLookupRequest(), kNever);
  };
  const auto advance = [&](Duration duration) {
    clock->advance(duration);
    near.system->run_until_idle();
  };
  CHECK(!call().get());
  advance(10s);
  CHECK(!call().get());
  auto waiting = call();
  std::promise<void> settled;
  firewall->refusals.post([&] { settled.set_value(); });
  settled.get_future().wait();
  CHECK(firewall->dials == 2);

  firewall->is_open = true;
  advance(25ms);
  REQUIRE(waiting.wait_for(kTimeout) == std::future_status::ready);
  CHECK(waiting.get());
  client.close(Duration::zero());
  near.loops.stop();
}

TEST_CASE("idle connections are closed, and an endpoint is removed while its handles stay valid") {
  for (const Protocol protocol : {Protocol::duplex, Protocol::legacy}) {
    const SocketNode near(
        {}, {.tell_timeout = kTimeout, .sweep_interval = 10ms, .protocols = {protocol}});
    const SocketNode far;
    REQUIRE(far.system->spawn<Echo>("echo"));
    const std::uint16_t port = far.endpoint().port();
    CHECK(near.client->call({"127.0.0.1", port}, wire::FindActor{"echo"}, kTimeout).get());
    CHECK(eventually([&] { return near.client->stats().endpoints == 0; }));
    CHECK(near.client->stats().requests == 1);

    const Pid echo = near.pid(port, "echo");
    for (int i = 0; i < 3; ++i) {
      CHECK(echo.tell(words("x")));
      CHECK(echo.ask<StringValue>(words("y"), kTimeout));
      CHECK(eventually([&] { return far.server->connections() == 0; }));
      CHECK(eventually([&] { return near.client->stats().endpoints == 0; }));
    }
    CHECK(near.pid(port, "echo") == echo);
    const ClientStats stats = near.client->stats();
    CHECK(stats.tells == 3);
    CHECK(stats.failed_tells == 0);
    CHECK(stats.lost_connections == 0);
  }
}

TEST_CASE("each legacy call has a connection to itself, and some are kept for later calls") {
  constexpr int kCalls = 5;
  std::atomic<int> received = 0;
  std::atomic<int> closed = 0;
  const FakeNode far([&](const RawSocket& peer, int) {
    for (std::string frame; !(frame = read_frame(peer)).empty();) {
      ++received;
      if (eventually([&] { return received >= kCalls; })) peer.write(response_to(frame));
    }
    ++closed;
    return FakeNode::End::close;
  });
  const SocketNode near({}, {.max_idle_connections = 2, .protocols = kFakeNodeProtocol});
  const auto call = [&] {
    return send_message(*near.client, far.port(), internalpb::RemoteTellRequest(), kNever);
  };
  std::vector<decltype(call())> calls;
  for (int i = 0; i < kCalls; ++i) calls.push_back(call());
  for (auto& pending : calls) CHECK(pending.get());
  CHECK(eventually([&] { return closed == kCalls - 2; }));
  for (int i = 0; i < kCalls; ++i) CHECK(call().get());
  CHECK(far.accepted() == kCalls);
  CHECK(closed == kCalls - 2);
}

TEST_CASE("a connection is closed before the peer's idle timeout") {
  const SocketNode near({}, {.idle_timeout = 50ms, .protocols = {Protocol::legacy}});
  const SocketNode far;
  REQUIRE(far.system->spawn<Echo>("echo"));
  CHECK(near.pid(far.endpoint().port(), "echo").ask<StringValue>(words("x"), kTimeout));
  CHECK(eventually([&] { return far.server->connections() == 0; }));
}

TEST_CASE("the watches of a node that was never a member end if it refuses connections") {
  const auto clock = std::make_shared<FakeClock>();
  const SocketNode node({}, {}, {.clock = clock, .seed = 1});
  const auto echo = node.system->spawn<Echo>("echo");
  REQUIRE(echo);
  const RemoteAccess& runtime = node.client->runtime();
  const auto watchers_after = [&](Duration duration) {
    clock->advance(duration);
    node.system->run_until_idle();
    return runtime.handles().remote_watchers();
  };
  runtime.handles().watch(*echo, node.pid(1, "watcher"));
  runtime.handles().watch(*echo, node.pid(1, "watcher"));
  runtime.handles().watch(*echo, node.pid(2, "watcher"));
  CHECK(watchers_after(0s) == 2);
  runtime.handles().unwatch(*echo, node.pid(2, "watcher"));
  CHECK(watchers_after(0s) == 1);
  CHECK(eventually([&] { return watchers_after(1min) == 0; }));
}

TEST_CASE("one node cannot take all the room for remote watchers") {
  using goakt::internal::RemoteWatches;
  RemoteWatches watches([](std::string_view) { return false; });
  const Pid actor;
  while (watches.add_remote_watcher(actor, "a:1")) continue;
  CHECK(watches.remote_watchers() == RemoteWatches::kMaxWatchersPerNode);
  CHECK(watches.add_remote_watcher(actor, "b:1"));
  watches.remove_remote_watcher(actor, "b:1");
  CHECK(!watches.add_remote_watcher(actor, "a:1"));
  watches.remove_remote_watcher(actor, "a:1");
  CHECK(watches.add_remote_watcher(actor, "a:1"));
}

}  // namespace link_test
