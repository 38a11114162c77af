#include "goakt/actor/internal/dispatch/run_ring.h"

#include "goakt/actor/internal/cell/cell.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <memory>
#include <thread>

namespace run_ring_test {

using goakt::internal::Cell;
using RunRing = goakt::internal::RunRing<Cell>;

namespace {

struct Fixture {
  // Pushes cells[first] to cells[last - 1].
  void push(std::size_t first, std::size_t last) {
    for (std::size_t i = first; i < last; ++i) REQUIRE(ring.push(&cells[i]));
  }

  // Pops the same cells in the same order.
  void pop(std::size_t first, std::size_t last) {
    for (std::size_t i = first; i < last; ++i) REQUIRE(ring.pop() == &cells[i]);
  }

  std::array<Cell, RunRing::kCapacity + 1> cells;
  RunRing ring;
};

}  // namespace

TEST_CASE("a run ring returns actors in the order in which they were pushed") {
  const auto f = std::make_unique<Fixture>();
  CHECK(f->ring.empty());
  CHECK(f->ring.pop() == nullptr);
  f->push(0, 3);
  CHECK(f->ring.size() == 3);
  f->pop(0, 3);
  CHECK(f->ring.empty());
  CHECK(f->ring.pop() == nullptr);
}

TEST_CASE("a full run ring refuses the next actor and keeps the others") {
  const auto f = std::make_unique<Fixture>();
  f->push(0, RunRing::kCapacity);
  CHECK_FALSE(f->ring.push(&f->cells.back()));
  CHECK(f->ring.size() == RunRing::kCapacity);
  CHECK(f->ring.pop() == &f->cells[0]);
  CHECK(f->ring.push(&f->cells.back()));
  f->pop(1, RunRing::kCapacity + 1);
}

TEST_CASE("a run ring keeps its order when its positions wrap around") {
  const auto f = std::make_unique<Fixture>();
  for (int round = 0; round < 10; ++round) {
    f->push(0, 100);
    f->pop(0, 100);
  }
  CHECK(f->ring.empty());
}

TEST_CASE("stealing takes the older half: one actor to run, the others for the own ring") {
  const auto f = std::make_unique<Fixture>();
  RunRing own;
  f->push(0, 5);
  CHECK(f->ring.steal_into(own) == &f->cells[0]);
  CHECK(own.size() == 2);
  CHECK(own.pop() == &f->cells[1]);
  CHECK(own.pop() == &f->cells[2]);
  f->pop(3, 5);
}

TEST_CASE("a steal takes a limited number, the last actor too, and nothing from an empty ring") {
  const auto f = std::make_unique<Fixture>();
  RunRing own;
  CHECK(f->ring.steal_into(own) == nullptr);
  f->push(0, 1);
  CHECK(f->ring.steal_into(own) == &f->cells[0]);
  CHECK(f->ring.empty());
  CHECK(own.empty());
  f->push(0, RunRing::kCapacity);
  CHECK(f->ring.steal_into(own) == &f->cells[0]);
  CHECK(own.size() == RunRing::kMaxStolen - 1);
  CHECK(f->ring.size() == RunRing::kCapacity - RunRing::kMaxStolen);
}

TEST_CASE("peek shows the actors behind the next one without removing them") {
  const auto f = std::make_unique<Fixture>();
  CHECK(f->ring.peek(0) == nullptr);
  f->push(0, 2);
  CHECK(f->ring.peek(0) == &f->cells[0]);
  CHECK(f->ring.peek(1) == &f->cells[1]);
  CHECK(f->ring.peek(2) == nullptr);
  CHECK(f->ring.size() == 2);
}

TEST_CASE("another thread never sees more actors than a run ring can hold") {
  const auto f = std::make_unique<Fixture>();
  std::atomic<bool> is_done{false};
  std::jthread owner([&] {
    for (int i = 0; i < 1'000'000; ++i) {
      f->ring.push(&f->cells[0]);
      f->ring.pop();
    }
    is_done = true;
  });
  std::uint32_t most = 0;
  while (!is_done) most = std::max(most, f->ring.size());
  CHECK(most <= RunRing::kCapacity);
}

}  // namespace run_ring_test
