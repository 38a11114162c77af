#pragma once

#include "goakt/actor/pid.h"
#include "goakt/base/clock.h"
#include "goakt/base/error.h"
#include "goakt/base/export.h"
#include "goakt/base/grain_id.h"
#include "goakt/testkit/testkit.h"

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace goakt::internal {

// The state that all TestKits of one test share: the seed, the fake clock, and the failures of
// actors that the test has not seen yet. A test has several kits if it uses a TestCluster, which
// creates one for each start of a node.
struct TestRun {
  struct Failure {
    Pid actor;
    std::string address;
    std::optional<GrainId> grain;
    Error error;

    bool is_of(const Ref& subject) const;
  };

  // Also seeds what the runtime draws on this thread, such as the delays between tries.
  GOAKT_INTERNAL_API explicit TestRun(std::uint64_t chosen_seed);

  // Returns the text of a TestFailure: `text`, the line and the seed.
  std::string describe(std::string text, TestLine at) const;

  const std::uint64_t seed;
  const std::shared_ptr<FakeClock> clock = std::make_shared<FakeClock>();
  // As goakt::run_until(), for all nodes. Empty if the test has no cluster.
  std::function<bool(const std::function<bool()>& done, Duration limit)> run_cluster;
  bool allows_failures = false;
  std::vector<Failure> failures;  // that the test has not seen yet
};

// Calls `test` with the seeds 1 to `count`, or with GOAKT_TEST_SEED.
void for_each_seed(std::uint64_t count, const std::function<void(std::uint64_t seed)>& test);

// Calls `finish` for a destructor, which must not throw: a failure ends the process.
void finish_or_abort(const std::function<void()>& finish) noexcept;

}  // namespace goakt::internal
