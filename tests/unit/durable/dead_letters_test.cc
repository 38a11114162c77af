#include "clerk.h"

#include <stdexcept>
#include <string>

namespace dead_letters_test {

using namespace durable_test;

struct Limited : ClerkFixture {
  Limited() {
    start<Clerk>();
    Clerk::on_text = refuse;
  }

  void send_with_attempts(int count) {
    run([count](Clerk& self) {
      self.send<Clerk>("b", text_of("x"), self.max_attempts(&self, count));
    });
  }

  storage::MessageRow only_message() const {
    const auto rows = messages();
    REQUIRE(rows.size() == 1);
    return rows.front();
  }

  void retry() {
    const storage::MessageRow row = only_message();
    REQUIRE(*database->connection->retry_message(row));
    kit.advance(1s);
  }

  const std::string notice = "[clerk/b||x|test.Refused|no]";
};

TEST_CASE_FIXTURE(Limited,
                  "after its last attempt a message is a dead letter, and its sender is told") {
  send_with_attempts(3);
  kit.advance(2s);
  CHECK(only_message().message.attempts == 2);
  CHECK(text() == "");
  kit.advance(30s);
  CHECK(only_message().is_dead_letter);
  CHECK(only_message().message.attempts == 3);
  CHECK(text() == notice);
  CHECK(database->connection->backlog()->dead_letters == 1);
}

TEST_CASE_FIXTURE(Limited, "each retry of a dead letter is one attempt, and causes no notice") {
  send_with_attempts(1);
  kit.advance(1s);
  retry();
  CHECK(only_message().is_dead_letter);
  CHECK(only_message().message.attempts == 2);
  Clerk::on_text = nullptr;
  retry();
  CHECK(stored("b", "clerk") == "x");
  CHECK(messages().empty());
  CHECK(text() == notice);
}

TEST_CASE_FIXTURE(Limited, "a last attempt that is not committed causes no notice of its own") {
  int runs = 0;
  Clerk::on_text = [&](Clerk& self) {
    const std::string_view id = "clerk/b";
    if (++runs == 1) CHECK(database->connection->load({&id, 1}));  // This fences the actor.
    return refuse(self);
  };
  send_with_attempts(1);
  kit.advance(10s);
  CHECK(runs == 2);
  CHECK(only_message().message.attempts == 1);
  CHECK(text() == notice);
}

TEST_CASE_FIXTURE(Limited, "the notice of an exception is readable whatever bytes its text has") {
  kit.allow_failures();
  Clerk::on_text = [](Clerk&) -> Status {
    std::string bytes = "\xff";
    while (bytes.size() < 2'000) bytes += "\xe2\x82\xac";
    throw std::runtime_error(bytes);
  };
  send_with_attempts(1);
  kit.advance(1s);
  CHECK(text().find("?\xe2\x82\xac") != std::string::npos);
}

TEST_CASE_FIXTURE(Limited,
                  "a recurring reminder that is a dead letter waits until it is set again") {
  const auto set = [](Clerk& self) {
    self.remind_every(&self, text_of("x"), 5s, "tick", self.max_attempts(&self, 2));
  };
  run(set);
  kit.advance(20s);
  Clerk::on_text = nullptr;
  CHECK(agenda() == "tick=dead ");
  kit.deactivate(clerk);
  kit.advance(20s);
  CHECK(agenda() == "tick=dead ");
  const std::string told = "[clerk/a|tick|x|test.Refused|no]";
  CHECK(text() == told);

  SUBCASE("by the actor") {
    run(set);
    kit.advance(6s);
  }
  SUBCASE("by an operator") {
    retry();
  }
  CHECK(text() == told + "x");
  CHECK(!only_message().is_dead_letter);
}

TEST_CASE_FIXTURE(Limited, "a limit is at least one attempt") {
  run([](Clerk& self) { CHECK_THROWS_AS(self.max_attempts(&self, 0), Error); });
}

}  // namespace dead_letters_test
