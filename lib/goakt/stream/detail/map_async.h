#pragma once

#include "goakt/actor/message/envelope.h"
#include "goakt/actor/messages.h"
#include "goakt/actor/receive_context.h"
#include "goakt/actor/ref.h"
#include "goakt/actor/task.h"
#include "goakt/base/clock.h"
#include "goakt/base/result.h"
#include "goakt/stream/on_error.h"
#include "goakt/stream/runtime/stream_metrics.h"
#include "goakt/stream/runtime/wakeup.h"
#include "goakt/stream/sources.h"
#include "goakt/stream/stream.h"

#include <concepts>
#include <cstddef>
#include <deque>
#include <optional>
#include <type_traits>
#include <utility>

// The operators whose function may wait, if only for a retry.
namespace goakt {

namespace internal {

// A type trait that gives the type of `co_await` on an R, or R itself if it cannot be awaited.
template <class R>
struct AwaitedValue : std::type_identity<R> {};

template <class T>
struct AwaitedValue<Task<T>> : std::type_identity<T> {};

template <std::derived_from<PendingReply> R>
struct AwaitedValue<R> : std::type_identity<decltype(std::declval<R&>().await_resume())> {};

template <class U, class F, class Argument>
Task<Result<U>> call_once(ReceiveContext& ctx, F& function, Argument& element) {
  using R = CallResult<F, Argument>;
  using Value = typename AwaitedValue<R>::type;
  if constexpr (std::same_as<R, Status>) {
    GOAKT_CO_CHECK(internal::call_with(function, element, ctx));
    co_return Ack();
  } else if constexpr (std::same_as<R, Value>) {
    co_return internal::call_with(function, element, ctx);
  } else if constexpr (std::is_void_v<Value>) {
    co_await internal::call_with(function, element, ctx);
    co_return Ack();
  } else if constexpr (std::same_as<Value, Status>) {
    GOAKT_CO_CHECK(co_await internal::call_with(function, element, ctx));
    co_return Ack();
  } else {
    Value value = co_await internal::call_with(function, element, ctx);
    co_return std::move(value);
  }
}

// Returns nothing if the element is skipped. `Argument` is const if the element may be needed after
// a call, and otherwise the function may move from it.
template <class U, class Argument, class T, class F>
Task<Result<std::optional<U>>> call_with_retries(ReceiveContext& ctx, F& function, T element,
                                                 OnError on_error) {
  Argument& argument = element;
  for (unsigned failures = 1;; ++failures) {
    Result<U> result = co_await internal::call_once<U>(ctx, function, argument);
    if (result) co_return std::optional<U>(std::in_place, std::move(*result));
    if constexpr (std::is_const_v<Argument>) {
      GOAKT_CO_TRY(const OnError::Verdict verdict, co_await on_error.after(failures, ctx));
      if (verdict == OnError::Verdict::retry) continue;
      if (verdict == OnError::Verdict::skip) {
        if constexpr (MessageValue<T>)
          report_dropped(ctx, internal::to_message(std::move(element)), result.error());
        else
          report_dropped(ctx, pretty_name<T>(), result.error());
        co_return std::optional<U>();
      }
    }
    co_return unexpected(std::move(result).error());
  }
}

template <class Argument, class F>
using AsyncValue = OffloadedReply<typename AwaitedValue<CallResult<F, Argument>>::type>;

// The results that precede the end of the input are yielded first, even if that is a failure.
template <class Argument, class T, class F, class U = AsyncValue<Argument, F>>
Stream<U> mapped_async(Stream<T> input, std::size_t limit, F function, Ordering ordering,
                       OnError on_error) {
  using Outcome = Result<std::optional<U>>;
  GOAKT_CO_CHECK(check_count("the number of concurrent calls", limit));
  ReceiveContext& ctx = co_await current_context;
  std::deque<Stream<Outcome>> calls;  // in the order of their elements
  for (bool has_input = true; has_input || !calls.empty();) {
    const bool has_room = has_input && calls.size() < limit;
    if (has_room && input.poll(ctx)) {
      has_input = input.has_element();
      if (!has_input) continue;
      T* const element = co_await input.next(ctx);
      calls.push_back(stream::start(ctx, internal::call_with_retries<U, Argument>(
                                             ctx, function, std::move(*element), on_error)));
      continue;
    }
    const auto end =
        ordering == Ordering::ordered && !calls.empty() ? calls.begin() + 1 : calls.end();
    auto done = calls.begin();
    while (done != end && !done->poll(ctx)) ++done;
    if (done == end) {
      Wakeup change(ctx);
      if (has_room) input.notify(change.waker());
      for (auto call = calls.begin(); call != end; ++call) call->notify(change.waker());
      GOAKT_CO_CHECK(co_await change);
      continue;
    }
    Outcome& outcome = *co_await done->next(ctx);
    if (!outcome) co_return unexpected(std::move(outcome).error());
    if (*outcome) co_yield stream::lend(**outcome);
    calls.erase(done);
  }
  co_await input.next(ctx);
  co_return input.status();
}

}  // namespace internal

template <class T>
template <class F>
auto Stream<T>::map(F function, OnError on_error) && {
  return std::move(*this).map_async(1, std::move(function), Ordering::ordered, on_error);
}

template <class T>
template <class F>
auto Stream<T>::map_async(std::size_t limit, F function, Ordering ordering) && {
  return internal::mapped_async<T>(std::move(*this), limit, std::move(function), ordering,
                                   OnError::fail());
}

template <class T>
template <class F>
auto Stream<T>::map_async(std::size_t limit, F function, Ordering ordering, OnError on_error) && {
  return internal::mapped_async<const T>(std::move(*this), limit, std::move(function), ordering,
                                         on_error);
}

template <class T>
template <class R, Addressable To>
auto Stream<T>::ask_each(const To& to, std::size_t in_flight, Timespan timeout) && {
  internal::check_receiver<To, T>();
  return std::move(*this).map_async(
      in_flight, [receiver = Ref(RefView(to)), timeout](T&& element, ReceiveContext& ctx) {
        return ctx.ask<internal::ReplyFrom<To, T, R>>(
            receiver, internal::to_message(std::move(element)), timeout);
      });
}

}  // namespace goakt
