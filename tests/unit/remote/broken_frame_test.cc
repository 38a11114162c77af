// Connections that end within a frame, by a regular close or a reset.

#include "tests/unit/remote/sockets.h"

namespace broken_frame_test {

using namespace goakt;
using namespace goakt::remote;

namespace {

// The messages that an actor has received. Thread-safe.
class Journal {
 public:
  void write(const std::string& text) {
    std::lock_guard lock(mutex_);
    texts_.push_back(text);
  }

  std::vector<std::string> read() const {
    std::lock_guard lock(mutex_);
    return texts_;
  }

 private:
  mutable std::mutex mutex_;
  std::vector<std::string> texts_;
};

class Scribe final : public Actor {
 public:
  explicit Scribe(Journal& journal) : journal_(journal) {}

  void take(const StringValue& message) { journal_.write(message.value()); }

  static constexpr auto handles = handlers(&Scribe::take);

 private:
  Journal& journal_;
};

// Ends the first connection after half of the first response. Responds normally on later
// connections.
FakeNode::Serve fail_first(FakeNode::End end) {
  return [end](const RawSocket& peer, int number) {
    if (number > 0) return respond_to_all(peer);
    const std::string response = response_to(read_frame(peer));
    peer.write(response.substr(0, response.size() / 2));
    return end;
  };
}

}  // namespace

TEST_CASE("no message of an incomplete frame is delivered") {
  Journal journal;
  const SocketNode node;
  REQUIRE(node.system->spawn<Scribe>("scribe", {}, std::ref(journal)));
  const std::string broken =
      request_of<internalpb::RemoteTellRequest>(node.path("scribe"), {"one", "two"});
  for (std::size_t size = 0; size < broken.size(); ++size) {
    RawSocket ended(node.endpoint());
    ended.write(broken.substr(0, size));
    ended.end_writing();
    REQUIRE(ended.read(1).empty());
    RawSocket reset(node.endpoint());
    reset.write(broken.substr(0, size));
    reset.reset();
  }
  CHECK(eventually([&] { return node.server->connections() == 0; }));

  const std::string whole =
      request_of<internalpb::RemoteTellRequest>(node.path("scribe"), {"three"});
  const RawSocket peer(node.endpoint());
  peer.write(whole);
  CHECK(read_frame(peer) == response_to(whole));
  CHECK(eventually([&] { return !journal.read().empty(); }));
  CHECK(journal.read() == std::vector<std::string>{"three"});
}

TEST_CASE("an ask fails if its response is incomplete, and the next one succeeds") {
  for (const auto end : {FakeNode::End::close, FakeNode::End::reset}) {
    const FakeNode far(fail_first(end));
    const SocketNode node({}, {.protocols = kFakeNodeProtocol});
    const Pid pid = node.pid(far.port(), "actor");
    const auto none = pid.ask<StringValue>(words("x"), kTimeout);
    REQUIRE(!none);
    CHECK(none.error().is(ErrorCode::connection_lost));
    const auto answer = pid.ask<StringValue>(words("y"), kTimeout);
    REQUIRE(answer);
    CHECK(answer->value() == "y");
  }
}

TEST_CASE(
    "tells become dead letters if their acknowledgement is incomplete, and later ones arrive") {
  for (const auto end : {FakeNode::End::close, FakeNode::End::reset}) {
    const FakeNode far(fail_first(end));
    const SocketNode node({}, {.protocols = kFakeNodeProtocol});
    const Pid pid = node.pid(far.port(), "actor");
    CHECK(pid.tell(words("x")));
    CHECK(eventually([&] { return node.system->dead_letters_count(pid.path()) == 1; }));
    CHECK(pid.tell(words("y")));
    CHECK(eventually([&] { return far.accepted() == 2; }));
    CHECK(pid.ask<StringValue>(words("z"), kTimeout));
    CHECK(node.system->dead_letters_count() == 1);
  }
}

TEST_CASE(
    "tells become dead letters if the peer reads half of their frame, and later ones arrive") {
  const FakeNode far([](const RawSocket& peer, int number) {
    if (number > 0) return respond_to_all(peer);
    peer.read(100'000);
    return FakeNode::End::reset;
  });
  const SocketNode node({}, {.protocols = kFakeNodeProtocol});
  const Pid pid = node.pid(far.port(), "actor");
  CHECK(pid.tell(words(std::string(8'000'000, 'x'))));
  CHECK(eventually([&] { return node.system->dead_letters_count(pid.path()) == 1; }));
  CHECK(pid.tell(words("y")));
  CHECK(eventually([&] { return far.accepted() == 2; }));
  CHECK(node.system->dead_letters_count() == 1);
}

}  // namespace broken_frame_test
