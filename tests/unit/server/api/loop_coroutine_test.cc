#include "goakt/server/api/loop_coroutine.h"

#include <doctest/doctest.h>

#include <memory>
#include <stdexcept>
#include <utility>

namespace loop_coroutine_test {

using namespace goakt;

api::LoopCoroutine await_throwing(net::Loop loop, Callback<void> done) {
  api::ResultOn<int> operation(loop, [](const auto&) { throw std::runtime_error("no"); });
  static_cast<void>(co_await operation);
  done(Status());
}

TEST_CASE("an operation that throws destroys its request instead of the process") {
  const net::LoopThread loop;
  const Status ended =
      block_on_call<void>([&](Callback<void> done) { await_throwing(loop, std::move(done)); });
  REQUIRE(!ended);
  CHECK(ended.error().is(ErrorCode::system_shutting_down));  // The callback was dropped.
}

}  // namespace loop_coroutine_test
