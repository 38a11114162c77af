#pragma once

#include "goakt/base/async/strand.h"

#include <functional>
#include <memory>
#include <stop_token>
#include <utility>

// Waits of a strand's coroutines that any thread can end early, through a std::stop_source.
namespace goakt::coro {

// The shared state of an asynchronous call that can be cancelled. The call and the cancellation
// both try to set the result, and the first of them wins.
template <class T>
struct Race : Pending<Result<T>>::State {
  void finish(Result<T> result) {
    if (!this->value) Strand::current().scope().complete<Result<T>>(*this, std::move(result));
  }

  static Task<> enter(std::shared_ptr<Race> race, Pending<Result<T>> call) {
    Result<T> result = co_await call;
    race->finish(std::move(result));
  }
};

// Returns the result of the call, or request_canceled as soon as a stop is requested. The call
// itself continues in either case.
template <class T>
Task<Result<T>> unless_stopped(std::stop_token stop, Pending<Result<T>> call) {
  Strand& strand = Strand::current();
  const auto race = std::make_shared<Race<T>>();
  strand.start(Race<T>::enter(race, std::move(call)));
  const std::stop_callback<std::function<void()>> on_stop(stop, [&strand, race] {
    strand.after(Duration::zero(), [race] { race->finish(fail(ErrorCode::request_canceled)); });
  });
  Pending<Result<T>> first(race);
  co_return co_await first;
}

// Waits for that time, or until a stop is requested.
inline Task<> sleep_unless_stopped(std::stop_token stop, Duration duration) {
  Strand& strand = Strand::current();
  auto timer = strand.call_posted<void>([&strand, duration](Callback<void> done) {
    strand.after(duration, [done = std::move(done)] { done({}); });
  });
  auto waiting = unless_stopped<void>(std::move(stop), std::move(timer));
  static_cast<void>(co_await waiting);
}

}  // namespace goakt::coro
