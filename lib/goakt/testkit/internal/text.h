#pragma once

#include "goakt/actor/ref.h"
#include "goakt/base/clock.h"

#include <chrono>
#include <string>
#include <string_view>

namespace goakt::internal {

// Parts of the texts of failures.

inline std::string quoted(std::string_view text) {
  return "\"" + std::string(text) + "\"";
}

inline std::string quoted_ref(const Ref& actor) {
  return internal::quoted(actor.to_string());
}

inline std::string text_of(Duration time) {
  using namespace std::chrono;
  if (time % seconds(1) == Duration::zero()) return std::to_string(time / seconds(1)) + " s";
  return std::to_string(time / milliseconds(1)) + " ms";
}

}  // namespace goakt::internal
