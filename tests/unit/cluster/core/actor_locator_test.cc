#include "goakt/cluster/names/actor_locator.h"

#include "goakt/base/async/strand.h"
#include "tests/unit/cluster/core/memory_store.h"
#include "tests/unit/manual_executor.h"

#include <doctest/doctest.h>

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace actor_locator_test {

using namespace goakt;
using namespace goakt::cluster;
using namespace std::chrono_literals;

namespace {

Address x_on(const std::string& node) {
  return *Address::parse("goakt://sys@" + node + "/x", Uuid::random());
}

// A forwarder on a:1 whose actor has moved to b:1. The third member is c:1.
struct Forwarder {
  std::shared_ptr<Registry> start_registry(const std::string& node) {
    auto started =
        Registry::create(store, clock, timers.executor(), timers.executor(),
                         {.node = NodeAddress(node), .birthdate = clock.wall(), .ttl = 1h});
    started->start([](const Status& status) { REQUIRE(status); });
    return started;
  }

  void answer(const Address& actor, const goakt::Callback<bool>& done) {
    const std::string node(actor.host_port());
    ++questions;
    const std::optional<bool> known = has_actor.at(node);
    on_answer(node);
    known ? done(*known) : done(fail(ErrorCode::request_timeout));
  }

  void write_record(const std::string& node) {
    others.push_back(start_registry(node));
    others.back()->serve([](const Status& claimed) { REQUIRE(claimed); }, &Claims::claim,
                         {.address = x_on(node), .kind = "kind"});
  }

  // `result` becomes the node of the actor, or the name of the error.
  const std::string& locate() {
    result = "(waits)";
    strand->serve<Address>(
        [this](const Result<Address>& actor) {
          result = actor ? actor->host_port() : error_name(actor.error().code());
        },
        [this] { return locator->locate(); });
    return result;
  }

  const std::string& retry_after(Duration delay) {
    clock.advance(delay);
    std::exchange(retry, nullptr)();
    return result;
  }

  FakeClock clock;
  MemoryStore store{clock};
  ManualExecutor timers{clock};
  std::vector<NodeAddress> members{"a:1", "b:1", "c:1"};
  bool is_settled = true;
  // Nothing for a node that does not respond.
  std::map<std::string, std::optional<bool>> has_actor{
      {"a:1", false}, {"b:1", false}, {"c:1", false}};
  std::function<void(const std::string& node)> on_answer = [](const std::string&) {};
  std::map<std::string, std::uint64_t> lost_connections;
  int questions = 0;
  std::vector<std::shared_ptr<Registry>> others;
  std::function<void()> retry;
  std::string result;
  std::shared_ptr<ActorLocator> locator = std::make_shared<ActorLocator>(
      std::make_shared<ActorLocator::Environment>(
          ActorLocator::Environment{start_registry("a:1"),
                                    clock,
                                    {[this] { return members; }, [this] { return is_settled; }},
                                    std::bind_front(&Forwarder::answer, this),
                                    [this](const Address& actor) {
                                      return lost_connections[std::string(actor.host_port())];
                                    }}),
      x_on("b:1"));
  std::shared_ptr<coro::Strand> strand =
      std::make_shared<coro::Strand>(clock, Executor([this](Duration, std::function<void()> task) {
                                              retry = std::move(task);
                                            }).inlined());
};

}  // namespace

TEST_CASE_FIXTURE(Forwarder, "the confirmation of a node is valid for 5 seconds") {
  write_record("b:1");
  has_actor["b:1"] = true;
  CHECK(locate() == "b:1");
  clock.advance(4999ms);
  CHECK(locate() == "b:1");
  CHECK(questions == 1);
  clock.advance(1ms);
  CHECK_FALSE(locator->is_confirmed());
  has_actor["b:1"] = false;
  CHECK(locate() == "(waits)");
}

TEST_CASE_FIXTURE(Forwarder, "a confirmation ends when a connection to its node is lost") {
  write_record("b:1");
  has_actor["b:1"] = true;
  CHECK(locate() == "b:1");
  ++lost_connections["c:1"];
  CHECK(locator->is_confirmed());
  ++lost_connections["b:1"];
  CHECK_FALSE(locator->is_confirmed());
  CHECK(locate() == "b:1");
  CHECK(questions == 2);
}

TEST_CASE_FIXTURE(Forwarder, "a confirmation that arrives too late does not count") {
  has_actor["b:1"] = true;
  SUBCASE("this process has been frozen") {
    on_answer = [this](const std::string&) { clock.advance(questions == 1 ? 5s : 0s); };
  }
  SUBCASE("the other one has ended") {
    on_answer = [this](const std::string& node) { lost_connections[node] = 1; };
  }
  CHECK(locate() == "(waits)");
  CHECK(retry_after(1s) == "b:1");
}

TEST_CASE_FIXTURE(Forwarder,
                  "an actor without a record has ended only if every member denies having it") {
  SUBCASE("a member does not respond") {
    has_actor["c:1"] = std::nullopt;
  }
  SUBCASE("the actor is starting on this node") {
    has_actor["a:1"] = std::nullopt;
  }
  SUBCASE("a member that gossip has lost may continue") {
    is_settled = false;
  }
  CHECK(locate() == "(waits)");
  has_actor["a:1"] = has_actor["c:1"] = false;
  is_settled = true;
  CHECK(retry_after(1s) == error_name(ErrorCode::actor_not_found));
}

TEST_CASE_FIXTURE(Forwarder, "the last node of an actor need not answer if it has left") {
  members = {"a:1", "c:1"};
  has_actor["b:1"] = std::nullopt;
  CHECK(locate() == error_name(ErrorCode::actor_not_found));
}

TEST_CASE_FIXTURE(Forwarder,
                  "an actor that moves to a member that has just denied having it is found") {
  on_answer = [this](const std::string& node) {
    if (node != "c:1" || !others.empty()) return;
    write_record("c:1");
    has_actor["c:1"] = true;
  };
  CHECK(locate() == "c:1");
}

TEST_CASE_FIXTURE(Forwarder, "after 5 minutes without the actor, messages do not wait any more") {
  has_actor["b:1"] = std::nullopt;
  CHECK(locate() == "(waits)");
  CHECK(retry_after(299s) == "(waits)");
  CHECK(retry_after(1s) == error_name(ErrorCode::request_timeout));
  CHECK(locate() == error_name(ErrorCode::request_timeout));
  SUBCASE("it is found") {
    has_actor["b:1"] = true;
    CHECK(locate() == "b:1");
    has_actor["b:1"] = std::nullopt;
    locator->forget_confirmation();
  }
  SUBCASE("no message arrives for the same time") {
    clock.advance(5min);
  }
  CHECK(locate() == "(waits)");
}

}  // namespace actor_locator_test
