#pragma once

#include <string_view>

namespace goakt::testing {

// Ends the test program, which ctest then reports as skipped for that reason, or as failed if an
// earlier test case has failed. A test that has not run completely never counts as passed.
[[noreturn]] void skip(std::string_view reason);

// Like skip(), but the other test cases still run. The caller returns from its test case.
void skip_case(std::string_view reason);

// Skips the test if a program is not in PATH. `package` is the Debian package that contains it.
void require_program(std::string_view program, std::string_view package);

}  // namespace goakt::testing
