// The duplex protocol between nodes, over sockets.

#include "tests/unit/remoting/sockets.h"

#include <atomic>
#include <future>
#include <internal/remoting.pb.h>
#include <vector>

namespace duplex_test {

using namespace goakt;
using namespace goakt::remoting;

namespace {

struct Echo final : Actor {
  StringValue echo(const StringValue& message) { return message; }

  static constexpr auto handles = handlers(&Echo::echo);
};

// Counts the tells that arrive in their order.
struct Sequence final : Actor {
  explicit Sequence(std::atomic<int>* counter) : next(counter) {}

  void count(const StringValue& message) {
    if (message.value() == std::to_string(*next)) ++*next;
  }

  static constexpr auto handles = handlers(&Sequence::count);

  std::atomic<int>* next;
};

SocketNode node_with(Protocol protocol, net::Compression codec = net::Compression::none) {
  return SocketNode({.compression = codec}, {.tell_timeout = kTimeout, .protocols = {protocol}});
}

}  // namespace

TEST_CASE("nodes connect with each codec unless they are pinned to different protocols") {
  using enum net::Compression;
  const auto protocols = {Protocol::legacy, Protocol::automatic, Protocol::duplex};
  for (const net::Compression codec : {none, gzip, zstd, brotli})
    for (const Protocol dialer : protocols)
      for (const Protocol acceptor : protocols) {
        INFO(net::to_string(codec), " ", int(dialer), " to ", int(acceptor));
        const SocketNode near = node_with(dialer, codec);
        const SocketNode far = node_with(acceptor, codec);
        REQUIRE(far.system->spawn<Echo>("echo"));
        const auto reply =
            near.pid(far.endpoint().port(), "echo").ask<StringValue>(words("x"), kTimeout);
        const bool agree =
            dialer == acceptor || dialer == Protocol::automatic || acceptor == Protocol::automatic;
        CHECK(reply.has_value() == agree);
        if (!reply) CHECK(!reply.error().is(ErrorCode::request_timeout));
      }
}

TEST_CASE("thousands of requests in flight share one duplex connection") {
  const SocketNode near = node_with(Protocol::automatic);
  const SocketNode far = node_with(Protocol::automatic);
  REQUIRE(far.system->spawn<Echo>("echo"));
  std::vector<std::future<Result<std::string>>> replies;
  for (int i = 0; i < 2000; ++i) {
    const std::string frame = request_of<internalpb::RemoteAskRequest>(
        far.path("echo"), {"ask " + std::to_string(i) + '.'});
    internalpb::RemoteAskRequest ask;
    REQUIRE(
        ask.ParseFromString(std::string(wire::parse_frame(frame, wire::FrameKind::request)->body)));
    replies.push_back(near.client->send("127.0.0.1", far.endpoint().port(), ask, kTimeout));
  }
  for (std::size_t i = 0; i < replies.size(); ++i)
    REQUIRE(replies[i].get().value_or("").ends_with("ask " + std::to_string(i) + '.'));
  CHECK(far.server->connections() == 1);
}

TEST_CASE("an ask and a reply of several megabytes cross a duplex connection") {
  const SocketNode near = node_with(Protocol::duplex);
  const SocketNode far = node_with(Protocol::duplex);
  REQUIRE(far.system->spawn<Echo>("echo"));
  const std::string large(9 * 1024 * 1024, 'x');
  for (int i = 0; i < 2; ++i) {  // more than the window
    const auto reply =
        near.pid(far.endpoint().port(), "echo").ask<StringValue>(words(large), kTimeout);
    REQUIRE(reply);
    CHECK(bool(reply->value() == large));
  }
}

TEST_CASE("tells are acknowledged and keep their order, with duplex and after a fall-back") {
  for (const Protocol protocol : {Protocol::duplex, Protocol::legacy}) {
    std::atomic<int> next = 0;
    const SocketNode near = node_with(Protocol::automatic);
    const SocketNode far = node_with(protocol);
    REQUIRE(far.system->spawn<Sequence>("sequence", SpawnOptions(), &next));
    const Pid pid = near.pid(far.endpoint().port(), "sequence");
    for (int i = 0; i < 5000; ++i) REQUIRE(pid.tell(words(std::to_string(i))));
    CHECK(eventually([&] { return next == 5000 && near.client->stats().pending_tells == 0; }));
    CHECK(near.client->stats().failed_tells == 0);
  }
}

}  // namespace duplex_test
