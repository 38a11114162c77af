#pragma once

#include "goakt/base/result.h"
#include "goakt/stream/selector.h"
#include "goakt/stream/sources.h"
#include "goakt/stream/stream.h"

#include <cstddef>
#include <map>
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

// The element stays for as long as its stream, which may refer to it.
template <class T, class U>
struct InnerStream {
  explicit InnerStream(T&& from) : element(std::move(from)) {}

  T element;
  Stream<U> stream;
};

template <class U, class T, class F>
Stream<U> flat_mapped(Stream<T> input, F function, std::size_t breadth) {
  constexpr std::size_t kOuter = 0;
  GOAKT_CO_CHECK(check_count("the breadth of flat_map", breadth));
  ReceiveContext& ctx = co_await current_context;
  std::map<std::size_t, InnerStream<T, U>> inners;
  Selector open;  // It has the input only while there is room for a further inner stream.
  open.add(kOuter, input);
  for (std::size_t last_id = kOuter; !open.empty();) {
    GOAKT_CO_TRY(const Selected next, co_await open.next(ctx));
    if (next.id != kOuter && next.element != nullptr) {
      co_yield next.as<U>();
    } else if (next.id != kOuter) {
      if (inners.size() == breadth) open.add(kOuter, input);
      inners.erase(next.id);
    } else if (next.element != nullptr) {
      auto& inner = inners.try_emplace(++last_id, std::move(next.as<T>())).first->second;
      inner.stream = internal::as_stream(internal::call_with(function, inner.element, ctx));
      open.add(last_id, inner.stream);
      if (inners.size() == breadth) open.remove(kOuter);
    }
  }
  co_return Status();
}

}  // namespace internal

template <class T>
template <class F>
auto Stream<T>::flat_map(F function, std::size_t breadth) && {
  using Inner = decltype(internal::as_stream(std::declval<internal::CallResult<F, T>>()));
  return internal::flat_mapped<typename Inner::value_type>(std::move(*this), std::move(function),
                                                           breadth);
}

}  // namespace goakt
