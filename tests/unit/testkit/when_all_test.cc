#include "goakt/actor/when_all.h"

#include "goakt/testkit/cluster/test_cluster.h"

#include <doctest/doctest.h>
#include <google/protobuf/wrappers.pb.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace when_all_test {

using namespace std::chrono_literals;
using namespace goakt;
using Number = google::protobuf::Int64Value;
using Text = google::protobuf::StringValue;

Number number(std::int64_t value) {
  return make<Number>([&](Number& made) { made.set_value(value); });
}

// Returns the replies as text, with the name of its code for each error.
std::string described(const std::vector<Result<Number>>& replies) {
  std::string text;
  for (const Result<Number>& reply : replies) {
    if (!text.empty()) text += ' ';
    text += reply ? std::to_string(reply->value()) : std::string(error_name(reply.error().code()));
  }
  return text;
}

struct Usage {
  int received = 0;
  int open = 0;
  int most_open = 0;
};

// Replies with the number in its name, after that many milliseconds.
class Slow final : public Actor {
  Task<Number> wait(const Number&, ReceiveContext& ctx) {
    const int delay = std::stoi(std::string(ctx.self().name()));
    ++usage_->received;
    usage_->most_open = std::max(usage_->most_open, ++usage_->open);
    static_cast<void>(co_await ctx.sleep(std::chrono::milliseconds(delay)));
    --usage_->open;
    co_return number(delay);
  }

  Usage* usage_;

 public:
  explicit Slow(Usage* usage) : usage_(usage) {}

  static constexpr auto handles = handlers(&Slow::wait);
};

struct Gather {
  std::vector<Ref> receivers;
  Duration timeout = 1s;
  std::size_t limit = kDefaultConcurrentAsks;
};

class Total final : public Durable<Number> {
  Number add(const Number& m) {
    change().set_value(state().value() + m.value());
    return state();
  }

  // Adds the totals of "a" and "b" to its own.
  Task<Number> collect(const Text& m, ReceiveContext& ctx) {
    if (m.value() == "change first") change().set_value(-1);
    const std::vector<GrainId> parts = {GrainId(kind, "a"), GrainId(kind, "b")};
    const auto totals = co_await when_all<Number>(ctx, parts, number(1), 1s);
    for (const Result<Number>& total : totals) add(total ? *total : number(-1000));
    co_return state();
  }

 public:
  static constexpr std::string_view kind = "total";
  static constexpr auto handles = handlers(&Total::add, &Total::collect);
};

struct AddOnce {};

class Gatherer final : public Actor {
  Task<std::string> gather(const Gather& m, ReceiveContext& ctx) {
    const auto replies = co_await when_all<Number>(ctx, m.receivers, number(1), m.timeout, m.limit);
    co_return * last_ = described(replies);
  }

  Task<std::string> add_once(const AddOnce&, ReceiveContext& ctx) {
    std::vector<std::pair<GrainOf<Total>, decltype(with_key("", Number()))>> asks;
    asks.emplace_back(GrainOf<Total>("a"), with_key("key", number(10)));
    asks.emplace_back(GrainOf<Total>("b"), with_key("key", number(20)));
    const auto replies = co_await when_all(ctx, std::move(asks), 1s);
    co_return described(replies);
  }

  Task<std::string> add_each(const Number&, ReceiveContext& ctx) {
    const std::map<std::string, Number> asks = {{"10", number(1)}, {"nobody", number(2)}};
    const auto replies = co_await when_all<Number>(ctx, asks, 1s);
    co_return described(replies);
  }

  std::string* last_;

 public:
  explicit Gatherer(std::string* last) : last_(last) {}

  static constexpr auto handles =
      handlers(&Gatherer::gather, &Gatherer::add_once, &Gatherer::add_each);
};

struct Fixture {
  // Spawns a Slow for each delay.
  std::vector<Ref> slow(const std::vector<int>& delays) {
    std::vector<Ref> actors;
    for (const int delay : delays)
      actors.emplace_back(kit.spawn<Slow>(std::to_string(delay), {}, &usage));
    return actors;
  }

  Usage usage;
  std::string last;
  TestKit kit;
  PidOf<Gatherer> gatherer = kit.spawn<Gatherer>("gatherer", {}, &last);
};

TEST_CASE_FIXTURE(Fixture, "when_all returns each result in the order of the receivers") {
  std::vector<Ref> receivers = slow({900, 100, 800});
  receivers.insert(receivers.begin() + 1, "nobody");
  CHECK(kit.ask(gatherer, Gather{receivers}) == "900 actor_not_found 100 800");
  CHECK(usage.most_open == 3);
  CHECK(kit.ask(gatherer, Gather{}).empty());
}

TEST_CASE_FIXTURE(Fixture, "when_all keeps its limit, and a slow receiver takes only one place") {
  const Gather gather{slow({900, 200, 201, 202, 203}), 1s, 2};
  CHECK(kit.ask(gatherer, gather) == "900 200 201 202 203");
  CHECK(usage.most_open == 2);
}

TEST_CASE_FIXTURE(Fixture, "the timeout of when_all ends open asks, and no further one is sent") {
  const Gather gather{slow({600, 601, 1}), 1s, 1};
  auto asked = kit.begin_ask(gatherer, gather);
  kit.advance(1050ms);
  REQUIRE(asked.is_done());
  CHECK(asked.get() == "600 request_timeout request_timeout");
  kit.advance(1s);
  CHECK(usage.received == 2);
  kit.expect_dead_letter<Number>();
}

TEST_CASE_FIXTURE(Fixture, "when_all sends nothing without a positive limit and timeout") {
  const std::vector<Ref> receivers = slow({1});
  CHECK(kit.ask(gatherer, Gather{receivers, 1s, 0}) == "invalid_argument");
  CHECK(kit.ask(gatherer, Gather{receivers, 0s}) == "invalid_timeout");
  CHECK(usage.received == 0);
}

TEST_CASE_FIXTURE(Fixture, "a stop cancels the open and the unsent asks of when_all") {
  kit.tell(gatherer, Gather{slow({10, 500, 501, 502}), 1s, 2});
  kit.advance(100ms);
  REQUIRE(gatherer.stop());
  kit.advance(1s);
  CHECK(last == "10 request_canceled request_canceled request_canceled");
  CHECK(usage.received == 3);
}

TEST_CASE_FIXTURE(Fixture, "when_all sends each receiver its own message, also with a key") {
  kit.register_grain<Total>();
  CHECK(kit.ask(gatherer, AddOnce{}) == "10 20");
  CHECK(kit.ask(gatherer, AddOnce{}) == "10 20");
  slow({10});
  CHECK(kit.ask(gatherer, number(0)) == "10 actor_not_found");
}

TEST_CASE_FIXTURE(Fixture, "a durable grain can use when_all only before its first change") {
  kit.register_grain<Total>();
  const GrainOf<Total> sum("sum");
  CHECK(kit.ask(sum, Text()).value() == 2);
  kit.allow_failures();
  kit.ask_error(sum, make<Text>([](Text& m) { m.set_value("change first"); }));
  CHECK(kit.ask(sum, Text()).value() == 2 + 4);
}

TEST_CASE("when_all asks grains on all nodes, and a crashed node fails only its own asks") {
  std::string last;
  TestCluster cluster(1, {}, [](Plugin& plugin) { plugin.grain<Total>(); });
  std::vector<Ref> totals;
  for (std::size_t node = 0; node < 3; ++node) {
    const GrainOf<Total> total(std::to_string(node));
    cluster.node(node).ask(total, number(10 * static_cast<std::int64_t>(node)));
    REQUIRE(cluster.node_of(total) == node);
    totals.emplace_back(static_cast<const GrainId&>(total));
  }
  const auto gatherer = cluster.node(0).spawn<Gatherer>("gatherer", {}, &last);
  CHECK(cluster.node(0).ask(gatherer, Gather{totals}) == "1 11 21");
  cluster.crash(1);
  const std::string replies = cluster.node(0).ask(gatherer, Gather{totals, 300ms});
  CHECK(replies.starts_with("2 "));
  CHECK(replies.ends_with(" 22"));
  CHECK(replies != "2 12 22");
}

}  // namespace when_all_test
