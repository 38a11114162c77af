#include "goakt/actor/internal/dispatch/lane.h"

#include <doctest/doctest.h>

#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace lane_test {

using goakt::Envelope;
using goakt::Message;
using goakt::internal::Cell;
using goakt::internal::SubmissionLane;

namespace {

struct Number {
  int value;
};

// What drain() delivered: one text per chain, for example "b7: 1 2" for the messages 1 and 2 to the
// second actor in its generation 7.
using Chains = std::vector<std::string>;

struct Fixture {
  bool append(int value, std::size_t actor, std::uint32_t generation = 7) {
    Envelope* const envelope = Message::make<Number>(value).release();
    const bool appended = lane->append(envelope, &cells[actor], generation);
    if (!appended) goakt::internal::delete_envelope(envelope);
    return appended;
  }

  std::uint32_t drain(std::uint32_t limit = SubmissionLane::kCapacity) {
    return lane->drain(limit, [this](Cell* cell, std::uint64_t generation, Envelope* oldest,
                                     Envelope* newest, std::uint32_t count) {
      std::string text(1, static_cast<char>('a' + (cell - cells)));
      text += std::to_string(generation) + ":";
      for (std::uint32_t i = 0; i < count; ++i) {
        if (i + 1 == count) CHECK(oldest == newest);
        Envelope* const next = oldest->next;
        text += " " + std::to_string(Message(oldest).as<Number>()->value);
        oldest = next;
      }
      chains.push_back(std::move(text));
    });
  }

  // The messages for one actor. Where they are interleaved with others, a drain may deliver them in
  // several chains.
  std::string received(const std::string& actor) const {
    std::string all = actor;
    for (const std::string& chain : chains)
      if (chain.starts_with(actor)) all += chain.substr(actor.size());
    return all;
  }

  Cell cells[3];
  const std::unique_ptr<SubmissionLane> lane = std::make_unique<SubmissionLane>();
  Chains chains;
};

}  // namespace

TEST_CASE("a lane delivers messages in a row for one actor as one chain") {
  Fixture f;
  for (int i = 1; i <= 3; ++i) f.append(i, 0);
  CHECK(f.lane->size() == 3);
  CHECK(f.drain() == 3);
  CHECK(f.chains == Chains{"a7: 1 2 3"});
  CHECK(f.lane->empty());
  CHECK(f.drain() == 0);
}

TEST_CASE("a lane keeps the order of the messages for each actor") {
  Fixture f;
  for (int i = 1; i <= 7; ++i) f.append(i, static_cast<std::size_t>(i) % 3);
  CHECK(f.drain() == 7);
  CHECK(f.received("a7:") == "a7: 3 6");
  CHECK(f.received("b7:") == "b7: 1 4 7");
  CHECK(f.received("c7:") == "c7: 2 5");
}

TEST_CASE("a lane keeps messages for two generations of a cell apart") {
  Fixture f;
  f.append(1, 0, 7);
  f.append(2, 0, 9);
  f.append(3, 0, 0x1'0009);  // the lane keeps only the low half of the generation
  CHECK(f.drain() == 3);
  CHECK(f.received("a7:") == "a7: 1");
  CHECK(f.received("a9:") == "a9: 2 3");
}

TEST_CASE("a drain takes no more than its limit and leaves the newest messages") {
  Fixture f;
  for (int i = 1; i <= 5; ++i) f.append(i, 2);
  CHECK(f.drain(2) == 2);
  CHECK(f.lane->drained_count() == 2);
  CHECK(f.lane->size() == 3);
  CHECK(f.drain(8) == 3);
  CHECK(f.lane->drained_count() == 5);
  CHECK(f.chains == Chains{"c7: 1 2", "c7: 3 4 5"});
}

TEST_CASE("a full lane refuses the next message until it is drained") {
  Fixture f;
  for (std::uint32_t i = 0; i < SubmissionLane::kCapacity; ++i) REQUIRE(f.append(0, 0));
  CHECK_FALSE(f.append(1, 0));
  CHECK(f.drain(1) == 1);
  CHECK(f.append(1, 0));
  CHECK_FALSE(f.append(2, 0));
  CHECK(f.drain() == SubmissionLane::kCapacity);
  CHECK(f.lane->empty());
}

}  // namespace lane_test
