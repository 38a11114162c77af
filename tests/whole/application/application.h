#pragma once

#include <string_view>

namespace goakt {
class Plugin;
}

// An application that uses all features at once, and has a probe for each. The simulation and the
// test with real processes both run it. whole.proto says how to drive it.
namespace whole {

inline constexpr std::string_view kProberKind = "whole.prober";
inline constexpr std::string_view kPlacedKind = "whole.placed";
inline constexpr std::string_view kEagerKind = "whole.eager";
inline constexpr std::string_view kWitnessKind = "whole.witness";
inline constexpr std::string_view kBigRole = "big";

// Their names are the numbers from 0.
inline constexpr int kEagerGrains = 4;

void register_application(goakt::Plugin& plugin);

}  // namespace whole
