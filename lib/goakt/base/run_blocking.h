#pragma once

#include "goakt/base/pending_call.h"
#include "goakt/base/strand.h"

#include <memory>
#include <utility>

namespace goakt::coro {

// Runs the coroutine that begin(strand) returns on a strand of its own, and blocks until it has
// ended. The coroutine must not sleep.
template <class T, class Begin>
Result<T> run_blocking(const Begin& begin) {
  const auto strand = std::make_shared<Strand>(SystemClock::instance());
  const auto serve = [&](Strand::Callback<T> done) {
    strand->serve<T>(std::move(done), [&] { return begin(*strand); });
  };
  Result<T> result = begin_call<T>(serve).get();
  strand->close();
  return result;
}

}  // namespace goakt::coro
