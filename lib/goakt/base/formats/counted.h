#pragma once

#include <concepts>
#include <string>
#include <string_view>

namespace goakt {

// Returns "1 grain" or "2 grains". The plural of `noun` must be regular.
std::string counted(std::integral auto count, std::string_view noun) {
  return std::to_string(count) + " " + std::string(noun) + (count == 1 ? "" : "s");
}

}  // namespace goakt
