#include "goakt/cluster/dmap/io/internal/socket_peers.h"

#include "tests/unit/cluster/dmap/io/support.h"

#include <future>
#include <optional>
#include <vector>

namespace socket_peers_test {

using namespace goakt;
using namespace goakt::dmap;
using net::RawSocket;

namespace {

const std::string kPing = encode_request({"ping"});
const std::string kProbe = encode_request({"internal.node.lengthofpart", "1"});

class TestPeers {
 public:
  ~TestPeers() { loop_.stop(); }

  // Runs the function on the loop's thread and waits for its end.
  void run(const std::function<void(SocketPeers&)>& task) {
    std::promise<void> done;
    REQUIRE(loop_.post([&] {
      task(peers_);
      done.set_value();
    }));
    done.get_future().get();
  }

  PendingCall call(const std::string& address, const std::string& request,
                   Duration timeout = kTimeout) {
    PendingCall call;
    run([&](SocketPeers& peers) { peers.call(address, request, timeout, call.done()); });
    return call;
  }

 private:
  net::LoopThread loop_;
  SocketPeers peers_{loop_, nullptr};
};

// Another member, which the test plays.
struct Peer {
  std::string address() const { return listener.endpoint().to_string(); }

  RawSocket listener = RawSocket::listening();
};

}  // namespace

TEST_CASE("requests are sent without waiting for earlier replies") {
  Peer peer;
  TestPeers peers;
  auto a = peers.call(peer.address(), kPing);
  const auto connection = peer.listener.accept();
  auto b = peers.call(peer.address(), kPing);
  auto c = peers.call(peer.address(), kPing);
  CHECK(connection.read(3 * kPing.size()) == kPing + kPing + kPing);
  connection.write("+1\r\n$1\r\n2\r\n-ERR ");
  CHECK(a.result() == "+1\r\n");
  CHECK(b.result() == "$1\r\n2\r\n");
  connection.write("3\r\n");
  CHECK(c.result() == "-ERR 3\r\n");
}

TEST_CASE("after a burst, requests share one connection again") {
  Peer peer;
  TestPeers peers;
  std::vector<PendingCall> burst;
  burst.push_back(peers.call(peer.address(), kPing));
  const auto first = peer.listener.accept();
  first.read(kPing.size());
  while (burst.size() < 33) burst.push_back(peers.call(peer.address(), kPing));
  const auto second = peer.listener.accept();
  second.read(kPing.size());
  second.write("+PONG\r\n");
  first.read(31 * kPing.size());
  for (int i = 0; i < 32; ++i) first.write("+PONG\r\n");
  for (PendingCall& call : burst) CHECK(call.result() == "+PONG\r\n");

  auto a = peers.call(peer.address(), kPing);
  auto b = peers.call(peer.address(), kPing);
  CHECK(first.read(2 * kPing.size()) == kPing + kPing);
  first.write("+a\r\n+b\r\n");
  CHECK(a.result() == "+a\r\n");
  CHECK(b.result() == "+b\r\n");
}

TEST_CASE("requests between members do not hold up others") {
  Peer peer;
  TestPeers peers;
  auto probe = peers.call(peer.address(), kProbe);
  const auto first = peer.listener.accept();
  CHECK(first.read(kProbe.size()) == kProbe);
  auto ping = peers.call(peer.address(), kPing);
  const auto second = peer.listener.accept();
  CHECK(second.read(kPing.size()) == kPing);
  second.write("+PONG\r\n");
  CHECK(ping.result() == "+PONG\r\n");
  first.write(":0\r\n");
  CHECK(probe.result() == ":0\r\n");
}

TEST_CASE("requests of all kinds share one connection unless they are open at the same time") {
  Peer peer;
  TestPeers peers;
  std::optional<RawSocket> connection;
  for (const char* command : {"goaktd.report", "internal.node.movefragment", "dm.putentry",
                              "dm.delentry", "goaktd.epoch", "dm.get", "dm.lock"}) {
    const std::string request = encode_request({command});
    auto call = peers.call(peer.address(), request);
    if (!connection) connection.emplace(peer.listener.accept());
    CHECK(connection->read(request.size()) == request);
    connection->write("+OK\r\n");
    CHECK(call.result() == "+OK\r\n");
  }
}

TEST_CASE("a renewal does not wait behind a flood of commands") {
  Peer peer;
  TestPeers peers;
  const auto flood = [&] {
    peers.run([&](SocketPeers& sockets) {
      for (int i = 0; i < 100; ++i) sockets.call(peer.address(), kPing, kTimeout, [](auto) {});
    });
  };
  std::vector<RawSocket> flooded;
  while (flooded.size() < 4) {
    flood();
    flooded.push_back(peer.listener.accept());
    flooded.back().read(kPing.size());
  }
  const std::string renewal = encode_request({"goaktd.owner.goaktd.renew"});
  std::optional<RawSocket> connection;
  for (int round = 0; round < 2; ++round) {
    flood();
    auto renewed = peers.call(peer.address(), renewal);
    if (!connection) connection.emplace(peer.listener.accept());
    CHECK(connection->read(renewal.size()) == renewal);
    connection->write(":1\r\n");
    CHECK(renewed.result() == ":1\r\n");
  }
}

TEST_CASE("the connection that tests a link is the one that carries requests") {
  Peer peer;
  TestPeers peers;
  const auto is_open = [&] {
    bool result = false;
    peers.run([&](SocketPeers& all) { result = !all.keep_alive({peer.address()}).empty(); });
    return result;
  };
  CHECK_FALSE(is_open());
  auto connection = peer.listener.accept();
  const std::string ping = encode_request({"goaktd.ping"});
  CHECK(connection.read(ping.size()) == ping);
  CHECK(is_open());

  const std::string copy = encode_request({"dm.putentry"});
  auto copied = peers.call(peer.address(), copy);
  CHECK(connection.read(copy.size()) == copy);
  connection.end_writing();
  CHECK(copied.result() == "connection_lost");
  CHECK_FALSE(is_open());
}

TEST_CASE("after a timeout, new requests use another connection") {
  Peer peer;
  TestPeers peers;
  auto first = peers.call(peer.address(), kPing);
  const auto connection = peer.listener.accept();
  connection.read(kPing.size());
  connection.write("+1\r\n");
  CHECK(first.result() == "+1\r\n");

  PendingCall late;
  PendingCall other;
  peers.run([&](SocketPeers& sockets) {
    sockets.call(peer.address(), kPing, Duration::zero(), late.done());
    sockets.call(peer.address(), kPing, kTimeout, other.done());
  });
  CHECK(late.result() == "request_timeout");
  auto next = peers.call(peer.address(), kPing);
  const auto replacement = peer.listener.accept();
  replacement.read(kPing.size());
  replacement.write("+next\r\n");
  CHECK(next.result() == "+next\r\n");

  connection.read(2 * kPing.size());
  connection.write("+late\r\n+other\r\n");
  CHECK(other.result() == "+other\r\n");
  CHECK(connection.read(1) == "");  // the connection is closed
}

TEST_CASE("a request fails if the connection is lost, and the next one connects again") {
  Peer peer;
  TestPeers peers;
  for (const std::string ending : {"", "+incomplete", "no reply\r\n"}) {
    auto lost = peers.call(peer.address(), kPing);
    auto connection = peer.listener.accept();
    connection.read(kPing.size());
    connection.write(ending);
    connection.end_writing();
    CHECK(lost.result() == "connection_lost");
  }
}

TEST_CASE("a request to a member that left fails") {
  Peer peer;
  TestPeers peers;
  auto connecting = peers.call(peer.address(), kPing);
  const auto connection = peer.listener.accept();
  connection.read(kPing.size());
  peers.run([&](SocketPeers& sockets) { sockets.disconnect(peer.address()); });
  CHECK(connecting.result() == "connection_lost");
  CHECK(connection.read(1) == "");
}

TEST_CASE("a request to a member that left also fails on a connection that has had a timeout") {
  Peer peer;
  TestPeers peers;
  auto open = peers.call(peer.address(), kPing, 2 * kTimeout);
  const auto connection = peer.listener.accept();
  connection.read(kPing.size());
  CHECK(peers.call(peer.address(), kPing, Duration::zero()).result() == "request_timeout");
  peers.run([&](SocketPeers& sockets) { sockets.disconnect(peer.address()); });
  CHECK(open.result() == "connection_lost");
}

TEST_CASE("a slow request does not wait for another one of its kind") {
  Peer peer;
  TestPeers peers;
  auto slow = peers.call(peer.address(), kProbe);
  const auto first = peer.listener.accept();
  CHECK(first.read(kProbe.size()) == kProbe);
  auto next = peers.call(peer.address(), kProbe);
  const auto second = peer.listener.accept();
  for (int i = 0; i < 2; ++i) {
    CHECK(second.read(kProbe.size()) == kProbe);
    second.write(":1\r\n");
    CHECK(next.result() == ":1\r\n");
    next = peers.call(peer.address(), kProbe);
  }
  peers.run([&](SocketPeers& sockets) { sockets.disconnect(peer.address()); });
  CHECK(slow.result() == "connection_lost");
}

TEST_CASE("a request that cannot be sent fails as unreachable") {
  TestPeers peers;
  std::string unused;
  {
    Peer closed;
    unused = closed.address();
  }
  CHECK(peers.call(unused, kPing).result() == "unreachable");
  CHECK(peers.call("no address", kPing).result() == "unreachable");

  Peer peer;
  PendingCall late;
  PendingCall other;
  peers.run([&](SocketPeers& sockets) {
    sockets.call(peer.address(), kPing, Duration::zero(), late.done());
    sockets.call(peer.address(), kPing, kTimeout, other.done());
  });
  CHECK(late.result() == "unreachable");
  // The call that has come during the failed dial gets one of its own. The peer may see both.
  std::optional<RawSocket> connection;
  do connection.emplace(peer.listener.accept());
  while (connection->read(kPing.size()).empty());
  connection->write("+PONG\r\n");
  CHECK(other.result() == "+PONG\r\n");
}

TEST_CASE("the number of unanswered requests is limited") {
  Peer peer;
  std::promise<void> rejected;
  bool is_rejected = false;
  TestPeers peers;
  peers.run([&](SocketPeers& sockets) {
    for (int i = 0; i < 100'000; ++i)
      sockets.call(peer.address(), kPing, kTimeout, [&](const Result<Reply>& reply) {
        if (!reply && reply.error().code() == ErrorCode::unreachable &&
            !std::exchange(is_rejected, true))
          rejected.set_value();
      });
  });
  CHECK(rejected.get_future().wait_for(kTimeout) == std::future_status::ready);
}

}  // namespace socket_peers_test
