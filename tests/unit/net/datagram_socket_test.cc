#include "goakt/net/datagram_socket.h"

#include "tests/unit/net/support.h"

#include <atomic>
#include <future>

namespace datagram_socket_test {

using namespace goakt;
using namespace goakt::net;

TEST_CASE("datagrams arrive with the address of their sender") {
  LoopThread loop;
  std::mutex mutex;
  std::condition_variable changed;
  std::vector<std::pair<Endpoint, std::string>> seen;
  std::optional<DatagramSocket> receiver(must(DatagramSocket::open(
      loop, {.receive_buffer = 4 << 20}, [&](const Endpoint& from, std::string_view bytes) {
        std::lock_guard lock(mutex);
        seen.emplace_back(from, bytes);
        changed.notify_all();
      })));
  std::optional<DatagramSocket> sender(
      must(DatagramSocket::open(loop, {}, [](const Endpoint&, std::string_view) {})));
  const std::vector<std::string> sent = {"", "a", noise(1400), noise(60'000)};
  for (const std::string& bytes : sent)
    on_loop(loop, [&] { CHECK(sender->send(receiver->local(), bytes)); });
  {
    std::unique_lock lock(mutex);
    REQUIRE(changed.wait_for(lock, kTimeout, [&] { return seen.size() == sent.size(); }));
    for (std::size_t i = 0; i < sent.size(); ++i) {
      CHECK(seen[i].first == sender->local());
      CHECK(seen[i].second == sent[i]);
    }
  }
  on_loop(loop, [&] {
    receiver.reset();
    sender.reset();
  });
}

TEST_CASE("a burst of more datagrams than one turn reads is received completely") {
  constexpr int kBurst = 100;
  LoopThread loop;
  int count = 0;
  std::promise<void> arrived;
  auto socket = must(DatagramSocket::open(loop, {}, [&](const Endpoint&, std::string_view) {
    if (++count == kBurst) arrived.set_value();
  }));
  on_loop(loop, [&] {
    for (int i = 0; i < kBurst; ++i) CHECK(socket.send(socket.local(), "x"));
  });
  CHECK(arrived.get_future().wait_for(kTimeout) == std::future_status::ready);
  loop.stop();
}

TEST_CASE("an error of one datagram does not affect others") {
  LoopThread loop;
  std::atomic<int> count = 0;
  std::promise<void> arrived;
  auto socket = must(DatagramSocket::open(loop, {}, [&](const Endpoint&, std::string_view) {
    if (++count == 1) arrived.set_value();
  }));
  on_loop(loop, [&] {
    CHECK(!socket.send(socket.local(), std::string(70'000, 'x')));
    CHECK(!socket.send(must(Endpoint::parse("::1", 9)), "other family"));
    CHECK(socket.send(socket.local(), "fine"));
  });
  CHECK(arrived.get_future().wait_for(kTimeout) == std::future_status::ready);
  loop.stop();
  CHECK(!socket.send(socket.local(), "late"));
}

TEST_CASE("a port in use is an error until its socket is destroyed") {
  LoopThread loop;
  const auto ignore = [](const Endpoint&, std::string_view) {};
  std::optional<DatagramSocket> first(must(DatagramSocket::open(loop, {}, ignore)));
  const Endpoint local = first->local();
  const auto second = DatagramSocket::open(loop, {.endpoint = local}, ignore);
  REQUIRE(!second);
  CHECK(second.error().code() == ErrorCode::address_in_use);
  first.reset();
  on_loop(loop, [] {});
  CHECK(DatagramSocket::open(loop, {.endpoint = local}, ignore));
}

TEST_CASE("a socket may be destroyed in its own callback") {
  LoopThread loop;
  std::optional<DatagramSocket> socket;
  std::promise<void> done;
  socket.emplace(must(DatagramSocket::open(loop, {}, [&](const Endpoint&, std::string_view) {
    socket.reset();
    done.set_value();
  })));
  on_loop(loop, [&] { CHECK(socket->send(socket->local(), "x")); });
  CHECK(done.get_future().wait_for(kTimeout) == std::future_status::ready);
}

}  // namespace datagram_socket_test
