#include "goakt/cluster/dmap/io/map_service.h"

#include "tests/unit/cluster/dmap/io/support.h"
#include "tests/unit/net/identity.h"

#include <thread>
#include <utility>

namespace map_service_test {

using namespace goakt;
using namespace goakt::dmap;
using net::Endpoint;
using net::RawSocket;

namespace {

const std::string kPing = encode_request({"ping"});
const std::string kPong = "+PONG\r\n";

// A running member on 127.0.0.1.
class TestService {
 public:
  explicit TestService(MapServiceOptions options = {}) {
    auto opened = MapService::open(std::move(options));
    if (!opened) must_failed(opened.error(), __FILE__, __LINE__);
    service_ = *std::move(opened);
  }

  // Takes part in a map with the others.
  void start(std::vector<MemberRecord> others = {}) {
    service_->run(record());
    service_->set_members(std::move(others));
    service_->start();
    while (call({"ping"}).result() != kPong) {
    }
  }

  // The birthdates are in the order of the ports, which is as good as any other.
  MemberRecord record() const {
    return MemberRecord::make(endpoint().to_string(), endpoint().port(), "{}");
  }

  PendingCall call(std::initializer_list<std::string_view> request, Duration timeout = kTimeout) {
    PendingCall call;
    service_->call(encode_request(request), timeout, call.done());
    return call;
  }

  MapService& service() { return *service_; }

  const Endpoint& endpoint() const { return service_->local(); }

 private:
  std::unique_ptr<MapService> service_;
};

std::string reply_of(const RawSocket& client, const std::string& request, std::size_t size) {
  client.write(request);
  return client.read(size);
}

}  // namespace

TEST_CASE("clients and the own process can send requests") {
  TestService member;
  const RawSocket early(member.endpoint());
  early.write(kPing);
  member.start();
  CHECK(early.read(1) != "");
  const RawSocket client(member.endpoint());
  CHECK(reply_of(client, kPing + kPing, 2 * kPong.size()) == kPong + kPong);
  CHECK(member.call({"dm.put", "map", "key", "value"}).result() == "+OK\r\n");
  CHECK(member.call({"dm.get", "map", "key"}).result() == "$5\r\nvalue\r\n");
  CHECK(member.service().status().is_ready);
  CHECK(member.service().status().coordinator == member.endpoint().to_string());
  member.service().hand_over(kTimeout);
}

TEST_CASE("a connection is closed after quit and after an invalid request") {
  TestService member;
  member.start();
  const RawSocket client(member.endpoint());
  CHECK(reply_of(client, encode_request({"quit"}) + kPing, 100) == "+OK\r\n");
  const RawSocket other(member.endpoint());
  CHECK(reply_of(other, kPing + "*1\r\nx", 100).starts_with(kPong + "-ERR Protocol error"));
}

TEST_CASE("members send requests to each other") {
  TestService a;
  TestService b;
  std::jthread starting([&] { a.start({b.record()}); });
  b.start({a.record()});
  starting.join();
  const RawSocket subscriber(b.endpoint());
  const std::string subscribed = "*3\r\n$9\r\nsubscribe\r\n$4\r\nnews\r\n:1\r\n";
  CHECK(reply_of(subscriber, encode_request({"subscribe", "news"}), subscribed.size()) ==
        subscribed);
  CHECK(a.call({"publish", "news", "text"}).result() == ":1\r\n");
  const std::string message = encode_request({"message", "news", "text"});
  CHECK(subscriber.read(message.size()) == message);
}

TEST_CASE("members send requests to each other over TLS") {
  const net::Identity identity("map", nullptr, "IP:127.0.0.1");
  const auto server =
      net::TlsContext::server({.certificate = identity.certificate(), .key = identity.key()});
  const auto client = net::TlsContext::client({.authorities = identity.certificate()});
  REQUIRE(server);
  REQUIRE(client);
  MapServiceOptions options;
  options.server_tls = *server;
  options.client_tls = *client;
  TestService a(options);
  TestService b(options);
  std::jthread starting([&] { a.start({b.record()}); });
  b.start({a.record()});
  starting.join();
  CHECK(a.call({"publish", "news", "text"}).result() == ":0\r\n");
}

TEST_CASE("unfinished requests do not hold up others") {
  MapServiceOptions options;
  options.max_connections = 3;
  TestService member(options);
  member.start();
  const RawSocket idle(member.endpoint());
  CHECK(reply_of(idle, kPing, kPong.size()) == kPong);
  const RawSocket slow(member.endpoint());
  CHECK(reply_of(slow, kPing + kPing.substr(0, kPing.size() - 1), kPong.size()) == kPong);
  const RawSocket active(member.endpoint());
  CHECK(reply_of(active, kPing, kPong.size()) == kPong);
  CHECK(reply_of(idle, kPing, kPong.size()) == kPong);
  // `slow` has been silent longest.
  const RawSocket next(member.endpoint());
  CHECK(reply_of(next, kPing, kPong.size()) == kPong);
  CHECK(slow.read(1) == "");
  CHECK(reply_of(idle, kPing, kPong.size()) == kPong);
  CHECK(reply_of(active, kPing, kPong.size()) == kPong);
}

TEST_CASE("requests of a client that does not read its replies wait") {
  TestService member;
  member.start();
  const RawSocket client(member.endpoint());
  // More than a connection may have in unsent replies.
  constexpr std::size_t kRequests = 40;
  const std::string text(4'000'000, 'x');
  std::jthread writer([&] {
    for (std::size_t i = 0; i < kRequests; ++i) client.write(encode_request({"ping", text}));
  });
  const RawSocket other(member.endpoint());
  CHECK(reply_of(other, kPing, kPong.size()) == kPong);
  for (std::size_t i = 0; i < kRequests; ++i)
    REQUIRE(client.read(text.size() + 3).size() == text.size() + 3);
}

TEST_CASE("a call ends after its timeout, and when the service stops") {
  const RawSocket silent = RawSocket::listening();
  TestService member;
  member.start();
  member.service().set_members(
      {MemberRecord::make(silent.endpoint().to_string(), 1'000'000'000'000'000'000, "{}")});
  const std::initializer_list<std::string_view> publish = {"publish", "news", "text"};
  CHECK(member.call(publish, Duration::zero()).result() == "request_timeout");
  auto open = member.call(publish);
  member.service().stop();
  CHECK(open.result() == "system_shutting_down");
  CHECK(member.call(publish).result() == "system_shutting_down");
  CHECK_FALSE(member.service().status().is_ready);
  member.service().hand_over(kTimeout);
}

TEST_CASE("the address must be free") {
  const TestService member;
  MapServiceOptions options;
  options.bind = member.endpoint();
  const auto second = MapService::open(options);
  REQUIRE(!second);
  CHECK(second.error().code() == ErrorCode::address_in_use);
}

}  // namespace map_service_test
