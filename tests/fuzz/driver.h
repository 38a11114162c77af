#pragma once

#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <map>
#include <string_view>

namespace fuzz {

// Passes one input to a parser, and aborts if an invariant is violated. Returns 0, as libFuzzer
// expects.
using Driver = int (*)(const std::uint8_t* data, std::size_t size);

inline std::map<std::string_view, Driver>& drivers() {
  static std::map<std::string_view, Driver> drivers;
  return drivers;
}

// A static object of this type makes a driver selectable.
struct Registration {
  Registration(std::string_view name, Driver driver) { drivers()[name] = driver; }
};

// Returns the driver that the first argument, --driver=NAME, selects. Otherwise, exits.
inline Driver select_driver(int argc, char** argv) {
  constexpr std::string_view kOption = "--driver=";
  const std::string_view first = argc > 1 ? argv[1] : "";
  for (const auto& [name, driver] : drivers())
    if (first.starts_with(kOption) && first.substr(kOption.size()) == name) return driver;
  std::fputs("The first argument must be --driver=NAME, with one of these names:\n", stderr);
  for (const auto& entry : drivers()) std::fprintf(stderr, "  %s\n", entry.first.data());
  std::exit(2);
}

inline void require(bool holds) {
  if (!holds) std::abort();
}

}  // namespace fuzz
