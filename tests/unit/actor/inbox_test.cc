#include "goakt/actor/internal/cell/inbox.h"

#include <doctest/doctest.h>

#include <vector>

namespace inbox_test {

using goakt::Envelope;
using goakt::Message;
using goakt::internal::Inbox;

namespace {

struct Number {
  int value;
};

constexpr std::uint32_t kGeneration = 7;

Envelope* envelope(int value) {
  return Message::make<Number>(value).release();
}

Inbox::Push push(Inbox& inbox, int value, std::uint32_t generation = kGeneration) {
  Envelope* const one = envelope(value);
  const Inbox::Push result = inbox.push(one, one, 1, generation);
  if (result == Inbox::Push::closed) goakt::internal::delete_envelope(one);
  return result;
}

// Destroys a chain and returns its values in order.
std::vector<int> values(Envelope* oldest) {
  std::vector<int> found;
  while (oldest != nullptr) {
    Envelope* const next = oldest->next;
    found.push_back(Message(oldest).as<Number>()->value);
    oldest = next;
  }
  return found;
}

std::vector<int> take(Inbox& inbox) {
  std::int64_t count = -1;
  std::vector<int> found = values(inbox.take_all(count));
  CHECK(count == static_cast<std::int64_t>(found.size()));
  return found;
}

}  // namespace

TEST_CASE("an inbox is closed until it is opened, and active then") {
  Inbox inbox;
  CHECK(push(inbox, 1) == Inbox::Push::closed);
  inbox.open(kGeneration);
  CHECK_FALSE(inbox.seems_idle());
  CHECK(push(inbox, 1) == Inbox::Push::queued);
  CHECK(take(inbox) == std::vector{1});
}

TEST_CASE("an inbox returns all messages at once, the oldest first") {
  Inbox inbox;
  inbox.open(kGeneration);
  CHECK(inbox.seems_empty());
  CHECK(take(inbox).empty());
  for (int i = 1; i <= 4; ++i) push(inbox, i);
  CHECK(inbox.depth() == 4);
  CHECK_FALSE(inbox.seems_empty());
  CHECK(take(inbox) == std::vector{1, 2, 3, 4});
  CHECK(inbox.depth() == 0);
}

TEST_CASE("a chain enters an inbox as a whole") {
  Inbox inbox;
  inbox.open(kGeneration);
  push(inbox, 1);
  Envelope* const oldest = envelope(2);
  Envelope* const newest = envelope(3);
  newest->next = oldest;
  CHECK(inbox.push(newest, oldest, 2, kGeneration) == Inbox::Push::queued);
  CHECK(take(inbox) == std::vector{1, 2, 3});
}

TEST_CASE("only the first message for an idle actor asks for it to be scheduled") {
  Inbox inbox;
  inbox.open(kGeneration);
  REQUIRE(inbox.try_idle());
  CHECK(inbox.seems_idle());
  CHECK(push(inbox, 1) == Inbox::Push::activated);
  CHECK(push(inbox, 2) == Inbox::Push::queued);
  CHECK_FALSE(inbox.try_idle());  // there are messages
  CHECK(take(inbox) == std::vector{1, 2});
  CHECK(inbox.try_idle());
}

TEST_CASE("an idle actor can be claimed once, through a handle of its generation") {
  Inbox inbox;
  inbox.open(kGeneration);
  CHECK_FALSE(inbox.try_activate(kGeneration));
  REQUIRE(inbox.try_idle());
  CHECK_FALSE(inbox.try_activate(kGeneration + 1));
  CHECK(inbox.try_activate(kGeneration));
  CHECK_FALSE(inbox.try_activate(kGeneration));
}

TEST_CASE("a message through a stale handle does not reach the next actor of the cell") {
  Inbox inbox;
  inbox.open(kGeneration + 2);
  CHECK(push(inbox, 1) == Inbox::Push::closed);
  CHECK(inbox.seems_empty());
}

TEST_CASE("closing an inbox returns its messages and refuses further ones") {
  Inbox inbox;
  inbox.open(kGeneration);
  push(inbox, 1);
  push(inbox, 2);
  std::int64_t count = 0;
  CHECK(values(inbox.close(count)) == std::vector{1, 2});
  CHECK(count == 2);
  CHECK(push(inbox, 3) == Inbox::Push::closed);
  CHECK_FALSE(inbox.try_activate(kGeneration));
}

TEST_CASE("an inbox counts more messages than its word has room for") {
  constexpr std::int64_t kMany = 200'000;
  Inbox inbox;
  inbox.open(kGeneration);
  // The count is the sender's word: one envelope stands for many.
  Envelope* const one = envelope(1);
  inbox.push(one, one, kMany, kGeneration);
  push(inbox, 2);
  CHECK(inbox.depth() == kMany + 1);
  std::int64_t count = 0;
  CHECK(values(inbox.take_all(count)) == std::vector{1, 2});
  CHECK(count == kMany + 1);
  CHECK(inbox.depth() == 0);
}

}  // namespace inbox_test
