#pragma once

#include "goakt/base/checked_time.h"
#include "goakt/base/clock.h"
#include "goakt/base/result.h"
#include "goakt/stream/detail/drain.h"
#include "goakt/stream/runtime/stream_metrics.h"
#include "goakt/stream/runtime/wakeup.h"
#include "goakt/stream/stream.h"

#include <cstddef>
#include <memory>
#include <utility>

// The operators that handle one element at a time. Each is a coroutine that owns its input.
namespace goakt {

namespace internal {

template <class U, class T, class F>
Stream<U> mapped(Stream<T> input, F function) {
  ReceiveContext& ctx = co_await current_context;
  while (T* element = co_await input.next(ctx)) {
    auto result = internal::call_with(function, *element, ctx);
    if constexpr (IsResult<decltype(result)>::value) {
      if (!result) co_return unexpected(std::move(result).error());
      co_yield stream::lend(*result);
    } else {
      co_yield stream::lend(result);
    }
  }
  co_return input.status();
}

template <class T, class P>
Stream<T> filtered(Stream<T> input, P predicate) {
  ReceiveContext& ctx = co_await current_context;
  while (T* element = co_await input.next(ctx))
    if (predicate(std::as_const(*element))) co_yield stream::lend(*element);
  co_return input.status();
}

template <class T, class S, class F>
Stream<S> scanned(Stream<T> input, S state, F function) {
  ReceiveContext& ctx = co_await current_context;
  while (T* element = co_await input.next(ctx)) {
    S result = function(std::move(state), std::move(*element));
    state = result;
    co_yield stream::lend(result);
  }
  co_return input.status();
}

template <class T>
Stream<T> taken(Stream<T> input, std::size_t count) {
  ReceiveContext& ctx = co_await current_context;
  for (; count > 0; --count) {
    T* const element = co_await input.next(ctx);
    if (element == nullptr) break;
    T kept(std::move(*element));
    if (count == 1) input = Stream<T>();
    co_yield stream::lend(kept);
  }
  co_return input.status();
}

template <class T, class F>
Stream<T> recovered(Stream<T> input, F function, std::shared_ptr<Drain> drain) {
  ReceiveContext& ctx = co_await current_context;
  while (T* element = co_await input.next(ctx)) co_yield stream::lend(*element);
  Status status = input.status();
  if (status || is_canceled(ctx)) co_return status;
  count_stream_error(ctx);
  Stream<T> fallback = function(std::as_const(status.error()));
  drain->attach(fallback, Drain::Ends::endless_sources);
  while (T* element = co_await fallback.next(ctx)) co_yield stream::lend(*element);
  co_return fallback.status();
}

template <class T>
Stream<T> throttled(Stream<T> input, std::size_t count, Duration period) {
  GOAKT_CO_CHECK(check_count("the count of throttle", count));
  ReceiveContext& ctx = co_await current_context;
  TimePoint period_end = TimePoint::min();
  std::size_t left = count;
  while (T* element = co_await input.next(ctx)) {
    if (left == 0 && ctx.clock().now() < period_end) {
      Wakeup timer(ctx, period_end);
      GOAKT_CO_CHECK(co_await timer);
    }
    if (const TimePoint now = ctx.clock().now(); left == 0 || now >= period_end) {
      period_end = time_after(now, period);
      left = count;
    }
    --left;
    co_yield stream::lend(*element);
  }
  co_return input.status();
}

}  // namespace internal

template <class T>
template <class F>
Stream<internal::ValueOf<internal::CallResult<F, T>>> Stream<T>::map(F function) && {
  using U = internal::ValueOf<internal::CallResult<F, T>>;
  return internal::mapped<U>(std::move(*this), std::move(function));
}

template <class T>
template <class P>
Stream<T> Stream<T>::filter(P predicate) && {
  return internal::filtered(std::move(*this), std::move(predicate));
}

template <class T>
template <class S, class F>
Stream<S> Stream<T>::scan(S state, F function) && {
  return internal::scanned(std::move(*this), std::move(state), std::move(function));
}

template <class T>
Stream<T> Stream<T>::take(std::size_t count) && {
  return internal::taken(std::move(*this), count);
}

template <class T>
template <class F>
Stream<T> Stream<T>::recover(F function) && {
  return internal::recovered(std::move(*this), std::move(function),
                             std::make_shared<internal::Drain>());
}

template <class T>
Stream<T> Stream<T>::throttle(std::size_t count, Timespan period) && {
  return internal::throttled(std::move(*this), count, period);
}

}  // namespace goakt
