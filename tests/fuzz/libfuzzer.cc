// The entry points of libFuzzer, which ignores arguments that begin with two dashes.

#include "tests/fuzz/driver.h"

#include <cstddef>
#include <cstdint>

namespace {

fuzz::Driver selected = nullptr;

}  // namespace

// libFuzzer looks this function up by its name.
extern "C" [[gnu::visibility("default")]] int LLVMFuzzerInitialize(int* argc, char*** argv) {
  selected = fuzz::select_driver(*argc, *argv);
  return 0;
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  return selected(data, size);
}
