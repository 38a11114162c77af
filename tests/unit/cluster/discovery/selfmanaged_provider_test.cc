#include "discovery/selfmanaged/selfmanaged_provider.h"

#include "goakt/base/clock.h"
#include "goakt/base/random.h"

#include <doctest/doctest.h>

#include <memory>
#include <string>
#include <thread>
#include <vector>

namespace selfmanaged_provider_test {

using namespace goakt;
using namespace goakt::discovery;
using namespace std::chrono_literals;

namespace {

constexpr Duration kTimeout = 60s;

std::uint16_t random_port() {
  return static_cast<std::uint16_t>(20'000 + Rng(Rng::entropy()).below(10'000));
}

std::unique_ptr<Provider> node(const std::string& system, int number, std::uint16_t port,
                               Duration interval) {
  return make_selfmanaged({.system = system, .address = "127.0.0.1:" + std::to_string(number)},
                          {.port = port, .interval = interval, .address = "127.0.0.1"});
}

// Searches until `count` nodes are known.
std::vector<std::string> find(Provider& provider, std::size_t count) {
  const TimePoint limit = SystemClock::instance().now() + kTimeout;
  std::vector<std::string> found;
  while (found.size() != count && SystemClock::instance().now() < limit) {
    auto result = provider.find(kTimeout);
    REQUIRE_MESSAGE(result, (result ? "" : result.error().message()));
    found = std::move(*result);
    provider.wait_for_change(10ms);
  }
  return found;
}

}  // namespace

TEST_CASE("nodes on one machine find those of their system without waiting for an interval") {
  const std::uint16_t port = random_port();
  const auto first = node("orders", 1, port, 24h);
  const auto second = node("orders", 2, port, 24h);
  const auto stranger = node("bills", 3, port, 24h);
  REQUIRE(first->publish(kTimeout));
  REQUIRE(stranger->publish(kTimeout));
  REQUIRE(second->publish(kTimeout));
  const std::vector<std::string> both = {"127.0.0.1:1", "127.0.0.1:2"};
  CHECK(find(*first, 2) == both);
  CHECK(find(*second, 2) == both);
}

TEST_CASE("a node finds only itself if nobody else has announced himself for an interval") {
  const auto alone = node("orders", 1, random_port(), 500ms);
  REQUIRE(alone->publish(kTimeout));
  CHECK(find(*alone, 1) == std::vector<std::string>{"127.0.0.1:1"});
}

TEST_CASE("before the end of the first interval, a node does not claim to be alone") {
  const auto alone = node("orders", 1, random_port(), 24h);
  REQUIRE(alone->publish(kTimeout));
  const auto found = alone->find(1ms);
  REQUIRE(found);
  CHECK(found->empty());
}

TEST_CASE("a node that is gone is forgotten after three intervals") {
  const std::uint16_t port = random_port();
  const auto first = node("orders", 1, port, 300ms);
  const auto second = node("orders", 2, port, 300ms);
  REQUIRE(first->publish(kTimeout));
  REQUIRE(second->publish(kTimeout));
  CHECK(find(*first, 2).size() == 2);
  REQUIRE(second->remove(kTimeout));
  CHECK(find(*first, 1) == std::vector<std::string>{"127.0.0.1:1"});
}

TEST_CASE("a newcomer ends the wait for a change") {
  const std::uint16_t port = random_port();
  const auto first = node("orders", 1, port, 24h);
  const auto second = node("orders", 2, port, 24h);
  REQUIRE(first->publish(kTimeout));
  std::thread newcomer([&] { CHECK(second->publish(kTimeout)); });
  const TimePoint start = SystemClock::instance().now();
  first->wait_for_change(kTimeout);
  CHECK(SystemClock::instance().now() - start < kTimeout);
  newcomer.join();
}

TEST_CASE("cancelling ends a search and lets later calls fail") {
  const auto alone = node("orders", 1, random_port(), 24h);
  REQUIRE(alone->publish(kTimeout));
  std::thread canceller([&] { alone->cancel(); });
  const auto found = alone->find(kTimeout);
  canceller.join();
  REQUIRE_FALSE(found);
  CHECK(found.error().is(ErrorCode::request_canceled));
  CHECK_FALSE(alone->publish(kTimeout));
  CHECK(alone->remove(kTimeout));
}

TEST_CASE("port and interval are those of GoAkt by default") {
  const SelfmanagedOptions defaults;
  CHECK(defaults.port == 7947);
  CHECK(defaults.interval == 5s);
}

TEST_CASE("a broadcast address that is not one is an error") {
  const auto provider =
      make_selfmanaged({.system = "orders", .address = "127.0.0.1:1"}, {.address = "everybody"});
  const Status status = provider->publish(kTimeout);
  REQUIRE_FALSE(status);
  CHECK(status.error().is(ErrorCode::invalid_argument));
}

}  // namespace selfmanaged_provider_test
