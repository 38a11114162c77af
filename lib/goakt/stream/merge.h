#pragma once

#include "goakt/base/result.h"
#include "goakt/stream/detail/selector.h"
#include "goakt/stream/sources.h"
#include "goakt/stream/stream.h"

#include <concepts>
#include <cstddef>
#include <optional>
#include <tuple>
#include <utility>
#include <vector>

namespace goakt::internal {

// The ids of the inputs are their positions.
template <class... T>
Selector selector_of(Stream<T>&... inputs) {
  Selector selector;
  std::size_t id = 0;
  (selector.add(id++, inputs), ...);
  return selector;
}

// The incomplete next result of the stream operator zip. It collects one element from each input
// stream, until it can form a tuple.
template <class... T>
class PartialTuple {
 public:
  void store(const Selected& next) { store(next, std::index_sequence_for<T...>()); }

  bool has(std::size_t id) const {
    std::size_t at = 0;
    return std::apply([&](const auto&... place) { return ((at++ == id && place) || ...); },
                      places_);
  }

  bool is_complete() const {
    return std::apply([](const auto&... place) { return (place.has_value() && ...); }, places_);
  }

  std::tuple<T...> copy() const {
    return std::apply([](const auto&... place) { return std::tuple<T...>(*place...); }, places_);
  }

  std::tuple<T...> take() {
    return std::apply([](auto&... place) { return std::tuple<T...>(std::move(*place)...); },
                      places_);
  }

 private:
  template <std::size_t... I>
  void store(const Selected& next, std::index_sequence<I...>) {
    ((next.id == I ? void(std::get<I>(places_).emplace(std::move(next.as<T>()))) : void()), ...);
  }

  std::tuple<std::optional<T>...> places_;
};

}  // namespace goakt::internal

// Functions that read several streams at once. An input that fails ends the result with its error,
// and cancels the others.
namespace goakt::stream {

// Yields the elements of all inputs as they arrive. Inputs that have elements take turns, each for
// as many as its weight, by default 1. An input of weight 0 is read only when the others have
// nothing. Fails with invalid_argument if there are weights, but not one for each input.
template <class T>
Stream<T> merge(std::vector<Stream<T>> inputs, std::vector<unsigned> weights = {}) {
  if (weights.empty()) weights.assign(inputs.size(), 1);
  if (weights.size() != inputs.size())
    co_return fail(ErrorCode::invalid_argument, "merge needs one weight for each input");
  ReceiveContext& ctx = co_await current_context;
  internal::Selector open;
  for (std::size_t id = 0; id < inputs.size(); ++id) open.add(id, inputs[id], weights[id]);
  while (!open.empty()) {
    GOAKT_CO_TRY(const internal::Selected next, co_await open.next(ctx));
    if (next.element != nullptr) co_yield stream::lend(next.as<T>());
  }
  co_return Status();
}

// As above, with equal weights: `merge(a, b, c)`.
template <class T, std::same_as<Stream<T>>... Streams>
Stream<T> merge(Stream<T> first, Streams... others) {
  return stream::merge(vector_of(std::move(first), std::move(others)...));
}

// Merges inputs that are sorted by `key(element)` into one sorted stream, so it waits until each
// has an element or has ended. Of equal keys, that of the earlier input comes first.
template <class T, class K>
Stream<T> merge_sorted(std::vector<Stream<T>> inputs, K key) {
  ReceiveContext& ctx = co_await current_context;
  std::vector<T*> heads(inputs.size());
  internal::Selector missing;
  for (std::size_t id = 0; id < inputs.size(); ++id) missing.add(id, inputs[id]);
  for (;;) {
    while (!missing.empty()) {
      GOAKT_CO_TRY(const internal::Selected next, co_await missing.next(ctx));
      heads[next.id] = static_cast<T*>(next.element);
      missing.remove(next.id);
    }
    std::optional<std::size_t> least;
    for (std::size_t id = 0; id < heads.size(); ++id)
      if (heads[id] != nullptr &&
          (!least || key(std::as_const(*heads[id])) < key(std::as_const(*heads[*least]))))
        least = id;
    if (!least) co_return Status();
    co_yield stream::lend(*heads[*least]);
    missing.add(*least, inputs[*least]);
  }
}

// Yields a tuple of the first elements of all inputs, then one of the second elements, and so on.
// Ends as soon as an input does.
template <class... T>
Stream<std::tuple<T...>> zip(Stream<T>... inputs) requires(sizeof...(T) > 1) {
  ReceiveContext& ctx = co_await current_context;
  const internal::Selector all = internal::selector_of(inputs...);
  internal::PartialTuple<T...> elements;
  for (internal::Selector missing;;) {
    for (missing = all; !missing.empty();) {
      GOAKT_CO_TRY(const internal::Selected next, co_await missing.next(ctx));
      if (next.element == nullptr) co_return Status();
      elements.store(next);
      missing.remove(next.id);
    }
    std::tuple<T...> row = elements.take();
    co_yield stream::lend(row);
  }
}

// Once each input has had an element, yields a tuple with copies of their latest elements whenever
// another arrives. Ends when all inputs have ended, or one has ended without any element.
template <class... T>
Stream<std::tuple<T...>> latest(Stream<T>... inputs) requires(sizeof...(T) > 1) {
  ReceiveContext& ctx = co_await current_context;
  internal::Selector open = internal::selector_of(inputs...);
  internal::PartialTuple<T...> elements;
  while (!open.empty()) {
    GOAKT_CO_TRY(const internal::Selected next, co_await open.next(ctx));
    if (next.element == nullptr) {
      if (elements.has(next.id)) continue;
      break;
    }
    elements.store(next);
    if (!elements.is_complete()) continue;
    std::tuple<T...> row = elements.copy();
    co_yield stream::lend(row);
  }
  co_return Status();
}

}  // namespace goakt::stream
