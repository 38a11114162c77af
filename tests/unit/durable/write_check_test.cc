#include "goakt/durable/storage/write_check.h"

#include "goakt/durable/storage/batcher.h"
#include "goakt/testkit/memory_engine.h"

#include <doctest/doctest.h>

#include <chrono>
#include <memory>
#include <utility>

namespace write_check_test {

using namespace goakt;
using namespace goakt::storage;
using namespace std::chrono_literals;

Batch batch_of(Request request) {
  return {.calls = {std::make_shared<Call>(std::move(request), nullptr)}};
}

TEST_CASE("only trials decide whether a node can write") {
  const TimePoint start = TimePoint() + 1h;
  WriteCheck check(5s);
  Batch refused = batch_of(Save());
  refused.results = fail(ErrorCode::state_unavailable);
  check.record(refused, start);
  check.record(batch_of(Load()), start + 1s);
  CHECK_FALSE(check.begin_trial(start + 4s));
  SUBCASE("another save succeeds") {
    check.record(batch_of(Save()), start + 4s);
  }
  SUBCASE("trials fail until one succeeds") {
    for (int trial = 0; trial < 4; ++trial) {
      CHECK((check.refusal() != nullptr) == (trial >= 2));
      REQUIRE(check.begin_trial(start + 5s));
      CHECK_FALSE(check.begin_trial(start + 5s));
      check.end_trial(trial < 3 ? Status(fail(ErrorCode::state_outcome_unknown)) : Status());
    }
  }
  CHECK(check.refusal() == nullptr);
  CHECK_FALSE(check.begin_trial(start + 1min));
}

TEST_CASE("a trial write leaves no row") {
  const auto connection = open_memory()->connect();
  for (int trial = 0; trial < 2; ++trial) REQUIRE(WriteCheck::try_write(*connection));
  CHECK(connection->status()->empty_rows == 0);
  CHECK(connection->backlog()->lost_actors == 0);
}

}  // namespace write_check_test
