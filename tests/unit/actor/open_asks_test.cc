#include "goakt/actor/internal/reply_slot.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/base/limits.h"
#include "tests/unit/actor/seeded_system.h"
#include "tests/unit/start_ask.h"

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

namespace open_asks_test {

using namespace goakt;
using namespace std::chrono_literals;
using goakt::testing::SeededSystem;

namespace {

struct Number {
  int value;
};

struct Doubler final : Actor {
  Number twice(const Number& number) { return {2 * number.value}; }

  static constexpr auto handles = handlers(&Doubler::twice);
};

// Records the errors of its ask and of its sleep.
class Caller final : public Actor {
  Task<> call(const Number&, ReceiveContext& ctx) {
    const auto reply = co_await ctx.ask<Number, Number>(callee_, 1s, 1);
    if (!reply) errors_->push_back(reply.error().code());
    const auto slept = co_await ctx.sleep(1s);
    if (!slept) errors_->push_back(slept.error().code());
  }

  Pid callee_;
  std::vector<ErrorCode>* errors_;

 public:
  Caller(Pid callee, std::vector<ErrorCode>* errors) : callee_(callee), errors_(errors) {}

  static constexpr auto handles = handlers(&Caller::call);
};

struct Outcome final : RemoteAskHandler {
  void on_reply(Result<Message> reply) override {
    if (!reply) errors.push_back(reply.error().code());
  }

  std::vector<ErrorCode> errors;
};

// While it exists, the calling thread can open no ask.
class AllSlots {
 public:
  AllSlots() {
    goakt::internal::freeze_slots(true);
    while (auto* const slot = goakt::internal::acquire_slot()) slots_.push_back(slot);
  }

  AllSlots(const AllSlots&) = delete;
  AllSlots& operator=(const AllSlots&) = delete;

  ~AllSlots() {
    for (auto* const slot : slots_) goakt::internal::release_slot(*slot);
    goakt::internal::freeze_slots(false);
  }

 private:
  std::vector<goakt::internal::ReplySlot*> slots_;
};

}  // namespace

TEST_CASE("asks fail while too many are open, and succeed again afterwards") {
  SeededSystem system;
  Outcome outcome;
  const auto doubler = system->spawn<Doubler>("doubler");
  REQUIRE(doubler);
  const Pid callee = *doubler;
  const auto caller = system->spawn<Caller>("caller", {}, callee, &outcome.errors);
  REQUIRE(caller);
  {
    const AllSlots taken;
    const std::uint64_t before = times_reached(Limit::open_asks);
    const auto reply = callee.ask<Number>(Number{1}, 1s);
    REQUIRE(!reply);
    CHECK(reply.error().code() == ErrorCode::mailbox_full);
    CHECK(start_ask(callee, Message::of(Number{1}), 1s)
              ->wait(0s)
              .error()
              .is(ErrorCode::mailbox_full));
    RemoteAccess(*system).ask(callee, Message::of(Number{1}), Pid(), system.clock->now() + 1s,
                              outcome);
    REQUIRE(caller->tell(Number{1}));
    system.run();
    CHECK(outcome.errors == std::vector<ErrorCode>(3, ErrorCode::mailbox_full));
    CHECK(times_reached(Limit::open_asks) == before + 5);
  }
  const auto reply = callee.ask<Number>(Number{2}, 1s);
  REQUIRE(reply);
  CHECK(reply->value == 4);
}

}  // namespace open_asks_test
