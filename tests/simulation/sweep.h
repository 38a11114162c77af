#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string_view>

namespace sim {

// The command line of a simulation, which runs many seeds:
//
//   --sweep N            runs N seeds (the default depends on the simulation)
//   --from SEED          begins with this one
//   --seed SEED          repeats one run exactly
//   --fresh              begins with a random one, and prints it
//   --jobs N             uses N processes
//   --fault NAME         activates a fault (planted_fault.h)
//   --expect-violation   succeeds if an invariant is violated
class Sweep {
 public:
  // Runs one seed. Returns the digest of the run, or nothing if an invariant was violated.
  using Run = std::function<std::optional<std::uint64_t>(std::uint64_t seed)>;
  // Handles an option of one simulation only. Returns false if the option is unknown.
  using OwnOption =
      std::function<bool(std::string_view option, const std::function<std::uint64_t()>& number)>;

  explicit Sweep(std::uint64_t default_seeds = 60) : seeds_(default_seeds) {}

  // Returns false if there is an unknown option, after printing it.
  bool parse(int argc, char** argv, const OwnOption& own_option = {});

  // Returns the exit status of the program.
  int run(const Run& run);

  std::uint64_t from() const { return from_; }

 private:
  int run_here(const Run& run) const;

  std::uint64_t from_ = 1;
  std::uint64_t seeds_;
  // Runs every `stride`-th seed.
  std::uint64_t stride_ = 1;
  std::uint64_t jobs_ = 1;
  bool prints_digests_ = false;
  bool expects_violation_ = false;
};

}  // namespace sim
