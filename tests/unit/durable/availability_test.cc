#include "goakt/durable/storage/storage_client.h"
#include "goakt/durable/storage/transaction_size.h"
#include "tests/unit/durable/durable_fixture.h"

#include <doctest/doctest.h>

#include <cstddef>
#include <string>

namespace availability_test {

using namespace durable_test;
using storage::TransactionSize;

TEST_CASE_FIXTURE(Fixture, "a request without a response fails no other actor") {
  const auto stuck = start();
  const auto other = start("b");
  database->hold();
  kit.tell(stuck, text_of("1"));
  kit.run();
  database->lose_requests();
  database->resume();
  kit.advance(1min);
  CHECK(state_client(kit.system())->health());
  kit.ask(other, text_of("x"));
  kit.ask(start("c"), text_of("y"));
  CHECK(stored("b") + stored("c") == "xy");
}

TEST_CASE_FIXTURE(Fixture, "an actor combines messages only until its next save is full") {
  constexpr std::size_t kEvents = TransactionSize::kMaxEffects / 2;
  const auto actor = start();
  database->hold();
  for (int i = 0; i < 5; ++i)
    kit.tell(actor, script([](Journal& self, ReceiveContext&) {
               for (std::size_t event = 0; event < kEvents; ++event) self.record(text_of("x"));
               self.append("x");
             }));
  kit.run();
  CHECK(actor.processed_count() == 3);  // The first is in flight.
  database->resume();
  CHECK(read(actor) == "xxxxx");
}

TEST_CASE_FIXTURE(Fixture, "one actor cannot use up the pending bytes of its node") {
  const std::string large(1 << 19, 'x');
  const auto actor = start();
  Script change;
  SUBCASE("with its state") {
    change = script([&](Journal& self, ReceiveContext&) { self.change().set_value(large); });
  }
  SUBCASE("with its effects") {
    change = script([&](Journal& self, ReceiveContext&) { self.record(text_of(large)); });
  }
  database->hold();
  for (int i = 0; i < 20; ++i) kit.tell(actor, change);
  kit.run();
  const storage::Client& client = *state_client(kit.system());
  CHECK(client.metrics().pending_bytes < TransactionSize::kMaxBytes + 2 * large.size());
  database->resume();
  kit.run();
  CHECK(client.metrics().pending_bytes == 0);
}

TEST_CASE_FIXTURE(Fixture, "a message with too many effects is rejected") {
  const Script many = script([](Journal& self, ReceiveContext&) {
    for (std::size_t i = 0; i <= TransactionSize::kMaxEffectsOfMessage; ++i)
      self.cancel_reminder("r");
  });
  CHECK(kit.ask_error(start(), many).is(ErrorCode::state_too_large));
}

TEST_CASE_FIXTURE(Fixture, "during an outage, tells wait for the next activation, and asks fail") {
  start();
  SUBCASE("the grain is not active") {
    kit.deactivate(grain_a);
    database->hold();
    kit.advance(6s);
    kit.tell(grain_a, text_of("1"));
  }
  SUBCASE("it is deactivated with a tell that it has set aside") {
    database->hold();
    kit.advance(6s);
    kit.tell(grain_a, text_of("1"));
    kit.run();
    GrainAccess(kit.system()).deactivate(grain_a, 1s);
  }
  kit.advance(2 * GrainOptions().activation_timeout);
  CHECK(kit.dead_letters().empty());
  CHECK(kit.ask_error(grain_a, text_of("x")).is(ErrorCode::state_unavailable));
  kit.tell(grain_a, text_of("2"));
  kit.advance(1s);
  database->resume();
  kit.advance(1s);
  CHECK(stored() == "12");
}

}  // namespace availability_test
