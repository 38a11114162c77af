// A plugin that says when its code runs, and has a memory error on request.
#include "goakt/plugin/plugin.h"

#include <cstdio>
#include <cstdlib>

namespace {

[[gnu::constructor]] void announce() {
  std::fputs("the plugin's code runs\n", stderr);
}

}  // namespace

GOAKT_PLUGIN("options", plugin) {
  if (std::getenv("USE_AFTER_FREE") == nullptr) return;
  int* volatile freed = new int;
  delete freed;
  *freed = 1;
}
