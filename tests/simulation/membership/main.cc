// Simulates clusters of members and reports violated invariants. Each seed determines a run.
//
//   test_sim_membership [options of sweep.h]
//   ... --large                                     30 to 100 members instead of 3 to 16
//   test_sim_membership --storm N [--from SEED]     measures a cluster of N members that start at
//   once

#include "tests/simulation/membership/scenarios.h"
#include "tests/simulation/sweep.h"

#include <chrono>
#include <cstdlib>
#include <iostream>
#include <optional>
#include <string_view>
#include <sys/resource.h>

namespace {

using namespace sim;
using namespace sim::membership;

using goakt::gossip::Config;

// Returns one of the profiles, which differ in the order of their timers: on a LAN, a nack arrives
// after the end of the probe, otherwise before.
Config profile(std::uint64_t seed) {
  const auto round = seed / scenarios().size();
  auto config = round % 5 == 1   ? Config::local()
                : round % 5 == 3 ? Config::goakt(true)
                : round % 5 == 4 ? Config::wan()
                                 : Config::lan();
  auto& wire = config.wire;
  // Compression is slow, and golden tests cover it.
  wire.compress = round % 7 == 0;
  if (round % 2 == 1) wire.label = "a cluster";
  return config;
}

// Returns the digest of the run, or nothing if an invariant was violated.
std::optional<std::uint64_t> run(std::uint64_t seed, bool large) {
  const auto& scenario = scenarios()[seed % scenarios().size()];
  const auto config = profile(seed);
  Cluster cluster(seed, config);
  cluster.large = large;
  try {
    scenario.run(cluster);
    return cluster.world.digest();
  } catch (const Violation& violation) {
    std::cout << "seed " << seed << ", " << scenario.name << ": invariant \"" << violation.invariant
              << "\" is violated: " << violation.what() << "\n";
    cluster.world.print_trace(std::cout);
    std::cout << "to repeat: --seed " << seed << (large ? " --large" : "") << std::endl;
    return std::nullopt;
  }
}

// Returns the exit status.
int measure_storm(std::uint64_t seed, std::size_t members) {
  try {
    const auto begin = std::chrono::steady_clock::now();
    storm(seed, members);
    const std::chrono::duration<double> took = std::chrono::steady_clock::now() - begin;
    rusage usage{};
    ::getrusage(RUSAGE_SELF, &usage);
    std::cout << "  finished in " << took.count() << " s, with " << usage.ru_maxrss / 1024
              << " MiB\n";
    return 0;
  } catch (const Violation& violation) {
    std::cout << violation.what() << std::endl;
    return 1;
  }
}

}  // namespace

int main(int argc, char** argv) {
  Sweep sweep;
  bool large = false;
  std::size_t members = 0;
  if (!sweep.parse(argc, argv, [&](std::string_view option, const auto& number) {
        if (option == "--storm")
          members = number();
        else if (option == "--large")
          large = true;
        else
          return false;
        return true;
      }))
    return 2;
  if (members > 0) return measure_storm(sweep.from(), members);
  return sweep.run([&](std::uint64_t seed) { return run(seed, large); });
}
