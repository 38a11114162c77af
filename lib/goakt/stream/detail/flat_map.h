#pragma once

#include "goakt/base/result.h"
#include "goakt/stream/detail/drain.h"
#include "goakt/stream/detail/selector.h"
#include "goakt/stream/sources.h"
#include "goakt/stream/stream.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

namespace goakt {

namespace internal {

template <class R>
auto as_stream(R range_or_stream) {
  if constexpr (IsStream<R>::value)
    return range_or_stream;
  else
    return stream::from(std::move(range_or_stream));
}

// Groups end only with their input, which waits until each new group is read.
inline Result<std::size_t> breadth_for(const StreamBase& input, std::optional<std::size_t> chosen) {
  const std::size_t groups = frame_of(input) != nullptr ? frame_of(input)->groups : 0;
  if (!chosen) return std::max<std::size_t>(groups, 1);
  GOAKT_CHECK(check_count("the breadth of flat_map", *chosen));
  if (*chosen >= groups) return *chosen;
  return fail(ErrorCode::invalid_argument, "the breadth of flat_map is " + std::to_string(*chosen) +
                                               ", but must read " + std::to_string(groups) +
                                               " groups of group_by at once; omit the breadth");
}

// The state of one inner stream of the operator flat_map. An inner stream is the stream that the
// user's function has returned for one input element. That element is kept here too, because the
// stream may refer to it.
template <class T, class U>
struct InnerStream {
  explicit InnerStream(T&& from) : element(std::move(from)) {}

  T element;
  Stream<U> stream;
};

template <class U, class T, class F>
Stream<U> flat_mapped(Stream<T> input, F function, std::optional<std::size_t> chosen_breadth,
                      std::shared_ptr<Drain> drain) {
  constexpr std::size_t kOuter = 0;
  GOAKT_CO_TRY(const std::size_t breadth, breadth_for(input, chosen_breadth));
  ReceiveContext& ctx = co_await current_context;
  std::map<std::size_t, InnerStream<T, U>> inners;
  Selector open;  // It has the input only while there is room for a further inner stream.
  open.add(kOuter, input);
  for (std::size_t last_id = kOuter; !open.empty();) {
    GOAKT_CO_TRY(const Selected next, co_await open.next(ctx));
    if (next.id != kOuter && next.element != nullptr) {
      co_yield stream::lend(next.as<U>());
    } else if (next.id != kOuter) {
      if (inners.size() == breadth) open.add(kOuter, input);
      inners.erase(next.id);
    } else if (next.element != nullptr) {
      auto& inner = inners.try_emplace(++last_id, std::move(next.as<T>())).first->second;
      inner.stream = internal::as_stream(internal::call_with(function, inner.element, ctx));
      drain->attach(inner.stream, Drain::Ends::endless_sources);
      open.add(last_id, inner.stream);
      if (inners.size() == breadth) open.remove(kOuter);
    }
  }
  co_return Status();
}

}  // namespace internal

template <class T>
template <class F>
auto Stream<T>::flat_map(F function, std::optional<std::size_t> breadth) && {
  using Inner = decltype(internal::as_stream(std::declval<internal::CallResult<F, T>>()));
  return internal::flat_mapped<typename Inner::value_type>(
      std::move(*this), std::move(function), breadth, std::make_shared<internal::Drain>());
}

}  // namespace goakt
