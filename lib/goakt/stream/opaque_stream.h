#pragma once

#include "goakt/stream/stream.h"

#include <cstddef>
#include <utility>

namespace goakt::internal {

// A stream of any type, for code that only counts elements or passes their addresses on.
using OpaqueStream = Stream<std::byte>;

inline OpaqueStream opaque(StreamBase stream) {
  OpaqueStream result;
  static_cast<StreamBase&>(result) = std::move(stream);
  return result;
}

}  // namespace goakt::internal
