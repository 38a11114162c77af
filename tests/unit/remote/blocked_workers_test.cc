#include "goakt/base/async/completion.h"
#include "tests/unit/remote/sockets.h"

#include <doctest/doctest.h>

#include <atomic>
#include <cstddef>
#include <future>
#include <memory>
#include <string>

// The workers run the connections. These tests show that no connection waits for a handler.
namespace blocked_workers_test {

using namespace goakt;
using namespace goakt::remote;

namespace {

// Blocks the handlers that pass it until it is opened, at the latest when it is destroyed.
class Gate {
 public:
  struct State {
    std::atomic<bool> is_entered = false;
    std::atomic<bool> is_open = false;
  };

  Gate() = default;
  Gate(const Gate&) = delete;
  Gate& operator=(const Gate&) = delete;

  ~Gate() { open(); }

  void open() const {
    state->is_open = true;
    state->is_open.notify_all();
  }

  bool wait_until_entered() const {
    return eventually([this] { return state->is_entered.load(); });
  }

  const std::shared_ptr<State> state = std::make_shared<State>();
};

// Passes each message on to `next`, if there is one, and then blocks its worker at the gate.
class Blocker final : public Actor {
 public:
  Blocker(std::shared_ptr<Gate::State> gate, Pid next) : gate_(std::move(gate)), next_(next) {}

  StringValue block(const StringValue& message, ReceiveContext& ctx) {
    if (next_) ctx.tell(next_, StringValue(message));
    gate_->is_entered = true;
    gate_->is_open.wait(false);
    return message;
  }

  static constexpr auto handles = handlers(&Blocker::block);

 private:
  const std::shared_ptr<Gate::State> gate_;
  const Pid next_;
};

// Counts the numbers that arrive in their order, beginning with 0, and replies with that count.
class Sequence final : public Actor {
  StringValue take(const StringValue& number) {
    if (number.value() == std::to_string(count_)) ++count_;
    return words(std::to_string(count_));
  }

  int count_ = 0;

 public:
  static constexpr auto handles = handlers(&Sequence::take);
};

Pid spawn_blocker(SocketNode& node, const std::string& name, const Gate& gate, Pid next = {}) {
  const auto blocker = node.system->spawn<Blocker>(name, {}, gate.state, next);
  REQUIRE(blocker);
  return *blocker;
}

std::string count_of(const Pid& sequence) {
  const auto reply = sequence.ask<StringValue>(words("count"), kTimeout);
  return reply ? reply->value() : reply.error().message();
}

// A node that stands still for seconds must not lose its connections.
ClientOptions patient() {
  return {.tell_timeout = kNever};
}

}  // namespace

TEST_CASE("a tell leaves although its handler then blocks") {
  for (const std::size_t workers : {1u, 2u}) {
    SocketNode far;
    SocketNode near({}, patient(), {.workers = workers});
    const auto sequence = far.system->spawn<Sequence>("sequence");
    REQUIRE(sequence);
    const Pid remote = near.pid(far.endpoint().port(), "sequence");
    // The first tell has to open the connection, and the second one finds it.
    for (int number = 0; number < 2; ++number) {
      const Gate gate;
      const std::string text = std::to_string(number);
      REQUIRE(spawn_blocker(near, "blocker-" + text, gate, remote).tell(words(text)));
      CHECK(eventually([&] { return count_of(*sequence) == std::to_string(number + 1); }));
    }
  }
}

TEST_CASE("one blocked handler does not stop asks to other actors on the same connection") {
  SocketNode far({}, {}, {.workers = 2});
  SocketNode near({}, patient());
  const Gate gate;
  spawn_blocker(far, "blocker", gate);
  REQUIRE(far.system->spawn<Sequence>("sequence"));
  const Pid sequence = near.pid(far.endpoint().port(), "sequence");
  // These two wait for the connection together, so one worker reads both.
  auto blocked = Completion<StringValue>::of([&](auto done) {
    near.system->ask_async<StringValue>(near.pid(far.endpoint().port(), "blocker"), words("late"),
                                        kNever, done);
  });
  CHECK(count_of(sequence) == "0");
  REQUIRE(gate.wait_until_entered());
  for (int i = 0; i < 20; ++i) CHECK(count_of(sequence) == "0");
  CHECK(far.server->connections() == 1);
  CHECK(!blocked->is_done());
  gate.open();
  CHECK(blocked->wait());
}

TEST_CASE(
    "tells keep their order while their connection passes between a worker and the watchdog") {
  SocketNode far({}, {}, {.workers = 1});
  SocketNode near({}, patient());
  REQUIRE(far.system->spawn<Sequence>("sequence"));
  const Pid sequence = near.pid(far.endpoint().port(), "sequence");
  int sent = 0;
  const auto send_numbers = [&] {
    for (int i = 0; i < 300; ++i) REQUIRE(sequence.tell(words(std::to_string(sent++))));
  };
  for (int round = 0; round < 5; ++round) {
    const Gate gate;
    REQUIRE(spawn_blocker(far, "blocker-" + std::to_string(round), gate).tell(words("block")));
    REQUIRE(gate.wait_until_entered());
    // Without a worker, the node still accepts tells and reports errors.
    send_numbers();
    REQUIRE(eventually([&] { return near.client->stats().pending_tells == 0; }));
    const auto missing =
        near.pid(far.endpoint().port(), "nobody").ask<StringValue>(words("?"), kTimeout);
    CHECK((!missing && missing.error().is(ErrorCode::actor_not_found)));
    send_numbers();
    gate.open();
    send_numbers();
    CHECK(count_of(sequence) == std::to_string(sent));
  }
}

}  // namespace blocked_workers_test
