#pragma once

#include "goakt/base/result.h"

#include <algorithm>
#include <cstddef>
#include <string_view>

namespace goakt {

// Error: invalid_argument if the text is not allowed as an idempotency key.
inline Status check_idempotency_key(std::string_view key) {
  constexpr std::size_t kMaxLength = 128;
  if (key.size() <= kMaxLength &&
      std::ranges::all_of(key, [](char c) { return c >= ' ' && c <= '~'; }))
    return {};
  return fail(ErrorCode::invalid_argument,
              "an idempotency key must have at most 128 printable ASCII characters");
}

}  // namespace goakt
