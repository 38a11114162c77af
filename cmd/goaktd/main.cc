#include "goakt/run_node.h"

#include <cstdlib>
#include <string_view>

namespace {

// A preloaded AddressSanitizer initializes itself in the first malloc. If that is called inside
// newlocale, as by the constructor of p11-kit, it damages the lock of the locales, and the process
// hangs when it exits. So this function, which precedes all constructors, makes the first call.
void initialize_preloaded_allocator(int /*argc*/, char** /*argv*/, char** environment) {
  for (; *environment != nullptr; ++environment) {
    if (!std::string_view(*environment).starts_with("LD_PRELOAD=")) continue;
    void* volatile block = std::malloc(1);
    std::free(block);
  }
}

[[gnu::used, gnu::section(".preinit_array")]] constexpr auto kBeforeConstructors =
    &initialize_preloaded_allocator;

}  // namespace

int main(int argc, char** argv) {
  return goakt::run_node(argc, argv);
}
