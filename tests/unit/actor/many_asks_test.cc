#include "goakt/actor/system.h"
#include "tests/unit/start_ask.h"

#include <doctest/doctest.h>

#include <vector>

namespace many_asks_test {

using namespace goakt;
using namespace std::chrono_literals;

namespace {

struct Number {
  int value;
};

struct Silent {};

class Echo final : public Actor {
  Number number(const Number& m) {
    order_.push_back(m.value);
    return m;
  }

  void silent(const Silent&) {}

  std::vector<int> sequence(const std::string&) { return order_; }

  Result<Number> refuse(const std::vector<int>&) { return fail("test.No", "not this"); }

  std::vector<int> order_;

 public:
  static constexpr auto handles =
      handlers(&Echo::number, &Echo::silent, &Echo::sequence, &Echo::refuse);
};

}  // namespace

TEST_CASE("one thread has many open asks and fetches the replies in any order") {
  auto system = ActorSystem::create("test");
  REQUIRE(system);
  REQUIRE((*system)->start());
  const auto echo = (*system)->spawn<Echo>("echo");
  REQUIRE(echo);
  std::vector<std::shared_ptr<Completion<Message>>> pending;
  std::vector<int> expected;
  for (int i = 0; i < 1000; ++i) {
    pending.push_back(start_ask(*echo, Message::of(Number{i}), 10s));
    expected.push_back(i);
  }
  for (std::size_t i = pending.size(); i-- > 0;) {
    auto answer = pending[i]->wait();
    REQUIRE(answer);
    REQUIRE(answer->as<Number>() != nullptr);
    CHECK(answer->as<Number>()->value == static_cast<int>(i));
  }
  const auto order = echo->ask<std::vector<int>>(std::string(), 10s);
  REQUIRE(order);
  CHECK(*order == expected);  // they arrived in the order of sending
}

TEST_CASE("an ask that is rejected, not answered or not fetched releases its resources") {
  auto system = ActorSystem::create("test");
  REQUIRE(system);
  REQUIRE((*system)->start());
  const auto echo = (*system)->spawn<Echo>("echo");
  REQUIRE(echo);
  {
    auto refused = start_ask(*echo, Message::of(std::vector<int>()), 10s);
    const auto answer = refused->wait();
    REQUIRE(!answer);
    CHECK(answer.error().type_name() == "test.No");
  }
  auto silent = start_ask(*echo, Message::of(Silent{}), 1ms);
  const auto answer = silent->wait();
  REQUIRE(!answer);
  CHECK((answer.error().is(ErrorCode::no_reply) || answer.error().is(ErrorCode::request_timeout)));
  static_cast<void>(start_ask(*echo, Message::of(Number{1}), 10s));

  const Pid gone = *echo;
  REQUIRE(gone.stop_blocking());
  const auto immediate_refusal = [&](Duration timeout) {
    const auto reply = start_ask(gone, Message::of(Number{1}), timeout)->wait(0s);
    REQUIRE(!reply);
    return reply.error().code();
  };
  CHECK(immediate_refusal(1h) == ErrorCode::dead);
  CHECK(immediate_refusal(0s) == ErrorCode::invalid_timeout);
}

}  // namespace many_asks_test
