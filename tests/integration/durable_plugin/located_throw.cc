// This is the only source of the plugin that has debug information, whatever the build type.
#include "located_throw.h"

#include <stdexcept>
#include <string>

void throw_own_line() {
  throw std::runtime_error("thrown in line " + std::to_string(__LINE__));
}
