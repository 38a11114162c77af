// Succeeds if the unit tests pass, but fail with the planted fault that the argument names.

#define DOCTEST_CONFIG_IMPLEMENT
#include "tests/simulation/planted_fault.h"

#include <doctest/doctest.h>

int main(int argc, char** argv) {
  if (argc != 2) return 2;
  if (doctest::Context().run() != 0) return 1;
  sim::active_fault = argv[1];
  doctest::Context faulty;
  faulty.setOption("abort-after", 1);  // Later steps of a test may rely on the earlier ones.
  return faulty.run() == 0 ? 1 : 0;
}
