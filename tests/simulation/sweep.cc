#include "tests/simulation/sweep.h"

#include "tests/simulation/planted_fault.h"

#include <algorithm>
#include <cstdlib>
#include <iostream>
#include <random>
#include <sys/wait.h>
#include <unistd.h>

namespace sim {

bool Sweep::parse(int argc, char** argv, const OwnOption& own_option) {
  for (int i = 1; i < argc; ++i) {
    const std::string_view option = argv[i];
    const auto number = [&]() -> std::uint64_t {
      return i + 1 < argc ? std::strtoull(argv[++i], nullptr, 10) : 0;
    };
    if (option == "--sweep") {
      seeds_ = number();
    } else if (option == "--from") {
      from_ = number();
    } else if (option == "--seed") {
      from_ = number();
      seeds_ = 1;
      prints_digests_ = true;
    } else if (option == "--fresh") {
      from_ = std::random_device()();
      std::cout << "from seed " << from_ << std::endl;
    } else if (option == "--jobs") {
      jobs_ = std::max<std::uint64_t>(number(), 1);
    } else if (option == "--fault" && i + 1 < argc) {
      active_fault = argv[++i];
    } else if (option == "--expect-violation") {
      expects_violation_ = true;
    } else if (!own_option || !own_option(option, number)) {
      std::cerr << "unknown option " << option << "\n";
      return false;
    }
  }
  return true;
}

int Sweep::run(const Run& run) {
  if (jobs_ == 1) return run_here(run);
  const auto end = from_ + seeds_;
  stride_ = jobs_;
  for (std::uint64_t job = 0; job < jobs_; ++job) {
    const auto child = ::fork();
    if (child < 0) return 2;
    if (child == 0) std::_Exit(run_here(run));
    ++from_;
    seeds_ = end - from_;
  }
  int worst = 0, status = 0;
  while (::wait(&status) > 0) worst = std::max(worst, WIFEXITED(status) ? WEXITSTATUS(status) : 1);
  return worst;
}

int Sweep::run_here(const Run& run) const {
  std::uint64_t violations = 0, done = 0;
  for (auto seed = from_; seed < from_ + seeds_; seed += stride_) {
    const auto digest = run(seed);
    if (digest && prints_digests_)
      std::cout << "seed " << seed << ": digest " << *digest << std::endl;
    violations += !digest;
    if (!digest && expects_violation_) {
      std::cout << "found after " << done + 1 << " seeds" << std::endl;
      return 0;
    }
    // Sometimes checks that a seed always gives the same run.
    if (digest && done % 20 == 0 && run(seed) != digest) {
      std::cout << "seed " << seed << " has given two different runs" << std::endl;
      return 1;
    }
    if (++done % 500 == 0) std::cout << done << " seeds so far" << std::endl;
  }
  std::cout << done << " seeds, " << violations << " with a violated invariant" << std::endl;
  return expects_violation_ || violations > 0 ? 1 : 0;
}

}  // namespace sim
