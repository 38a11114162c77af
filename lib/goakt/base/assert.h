#pragma once

#include <cstdio>
#include <cstdlib>

// Ends the process if an invariant does not hold, also in release builds. Never use it for input.
#define GOAKT_ASSERT(condition)                                                                \
  do {                                                                                         \
    if (!(condition)) [[unlikely]] {                                                           \
      std::fprintf(stderr, "%s:%d: invariant violated: %s\n", __FILE__, __LINE__, #condition); \
      std::abort();                                                                            \
    }                                                                                          \
  } while (false)
