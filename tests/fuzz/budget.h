#pragma once

#include <cstddef>
#include <functional>

namespace fuzz {

// Runs `work`, and aborts if the process needs more CPU time or heap memory for it than a linear
// function of `bytes` allows. Memory is checked at each allocation, so that a debugger or a
// sanitizer shows the one at fault. If the time is exceeded, `work` runs once more, and only a
// second excess counts.
void run_within_budget(std::size_t bytes, const std::function<void()>& work);

}  // namespace fuzz
