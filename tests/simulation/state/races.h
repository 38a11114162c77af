#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

// Counts races over all seeds, so that a sweep fails if it no longer produces one. Planted faults
// (CMakeLists.txt) show the same for the races inside an activation.
namespace sim::state {

enum class Race : std::uint8_t {
  incomplete_index,
  backfill_meets_save,
  two_activations,
  load_meets_save,
  freeze_during_load,
  repeated_save,
  late_save,
  late_load,
  late_prefetch,
  row_created_again,
  stop_with_messages,
  deactivation_with_messages,
  batch_of_several,
  reads_fail_after_commit,
  retry_before_commit,
  replay_after_load,
  locked_row_in_batch,
  missed_runs,
  dead_letter_fails_again,
  expiry,
  delayed_expiry,
  repeated_attempt,
  unstored_outcome,
};

inline constexpr auto kRaceNames = std::to_array<std::string_view>({
    "a query meets an incomplete index",
    "a save overtakes the backfill of its row",
    "a request of an earlier activation is refused",
    "a load overtakes a save",
    "a node is frozen during a load",
    "a save arrives twice",
    "a save arrives after its timeout",
    "a load arrives after its timeout",
    "a prefetched message arrives late or twice",
    "a row is created again",
    "an actor stops with fetched messages",
    "an actor is deactivated with fetched messages",
    "a batch has several actors",
    "the reads of a batch fail after its commit",
    "a retry is sent before the first attempt is committed",
    "a later activation replays a result",
    "a batch commits without its locked row",
    "a recurring reminder skips missed runs",
    "a dead letter fails again",
    "a state expires",
    "owed work delays an expiry",
    "an activity is attempted again",
    "an outcome is handled before it is stored",
});

inline std::array<std::uint64_t, kRaceNames.size()> race_counts{};

inline void count(Race race) {
  ++race_counts[static_cast<std::size_t>(race)];
}

}  // namespace sim::state
