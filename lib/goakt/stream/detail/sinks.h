#pragma once

#include "goakt/actor/detail/await_checks.h"
#include "goakt/actor/task.h"
#include "goakt/base/result.h"
#include "goakt/stream/channel.h"
#include "goakt/stream/runtime/wakeup.h"
#include "goakt/stream/stream.h"

#include <concepts>
#include <cstddef>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

// The loops that read a stream to its end. Each task owns its stream.
namespace goakt {

namespace internal {

template <class T, class F>
Task<Status> call_for_each(ReceiveContext& ctx, Stream<T> input, F function) {
  using R = CallResult<F, T>;
  while (T* element = co_await input.next(ctx)) {
    if constexpr (std::is_void_v<R>) {
      internal::call_with(function, *element, ctx);
    } else if constexpr (std::same_as<R, Task<>>) {
      const R task = internal::call_with(function, *element, ctx);
      co_await task;
    } else if constexpr (IsTask<R>::value) {
      const R task = internal::call_with(function, *element, ctx);
      GOAKT_CO_CHECK(co_await task);
    } else {
      GOAKT_CO_CHECK(internal::call_with(function, *element, ctx));
    }
  }
  co_return input.status();
}

template <class T, class S, class F>
Task<Result<S>> folded(ReceiveContext& ctx, Stream<T> input, S state, F function) {
  while (T* element = co_await input.next(ctx))
    state = S(function(std::move(state), std::move(*element)));
  GOAKT_CO_CHECK(input.status());
  co_return std::move(state);
}

template <class T>
Task<Result<std::vector<T>>> collected(ReceiveContext& ctx, Stream<T> input, std::size_t limit) {
  std::vector<T> elements;
  while (T* element = co_await input.next(ctx)) {
    if (elements.size() == limit)
      co_return fail(ErrorCode::invalid_argument,
                     "the stream has more elements than the limit of " + std::to_string(limit));
    elements.push_back(std::move(*element));
  }
  GOAKT_CO_CHECK(input.status());
  co_return std::move(elements);
}

template <class T>
Task<Result<std::optional<T>>> first_of(ReceiveContext& ctx, Stream<T> input) {
  std::optional<T> first;
  if (T* element = co_await input.next(ctx)) first.emplace(std::move(*element));
  GOAKT_CO_CHECK(input.status());
  co_return std::move(first);
}

template <class T>
Task<Status> produce_all(ReceiveContext& ctx, Stream<T> input) {
  while (T* element = co_await input.next(ctx)) {
    const Task<Status> producing = ctx.produce(std::move(*element));
    GOAKT_CO_CHECK(co_await producing);
  }
  co_return input.status();
}

// Leaves the channel open.
template <class T>
Task<Status> write_all(ReceiveContext& ctx, Stream<T> input, Channel<T> channel) {
  for (;;) {
    while (!input.poll(ctx)) {
      if (channel.is_closed()) co_return fail(ErrorCode::channel_closed);
      Wakeup change(ctx);
      input.notify(change.waker());
      channel.notify_closed(change.waker());
      GOAKT_CO_CHECK(co_await change);
    }
    T* const element = co_await input.next(ctx);
    if (element == nullptr) break;
    for (;;) {
      GOAKT_CO_TRY(const bool is_taken, channel.try_push(*element, &ctx));
      if (is_taken) break;
      GOAKT_CO_CHECK(co_await channel.wait_for_room(ctx));
    }
  }
  co_return input.status();
}

}  // namespace internal

template <class T>
template <class F>
Task<Status> Stream<T>::for_each(ReceiveContext& ctx, F&& function) & {
  internal::check_await_argument<F>();
  return internal::call_for_each(ctx, std::move(*this), std::forward<F>(function));
}

template <class T>
template <class S, class F>
Task<Result<std::decay_t<S>>> Stream<T>::fold(ReceiveContext& ctx, S&& state, F&& function) & {
  internal::check_await_argument<S>();
  internal::check_await_argument<F>();
  return internal::folded(ctx, std::move(*this), std::forward<S>(state), std::forward<F>(function));
}

template <class T>
Task<Result<std::vector<T>>> Stream<T>::collect(ReceiveContext& ctx, std::size_t limit) & {
  return internal::collected(ctx, std::move(*this), limit);
}

template <class T>
Task<Result<std::optional<T>>> Stream<T>::first(ReceiveContext& ctx) & {
  return internal::first_of(ctx, std::move(*this));
}

template <class T>
Task<Status> Stream<T>::produce(ReceiveContext& ctx) & {
  return internal::produce_all(ctx, std::move(*this));
}

template <class T>
Task<Status> Stream<T>::into(ReceiveContext& ctx, Channel<T> channel, AtEnd at_end) & {
  Task<Status> writing = internal::write_all(ctx, std::move(*this), channel);
  if (at_end == AtEnd::keep_open) return writing;
  return internal::close_after(internal::inlets_of(std::move(channel)), std::move(writing),
                               internal::ThrowTo::caller);
}

}  // namespace goakt
