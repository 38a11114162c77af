// Peers that read very slowly cause back-pressure, not memory use, and lose nothing.

#include "tests/unit/remote/sockets.h"

#include <atomic>
#include <thread>

namespace slow_peer_test {

using namespace goakt;
using namespace goakt::remote;

namespace {

class Echo final : public Actor {
 public:
  explicit Echo(std::atomic<int>& asked) : asked_(asked) {}

  StringValue echo(const StringValue& message) {
    ++asked_;
    return message;
  }

  static constexpr auto handles = handlers(&Echo::echo);

 private:
  std::atomic<int>& asked_;
};

// SO_RCVBUF, small compared with the bytes sent.
constexpr int kReceiveBuffer = 256 * 1024;

std::string numbered(std::size_t number) {
  std::string text = std::to_string(number) + ' ';
  text.resize(8 * 1024, 'x');
  return text;
}

}  // namespace

TEST_CASE("tells to a slow node fail by back-pressure, and all accepted ones arrive") {
  constexpr std::size_t kMaxQueued = 40 * 1024 * 1024;
  std::atomic<bool> reads_on = false;
  std::mutex mutex;
  std::vector<std::string> arrived;  // guarded by mutex
  FakeNode far(
      [&](const RawSocket& peer, int) {
        std::string begun;
        // Less than the first message, because the rest may arrive only after its acknowledgement.
        while (begun.size() < 8'000 && !far.is_over()) begun += peer.read(1);
        while (!reads_on && !far.is_over()) std::this_thread::yield();
        for (std::string rest = std::exchange(begun, {});;) {
          // The bytes read so far may contain more than one frame.
          if (rest.size() > sizeof(std::uint32_t)) {
            const std::size_t length = load_big_endian<std::uint32_t>(rest.data());
            if (rest.size() > length) begun = rest.substr(length), rest.resize(length);
          }
          const std::string frame = read_frame(peer, std::move(rest));
          if (frame.empty()) return FakeNode::End::close;
          rest = std::exchange(begun, {});
          {
            std::lock_guard lock(mutex);
            for (std::string& text : texts_of_tells(frame)) arrived.push_back(std::move(text));
          }
          peer.write(response_to(frame));
        }
      },
      kReceiveBuffer);
  ClientOptions options;
  options.tell_timeout = kNever;
  options.protocols = kFakeNodeProtocol;
  const SocketNode node({}, options);
  const Pid pid = node.pid(far.port(), "actor");

  std::size_t accepted = 0;
  Status told = {};
  while ((told = pid.tell(words(numbered(accepted))))) {
    ++accepted;
    REQUIRE(accepted * numbered(0).size() < kMaxQueued);
  }
  CHECK(told.error().code() == ErrorCode::remote_send_backpressure);
  reads_on = true;
  // The tell buffer has space again when the first frames have been acknowledged.
  REQUIRE(eventually([&] { return pid.tell(words(numbered(accepted))).has_value(); }));
  ++accepted;
  const auto count = [&] {
    std::lock_guard lock(mutex);
    return arrived.size();
  };
  CHECK(eventually([&] { return count() == accepted; }));
  for (std::size_t i = 0; i < accepted; ++i) REQUIRE(arrived[i] == numbered(i));
  CHECK(node.system->dead_letters_count() == 0);
  CHECK(far.accepted() == 1);
}

TEST_CASE("a client that reads slowly receives all responses and does not delay others") {
  constexpr int kRequests = 100;
  constexpr int kMaxServed = 50;  // more than the node and the kernel can buffer
  std::atomic<int> asked = 0;
  const SocketNode node;
  REQUIRE(node.system->spawn<Echo>("echo", {}, std::ref(asked)));
  std::atomic<int> other_asked = 0;
  REQUIRE(node.system->spawn<Echo>("other", {}, std::ref(other_asked)));
  const std::string request =
      request_of<internalpb::RemoteAskRequest>(node.path("echo"), {std::string(256 * 1024, 'x')});
  const std::string answer = response_to(request);

  const RawSocket slow(node.endpoint(), kReceiveBuffer);
  std::thread asking([&] {
    for (int i = 0; i < kRequests; ++i) slow.write(request);
  });
  std::string heard;
  while (heard.size() < 20'000) heard += slow.read(1);

  const std::string quick = request_of<internalpb::RemoteAskRequest>(node.path("other"), {"x"});
  const RawSocket other(node.endpoint());
  for (int i = 0; i < 1000; ++i) {
    other.write(quick);
    REQUIRE(read_frame(other) == response_to(quick));
    CHECK(asked < kMaxServed);
  }

  for (int i = 0; i < kRequests; ++i) REQUIRE(read_frame(slow, std::exchange(heard, {})) == answer);
  asking.join();
  CHECK(asked == kRequests);
}

}  // namespace slow_peer_test
