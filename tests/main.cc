// The main function of all doctest programs.

#define DOCTEST_CONFIG_IMPLEMENT
#include "tests/skip.h"

#include <doctest/doctest.h>

#include <cstdlib>
#include <iostream>
#include <string>

namespace {

constexpr int kSkipped = 77;
bool has_skipped = false;

}  // namespace

namespace goakt::testing {

void skip_case(std::string_view reason) {
  std::cout << "SKIPPED: " << reason << std::endl;
  has_skipped = true;
}

void skip(std::string_view reason) {
  skip_case(reason);
  const auto& run = *doctest::detail::g_cs;
  const bool has_failed = run.numTestCasesFailed > 0 || run.numAssertsFailedCurrentTest_atomic > 0;
  std::_Exit(has_failed ? EXIT_FAILURE : kSkipped);
}

void require_program(std::string_view program, std::string_view package) {
  const std::string name(program);
  if (std::system(("command -v " + name + " > /dev/null").c_str()) != 0)
    skip(name + " is not installed (Debian package " + std::string(package) + ")");
}

}  // namespace goakt::testing

int main(int argc, char** argv) {
  const int status = doctest::Context(argc, argv).run();
  return status == EXIT_SUCCESS && has_skipped ? kSkipped : status;
}
