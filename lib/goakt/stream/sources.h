#pragma once

#include "goakt/actor/task.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/stream/stream.h"

#include <concepts>
#include <initializer_list>
#include <iterator>
#include <ranges>
#include <type_traits>
#include <utility>
#include <vector>

namespace goakt::internal {

template <class Range>
using RangeValue = std::iter_value_t<decltype(std::ranges::begin(std::declval<Range&>()))>;

// An endless view has no size, and its end is no iterator.
template <class Range>
concept FiniteRange = std::ranges::sized_range<Range> || std::ranges::common_range<Range>;

template <class Range>
Stream<RangeValue<Range>> range_stream(Range range) {
  constexpr bool kOwnsElements = requires {
    typename Range::allocator_type;
  };
  for (auto&& element : range) {
    if constexpr (kOwnsElements && std::same_as<decltype(element), RangeValue<Range>&>) {
      co_yield stream::lend(element);
    } else {
      RangeValue<Range> copy(std::forward<decltype(element)>(element));
      co_yield stream::lend(copy);
    }
  }
  co_return Status();
}

template <class R>
Stream<R> result_stream(Task<R> task) {
  R result = co_await task;
  co_yield stream::lend(result);
  co_return Status();
}

}  // namespace goakt::internal

// Functions that make streams.
namespace goakt::stream {

// Yields the elements of a range. The stream owns a container, and lends its elements; those of a
// view, such as a span, are copied.
template <class Range>
Stream<internal::RangeValue<Range>> from(Range range) {
  Stream<internal::RangeValue<Range>> elements = internal::range_stream(std::move(range));
  internal::frame_of(elements)->is_finite = internal::FiniteRange<Range>;
  return elements;
}

// Yields the given elements: `from({1, 2, 3})`.
template <class T>
Stream<T> from(std::initializer_list<T> elements) {
  return from(std::vector<T>(elements));
}

// Returns a stream that fails at once.
template <class T>
Stream<T> failed(Error error) {
  co_return unexpected(std::move(error));
}

// Yields the time of day at a fixed rate, first one interval after its start. Ticks that pass while
// the reader is busy are merged into one. Fails with invalid_timer_interval unless the interval is
// positive.
GOAKT_API Stream<WallTime> tick(Timespan interval);

// Makes a vector of streams, which braces cannot do: `merge(vector_of(a, b), {3, 1})`.
template <class T, std::same_as<Stream<T>>... Streams>
std::vector<Stream<T>> vector_of(Stream<T> first, Streams... others) {
  std::vector<Stream<T>> streams;
  streams.push_back(std::move(first));
  (streams.push_back(std::move(others)), ...);
  return streams;
}

// Yields the elements of one stream after those of the other. A stream starts when the previous one
// has ended.
template <class T>
Stream<T> concat(std::vector<Stream<T>> inputs) {
  ReceiveContext& ctx = co_await current_context;
  for (Stream<T>& input : inputs) {
    while (T* element = co_await input.next(ctx)) co_yield stream::lend(*element);
    GOAKT_CO_CHECK(input.status());
  }
  co_return Status();
}

// As above: `concat(a, b, c)`.
template <class T, std::same_as<Stream<T>>... Streams>
Stream<T> concat(Stream<T> first, Streams... others) {
  return stream::concat(stream::vector_of(std::move(first), std::move(others)...));
}

// Runs a task until its first wait, and from then on beside the calling coroutine, in the same
// handler. Its result is the only element of the stream, and destroying the stream cancels it. The
// task must own the streams that it reads.
template <class R>
Stream<R> start(ReceiveContext& ctx, Task<R> task) {
  Stream<R> result = internal::result_stream(std::move(task));
  internal::start_stream(result, ctx);
  return result;
}

}  // namespace goakt::stream
