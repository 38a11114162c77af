// Peers that stop communicating without closing their connections, like a host that loses power.

#include "tests/unit/remote/sockets.h"

#include <atomic>
#include <future>

namespace unresponsive_peer_test {

using namespace goakt;
using namespace goakt::remote;
using namespace std::chrono_literals;

namespace {

struct Echo final : Actor {
  StringValue echo(const StringValue& message) { return message; }

  static constexpr auto handles = handlers(&Echo::echo);
};

ClientOptions with_short_timeout() {
  ClientOptions options;
  options.tell_timeout = 50ms;
  options.protocols = kFakeNodeProtocol;
  return options;
}

}  // namespace

TEST_CASE("the connection of a client that stops within a frame is closed") {
  for (const ServerOptions& options :
       {ServerOptions{.idle_timeout = 50ms}, ServerOptions{.read_timeout = 50ms}}) {
    const SocketNode node(options);
    const std::string frame =
        request_of<internalpb::RemoteTellRequest>(node.path("nobody"), {"never whole"});
    const RawSocket silent(node.endpoint());
    silent.write(frame.substr(0, frame.size() - 1));
    CHECK(silent.read(1).empty());
    CHECK(eventually([&] { return node.server->connections() == 0; }));
  }
}

TEST_CASE("the connection of a client that never reads responses is closed") {
  const SocketNode node({.write_timeout = 50ms});
  REQUIRE(node.system->spawn<Echo>("echo"));
  const std::string request =
      request_of<internalpb::RemoteAskRequest>(node.path("echo"), {std::string(256 * 1024, 'x')});
  const RawSocket silent(node.endpoint(), 4096);
  REQUIRE(eventually([&] { return node.server->connections() == 1; }));
  // A write blocks while the node reads nothing, and returns when the node closes the connection.
  while (node.server->connections() > 0) silent.write(request);

  const RawSocket other(node.endpoint());
  other.write(request);
  CHECK(read_frame(other) == response_to(request));
}

TEST_CASE("tells to an unresponsive node become dead letters, and later ones arrive") {
  std::atomic<bool> is_back = false;
  std::promise<std::string> arrived;
  FakeNode far([&](const RawSocket& peer, int) {
    if (!is_back) return far.wait_for_the_end();
    for (std::string frame = read_frame(peer); !frame.empty(); frame = read_frame(peer)) {
      peer.write(response_to(frame));
      arrived.set_value(texts_of_tells(frame).front());
    }
    return FakeNode::End::close;
  });
  const SocketNode node({}, with_short_timeout());
  const Pid pid = node.pid(far.port(), "actor");
  // More than can be in flight at the same time.
  constexpr std::uint64_t kCount = 5000;
  for (std::uint64_t i = 0; i < kCount; ++i) CHECK(pid.tell(words(std::string(100, 'x'))));
  CHECK(eventually([&] { return node.system->dead_letters_count(pid.path()) == kCount; }));
  for (const auto& letter : node.system->dead_letters())
    CHECK(letter.reason.find("request timed out") != letter.reason.npos);

  const int silent_ones = far.accepted();
  CHECK(silent_ones > 0);
  is_back = true;
  CHECK(pid.tell(words("are you there")));
  CHECK(arrived.get_future().get() == "are you there");
  CHECK(far.accepted() == silent_ones + 1);
}

TEST_CASE("an ask to an unresponsive node times out, and the next one succeeds") {
  FakeNode far([&](const RawSocket& peer, int number) {
    return number == 0 ? far.wait_for_the_end() : respond_to_all(peer);
  });
  const SocketNode node({}, {.protocols = kFakeNodeProtocol});
  const Pid pid = node.pid(far.port(), "actor");
  const auto none = pid.ask<StringValue>(words("x"), 50ms);
  REQUIRE(!none);
  CHECK(none.error().is(ErrorCode::request_timeout));
  const auto answer = pid.ask<StringValue>(words("y"), kTimeout);
  REQUIRE(answer);
  CHECK(answer->value() == "y");
  CHECK(far.accepted() == 2);
}

}  // namespace unresponsive_peer_test
