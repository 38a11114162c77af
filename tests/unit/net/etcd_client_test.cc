#include "goakt/net/etcd/etcd_client.h"

#include "tests/unit/net/raw_socket.h"

#include <doctest/doctest.h>

#include <atomic>
#include <chrono>
#include <string>

namespace etcd_client_test {

using namespace goakt;
using namespace std::chrono_literals;

TEST_CASE("calls fail at once if too many wait for an etcd that does not respond") {
  const net::RawSocket silent = net::RawSocket::listening();
  std::atomic<int> refused = 0;
  etcd::Client client({.endpoints = {silent.endpoint().to_string()},
                       .timeout = 1h,
                       .endpoint_timeout = 1h,
                       .max_waiting = 3});
  for (int i = 0; i < 10; ++i)
    client.list("prefix", [&](const auto& listed) {
      if (!listed && listed.error().is(ErrorCode::unreachable)) ++refused;
    });
  // The connection may already have taken one call from the queue.
  CHECK((refused == 6 || refused == 7));
}

}  // namespace etcd_client_test
